/**
 * Builds the timeline of a run from its events. For each key of the lock, it has a lane for every
 * contender with its waits and its holds, and the overlaps. The faults have a lane of their own.
 */

import type { Hold } from '../../history/hold.ts';
import { RunState } from '../../history/run-state.ts';
import { hasDiedBetween, successOf, waitsIn } from '../../history/waits.ts';
import { PROXY } from '../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';
import { type NemesisMark, NemesisMarks } from './nemesis-marks.ts';
import { type OverlapSpan, overlapSpanOf } from './overlap-spans.ts';
import { type Pause, pausesIn } from './pauses.ts';
import { type Segment, segmentsOf } from './segments.ts';

export interface TimelineLane {
  readonly contender: string;
  readonly segments: readonly Segment[];
  readonly pauses: readonly Pause[];
}

export interface KeyTimeline {
  readonly key: string;
  /** In the order in which the history's first event lists the contenders. */
  readonly lanes: readonly TimelineLane[];
  /** They are found by the order of events, never by timestamps. */
  readonly overlaps: readonly OverlapSpan[];
}

export interface Timeline {
  /** The workload's start. Reports count all times from here. */
  readonly zero: Nanos;
  /**
   * The start of the drawing: the workload's start, or a later moment if only a window of a long
   * history is drawn.
   */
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
const MAX_COMPARED_HOLDS = 50;

/**
 * Whether the event counts for the timeline's extent. Bookkeeping does not: the events of the
 * conductor and of the proxy, and the start and stop of processes.
 */
const isDrawn = ({ writer, type }: HistoryEvent): boolean =>
  type === 'death' ||
  type === 'kill' ||
  (writer !== 'conductor' && writer !== PROXY && type !== 'started' && type !== 'stopped');

/** A wait lasts from the first attempt until its contender got the lock, withdrew or died. */
const waitsOf = (run: RunState, end: Nanos) =>
  waitsIn(run, (last, next) => last.key !== next.key || hasDiedBetween(last, next, run)).map(
    ({ from, lastTurn }) => {
      const { asker: contender, process, key, grant, withdrewAt = end } = lastTurn;
      const diedAt = run.turns.firstDeathAfter(process, from)?.at ?? end;
      const to = Math.max(from, successOf(lastTurn) ?? Math.min(withdrewAt, diedAt));
      const wait: Segment = { kind: 'waiting', from, to, ...(grant && { granted: true }) };
      return { contender, key, segments: [wait] };
    },
  );

/**
 * If `events` are only a window of a long history, `before` holds the beginning of the history and
 * the earlier faults.
 */
export const buildTimeline = (
  events: Iterable<HistoryEvent>,
  before: readonly HistoryEvent[] = [],
): Timeline => {
  const shownEvents = [...events];
  const allEvents = [...before, ...shownEvents];
  const begin = allEvents.find((event): event is EventOf<'begin'> => event.type === 'begin');
  const start = workloadStart(allEvents);
  const from = Math.max(start, shownEvents.find(isDrawn)?.at ?? start);
  const to = shownEvents.reduce(
    (latest, event) => (isDrawn(event) ? Math.max(latest, event.at) : latest),
    from,
  );
  const run = new RunState(begin);
  const nemesis = new NemesisMarks();
  const overlapping: (readonly [first: Hold, second: Hold])[] = [];
  for (const [index, event] of allEvents.entries()) nemesis.observe(event, index + 1);
  shownEvents.forEach((event, index) => {
    run.observe(event, index + 1);
    const opened = event.type === 'enter' && run.holds.all.at(-1);
    if (opened) {
      // `opened` is the hold that this event begins. Its rivals are the open holds that the lock
      // should have kept apart from it.
      for (const rival of run.holds.rivalsOf(opened).slice(-MAX_COMPARED_HOLDS)) {
        overlapping.push([rival, opened]);
      }
    }
  });

  const activities = [
    ...waitsOf(run, to),
    ...run.holds.all.map((hold) => ({
      contender: hold.contender,
      key: hold.key,
      segments: segmentsOf(hold, to),
    })),
  ];
  const byKey = grouped(activities, ({ key }) => key);
  const paused = grouped(pausesIn(shownEvents, to), ({ contender }) => contender);
  const overlapSpans = overlapping.map((pair) => overlapSpanOf(...pair, to));
  const overlaps = grouped(overlapSpans, ({ key }) => key);
  // A self-driven program gets a new contender name for each job, so its names are not known in
  // advance.
  const { isSelfDriven } = run.subject;
  const expectedNames = isSelfDriven ? [] : run.begin.contenders;
  const contenders = [
    ...new Set([...expectedNames, ...activities.map(({ contender }) => contender)]),
  ];
  const positions = new Map(contenders.map((contender, position) => [contender, position]));
  const lanesOf = (activitiesOfKey: typeof activities): TimelineLane[] => {
    const byContender = grouped(activitiesOfKey, ({ contender }) => contender);
    // If there is only one key, every contender should want it: an empty lane is worth showing.
    const names =
      byKey.size === 1
        ? contenders
        : [...byContender.keys()].toSorted(
            (first, second) => (positions.get(first) ?? 0) - (positions.get(second) ?? 0),
          );
    return names.map((contender) => ({
      contender,
      segments: (byContender.get(contender) ?? []).flatMap(
        ({ segments }): readonly Segment[] => segments,
      ),
      // A job such as `c1/job-7` shares the pauses of its process, `c1`.
      pauses: paused.get(isSelfDriven ? processOf(contender) : contender) ?? [],
    }));
  };
  return {
    zero: start,
    from,
    to,
    keys: [...byKey].map(([key, activitiesOfKey]) => ({
      key,
      lanes: lanesOf([...activitiesOfKey]),
      overlaps: overlaps.get(key) ?? [],
    })),
    // A window leaves out the faults that had ended before it.
    nemesis: nemesis.conclude(to).filter((mark) => before.length === 0 || mark.to >= from),
  };
};
