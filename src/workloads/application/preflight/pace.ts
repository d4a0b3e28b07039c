/**
 * Measures the pace of an application from the events of its preflight: how often and how long its
 * instances work, and how long an instance sleeps after it was refused the lock. The scenarios take
 * their waiting times from these figures.
 */

import type { RunState } from '../../../history/run-state.ts';
import type { HeldTurn } from '../../../history/turn.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { upperMedian } from '../../../model/median.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';

export interface Pace {
  /** The longest time between two holds in which nobody was inside. */
  readonly interval: Millis;
  /** The median length of a hold. */
  readonly usualHold: Millis;
  /** Two holds of the same key were open at once. */
  readonly overlaps: boolean;
  /** More than one instance has had a hold. */
  readonly takesTurns: boolean;
}

/** Whether the same work was done twice at once during this hold. */
export const overlapsAny = (hold: HeldTurn, holds: readonly HeldTurn[]): boolean =>
  holds.some(
    (other) =>
      other !== hold && other.key === hold.key && other.from < hold.to && hold.from < other.to,
  );

/** Measures the holds that began at or after `since`. */
export const paceOf = (run: RunState, since: Nanos): Pace => {
  const { held } = run.turns;
  const holds = held.filter(({ from }) => from >= since);
  let busyUntil = holds[0]?.from ?? since;
  let interval = 0;
  for (const { from, to } of holds) {
    interval = Math.max(interval, from - busyUntil);
    busyUntil = Math.max(busyUntil, to);
  }
  const lengths = holds.flatMap(({ from, to, exited }) => (exited ? to - from : []));
  return {
    interval: Math.ceil(nanosToMillis(interval)),
    usualHold: Math.ceil(nanosToMillis(upperMedian(lengths) ?? 0)),
    overlaps: holds.some((hold) => overlapsAny(hold, holds)),
    // This counts the holds before `since` too.
    takesTurns: new Set(held.map(({ process }) => process)).size > 1,
  };
};

const isQueryOrReply = (
  event: HistoryEvent,
  { traffic }: RunState,
): event is EventOf<'request' | 'reply'> => {
  if (event.type === 'request') return event.topic !== 'heartbeat';
  return event.type === 'reply' && traffic.exchange(event.request)?.topic !== 'heartbeat';
};

/** Whether other instances, and only they, were inside at this time. */
const isLockedOut = (instance: string, at: Nanos, { turns }: RunState): boolean => {
  const holders = turns.held.filter(({ from, to }) => from <= at && at <= to);
  return holders.length > 0 && holders.every(({ process }) => process !== instance);
};

/**
 * The longest time for which an instance slept between a refusal and its next query. A waiter that
 * blocks, or is notified, does not sleep.
 */
export const backOffIn = (events: readonly HistoryEvent[], run: RunState): Millis => {
  // The lock's protocol is not known here. So any query or reply of an instance counts as a
  // refusal, if another instance is inside at that time. The sleep lasts from then until the
  // instance's next query.
  const refusedAt = new Map<string, Nanos>();
  let longest = 0;
  for (const event of events) {
    if (event.type === 'enter') refusedAt.delete(processOf(event.writer));
    if (event.type === 'death') refusedAt.delete(event.contender);
    if (!isQueryOrReply(event, run)) continue;
    const { by, at } = event;
    if (event.type === 'request') longest = Math.max(longest, at - (refusedAt.get(by) ?? at));
    if (isLockedOut(by, at, run)) refusedAt.set(by, at);
    else refusedAt.delete(by);
  }
  return Math.ceil(nanosToMillis(longest));
};
