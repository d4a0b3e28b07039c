/**
 * Helpers that keep the rules in this folder from accusing a correct lock. The history is not
 * exact: changes on the servers are recorded late, processes pause, and faults hold queries back.
 * Each helper says what is still certain despite that.
 */

import { storesOf } from '../../history/entries.ts';
import { type FaultSpan, linksOf } from '../../history/fault-spans.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import { belongsToSession, lockNameOf } from '../../model/postgres-lock.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';

/**
 * Whether every change before this time is recorded. The record ends at `entries.end`, and a change
 * may appear in it up to `RECORDING_LAG` late.
 */
export const isRecordedUntil = (at: Nanos, { entries }: RunState): boolean => {
  if (at + RECORDING_LAG <= entries.end) return true;
  if (at > entries.end) return false;
  // The time is just before the end. A store reports its changes in order, so its record is
  // complete if it shows that a later query created or ended an entry.
  const isByLaterQuery = (change: Change | undefined): boolean => (change?.exchange?.at ?? 0) > at;
  const completeStores = storesOf(
    entries.all.filter(({ created, ended }) => isByLaterQuery(created) || isByLaterQuery(ended)),
  );
  return completeStores.size >= entries.stores.length;
};

/**
 * Whether this query may have got a lock that is not recorded. On PostgreSQL, the test looks up a
 * connection's locks after each statement, so it misses them if the connection closes first.
 */
export const mayHideGrant = (
  { by, connection, at, reply }: Exchange,
  key: string,
  { traffic }: RunState,
): boolean => {
  const lock = lockNameOf(key);
  const endsWithConnection = lock !== undefined && belongsToSession(lock);
  if (!endsWithConnection || !reply || reply.error || reply.refused) return false;
  return traffic
    .connectionsOf(by, at, reply.at + RECORDING_LAG)
    .some((event) => event.connection === connection && event.state === 'closed');
};

/**
 * The earliest time at which a query can have reached its server. That is when it was sent, unless
 * the test had cut the sender's link to that server: the query then waited until the cut was undone
 * (`healAt`).
 */
export const earliestArrival = ({ by, node, at, reply }: Exchange, { faults }: RunState): Nanos => {
  const links = linksOf(by, [node]);
  const hasHeldQueryBack = ({ direction, injectAt, provedAt, healAt }: FaultSpan): boolean => {
    // A cut may still pass queries until `provedAt`. The direction `upstream` holds back queries,
    // and lets replies pass.
    const holdsQueries = direction === 'upstream' || direction === 'both';
    if (holdsQueries && provedAt <= at) return true;
    // A query that was sent before `provedAt` may have slipped through. If the cut lets replies
    // pass, its reply would then have come long before the cut was undone.
    return (
      direction === 'upstream' &&
      injectAt <= at &&
      provedAt + RECORDING_LAG < healAt &&
      (reply?.at ?? NEVER) > healAt
    );
  };
  const cuts = faults.all.filter(
    (fault) => hasHeldQueryBack(fault) && fault.targets.some((link) => links.includes(link)),
  );
  return Math.max(at, ...cuts.map(({ healAt }) => healAt));
};

/**
 * How long the holder certainly went on working after this moment. Its work ends when it leaves the
 * critical section, reports a lost lock, or dies. The result is zero or less if it did not work on.
 */
export const workedOnAfter = (
  { process, exited, confirmedAt = 0 }: Turn,
  moment: Nanos,
  { entries, pauses }: RunState,
): Nanos => {
  // A holder that left at an unknown time has certainly worked only until it was last seen inside,
  // at `confirmedAt`.
  const leftAtUnknownTime = exited?.how === 'left';
  if (leftAtUnknownTime && confirmedAt <= moment) return 0;
  // If the report of the exit was read late, `since` is the earliest time at which it was written.
  const earliestExit = leftAtUnknownTime ? confirmedAt : (exited?.since ?? exited?.at ?? NEVER);
  const end = Math.min(earliestExit, entries.end);
  // While the process or the proxy was paused, the holder could not react.
  const pausedFor = pauses.timePausedWithProxy(process, moment, end);
  return end - moment - pausedFor;
};

/**
 * Whether the watch covers this key. A run that lists its `keys` watches only those, so a contender
 * that uses another lock name is not watched.
 */
export const isWatched = (key: string, { begin: { keys } }: RunState): boolean =>
  keys.length === 0 || keys.includes(key);

/**
 * Whether a query may concern the lock, for example by acquiring or releasing it. A `burst` counts,
 * because the proxy cannot tell what it says.
 */
export const mayConcernLock = ({ topic }: Exchange): boolean =>
  topic === 'lock' || topic === 'burst';
