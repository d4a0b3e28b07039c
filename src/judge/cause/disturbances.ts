/**
 * Finds the injected faults that can have ended a holder's lock even if that lock is correct, such
 * as the restart of its server or a long pause. An overlap without any such fault proves a bug.
 * With one, the report must name it as a possible cause.
 */

import { type FaultSpan, longestOf } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/hold.ts';
import { NEVER } from '../../history/time-span.ts';
import { canEndLeases, effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import { ASSUMED_LEASE, renewalInterval } from '../../model/tolerances.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';
import type { Facts } from './facts.ts';
import { ownKeyTestOf } from './own-key.ts';

/** When the attempt that led to this hold began, as far as is known. */
export const attemptedAt = ({ grant, keylessSince, enterAt }: Hold): Nanos =>
  grant?.start ?? keylessSince ?? enterAt;

/**
 * Restarts, evictions, changes of the primary and steps of a clock can end any lock, however short
 * they are.
 */
const changesServersOrClocks = ({ kind }: FaultSpan): boolean => {
  const { deposesPrimary, handsOver, movesContenderClock } = effectsOf(kind);
  return [canEndLeases(kind), deposesPrimary, handsOver, movesContenderClock].includes(true);
};

/**
 * The duration up to which a fault cannot end the lock. That is the usual time between two
 * renewals, a third of the lease, which counts as `ASSUMED_LEASE` at most, because a longer time to
 * live may hide a shorter lease. A lock without a lease may end with its connection, so no fault is
 * harmless, and the result is negative.
 */
const longestHarmless = ({ run: { lock } }: Facts): Nanos =>
  lock.lease === undefined ? -1 : renewalInterval(Math.min(lock.lease, ASSUMED_LEASE));

/** Whether a fault that changes no server or clock acted for long enough to end the lock. */
const canEndLock = (fault: FaultSpan, from: Nanos, to: Nanos, facts: Facts): boolean => {
  const { killsContender, cancels, cutsReplication } = effectsOf(fault.kind);
  // A dead or cancelled client does not work on, and a primary without replication keeps its keys.
  if (killsContender || cancels || cutsReplication) return false;
  return longestOf([fault], from, to) > longestHarmless(facts);
};

/** The faults that can have ended the lock of one of these contenders between `from` and `to`. */
export const disturbancesOf = (
  contenders: readonly string[],
  from: Nanos,
  to: Nanos,
  facts: Facts,
): FaultSpan[] => {
  // A replaced primary may go on granting long after its fault. So once a replica has been
  // promoted, the faults that change servers or clocks count from the start of the run.
  const since = facts.promotions.some(({ at }) => at <= to) ? 0 : from;
  const faultsNearby = contenders.flatMap((contender) =>
    facts.run.faults.disturbing(contender, 'servers', from, to),
  );
  return facts.faults.filter((fault) =>
    changesServersOrClocks(fault)
      ? fault.injectAt <= to && fault.healedAt >= since
      : faultsNearby.includes(fault) && canEndLock(fault, from, to, facts),
  );
};

/**
 * Whether the only server was down for a small part of the lease, and still had the holder's key
 * afterwards.
 */
const hasSurvivedRestart = (
  { grant }: Hold,
  { kind, injectAt, healAt, healedAt }: FaultSpan,
  facts: Facts,
): boolean => {
  const [node, ...otherNodes] = facts.run.servers.nodes;
  const isShortRestart = effectsOf(kind).losesKeys && healedAt - injectAt <= longestHarmless(facts);
  if (
    !grant ||
    grant.okAt > injectAt ||
    node === undefined ||
    otherNodes.length > 0 ||
    !isShortRestart
  ) {
    return false;
  }
  const showsKey = ownKeyTestOf(grant, facts.run);
  return facts.run.readings
    .within(grant.key, healAt, NEVER)
    .some((reading) => showsKey(reading, node));
};

/** The holds that may have been granted the lock first. */
const firstGrantedOf = (
  { inside, entering, earlier, crowd }: OverlapFinding['overlap'],
  facts: Facts,
): readonly Hold[] => {
  const serversShowGrants = facts.run.lock.evidence === 'grants';
  if (serversShowGrants && inside.grant && entering.grant) return [earlier];
  const holders = crowd?.pairs.map((pair) => pair.inside) ?? [inside];
  // The servers do not show both grants, so a contender that was already waiting may have been
  // granted the lock first.
  return attemptedAt(entering) < inside.enterAt ? [...holders, entering] : holders;
};

/** The faults that can have ended the lock of the holder that was granted it first. */
export const disturbancesBefore = (
  { class: overlapClass, overlap }: OverlapFinding,
  facts: Facts,
): FaultSpan[] => {
  const { entering } = overlap;
  const faults = firstGrantedOf(overlap, facts).flatMap((hold) =>
    disturbancesOf([hold.contender], attemptedAt(hold), entering.enterAt, facts).filter(
      (fault) => !hasSurvivedRestart(hold, fault, facts),
    ),
  );
  // Latency closes no connection and removes no key. It can only make a holder outlive its lease,
  // so it counts only for an overrun.
  return [...new Set(faults)].filter(
    ({ kind }) => overlapClass === 'overrun' || !effectsOf(kind).delaysLinks,
  );
};
