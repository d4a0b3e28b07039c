/** Finds the broken duty that led to an overlap. */

import type { Hold } from '../../history/holds.ts';
import type { Turns } from '../../history/turns.ts';
import type { Breach } from '../../model/duty.ts';
import { BREACHES } from '../../model/failures.ts';
import type { Finding } from '../../model/verdict.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';

export const isUngranted = ({ name }: Breach): boolean =>
  BREACHES[name].duty === 'enter only on a grant';

/** The last of a breach's contenders is the one that it harmed. */
const endedLockOf = (
  hold: Hold,
  next: Hold,
  { breach, contenders }: Finding,
  turns: Turns,
): boolean => {
  const { asker, isInferred, from } = turns.of(hold);
  if (!breach || !BREACHES[breach.name].endsLock || contenders.at(-1) !== asker) return false;
  if (breach.name === 'continuity:dropped-at-shutdown') return true;
  const last = Math.max(
    ...breach.proof.filter(({ node }) => node !== undefined).map(({ at }) => at),
  );
  return (
    last >= (isInferred ? from : (hold.grant?.askedAt ?? hold.keylessSince ?? hold.enterAt)) &&
    last <= next.enterAt
  );
};

export const breachBehind = (
  { overlap: { inside, entering } }: OverlapFinding,
  breaches: readonly Finding[],
  turns: Turns,
): Finding | undefined =>
  breaches.find((finding) => {
    if (!finding.breach || finding.key !== turns.of(inside).key) return false;
    const holds = [inside, entering];
    return isUngranted(finding.breach)
      ? holds.some(({ enterLine }) => finding.lines.includes(enterLine))
      : holds.some((hold) => endedLockOf(hold, entering, finding, turns));
  });
