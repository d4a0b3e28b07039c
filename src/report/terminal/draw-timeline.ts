/**
 * Draws the TIMELINE section of a run's terminal report. Each key of the lock gets a time axis, a
 * lane for each contender, the faults, and a row that marks the overlaps:
 *
 *   c1       ..[=======~~~]
 *   c2       ...........[=====]
 *   overlap             !!!
 */
import { duration, keyInProse, plural } from '../../model/phrases.ts';
import { cutTo, padTo, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import type { KeyTimeline, Timeline, TimelineLane } from '../timeline/timeline.ts';
import { drawLane, legendOf } from './draw-lane.ts';
import { drawNemesis } from './draw-nemesis.ts';
import { TerminalRow } from './row.ts';
import { axisRows, type Scale, scaleOf } from './scale.ts';

const LANES_SHOWN = 12;
const KEYS_SHOWN = 4;
const LONGEST_NAME = 20;

export const drawTimeline = (timeline: Timeline, style: Style): string[] => {
  // Keys with an overlap come first, because only a few keys are shown.
  const keys = timeline.keys.toSorted(
    (first, second) => Number(second.overlaps.length > 0) - Number(first.overlaps.length > 0),
  );
  const shown = keys.slice(0, KEYS_SHOWN).map((key) => ({ ...key, lanes: lanesByRelevance(key) }));
  const drawn = shown.flatMap(({ lanes }) => lanes.slice(0, LANES_SHOWN));
  const margin =
    Math.max(
      ...['overlap', ...drawn.map(({ contender }) => nameOf(contender, style))].map(widthOf),
    ) + 2;
  const scale = scaleOf(timeline.from, timeline.to, style.width - margin - 1, timeline.zero);
  const legend = wrapItems(legendOf(drawn, scale), scale.room);
  const hidden = keys.length - shown.length;
  return [
    ...shown.flatMap((key, index) => [
      ...(index > 0 ? [''] : []),
      ...drawKey(key, timeline, { scale, margin, style }),
    ]),
    ...(hidden > 0 ? [labelledRow('', `and ${plural(hidden, 'more key')}`, margin)] : []),
    ...legend.map((row) => labelledRow('', style.dim(row), margin)),
  ];
};

interface Canvas {
  readonly scale: Scale;
  /** The width of the column of names. */
  readonly margin: number;
  readonly style: Style;
}

const drawKey = (
  { key, lanes, overlaps }: KeyTimeline,
  { nemesis: faults }: Timeline,
  { scale, margin, style }: Canvas,
): string[] => {
  const rows = (name: string, cells: readonly string[], paint = (text: string) => text): string[] =>
    cells.map((row, index) => labelledRow(index === 0 ? name : '', paint(row), margin));
  return [
    title(key, { scale, margin, style }),
    ...rows('', axisRows(scale), style.dim),
    ...lanes
      .slice(0, LANES_SHOWN)
      .flatMap((lane) =>
        rows(nameOf(lane.contender, style), drawLane(lane, scale), (row) => paintLane(row, style)),
      ),
    ...wrap(noteOnHiddenLanes(lanes, overlaps), style.width, ' '.repeat(margin + 1)),
    ...rows('faults', drawNemesis(faults, scale, style.text)),
    ...(overlaps.length > 0
      ? rows('overlap', [drawOverlaps(overlaps, scale)], (row) => row.replace(/!+/g, style.red))
      : []),
  ];
};

/** The heading with the key's name, and a note on the scale above the end of the axis. */
const title = (key: string, { scale, margin, style }: Canvas): string => {
  const note = `one column = ${duration(scale.column)}`;
  const name = cutTo(style.text(keyInProse(key)), style.width - note.length - 14);
  const gap = Math.max(2, margin + scale.columns - 10 - widthOf(name) - note.length);
  return ` ${style.bold('TIMELINE')}  ${name}${' '.repeat(gap)}${style.dim(note)}`;
};

const nameOf = (contender: string, style: Style): string =>
  cutTo(style.text(contender), LONGEST_NAME);

const labelledRow = (name: string, row: string, margin: number): string =>
  ` ${padTo(name, margin)}${row}`.trimEnd();

/**
 * Dims the marks for waiting and pauses, and highlights those for an expired lease (`~`) or a doubt
 * (`?`).
 */
const paintLane = (row: string, style: Style): string =>
  row.replace(/[.:z#]+/g, style.dim).replace(/[~?]+/g, style.yellow);

/** If there are too many contenders to draw, those in an overlap come first. */
const lanesByRelevance = ({ lanes, overlaps }: KeyTimeline): readonly TimelineLane[] => {
  if (lanes.length <= LANES_SHOWN) return lanes;
  const involved = involvedIn(overlaps);
  return lanes.toSorted(
    (first, second) =>
      Number(involved.has(second.contender)) - Number(involved.has(first.contender)),
  );
};

const involvedIn = (overlaps: KeyTimeline['overlaps']): Set<string> =>
  new Set(overlaps.flatMap(({ contenders }) => contenders));

const noteOnHiddenLanes = (
  lanes: readonly TimelineLane[],
  overlaps: KeyTimeline['overlaps'],
): string => {
  const hidden = lanes.slice(LANES_SHOWN);
  if (hidden.length === 0) return '';
  const involved = involvedIn(overlaps);
  const summary = `and ${plural(hidden.length, 'more instance')}`;
  if (involved.size === 0) return summary;
  const hiddenInOverlap = hidden.filter(({ contender }) => involved.has(contender)).length;
  return `${summary}, ${hiddenInOverlap === 0 ? 'none' : hiddenInOverlap} of them in an overlap`;
};

/**
 * `!`: two were certainly inside. `?`: one of them may have been dead. `!` is drawn last, so that
 * it wins a shared column.
 */
const drawOverlaps = (overlaps: KeyTimeline['overlaps'], scale: Scale): string => {
  const row = new TerminalRow(scale.columns);
  for (const mark of ['?', '!']) {
    for (const { from, to, certain } of overlaps) {
      if (certain === (mark === '!')) row.fill(scale.at(from), scale.at(to), mark);
    }
  }
  return row.toString();
};

/** Wraps the items of the legend into lines. They are three spaces apart, and never broken. */
const wrapItems = (items: readonly string[], width: number): string[] => {
  const lines: string[] = [];
  for (const item of items) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 3 + item.length <= width) {
      lines[lines.length - 1] = `${last}   ${item}`;
    } else {
      lines.push(item);
    }
  }
  return lines;
};
