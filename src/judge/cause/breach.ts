/**
 * Finds the breach that led to an overlap, so that the report can tell them as cause and effect. A
 * breach explains an overlap in one of two ways: a holder entered without a grant, or the breach
 * ended a holder's lock, as the deletion of its key does.
 */

import type { Hold } from '../../history/hold.ts';
import { lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import { BREACHES } from '../../model/failures.ts';
import type { Breach } from '../../model/stored/breach.ts';
import type { Finding } from '../../model/verdict.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';

export const isUngranted = ({ name }: Breach): boolean =>
  BREACHES[name].duty === 'enter only on a grant';

/**
 * Whether this breach ended the lock of `hold` before `next` began. The last of a breach's
 * contenders is the one that it harmed.
 */
const endedLockOf = (
  hold: Hold,
  next: Hold,
  { breach, contenders }: Finding,
  run: RunState,
): boolean => {
  const { asker, isInferred, from } = hold.turn;
  if (!breach || !BREACHES[breach.name].endsLock || contenders.at(-1) !== asker) return false;
  // The proof of this breach is a shutdown signal and the end of the lock, so it may have no faulty
  // query whose time could be checked.
  if (breach.name === 'continuity:dropped-at-shutdown') return true;
  // A lock may report a loss, and still have its key. If the second holder then gives that up, the
  // two have met already.
  const loss = lossOf(hold, run);
  const isTooLate = !loss || (hold === next && loss.at > hold.enterAt);
  if (hold.lossReported && isTooLate) return false;
  // Otherwise the faulty query must lie between the holder's attempt and the start of the next
  // hold. The lines of the proof that name a server (`node`) are its queries.
  const lastQueryAt = Math.max(
    ...breach.proof.filter(({ node }) => node !== undefined).map(({ at }) => at),
  );
  // An application's attempt is inferred from its queries. Other holders record it in their grant,
  // or in `keylessSince` if they entered without one.
  const askedAt = isInferred ? from : (hold.grant?.askedAt ?? hold.keylessSince ?? hold.enterAt);
  return lastQueryAt >= askedAt && lastQueryAt <= next.enterAt;
};

export const breachBehind = (
  { overlap: { inside, entering } }: OverlapFinding,
  breaches: readonly Finding[],
  run: RunState,
): Finding | undefined =>
  breaches.find((finding) => {
    if (!finding.breach || finding.key !== inside.turn.key) return false;
    const holds = [inside, entering];
    return isUngranted(finding.breach)
      ? holds.some(({ enterLine }) => finding.lines.includes(enterLine))
      : holds.some((hold) => endedLockOf(hold, entering, finding, run));
  });
