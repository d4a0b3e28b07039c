/** Finds the broken duty that led to an overlap. */

import type { Hold } from '../../history/holds.ts';
import type { Breach } from '../../model/duty.ts';
import { BREACHES } from '../../model/failures.ts';
import type { Finding } from '../../model/verdict.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';

export const isUngranted = ({ name }: Breach): boolean => BREACHES[name].duty === 'enter only on a grant';

/** The last of a breach's contenders is the one that it harmed. */
const hasEnded = ({ contender, grant, keylessSince, enterAt }: Hold, before: Hold, { breach, contenders }: Finding): boolean => {
  if (!breach || !BREACHES[breach.name].endsLock || contenders.at(-1) !== contender) return false;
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
