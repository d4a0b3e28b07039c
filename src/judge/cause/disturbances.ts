/**
 * Finds the injected faults that can have ended a holder's lock even if that lock is correct, such
 * as the restart of its server or a long pause. An overlap (two holders at once) without any such
 * fault proves a bug. With one, the report must name it as a possible cause.
 */

import { type FaultSpan, longestOf } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/holds.ts';
import { hasKey } from '../../history/snapshots.ts';
import { NEVER } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import { ASSUMED_LEASE, renewalInterval } from '../../model/tolerances.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';
import type { Facts } from './facts.ts';

/**
 * When the attempt began that led to this hold (a stay in the critical section), as far as is
 * known.
 */
export const attemptedAt = ({ grant, keylessSince, enterAt }: Hold): Nanos =>
  grant?.start ?? keylessSince ?? enterAt;

/** These faults can end any lock at once. */
const changesServersOrClocks = ({ kind }: FaultSpan): boolean => {
  const { losesKeys, deposesPrimary, handsOver, movesNodeClock, movesContenderClock } =
    effectsOf(kind);
  return [losesKeys, deposesPrimary, handsOver, movesNodeClock, movesContenderClock].includes(true);
};

/**
 * The longest fault that cannot end the lock. Clients renew a lease after a third of it. A lock
 * without a lease may end with its connection, so no fault is harmless, and the result is negative.
 */
const longestHarmless = ({ run: { lock } }: Facts): Nanos =>
  lock.lease === undefined ? -1 : renewalInterval(Math.min(lock.lease, ASSUMED_LEASE));

const canEndLock = (fault: FaultSpan, from: Nanos, to: Nanos, facts: Facts): boolean => {
  const { killsContender, cancels, cutsReplication } = effectsOf(fault.kind);
  if (killsContender || cancels || cutsReplication) return false;
  return longestOf([fault], from, to) > longestHarmless(facts);
};

/**
 * The faults that can have ended the lock of one of these contenders between `from` and `to`. An
 * old primary may grant long after its fault.
 */
export const disturbancesOf = (
  contenders: readonly string[],
  from: Nanos,
  to: Nanos,
  facts: Facts,
): FaultSpan[] => {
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

/** The only server was down for a small part of the lease, and had the holder's key afterwards. */
const hasSurvivedRestart = (
  { grant }: Hold,
  { kind, injectAt, healAt, healedAt }: FaultSpan,
  facts: Facts,
): boolean => {
  const [node, ...others] = facts.run.servers.nodes;
  const isShortRestart = effectsOf(kind).losesKeys && healedAt - injectAt <= longestHarmless(facts);
  if (
    !grant ||
    grant.okAt > injectAt ||
    node === undefined ||
    others.length > 0 ||
    !isShortRestart
  ) {
    return false;
  }
  return facts.run.snapshots
    .within(grant.key, healAt, NEVER)
    .some((snapshot) => hasKey(snapshot, node, grant.token));
};

/** The holds that may have been granted the lock first. */
const firstGrantedOf = (
  { inside, entering, earlier, crowd }: OverlapFinding['overlap'],
  facts: Facts,
): readonly Hold[] => {
  if (facts.run.lock.evidence === 'grants' && inside.grant && entering.grant) return [earlier];
  const holders = crowd?.pairs.map((pair) => pair.inside) ?? [inside];
  // The servers do not show both grants, so a contender that was already waiting may have been
  // granted the lock first.
  return attemptedAt(entering) < inside.enterAt ? [...holders, entering] : holders;
};

/** The faults that can have ended the lock of the holder that was granted it first. */
export const disturbancesBefore = (
  { class: name, overlap }: OverlapFinding,
  facts: Facts,
): FaultSpan[] => {
  const { entering } = overlap;
  const faults = firstGrantedOf(overlap, facts).flatMap((hold) =>
    disturbancesOf([hold.contender], attemptedAt(hold), entering.enterAt, facts).filter(
      (fault) => !hasSurvivedRestart(hold, fault, facts),
    ),
  );
  // A slow link ends no connection. It can end only the lease, and the overlap's class is then
  // `overrun`.
  return [...new Set(faults)].filter(
    ({ kind }) => name === 'overrun' || !effectsOf(kind).delaysLinks,
  );
};
