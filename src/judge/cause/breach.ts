/** Finds the broken duty that led to an overlap. */

import { BREACHES, type BreachName } from '../../model/duty.ts';
import type { Finding } from '../../model/verdict.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';

/** These take the lock from a holder. Others, such as an ignored refusal, come after it was lost. */
const ENDS_A_LOCK: readonly BreachName[] = [
  'release:foreign-delete',
  'release:foreign-overwrite',
  'continuity:early-release',
  'continuity:stopped-renewing',
];

/** The proof of a breach names the `enter` line of the hold that it concerns. */
export const breachBehind = ({ overlap: { inside, entering } }: OverlapFinding, breaches: readonly Finding[]): Finding | undefined =>
  breaches.find(({ breach, lines }) => {
    if (!breach) return false;
    if (BREACHES[breach.name].duty === 'enter only on a grant')
      return [inside, entering].some(({ enterLine }) => lines.includes(enterLine));
    const lastRequest = breach.proof.findLast(({ node }) => node !== undefined);
    return ENDS_A_LOCK.includes(breach.name) && lines.includes(inside.enterLine) && (lastRequest?.at ?? 0) <= entering.enterAt;
  });
