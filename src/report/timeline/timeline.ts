/** Builds the timeline of a report: waits, holds, faults and overlaps. Pure. */

import type { Hold } from '../../history/holds.ts';
import { RunState } from '../../history/run-state.ts';
import { TAP } from '../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';
import { type NemesisMark, NemesisMarks } from './nemesis-marks.ts';
import { type NodeKey, nodeKeysIn } from './node-keys.ts';
import { type OverlapSpan, overlapSpanOf } from './overlap-spans.ts';
import { type Pause, pausesIn } from './pauses.ts';
import { type Segment, segmentsOf } from './segments.ts';
import { WaitSpans } from './waiting.ts';

export interface TimelineLane {
  readonly contender: string;
  readonly segments: readonly Segment[];
  readonly pauses: readonly Pause[];
}

export interface KeyTimeline {
  readonly key: string;
  /** In the order of the `begin` line. */
  readonly lanes: readonly TimelineLane[];
  /** Found by the order of lines, never by timestamps. */
  readonly overlaps: readonly OverlapSpan[];
  /** The owner of the key on each node. */
  readonly nodes: readonly NodeKey[];
}

export interface Timeline {
  /** The workload's start. Reports count all times from here. */
  readonly zero: Nanos;
  /** The start of the drawing: the workload's start, or the first line of an excerpt. */
  readonly from: Nanos;
  /** The last event of a contender, a fault or a death. */
  readonly to: Nanos;
  /** The keys that contenders asked for. Empty if the workload never began. */
  readonly keys: readonly KeyTimeline[];
  readonly nemesis: readonly NemesisMark[];
}

/**
 * The first attempt, or the first hold if attempts are not logged. The time before it belongs to
 * the start of the servers.
 */
export const workloadStart = (events: Iterable<HistoryEvent>): Nanos => {
  for (const { type, at } of events) {
    if (type === 'invoke' || type === 'enter') return at;
  }
  return 0;
};

/**
 * Each new hold is compared with at most this many open ones. Comparing all pairs would take
 * quadratic time.
 */
const COMPARED = 50;

const isDrawn = ({ writer, type }: HistoryEvent): boolean =>
  type === 'death' ||
  type === 'kill' ||
  (writer !== 'conductor' && writer !== TAP && type !== 'started' && type !== 'stopped');

/** `before`: for an excerpt, the beginning of the history, and the faults before the excerpt. */
export const buildTimeline = (
  events: Iterable<HistoryEvent>,
  before: readonly HistoryEvent[] = [],
): Timeline => {
  const lines = [...events];
  const all = [...before, ...lines];
  const begin = all.find((event): event is EventOf<'begin'> => event.type === 'begin');
  const start = workloadStart(all);
  const from = Math.max(start, lines.find(isDrawn)?.at ?? start);
  const to = lines.reduce(
    (latest, event) => (isDrawn(event) ? Math.max(latest, event.at) : latest),
    from,
  );
  const run = new RunState(begin);
  const waiting = new WaitSpans();
  const nemesis = new NemesisMarks();
  const overlapping: (readonly [first: Hold, second: Hold])[] = [];
  for (const [index, event] of all.entries()) nemesis.observe(event, index + 1);
  lines.forEach((event, index) => {
    const { granted, opened } = run.observe(event, index + 1) ?? {};
    if (opened) {
      for (const rival of run.holds.rivalsOf(opened).slice(-COMPARED)) {
        overlapping.push([rival, opened]);
      }
    }
    waiting.observe(event, granted);
  });

  const shown = [
    ...waiting.conclude(to).map(({ contender, key, ...wait }) => ({
      contender,
      key,
      segments: [{ kind: 'waiting' as const, ...wait }],
    })),
    ...run.holds.all.map((hold) => ({
      contender: hold.contender,
      key: hold.key,
      segments: segmentsOf(hold, to),
    })),
  ];
  const byKey = grouped(shown, ({ key }) => key);
  const paused = grouped(pausesIn(lines, to), ({ contender }) => contender);
  const overlapSpans = overlapping.map((pair) => overlapSpanOf(...pair, to));
  const overlaps = grouped(overlapSpans, ({ key }) => key);
  const nodes = grouped(nodeKeysIn(lines, run.holds.grants), ({ key }) => key);
  // A program with its own work has a new name for each job, so no name is known before.
  const expectedNames = begin?.work ? [] : (begin?.contenders ?? []);
  const contenders = [...new Set([...expectedNames, ...shown.map(({ contender }) => contender)])];
  const places = new Map(contenders.map((contender, place) => [contender, place]));
  const lanesOf = (all: typeof shown): TimelineLane[] => {
    const byContender = grouped(all, ({ contender }) => contender);
    // If there is only one key, every contender should want it: an empty lane is worth showing.
    const names =
      byKey.size === 1
        ? contenders
        : [...byContender.keys()].toSorted(
            (one, other) => (places.get(one) ?? 0) - (places.get(other) ?? 0),
          );
    return names.map((contender) => ({
      contender,
      segments: (byContender.get(contender) ?? []).flatMap(
        ({ segments }): readonly Segment[] => segments,
      ),
      pauses: paused.get(begin?.work ? processOf(contender) : contender) ?? [],
    }));
  };
  return {
    zero: start,
    from,
    to,
    keys: [...byKey].map(([key, all]) => ({
      key,
      lanes: lanesOf([...all]),
      overlaps: overlaps.get(key) ?? [],
      nodes: nodes.get(key) ?? [],
    })),
    nemesis: nemesis.conclude(to).filter((mark) => before.length === 0 || mark.to >= from),
  };
};
