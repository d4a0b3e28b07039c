/**
 * Measures how close a safe run came to having two holders of the lock at once. `hunt` shows the
 * result as its "closest call", so that a user can see how hard the lock was pressed.
 */

import type { Hold } from '../../../history/hold.ts';
import { HistoryReader, type HistorySource } from '../../../history/read-history.ts';
import { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';

export interface NearestCall {
  /**
   * The shortest time from one holder's exit to the next one's entry. Only handovers without a
   * confirmed release count, as when the lease ran out.
   */
  readonly apart?: Millis | undefined;
  /**
   * The fewest running servers that had the key of a holder, where some had it and others did not.
   */
  readonly servers?: number | undefined;
}

const smallerOf = (first: number | undefined, second: number | undefined): number | undefined =>
  first === undefined || second === undefined ? (first ?? second) : Math.min(first, second);

export const nearerOf = (first: NearestCall, second: NearestCall): NearestCall => ({
  apart: smallerOf(first.apart, second.apart),
  servers: smallerOf(first.servers, second.servers),
});

/** The confirmation of an orderly release may be recorded this long after the next `enter`. */
const CONFIRMATION_DELAY: Millis = 100;

/** Undefined for an orderly handover, in which the first holder's release was confirmed in time. */
const timeApart = ({ contender, grant, end, endAt, endLine, next }: Hold): Millis | undefined => {
  if (!grant || end !== 'exit' || !next || next.enterLine < endLine) return undefined;
  // `releaseConfirmedAt` is Infinity if no release succeeded.
  const isOrderly = nanosToMillis(grant.releaseConfirmedAt - next.enterAt) <= CONFIRMATION_DELAY;
  return isOrderly || next.contender === contender
    ? undefined
    : nanosToMillis(next.enterAt - endAt);
};

/**
 * How many servers had the holder's key in one reading. Undefined if all or none had it, or if the
 * reading was not within the holder's lease.
 */
const serversWithKey = (
  { grant }: Hold,
  { nodes, from, at }: EventOf<'observed'>,
): number | undefined => {
  const observations = Object.values(nodes);
  // The reading lasted from `from` to `at`, and the lease from `okAt` to `leaseEnd`.
  if (!grant || from < grant.okAt || at > grant.leaseEnd) return undefined;
  // A server may have had no key, or given no answer. The holder's token is the value of its key.
  const count = observations.filter(
    (seen) => seen !== null && 'value' in seen && seen.value === grant.token,
  ).length;
  return count > 0 && count < observations.length ? count : undefined;
};

export const nearestCallIn = async (history: HistorySource): Promise<NearestCall> => {
  let run = new RunState();
  let servers: number | undefined;
  await new HistoryReader(history).read((event, line) => {
    if (event.type === 'begin') run = new RunState(event);
    run.observe(event, line);
    if (event.type === 'observed') {
      for (const hold of run.holds.open(event.key)) {
        servers = smallerOf(servers, serversWithKey(hold, event));
      }
    }
  });
  return { apart: run.holds.all.map(timeApart).reduce(smallerOf, undefined), servers };
};
