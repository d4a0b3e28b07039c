/**
 * Browser code of the HTML report: two small charts below a run's timeline. One shows how long each
 * holder waited for its grant, and the other the grants per second. The times of faults are shaded
 * behind both.
 */
import type uPlot from 'uplot';
import type { Picture } from '../picture-data.ts';
import { axis, type ChartContext, makeChart } from './chart.ts';
import { colorOf } from './colors.ts';

const HEIGHT = 112;
/** The run is divided into this many time buckets, and grants are counted in each. */
const BUCKETS = 80;

/** Shades the times of faults behind the data. The lanes without a key are those of the faults. */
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
      // Only a `span` lasts. The other marks, such as a kill, are moments.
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

const addTitle = ({ container }: ChartContext, words: string): void => {
  const line = document.createElement('div');
  line.className = 'chart-title';
  line.textContent = words;
  container.append(line);
};

/** A scatter chart with a point for each grant. */
export const waitsChart = (context: ChartContext, picture: Picture): uPlot => {
  addTitle(context, 'How long each holder waited for the lock, in milliseconds');
  const [from, to] = context.fullRange;
  const points = {
    show: true,
    size: 5,
    fill: () => colorOf('holding'),
    stroke: () => colorOf('holding'),
  };
  // The empty points at both ends make the time axis cover the whole run.
  return makeChart(context, rateOptions(context, picture, { paths: () => null, points }), [
    [from, ...picture.waits.map(([at]) => at), to],
    [null, ...picture.waits.map(([, waited]) => waited), null],
  ]);
};

export const grantsChart = (context: ChartContext, picture: Picture): uPlot => {
  addTitle(context, 'How often the lock was taken, per second');
  const [from, to] = context.fullRange;
  const bucketWidth = (to - from) / BUCKETS;
  const counts = Array.from({ length: BUCKETS }, () => 0);
  for (const [at] of picture.waits) {
    const bucket = Math.min(BUCKETS - 1, Math.max(0, Math.floor((at - from) / bucketWidth)));
    counts[bucket] = (counts[bucket] ?? 0) + 1;
  }
  const rates = counts.map((count) => (count / bucketWidth) * 1_000);
  const steps = {
    stroke: () => colorOf('holding'),
    fill: () => `color-mix(in srgb, ${colorOf('holding')} 30%, transparent)`,
    width: 1,
  };
  // A step chart: each bucket gets two points of the same height, one at its start and one just
  // before the next bucket.
  const data: uPlot.AlignedData = [
    [
      ...counts.flatMap((_, index) => [
        from + index * bucketWidth,
        from + (index + 1) * bucketWidth - bucketWidth / 1_000,
      ]),
      to,
    ],
    [...rates.flatMap((rate) => [rate, rate]), rates.at(-1) ?? 0],
  ];
  return makeChart(
    context,
    rateOptions(context, picture, { ...steps, points: { show: false } }),
    data,
  );
};
