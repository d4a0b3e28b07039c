/**
 * Recognises overlaps that came about because the test froze the first holder's process until its
 * lease had ended. A process that does not run can take no precaution, so verdict/mistakes.ts
 * counts such overlaps as a limit of every lease, and not as a bug.
 */

import type { Hold } from '../../history/hold.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { millisToNanos } from '../../model/time.ts';
import { leastRemaining } from '../../model/tolerances.ts';
import { faultsHoldingUp } from '../checkers/hold-ups.ts';
import type { DiagnosedOverlap } from './cause.ts';
import type { Facts } from './facts.ts';

/** Whether the earlier holder froze during its work, and its lock ended meanwhile. */
const followsFreeze = (
  { class: overlapClass, overlap: { earlier, later } }: DiagnosedOverlap,
  { run }: Facts,
): boolean => {
  const { timeout, hiddenLease } = run.lock;
  const lease = timeout === undefined ? hiddenLease : millisToNanos(timeout);
  const freezes = faultsHoldingUp(earlier.contender, run).filter(({ kind, injectAt }) => {
    const { hitsContender, stallsHolder } = effectsOf(kind);
    return hitsContender && stallsHolder && injectAt > earlier.enterAt && injectAt < later.enterAt;
  });
  const isLongEnough = freezes.some(({ injectAt, healedAt }) => {
    // If the holder was still frozen when the next one entered, half a lease is enough, since the
    // last renewal may have been half a lease old when the freeze began.
    if (healedAt > later.enterAt) return later.enterAt - injectAt > leastRemaining(lease ?? 0);
    // A holder that woke up sooner must have been frozen for a whole lease.
    return healedAt - injectAt > (lease ?? Number.POSITIVE_INFINITY);
  });
  return overlapClass === 'overrun' && isLongEnough;
};

/**
 * Whether a freeze explains all these overlaps. A holder that has woken up may meet further holders
 * before it leaves, and those overlaps are explained too.
 */
export const allFollowFreezes = (overlaps: readonly DiagnosedOverlap[], facts: Facts): boolean => {
  const frozenHolds = new Set<Hold>(
    overlaps
      .filter((finding) => followsFreeze(finding, facts))
      .map(({ overlap }) => overlap.earlier),
  );
  return overlaps.every(
    ({ class: overlapClass, overlap }) =>
      overlapClass === 'overrun' && frozenHolds.has(overlap.earlier),
  );
};
