/**
 * Helpers that keep the rules in this folder from accusing a correct lock. The history (the event
 * log of a run) is not exact: changes on the servers are recorded late, processes pause, and faults
 * hold requests back. Each helper says what is still certain despite that.
 *
 * Changes come from a "watch", the test's own observer of the lock's keys on a server. A "store" is
 * one server, or a whole cluster that replicates by consensus.
 */

import { storesOf } from '../../history/entries.ts';
import { type FaultSpan, linksOf } from '../../history/fault-spans.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turns.ts';
import { belongsToSession, lockNameOf } from '../../model/postgres-lock.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';

/**
 * Whether every change before this time is recorded. That is certain if the watch went on for long
 * enough afterwards, or if each store has shown the effect of a later request.
 */
export const isRecordedUntil = (at: Nanos, { entries }: RunState): boolean => {
  if (at + RECORDING_LAG <= entries.end) return true;
  if (at > entries.end) return false;
  const isLater = (change: Change | undefined): boolean => (change?.exchange?.at ?? 0) > at;
  return (
    storesOf(entries.all.filter(({ created, ended }) => isLater(created) || isLater(ended))).size >=
    entries.stores.length
  );
};

/**
 * Whether this request may have got a lock that the watch missed. The watch of PostgreSQL looks for
 * a connection's lock after each statement, so it misses a lock whose connection ended first.
 */
export const mayHideGrant = (
  { by, connection, at, reply }: Exchange,
  key: string,
  { traffic }: RunState,
): boolean => {
  const lock = lockNameOf(key);
  if (!lock || !belongsToSession(lock) || !reply || reply.error || reply.refused) return false;
  return traffic
    .connectionsOf(by, at, reply.at + RECORDING_LAG)
    .some((event) => event.connection === connection && event.state === 'closed');
};

/** The earliest time at which a request can have reached its server. */
export const earliestArrival = ({ by, node, at, reply }: Exchange, { faults }: RunState): Nanos => {
  const links = linksOf(by, [node]);
  // A cut link may still pass requests until the test has proved the cut. But if the cut lets
  // replies pass, a reply that arrives only after the healing shows that the request was held.
  const hasHeldRequest = ({ direction, injectAt, provedAt, healAt }: FaultSpan): boolean =>
    ((direction === 'upstream' || direction === 'both') && provedAt <= at) ||
    (direction === 'upstream' &&
      injectAt <= at &&
      provedAt + RECORDING_LAG < healAt &&
      (reply?.at ?? NEVER) > healAt);
  const cuts = faults.all.filter(
    (fault) => hasHeldRequest(fault) && fault.targets.some((link) => links.includes(link)),
  );
  return Math.max(at, ...cuts.map(({ healAt }) => healAt));
};

/**
 * How long the holder certainly went on working after this moment, not counting its pauses. A
 * report of a lost lock ends the work. If the holder left at an unknown time (`left`), only the
 * time until it was last seen in the critical section counts.
 */
export const workedOnAfter = (
  { process, exited, confirmedAt = 0 }: Turn,
  moment: Nanos,
  { entries, pauses }: RunState,
): Nanos => {
  if (exited?.how === 'left' && confirmedAt <= moment) return 0;
  const end = Math.min(
    exited?.how === 'left' ? confirmedAt : (exited?.since ?? exited?.at ?? NEVER),
    entries.end,
  );
  return end - moment - pauses.withTap(process, moment, end);
};

/** Whether the watch covers this key. A contender that uses another lock name is not watched. */
export const isWatched = (key: string, { begin: { keys } }: RunState): boolean =>
  keys.length === 0 || keys.includes(key);
