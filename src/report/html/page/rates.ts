/** How long the lock was waited for, and how often it was granted, with the faults behind. */
import type uPlot from 'uplot';
import type { Picture } from '../picture.ts';
import { axis, type ChartContext, makeChart } from './chart.ts';
import { colorOf } from './colors.ts';

const HEIGHT = 112;
/** The run is divided into this many columns, and grants are counted in each. */
const COLUMNS = 80;

/** Behind the data. */
const drawFaults =
  ({ lanes }: Picture) =>
  (chart: uPlot): void => {
    const { ctx, bbox } = chart;
    ctx.save();
    ctx.globalAlpha = 0.25;
    ctx.fillStyle = colorOf('fault');
    for (const [kind, from, to] of lanes.flatMap(({ key, bars }) =>
      key === undefined ? bars : [],
    )) {
      if (kind !== 'span') continue;
      const left = Math.max(bbox.left, chart.valToPos(from, 'x', true));
      const right = Math.min(bbox.left + bbox.width, chart.valToPos(to, 'x', true));
      if (right > left) ctx.fillRect(left, bbox.top, right - left, bbox.height);
    }
    ctx.restore();
  };

const rateOptions = (
  { margin }: ChartContext,
  picture: Picture,
  series: uPlot.Series,
): Parameters<typeof makeChart>[1] => ({
  height: HEIGHT,
  series: [{}, { scale: 'y', ...series }],
  axes: [axis({ scale: 'y', size: margin })],
  scales: { y: { range: (_, __, max) => [0, Math.max(1, max ?? 1) * 1.1] } },
  hooks: { drawClear: [drawFaults(picture)] },
});

const headline = ({ place }: ChartContext, words: string): void => {
  const line = document.createElement('div');
  line.className = 'chart-title';
  line.textContent = words;
  place.append(line);
};

/** A point for each grant. */
export const waitsChart = (common: ChartContext, picture: Picture): uPlot => {
  headline(common, 'Wait for each grant, in milliseconds');
  const [from, to] = common.all;
  const points = {
    show: true,
    size: 5,
    fill: () => colorOf('holding'),
    stroke: () => colorOf('holding'),
  };
  return makeChart(common, rateOptions(common, picture, { paths: () => null, points }), [
    [from, ...picture.waits.map(([at]) => at), to],
    [null, ...picture.waits.map(([, waited]) => waited), null],
  ]);
};

export const grantsChart = (common: ChartContext, picture: Picture): uPlot => {
  headline(common, 'Grants per second');
  const [from, to] = common.all;
  const width = (to - from) / COLUMNS;
  const counts = Array.from({ length: COLUMNS }, () => 0);
  for (const [at] of picture.waits) {
    const column = Math.min(COLUMNS - 1, Math.max(0, Math.floor((at - from) / width)));
    counts[column] = (counts[column] ?? 0) + 1;
  }
  const rates = counts.map((count) => (count / width) * 1_000);
  const steps = {
    stroke: () => colorOf('holding'),
    fill: () => `color-mix(in srgb, ${colorOf('holding')} 30%, transparent)`,
    width: 1,
  };
  // A step chart: each column keeps its height up to the next one.
  const data: uPlot.AlignedData = [
    [
      ...counts.flatMap((_, index) => [
        from + index * width,
        from + (index + 1) * width - width / 1_000,
      ]),
      to,
    ],
    [...rates.flatMap((rate) => [rate, rate]), rates.at(-1) ?? 0],
  ];
  return makeChart(
    common,
    rateOptions(common, picture, { ...steps, points: { show: false } }),
    data,
  );
};
