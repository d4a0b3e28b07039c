/**
 * Recognises overlaps that follow a freeze of the first holder. A process that does not run can
 * take no precaution.
 */

import type { Hold } from '../../history/holds.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { nanos } from '../../model/time.ts';
import { leastRemaining } from '../../model/tolerances.ts';
import { faultsHoldingUp } from '../checkers/hold-ups.ts';
import type { DiagnosedOverlap } from './cause.ts';
import type { Facts } from './facts.ts';

/** The holder froze during its work, and its lock ended meanwhile. */
const followsFreeze = (
  { class: name, overlap: { earlier, later } }: DiagnosedOverlap,
  { run }: Facts,
): boolean => {
  const { timeout, hiddenLease } = run.lock;
  const lease = timeout === undefined ? hiddenLease : nanos(timeout);
  const freezes = faultsHoldingUp(earlier.contender, run).filter(({ kind, injectAt }) => {
    const { hitsContender, stallsHolder } = effectsOf(kind);
    return hitsContender && stallsHolder && injectAt > earlier.enterAt && injectAt < later.enterAt;
  });
  // The lease was renewed some time before the freeze, and a scenario ends the freeze soon after
  // the next holder has entered.
  const isLongEnough = freezes.some(({ injectAt, healedAt }) =>
    healedAt > later.enterAt
      ? later.enterAt - injectAt > leastRemaining(lease ?? 0)
      : healedAt - injectAt > (lease ?? Number.POSITIVE_INFINITY),
  );
  return name === 'overrun' && isLongEnough;
};

/** A holder that has woken up may meet further holders before it leaves. */
export const allFollowFreezes = (overlaps: readonly DiagnosedOverlap[], facts: Facts): boolean => {
  const frozen = new Set<Hold>(
    overlaps.filter((one) => followsFreeze(one, facts)).map(({ overlap }) => overlap.earlier),
  );
  return overlaps.every(
    ({ class: name, overlap }) => name === 'overrun' && frozen.has(overlap.earlier),
  );
};
