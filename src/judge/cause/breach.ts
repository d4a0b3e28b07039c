/** Finds the broken duty that led to an overlap. */

import type { Hold } from '../../history/holds.ts';
import { BREACHES, type Breach, type BreachName } from '../../model/duty.ts';
import type { Finding } from '../../model/verdict.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';

/** These take the lock from a holder. Others, such as an ignored refusal, come after it was lost. */
const ENDS_A_LOCK: readonly BreachName[] = [
  'release:foreign-delete',
  'release:foreign-overwrite',
  'continuity:early-release',
  'continuity:stopped-renewing',
  'continuity:shrinking-lease',
];

export const isUngranted = ({ name }: Breach): boolean => BREACHES[name].duty === 'enter only on a grant';

/** The last of a breach's contenders is the one that it harmed. */
const hasEnded = ({ contender, grant, keylessSince, enterAt }: Hold, before: Hold, { breach, contenders }: Finding): boolean => {
  if (!breach || !ENDS_A_LOCK.includes(breach.name) || contenders.at(-1) !== contender) return false;
  const requests = breach.proof.filter(({ node }) => node !== undefined).map(({ at }) => at);
  const last = Math.max(...requests);
  return last >= (grant?.askedAt ?? keylessSince ?? enterAt) && last <= before.enterAt;
};

export const breachBehind = ({ key, overlap: { inside, entering } }: OverlapFinding, breaches: readonly Finding[]): Finding | undefined =>
  breaches.find((finding) => {
    if (!finding.breach || finding.key !== key) return false;
    const holds = [inside, entering];
    return isUngranted(finding.breach)
      ? holds.some(({ enterLine }) => finding.lines.includes(enterLine))
      : holds.some((hold) => hasEnded(hold, entering, finding));
  });
