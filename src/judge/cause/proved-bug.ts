/** Decides whether the history proves that a failure is a bug of the lock. docs/verdicts.md states the rule. */

import type { Finding } from '../../model/verdict.ts';
import { isLasting } from '../checkers/hold-findings.ts';
import { type Cause, isDiagnosed, reconnectionIn } from './cause.ts';
import { disturbancesBefore, disturbancesOf } from './disturbances.ts';
import type { Facts } from './facts.ts';

const OWN_MISTAKES: readonly Cause['kind'][] = ['early-release', 'error-as-grant', 'same-token', 'one-key', 'stolen-key', 'minority'];

/** Whether the history shows the lock's own mistake, whatever the faults did. */
const isOwnMistake = (cause: Cause): boolean =>
  cause.kind === 'key-never-set'
    ? cause.earlier.nodes.size === 0 || cause.later.nodes.size === 0
    : OWN_MISTAKES.includes(cause.kind) || reconnectionIn(cause) !== undefined;

/** Lost updates, bad fencing tokens and work that is done twice need a lock that has ended, as an overlap does. */
const isUndisturbed = ({ contenders, lines, withoutFault }: Finding, facts: Facts): boolean => {
  const concerned = contenders.length > 0 ? contenders : facts.run.begin.contenders;
  const faults = disturbancesOf(concerned, 0, Number.POSITIVE_INFINITY, facts);
  return withoutFault === true || faults.every(({ injectLine }) => injectLine > Math.max(...lines) && lines.length > 0);
};

/** Whether the servers, a fault that is still on, or a dead contender's lock of unknown length can have kept the others out. */
const mayBeHindered = (failures: readonly Finding[], { run: { servers, faults, lock } }: Facts): boolean => {
  const hasUnknownEnd = lock.timeout === undefined && lock.hiddenLease === undefined && lock.evidence === 'unseen';
  const mayBeOrphaned = hasUnknownEnd && !failures.some(({ check }) => check === 'residue');
  return servers.tooFewSince !== undefined || faults.lasting.length > 0 || mayBeOrphaned;
};

const isProved = (finding: Finding, failures: readonly Finding[], facts: Facts): boolean => {
  if (finding.breach) return true;
  if (isDiagnosed(finding)) return isOwnMistake(finding.cause) || disturbancesBefore(finding, facts).length === 0;
  switch (finding.check) {
    // These checks observe the mistake itself.
    case 'grant':
    case 'release':
    case 'continuity':
      return true;
    case 'liveness':
      return finding.withoutFault === true || (isLasting(finding) && !mayBeHindered(failures, facts));
    // A lock may keep its key on purpose. The key is a bug only if it blocks the lock.
    case 'residue':
      return false;
    default:
      return !finding.ofOverlap && isUndisturbed(finding, facts);
  }
};

/** `failures`: the findings that the lock's kind does not explain. */
export const provesBug = (failures: readonly Finding[], facts: Facts): boolean =>
  failures.some((finding) => isProved(finding, failures, facts));
