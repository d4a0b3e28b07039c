/** Draws a contender's lane, and below it the pauses that had nothing to do with the lock. */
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
  kept: ':',
  stopped: 'z',
  blocked: '#',
};
/** The order of drawing: later marks cover earlier ones. */
const LAYERS: readonly SegmentKind[] = ['waiting', 'indeterminate', 'holding', 'past-lease'];

/** The whole hold fits into one column. */
const isBrief = ({ from, to, opens, closes }: Segment, scale: Scale): boolean =>
  opens === true && closes === true && scale.at(from) === scale.at(to);

/** One row, or two if the contender was paused. */
export const drawLane = ({ segments, pauses }: TimelineLane, scale: Scale): string[] => {
  const row = new TerminalRow(scale.columns);
  const below = new TerminalRow(scale.columns);
  for (const layer of LAYERS) {
    for (const segment of segments) {
      const { kind, from, to, opens, closes } = segment;
      if (kind !== layer) continue;
      const start = scale.at(from);
      const end = scale.at(to);
      row.fill(start, end, SEGMENT_MARKS[kind]);
      if (closes) row.write(end, ']');
      if (opens) row.write(start, isBrief(segment, scale) ? '|' : '[');
    }
    if (layer === 'waiting') {
      for (const { kind, from, to } of pauses) {
        if (kind === 'gate') row.fill(scale.at(from), scale.at(to), PAUSE_MARKS.gate);
      }
    }
  }
  for (const { kind, from, to } of pauses) {
    if (kind !== 'gate') below.fill(scale.at(from), scale.at(to), PAUSE_MARKS[kind]);
  }
  return [row.toString(), below.toString()].filter((text, index) => index === 0 || text !== '');
};

const LEGEND = ['. waiting', '[=] holding', '~ past its lease', '? not certain'];
const PAUSE_LEGEND: Readonly<Record<ContenderPause, string>> = {
  gate: ': held back by the test',
  kept: ': below a holder: kept inside by the test',
  stopped: 'z not running',
  blocked: '# event loop blocked',
};

/** Explains the usual marks, and the rarer ones that occur. */
export const legendOf = (lanes: readonly TimelineLane[], scale: Scale): string[] => [
  ...LEGEND,
  ...(lanes.some(({ segments }) => segments.some((segment) => isBrief(segment, scale)))
    ? ['| holding briefly']
    : []),
  ...new Set(lanes.flatMap(({ pauses }) => pauses.map(({ kind }) => PAUSE_LEGEND[kind]))),
];
