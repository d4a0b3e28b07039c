/** What several duties allow for: late lines, pauses, and requests that a fault held back. */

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
 * Whether every change before this time is recorded: the record goes on for long enough, or each
 * store has shown the effect of a later request.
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
 * The watch of PostgreSQL looks for the lock of a connection after each statement. It misses one
 * whose connection ended before that look.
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
    .some((one) => one.connection === connection && one.state === 'closed');
};

/** The earliest time at which a request can have reached its server. */
export const earliestArrival = ({ by, node, at, reply }: Exchange, { faults }: RunState): Nanos => {
  const links = linksOf(by, [node]);
  // Before its proof a cut may not act yet. But if it lets replies pass, a reply that comes after
  // the healing shows that it did.
  const hasHeld = ({ direction, injectAt, provedAt, healAt }: FaultSpan): boolean =>
    ((direction === 'upstream' || direction === 'both') && provedAt <= at) ||
    (direction === 'upstream' &&
      injectAt <= at &&
      provedAt + RECORDING_LAG < healAt &&
      (reply?.at ?? NEVER) > healAt);
  const cuts = faults.all.filter(
    (fault) => hasHeld(fault) && fault.targets.some((link) => links.includes(link)),
  );
  return Math.max(at, ...cuts.map(({ healAt }) => healAt));
};

/** How long the holder was certainly at work after this moment, without a report of a lost lock. */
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

/** The lock of a contender with another name is not watched. */
export const isWatched = (key: string, { begin: { keys } }: RunState): boolean =>
  keys.length === 0 || keys.includes(key);
