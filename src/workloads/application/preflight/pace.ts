/** Measures how often the copies of an application work, and how often they ask. */

import type { RunState } from '../../../history/run-state.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import { type Millis, millis, type Nanos } from '../../../model/time.ts';

export type Pace = ReturnType<typeof paceOf>;

/** The holds that began at or after `since`. */
export const paceOf = (events: readonly HistoryEvent[], since: Nanos) => {
  const open = new Map<number, EventOf<'enter'>>();
  const lengths = [] as Nanos[];
  let restingSince = undefined as Nanos | undefined;
  let interval = 0;
  let overlaps = false;
  for (const event of events) {
    if (event.type === 'enter' && event.at >= since) {
      if (open.size === 0 && restingSince !== undefined) {
        interval = Math.max(interval, event.at - restingSince);
      }
      overlaps ||= [...open.values()].some(({ key }) => key === event.key);
      open.set(event.op, event);
    }
    const enter = event.type === 'exit' ? open.get(event.op) : undefined;
    if (!enter) continue;
    open.delete(enter.op);
    lengths.push(event.at - enter.at);
    restingSince = event.at;
  }
  return {
    interval: Math.ceil(millis(interval)),
    usualHold: Math.ceil(
      millis(lengths.toSorted((one, other) => one - other)[Math.floor(lengths.length / 2)] ?? 0),
    ),
    overlaps,
    takesTurns:
      new Set(events.flatMap(({ type, writer }) => (type === 'enter' ? processOf(writer) : [])))
        .size > 1,
  };
};

/**
 * The longest time for which a copy slept between a refusal and its next request. A waiter that
 * blocks, or is notified, does not sleep.
 */
export const backOffIn = (
  events: readonly HistoryEvent[],
  { turns, traffic }: RunState,
): Millis => {
  const { held } = turns;
  const refusedAt = new Map<string, Nanos>();
  let longest = 0;
  for (const event of events) {
    if (event.type === 'enter') refusedAt.delete(processOf(event.writer));
    if (event.type === 'death') refusedAt.delete(event.contender);
    if (event.type !== 'request' && event.type !== 'reply') continue;
    const { by, at } = event;
    if (
      (event.type === 'request' ? event : traffic.exchange(event.request))?.topic === 'heartbeat'
    ) {
      continue;
    }
    if (event.type === 'request') longest = Math.max(longest, at - (refusedAt.get(by) ?? at));
    const holders = held.filter(({ from, to }) => from <= at && at <= to);
    if (holders.length > 0 && holders.every(({ process }) => process !== by)) refusedAt.set(by, at);
    else refusedAt.delete(by);
  }
  return Math.ceil(millis(longest));
};
