/**
 * A lane for each contender and node, and for the faults: who was inside, who waited, who had the
 * key.
 */
import type uPlot from 'uplot';
import type { Bar, Picture, PictureLane } from '../picture.ts';
import { axis, CHARACTER, type ChartContext, LABEL_GAP, makeChart } from './chart.ts';
import { colorOf, colorOfBar, MEANING } from './colors.ts';

const LANE = 24;
/** Time below, and a little above. */
const AROUND = 38;
/** Bars are at least one pixel wide. Of several bars of a kind within one pixel, one is drawn. */
const THIN = 1;
/** These kinds are drawn first, below the others. */
const LOW = ['gate', 'waiting', 'key', 'span'];

/** A label that would be cut to fewer characters is left out. */
const SHORTEST_LABEL = 8;

const MEANINGS = new Map<string, string>(MEANING);

export const seconds = (at: number): string => `${(at / 1_000).toFixed(3)} s`;

const span = (from: number, to: number): string =>
  `${seconds(from)}, for ${Math.round((to - from) * 10) / 10} ms`;

/** Similar names differ at the end, such as those of pods. */
const shortened = (name: string, room: number): string =>
  name.length > room ? `…${name.slice(1 - Math.floor(room))}` : name;

const barInWords = (lane: PictureLane, [kind, from, to, label]: Bar): string => {
  const of = lane.key === undefined ? '' : ` (${lane.key})`;
  if (kind === 'key') {
    return `${lane.name} has the key of ${label || 'an unknown holder'} from ${span(from, to)}${of}`;
  }
  if (label !== undefined) return `${label}, from ${span(from, to)}`;
  return `${lane.name} ${MEANINGS.get(kind) ?? (kind === 'gate' ? 'is held back by the test' : 'is busy, and its event loop blocked')} from ${span(from, to)}${of}`;
};

export class Lanes {
  readonly chart: uPlot;
  readonly #picture: Picture;
  #lanes: readonly PictureLane[];

  constructor(common: ChartContext, picture: Picture, showCaption: (words: string) => void) {
    this.#picture = picture;
    this.#lanes = picture.lanes;
    this.chart = makeChart(
      common,
      {
        height: this.#height(),
        scales: { lane: { range: () => [0, Math.max(1, this.#lanes.length)], dir: -1 } },
        series: [{}, { scale: 'lane', paths: () => null, points: { show: false } }],
        axes: [
          axis({
            scale: 'lane',
            size: common.margin,
            grid: { show: false },
            splits: () => this.#lanes.map((_, index) => index + 0.5),
            values: () =>
              this.#lanes.map(({ name }) =>
                shortened(name, (common.margin - LABEL_GAP) / CHARACTER),
              ),
          }),
        ],
        hooks: {
          draw: [(chart) => this.#draw(chart)],
          setCursor: [(chart) => showCaption(this.#under(chart))],
        },
      },
      [[...common.all], [0, 1]],
    );
  }

  /** Only lanes whose name or key has this in it, and the faults. */
  filter(wanted: string): void {
    const { lanes } = this.#picture;
    const shown = lanes.filter(
      ({ name, key }) => key === undefined || `${name} ${key}`.includes(wanted),
    );
    this.#lanes = shown;
    this.chart.setSize({ width: this.chart.width, height: this.#height() });
    this.chart.redraw(true, true);
  }

  #height(): number {
    return Math.max(1, this.#lanes.length) * LANE + AROUND;
  }

  #draw(chart: uPlot): void {
    const { ctx, bbox } = chart;
    ctx.save();
    ctx.beginPath();
    ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
    ctx.clip();
    for (const [index, lane] of this.#lanes.entries()) this.#drawLane(chart, lane, index);
    this.#drawOverlaps(chart);
    ctx.restore();
  }

  #drawLane(chart: uPlot, { bars }: PictureLane, index: number): void {
    const { ctx } = chart;
    const [top, bottom] = [index + 0.15, index + 0.85].map((place) =>
      chart.valToPos(place, 'lane', true),
    ) as [number, number];
    const { min = 0, max = 0 } = chart.scales['x'] ?? {};
    for (const low of [true, false]) {
      /** By kind: the pixel up to which it is drawn. */
      const drawn = new Map<string, number>();
      for (const [kind, from, to, label] of bars) {
        if (LOW.includes(kind) !== low || to < (min ?? 0) || from > (max ?? 0)) continue;
        const left = chart.valToPos(from, 'x', true);
        const right = Math.max(chart.valToPos(to, 'x', true), left + THIN);
        if (right <= (drawn.get(kind) ?? Number.NEGATIVE_INFINITY)) continue;
        drawn.set(kind, Math.ceil(right));
        ctx.fillStyle = colorOfBar(kind);
        // A pause is drawn inside the bar of a hold: a thin line in the middle.
        const thin = kind === 'kept' || kind === 'stopped' || kind === 'blocked';
        const inset = thin ? (bottom - top) * 0.38 : 0;
        ctx.fillRect(left, top + inset, Math.max(THIN, right - left), bottom - top - 2 * inset);
        if (label) this.#write(chart, label, left, right, (top + bottom) / 2, kind);
      }
    }
  }

  /** Beside a moment; into a stretch, as far as there is room. */
  #write(
    { ctx, bbox }: uPlot,
    fullLabel: string,
    left: number,
    right: number,
    middle: number,
    kind: string,
  ): void {
    const isMoment = right - left <= 2;
    const room = isMoment ? Number.POSITIVE_INFINITY : right - left - 6;
    const fitting = Math.floor((fullLabel.length * room) / ctx.measureText(fullLabel).width);
    const isCut = fitting < fullLabel.length;
    if (isMoment ? kind === 'key' : isCut && fitting < SHORTEST_LABEL) return;
    const label = isCut ? `${fullLabel.slice(0, fitting - 2)}…` : fullLabel;
    const { width } = ctx.measureText(label);
    const fits = left + 4 + width < bbox.left + bbox.width;
    ctx.fillStyle = colorOf('text');
    ctx.textBaseline = 'middle';
    ctx.textAlign = fits ? 'left' : 'right';
    ctx.fillText(label, fits ? left + 4 : left - 4, middle);
  }

  /** Across the lanes of their key. */
  #drawOverlaps(chart: uPlot): void {
    const { ctx } = chart;
    ctx.strokeStyle = colorOf('overlap');
    ctx.fillStyle = colorOf('overlap');
    for (const { key, from, to, certain } of this.#picture.overlaps) {
      const lanesOfKey = this.#lanes.flatMap((lane, index) => (lane.key === key ? [index] : []));
      const first = lanesOfKey[0];
      const last = lanesOfKey.at(-1);
      if (first === undefined || last === undefined) continue;
      const left = chart.valToPos(from, 'x', true);
      const right = chart.valToPos(to, 'x', true);
      const top = chart.valToPos(first, 'lane', true);
      const bottom = chart.valToPos(last + 1, 'lane', true);
      ctx.globalAlpha = certain ? 0.22 : 0.08;
      ctx.fillRect(left, top, Math.max(THIN, right - left), bottom - top);
      ctx.globalAlpha = 1;
      if (certain) ctx.strokeRect(left, top, Math.max(THIN, right - left), bottom - top);
    }
  }

  /** Describes the bar under the pointer. */
  #under(chart: uPlot): string {
    const { left = -1, top = -1 } = chart.cursor;
    if (left < 0 || top < 0) return '';
    const at = chart.posToVal(left, 'x');
    const lane = this.#lanes[Math.floor(chart.posToVal(top, 'lane'))];
    const near = chart.posToVal(left + 3, 'x') - at;
    // The bar that was drawn last is on top.
    const bars = lane?.bars.filter(([, from, to]) => from - near <= at && at <= to + near) ?? [];
    const bar = bars.findLast(([kind]) => !LOW.includes(kind)) ?? bars.at(-1);
    return lane && bar ? barInWords(lane, bar) : seconds(at);
  }
}
