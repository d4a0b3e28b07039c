/**
 * Browser code of the HTML report: draws the timeline of a run on a canvas. uPlot provides only the
 * axes, zooming and the cursor. colors.ts says what each kind of bar means.
 */
import type uPlot from 'uplot';
import type { Bar, Picture, PictureLane } from '../picture-data.ts';
import { axis, CHARACTER_WIDTH, type ChartContext, LABEL_GAP, makeChart } from './chart.ts';
import { colorOf, colorOfBar, MEANINGS } from './colors.ts';

const LANE_HEIGHT = 24;
/** Pixels for the time axis below the lanes, and a little padding above them. */
const AXIS_HEIGHT = 38;
/** Bars are at least one pixel wide. Of several bars of a kind within one pixel, one is drawn. */
const MIN_BAR_WIDTH = 1;
/** The write that does the harm has no duration, but is drawn wider so that it stands out. */
const DECIDING_WRITE_WIDTH = 3;
/** These kinds of bar are drawn first, below the others. */
const BACKGROUND_KINDS = ['gate', 'waiting', 'key', 'seen-key', 'span'];

/**
 * A bar that is only a line gets a label beside it if it is of these kinds. The other kinds occur
 * too often, so they are labelled only where the label fits into the bar.
 */
const LABELLED_MOMENTS = ['span', 'kill', 'back', 'promoted', 'deciding'];

/** These bars are dark, so their labels are light. */
const DARK_KINDS = ['holding', 'past-lease', 'query'];

/** A label that would be cut to fewer characters is left out. */
const SHORTEST_LABEL = 8;

/** These kinds are pauses, which are drawn as a thin line through the middle of a holder's bar. */
const PAUSE_KINDS = ['kept', 'stopped', 'blocked'];

export const seconds = (at: number): string => `${(at / 1_000).toFixed(3)} s`;

const periodInWords = (from: number, to: number): string =>
  `${seconds(from)}, for ${Math.round((to - from) * 10) / 10} ms`;

/** Similar names, such as those of Kubernetes pods, differ at the end. */
const cutFromStart = (name: string, room: number): string =>
  name.length > room ? `…${name.slice(1 - Math.floor(room))}` : name;

/** The caption for the bar under the pointer. */
const barInWords = (
  lane: PictureLane,
  [kind, from, to, label]: Bar,
  { shows }: Picture,
): string => {
  const keySuffix = lane.key ? ` (${lane.key})` : '';
  if (kind === 'key' || kind === 'seen-key') {
    const verb = kind === 'key' ? 'has' : 'was seen with';
    return `${lane.name} ${verb} the key of ${label || 'an unknown holder'} from ${periodInWords(from, to)}${keySuffix}`;
  }
  if (label !== undefined) return `${label}, from ${periodInWords(from, to)}`;
  return `${lane.name} ${MEANINGS[shows][kind] ?? kind} from ${periodInWords(from, to)}${keySuffix}`;
};

export class Lanes {
  readonly chart: uPlot;
  readonly #picture: Picture;
  #lanes: readonly PictureLane[];

  constructor(context: ChartContext, picture: Picture, showCaption: (words: string) => void) {
    this.#picture = picture;
    this.#lanes = picture.lanes;
    this.chart = makeChart(
      context,
      {
        height: this.#height(),
        scales: { lane: { range: () => [0, Math.max(1, this.#lanes.length)], dir: -1 } },
        series: [{}, { scale: 'lane', paths: () => null, points: { show: false } }],
        axes: [
          axis({
            scale: 'lane',
            size: context.margin,
            grid: { show: false },
            splits: () => this.#lanes.map((_, index) => index + 0.5),
            values: () =>
              this.#lanes.map(({ name }) =>
                cutFromStart(name, (context.margin - LABEL_GAP) / CHARACTER_WIDTH),
              ),
          }),
        ],
        hooks: {
          draw: [(chart) => this.#draw(chart)],
          setCursor: [(chart) => showCaption(this.#describePointed(chart))],
        },
      },
      // Placeholder data, which is never drawn. It only makes the time axis cover the whole run.
      [[...context.fullRange], [0, 1]],
    );
  }

  /** Shows only the lanes whose name or key contains this text, and the faults. */
  filter(wanted: string): void {
    const { lanes } = this.#picture;
    // A lane without a key is a lane of faults.
    const shown = lanes.filter(
      ({ name, key }) => key === undefined || `${name} ${key}`.includes(wanted),
    );
    this.#lanes = shown;
    this.chart.setSize({ width: this.chart.width, height: this.#height() });
    this.chart.redraw(true, true);
  }

  #height(): number {
    return Math.max(1, this.#lanes.length) * LANE_HEIGHT + AXIS_HEIGHT;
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
    const top = chart.valToPos(index + 0.15, 'lane', true);
    const bottom = chart.valToPos(index + 0.85, 'lane', true);
    this.#drawLayer(chart, bars, { top, bottom, isBackground: true });
    this.#drawLayer(chart, bars, { top, bottom, isBackground: false });
  }

  /** Draws the visible bars of one layer of a lane, between these pixel rows. */
  #drawLayer(
    chart: uPlot,
    bars: readonly Bar[],
    { top, bottom, isBackground }: { top: number; bottom: number; isBackground: boolean },
  ): void {
    const { ctx } = chart;
    const scale = chart.scales['x'];
    const visibleFrom = scale?.min ?? 0;
    const visibleTo = scale?.max ?? 0;
    /** For each kind of bar, the pixel up to which it has been drawn. */
    const drawnUpTo = new Map<string, number>();
    for (const [kind, from, to, label] of bars) {
      if (
        BACKGROUND_KINDS.includes(kind) !== isBackground ||
        to < visibleFrom ||
        from > visibleTo
      ) {
        continue;
      }
      const left = chart.valToPos(from, 'x', true);
      const right = Math.max(chart.valToPos(to, 'x', true), left + MIN_BAR_WIDTH);
      if (right <= (drawnUpTo.get(kind) ?? Number.NEGATIVE_INFINITY)) continue;
      drawnUpTo.set(kind, Math.ceil(right));
      ctx.fillStyle = colorOfBar(kind);
      const inset = PAUSE_KINDS.includes(kind) ? (bottom - top) * 0.38 : 0;
      ctx.fillRect(
        left,
        top + inset,
        Math.max(kind === 'deciding' ? DECIDING_WRITE_WIDTH : MIN_BAR_WIDTH, right - left),
        bottom - top - 2 * inset,
      );
      if (label) this.#drawLabel(chart, label, left, right, (top + bottom) / 2, kind);
    }
  }

  /** Writes the label beside a bar that is only a line, and into a wider bar as far as it fits. */
  #drawLabel(
    { ctx, bbox }: uPlot,
    fullLabel: string,
    left: number,
    right: number,
    middle: number,
    kind: string,
  ): void {
    const isMoment = right - left <= 2;
    const room = isMoment ? Number.POSITIVE_INFINITY : right - left - 6;
    const fittingLength = Math.floor((fullLabel.length * room) / ctx.measureText(fullLabel).width);
    const isCut = fittingLength < fullLabel.length;
    if (isMoment && !LABELLED_MOMENTS.includes(kind)) return;
    if (!isMoment && isCut && fittingLength < SHORTEST_LABEL) return;
    const label = isCut ? `${fullLabel.slice(0, fittingLength - 2)}…` : fullLabel;
    const { width } = ctx.measureText(label);
    const hasRoomOnRight = left + 4 + width < bbox.left + bbox.width;
    ctx.fillStyle = colorOf(DARK_KINDS.includes(kind) ? 'card' : 'text');
    ctx.textBaseline = 'middle';
    const isOnRight = hasRoomOnRight || !isMoment;
    ctx.textAlign = isOnRight ? 'left' : 'right';
    ctx.fillText(label, isOnRight ? left + 4 : left - 4, middle);
  }

  /** Shades each overlap across all lanes of its key. */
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
      // An overlap is uncertain, and drawn faintly, if one holder may already have been dead.
      ctx.globalAlpha = certain ? 0.22 : 0.08;
      ctx.fillRect(left, top, Math.max(MIN_BAR_WIDTH, right - left), bottom - top);
      ctx.globalAlpha = 1;
      if (certain) ctx.strokeRect(left, top, Math.max(MIN_BAR_WIDTH, right - left), bottom - top);
    }
  }

  #describePointed(chart: uPlot): string {
    const { left = -1, top = -1 } = chart.cursor;
    if (left < 0 || top < 0) return '';
    const at = chart.posToVal(left, 'x');
    const lane = this.#lanes[Math.floor(chart.posToVal(top, 'lane'))];
    const tolerance = chart.posToVal(left + 3, 'x') - at;
    // The bar that was drawn last is on top.
    const bars =
      lane?.bars.filter(([, from, to]) => from - tolerance <= at && at <= to + tolerance) ?? [];
    const bar = bars.findLast(([kind]) => !BACKGROUND_KINDS.includes(kind)) ?? bars.at(-1);
    return lane && bar ? barInWords(lane, bar, this.#picture) : seconds(at);
  }
}
