/**
 * Separates violations that an injected fault caused from those that would have happened anyway.
 * The latter are marked `withoutFault`, and a baseline never covers them.
 *
 * Most findings count as caused by any earlier fault. An overlap gets a closer look, by its class:
 * if a lease had ended (`overrun`, `expired-grant`), a fault must have delayed the holder. If both
 * leases were running (`split-brain`), a fault must have changed the servers.
 */

import type { Hold } from '../../history/hold.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { canEndLeases, effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import type { Finding } from '../../model/verdict.ts';
import { isOverlap, type Overlap } from '../checkers/hold-findings.ts';
import {
  causeOf,
  type DiagnosedOverlap,
  hasHolders,
  isDiagnosed,
  wasKeyLostByFault,
} from './cause.ts';
import { attemptedAt } from './disturbances.ts';
import type { Facts } from './facts.ts';
import { emptyReadingDuringLease } from './holder.ts';

/**
 * Adds the `cause` to an overlap, and marks any finding with `withoutFault` if no fault caused it.
 * A finding that does not count against the lock is returned as it is.
 */
export const diagnose = (original: Finding, facts: Facts): Finding => {
  if (!original.counts) return original;
  const finding = isOverlap(original) ? { ...original, cause: causeOf(original, facts) } : original;
  const isByFault = isDiagnosed(finding)
    ? isOverlapByFault(finding, facts)
    : followsFault(finding.lines.at(-1), facts);
  return isByFault ? finding : { ...finding, withoutFault: true };
};

/**
 * Whether a fault was injected before this line of the history. Without a line, any fault counts.
 */
const followsFault = (line: number | undefined, { faults }: Facts): boolean =>
  faults.some(({ injectLine }) => line === undefined || injectLine < line);

const isOverlapByFault = (finding: DiagnosedOverlap, facts: Facts): boolean => {
  const { class: overlapClass, cause, overlap } = finding;
  const holds = [overlap.inside, overlap.entering];
  // The test provokes an overrun by making the work outlast the lease, so that counts like a fault.
  if (overlapClass === 'overrun' && (facts.run.begin.longWork || wasProlonged(overlap)))
    return true;
  // To treat an error as a grant is the program's own mistake, even if a fault caused that error.
  if (cause.kind === 'error-as-grant' || !followsFault(overlap.entering.enterLine, facts)) {
    return false;
  }
  // Any earlier fault may be the cause if no grants are recorded, or if a holder's key was stolen
  // (`chained`).
  if (cause.kind === 'self-driven' || overlapClass === 'chained') return true;
  if (overlapClass === 'split-brain') {
    if (!hasOneHolder(facts.run.contract) && mayHaveLostAHolder(overlap, facts)) return true;
    return isSplitBrainByFault(finding, facts);
  }
  // A lease had ended. In `expired-grant` it was over when it was granted, which can be true of
  // either holder. Otherwise it is the lease of the holder with the earlier grant.
  const overlapBeganAt = Math.max(...holds.map(({ enterAt }) => enterAt));
  return (overlapClass === 'expired-grant' ? holds : [overlap.earlier]).some((hold) =>
    wasDelayed(hold, overlapBeganAt, facts),
  );
};

/** Whether the test was keeping the first holder inside when the second entered. */
const wasProlonged = ({ inside, entering }: Overlap): boolean => {
  const { detained } = inside.turn;
  return (
    detained !== undefined && detained.from <= entering.enterAt && entering.enterAt <= detained.to
  );
};

/**
 * For a lock with several holders: whether a fault may have cost any of them its place. Such a
 * fault acted on the servers between the oldest holder's attempt and the entry of the newest.
 */
const mayHaveLostAHolder = (
  { crowd, inside, entering }: Overlap,
  { faults, promotions }: Facts,
): boolean => {
  // An old primary may grant permits long after its fault, and a custom lock does not show which
  // server granted one.
  const areNodesKnown = (entering.grant?.answers.length ?? 0) > 0;
  if (!areNodesKnown && promotions.some(({ at }) => at < entering.enterAt)) return true;
  const since = Math.min(...(crowd?.pairs.map((pair) => pair.inside) ?? [inside]).map(attemptedAt));
  return faults.some(({ kind, injectAt, healedAt }) => {
    const { deposesPrimary, handsOver } = effectsOf(kind);
    return (
      (canEndLeases(kind) || deposesPrimary || handsOver) &&
      injectAt <= entering.enterAt &&
      healedAt >= since
    );
  });
};

/**
 * Whether a fault made the servers lose the first holder's key, or replaced the server that had it.
 */
const isSplitBrainByFault = (
  { cause, overlap: { inside, entering } }: DiagnosedOverlap,
  facts: Facts,
): boolean => {
  // At least one holder has no recorded grant. The servers must have changed during the attempt of
  // each such holder.
  if (!hasHolders(cause)) {
    return [inside, entering].every(
      (hold) => hold.grant || haveServersChanged(attemptedAt(hold), hold.enterAt, facts),
    );
  }
  if (wasKeyLostByFault(cause)) return true;
  const { earlier, later } = cause;
  const areNodesKnown = earlier.nodes.size > 0 && later.nodes.size > 0;
  // If the granting servers are known, `wasKeyLostByFault` was conclusive, except in a consensus
  // cluster such as etcd.
  if (areNodesKnown && !facts.run.servers.isReplicatedQuorum) return false;
  // Otherwise any change of the servers between the grants will do, unless a reading during a lease
  // found the key on no server at all.
  return (
    !emptyReadingDuringLease([earlier, later], facts) &&
    haveServersChanged(earlier.grant.start, later.grant.okAt, facts)
  );
};

const haveServersChanged = (from: Nanos, to: Nanos, facts: Facts): boolean =>
  facts.promotions.some(({ at }) => at >= from && at <= to) ||
  facts.changeOfServers(from, to) !== undefined;

/**
 * Whether a fault of the holder, its links or the servers acted between the start of its attempt
 * and `to`.
 */
const wasDelayed = (hold: Hold, to: Nanos, facts: Facts): boolean =>
  facts.run.faults.disturbing(hold.contender, 'servers', attemptedAt(hold), to).length > 0;
