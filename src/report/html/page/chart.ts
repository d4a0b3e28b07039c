/** What the charts of a run share: the time axis, the width, and the visible time span. */

import uPlot from 'uplot';
import type { Picture } from '../picture.ts';
import { colorOf } from './colors.ts';

export interface ChartContext {
  readonly place: HTMLElement;
  /** From the beginning to the end of the run, in milliseconds. */
  readonly all: readonly [from: number, to: number];
  /** The width of the labels on the left, in pixels. */
  readonly margin: number;
  /** Called when the reader zooms or scrolls, so that all charts show the same time. */
  readonly moved: (from: number, to: number) => void;
}

const FONT = `12px ${getComputedStyle(document.body).fontFamily}`;

/** The width of an average character of a lane's name, in pixels. */
export const CHARACTER = 7;
export const LABEL_GAP = 12;

/** Room for the longest name of a lane, up to a quarter of the width. */
export const marginFor = ({ lanes }: Picture, place: HTMLElement): number => {
  const longest = lanes.reduce(
    (length, { name }) => Math.max(length, name.length),
    'redis-1'.length,
  );
  return Math.min(longest * CHARACTER + LABEL_GAP, Math.max(90, place.clientWidth / 4));
};

/** As many digits as the labels need: 0.25 s must not become 0.3 s. */
const seconds = (_: uPlot, splits: readonly number[]): string[] => {
  const digits = [0, 1, 2, 3, 4, 5].find((some) =>
    splits.every((at) => Math.abs(at / 1_000 - Number((at / 1_000).toFixed(some))) < 1e-9),
  );
  return splits.map((at) => `${(at / 1_000).toFixed(digits ?? 6)} s`);
};

export const axis = (more: uPlot.Axis): uPlot.Axis => ({
  font: FONT,
  stroke: () => colorOf('quiet'),
  grid: { stroke: () => colorOf('grid'), width: 1 },
  ticks: { show: false },
  ...more,
});

type ChartOptions = Pick<uPlot.Options, 'height' | 'series' | 'axes' | 'scales' | 'hooks'>;

export const makeChart = (
  { place, all, moved }: ChartContext,
  options: ChartOptions,
  data: uPlot.AlignedData,
): uPlot => {
  const chart = new uPlot(
    {
      width: place.clientWidth,
      ...options,
      scales: { x: { time: false }, ...options.scales },
      axes: [axis({ values: seconds, size: 28, space: 64 }), ...(options.axes ?? [])],
      padding: [10, 16, 0, 0],
      legend: { show: false },
      cursor: { drag: { x: true, y: false }, points: { show: false } },
      hooks: {
        ...options.hooks,
        setScale: [
          ({ scales }, name) => {
            const { min, max } = scales['x'] ?? {};
            if (name === 'x' && min != null && max != null) moved(min, max);
          },
        ],
      },
    },
    data,
    place,
  );
  // uPlot's own double click would zoom out to the data only, not to the whole run.
  chart.over.addEventListener('dblclick', () => moved(...all));
  return chart;
};
