/** Finds the faults that can have ended a holder's lock, even if that lock is correct. */

import { type FaultSpan, longestOf } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/holds.ts';
import { hasKey } from '../../history/snapshots.ts';
import { NEVER } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import { ASSUMED_LEASE, renewalInterval } from '../../model/tolerances.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';
import type { Facts } from './facts.ts';

export const attemptedAt = ({ grant, keylessSince, enterAt }: Hold): Nanos =>
  grant?.start ?? keylessSince ?? enterAt;

/** These faults can end any lock at once. */
const changesServersOrClocks = ({ kind }: FaultSpan): boolean => {
  const { losesKeys, deposesPrimary, handsOver, movesNodeClock, movesContenderClock } =
    effectsOf(kind);
  return [losesKeys, deposesPrimary, handsOver, movesNodeClock, movesContenderClock].includes(true);
};

/**
 * A lease outlasts a fault of this length, since clients renew after a third of it. Any other lock
 * may end with its connection.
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
  const around = contenders.flatMap((contender) =>
    facts.run.faults.disturbing(contender, 'servers', from, to),
  );
  return facts.faults.filter((fault) =>
    changesServersOrClocks(fault)
      ? fault.injectAt <= to && fault.healedAt >= since
      : around.includes(fault) && canEndLock(fault, from, to, facts),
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
    .some((look) => hasKey(look, node, grant.token));
};

/** The faults that can have ended the lock of the holder that was granted it first. */
export const disturbancesBefore = (
  { class: name, overlap }: OverlapFinding,
  facts: Facts,
): FaultSpan[] => {
  const { inside, entering, earlier, crowd } = overlap;
  const holders = crowd?.pairs.map((pair) => pair.inside) ?? [inside];
  // Unless the servers show both grants, a contender that was already waiting may have been granted
  // the lock first.
  const isOrderKnown = facts.run.lock.evidence === 'grants' && inside.grant && entering.grant;
  const first = isOrderKnown
    ? [earlier]
    : attemptedAt(entering) < inside.enterAt
      ? [...holders, entering]
      : holders;
  const faults = first.flatMap((hold) =>
    disturbancesOf([hold.contender], attemptedAt(hold), entering.enterAt, facts).filter(
      (fault) => !hasSurvivedRestart(hold, fault, facts),
    ),
  );
  // A slow link ends no connection. If it had ended the lease, the overlap would be an overrun.
  return [...new Set(faults)].filter(
    ({ kind }) => name === 'overrun' || !effectsOf(kind).delaysLinks,
  );
};
