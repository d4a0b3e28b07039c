/**
 * Browser code of the HTML report: creates a uPlot chart with the common time axis. Each run has up
 * to three charts above each other (timeline, waiting times, grants per second), which must line up
 * and zoom together.
 */

import uPlot from 'uplot';
import type { Picture } from '../picture-data.ts';
import { colorOf } from './colors.ts';

export interface ChartContext {
  /** The element that the charts are appended to. */
  readonly container: HTMLElement;
  /** From the beginning to the end of the run, in milliseconds. */
  readonly fullRange: readonly [from: number, to: number];
  /** The width of the labels on the left, in pixels. */
  readonly margin: number;
  /** Called when the reader zooms or scrolls, so that all charts show the same time. */
  readonly onRangeChange: (from: number, to: number) => void;
}

const FONT = `12px ${getComputedStyle(document.body).fontFamily}`;

/** The width of an average character of a lane's name, in pixels. */
export const CHARACTER_WIDTH = 7;
export const LABEL_GAP = 12;

/**
 * The width of the labels on the left: room for the longest row name, but at most a quarter of the
 * chart (or 90 pixels, if that is more).
 */
export const marginFor = ({ lanes }: Picture, container: HTMLElement): number => {
  const longest = lanes.reduce(
    (length, { name }) => Math.max(length, name.length),
    'redis-1'.length,
  );
  return Math.min(longest * CHARACTER_WIDTH + LABEL_GAP, Math.max(90, container.clientWidth / 4));
};

/**
 * Formats the ticks of the time axis, with as many digits as they need: 0.25 s must not become 0.3
 * s.
 */
const tickLabels = (_: uPlot, splits: readonly number[]): string[] => {
  const digits = [0, 1, 2, 3, 4, 5].find((decimals) =>
    splits.every((at) => Math.abs(at / 1_000 - Number((at / 1_000).toFixed(decimals))) < 1e-9),
  );
  return splits.map((at) => `${(at / 1_000).toFixed(digits ?? 6)} s`);
};

export const axis = (overrides: uPlot.Axis): uPlot.Axis => ({
  font: FONT,
  stroke: () => colorOf('quiet'),
  grid: { stroke: () => colorOf('grid'), width: 1 },
  ticks: { show: false },
  ...overrides,
});

type ChartOptions = Pick<uPlot.Options, 'height' | 'series' | 'axes' | 'scales' | 'hooks'>;

/**
 * Appends a chart to the container. Dragging zooms in on the time axis, and a double click zooms
 * out.
 */
export const makeChart = (
  { container, fullRange, onRangeChange }: ChartContext,
  options: ChartOptions,
  data: uPlot.AlignedData,
): uPlot => {
  const chart = new uPlot(
    {
      width: container.clientWidth,
      ...options,
      scales: { x: { time: false }, ...options.scales },
      axes: [axis({ values: tickLabels, size: 28, space: 64 }), ...(options.axes ?? [])],
      padding: [10, 16, 0, 0],
      legend: { show: false },
      cursor: { drag: { x: true, y: false }, points: { show: false } },
      hooks: {
        ...options.hooks,
        setScale: [
          ({ scales }, name) => {
            const { min, max } = scales['x'] ?? {};
            if (name === 'x' && min != null && max != null) onRangeChange(min, max);
          },
        ],
      },
    },
    data,
    container,
  );
  // uPlot's own double click would zoom out to the data only, not to the whole run.
  chart.over.addEventListener('dblclick', () => onRangeChange(...fullRange));
  return chart;
};
