/**
 * Draws a contender's lane in the terminal's timeline, with one character for each slice of time.
 * For example, `....[====~~]` shows that it waited, held the lock, and went on past the end of its
 * lease. Pauses, such as a blocked event loop, go on a second row below.
 */
import type { ContenderPause } from '../timeline/pauses.ts';
import type { Segment, SegmentKind } from '../timeline/segments.ts';
import type { TimelineLane } from '../timeline/timeline.ts';
import { TerminalRow } from './row.ts';
import type { Scale } from './scale.ts';

const SEGMENT_MARKS: Readonly<Record<SegmentKind, string>> = {
  waiting: '.',
  holding: '=',
  'past-lease': '~',
  indeterminate: '?',
};
const PAUSE_MARKS: Readonly<Record<ContenderPause, string>> = {
  gate: ':',
  kept: '_',
  stopped: 'z',
  blocked: '#',
};
/** Later kinds are drawn over earlier ones. */
const HOLD_LAYERS: readonly SegmentKind[] = ['indeterminate', 'holding', 'past-lease'];

/** Whether the holder entered and left within one column. */
const isBrief = ({ from, to, opens, closes }: Segment, scale: Scale): boolean =>
  opens === true && closes === true && scale.at(from) === scale.at(to);

const drawSegments = (
  row: TerminalRow,
  segments: readonly Segment[],
  kind: SegmentKind,
  scale: Scale,
): void => {
  for (const segment of segments) {
    if (segment.kind !== kind) continue;
    const start = scale.at(segment.from);
    const end = scale.at(segment.to);
    row.fill(start, end, SEGMENT_MARKS[kind]);
    if (segment.closes) row.write(end, ']');
    if (segment.opens) row.write(start, isBrief(segment, scale) ? '|' : '[');
  }
};

/** Returns one row, or two if the process was paused. */
export const drawLane = ({ segments, pauses }: TimelineLane, scale: Scale): string[] => {
  const row = new TerminalRow(scale.columns);
  const below = new TerminalRow(scale.columns);
  drawSegments(row, segments, 'waiting', scale);
  // A holder that the test keeps at work may be paused too, which matters more.
  const keptFirst = pauses.toSorted(
    (a, b) => Number(b.kind === 'kept') - Number(a.kind === 'kept'),
  );
  for (const { kind, from, to } of keptFirst) {
    // Being held back before an attempt is a kind of waiting, so it goes on the main row.
    const target = kind === 'gate' ? row : below;
    target.fill(scale.at(from), scale.at(to), PAUSE_MARKS[kind]);
  }
  for (const kind of HOLD_LAYERS) drawSegments(row, segments, kind, scale);
  return [row.toString(), below.toString()].filter((text, index) => index === 0 || text !== '');
};

const SEGMENT_LEGEND: Readonly<Record<SegmentKind, string>> = {
  waiting: '. waiting',
  holding: '[=] holding',
  'past-lease': '~ past its lease',
  indeterminate: '? not certain',
};
const PAUSE_LEGEND: Readonly<Record<ContenderPause, string>> = {
  gate: ': kept from asking by the test',
  kept: '_ kept at work by the test',
  stopped: 'z not running',
  blocked: '# event loop blocked',
};

/** Explains the marks that occur. */
export const legendOf = (lanes: readonly TimelineLane[], scale: Scale): string[] => [
  ...Object.entries(SEGMENT_LEGEND).flatMap(([kind, meaning]) =>
    lanes.some(({ segments }) => segments.some((segment) => segment.kind === kind)) ? meaning : [],
  ),
  ...(lanes.some(({ segments }) => segments.some((segment) => isBrief(segment, scale)))
    ? ['| holding briefly']
    : []),
  ...new Set(lanes.flatMap(({ pauses }) => pauses.map(({ kind }) => PAUSE_LEGEND[kind]))),
];
