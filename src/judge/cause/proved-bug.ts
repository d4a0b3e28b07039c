/**
 * Decides whether the history of a run proves that a failure is a bug of the lock. If it does not,
 * the report says "cause unknown" instead of blaming the lock.
 *
 * A failure is proved in one of two ways: the history shows the mistake itself, or no injected
 * fault could have made a correct lock fail like this. For example, an overlap after a server
 * restart proves nothing, but the same overlap without any fault does.
 */

import { NEVER } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Finding } from '../../model/verdict.ts';
import { isLasting } from '../checkers/hold-findings.ts';
import { holdUpsOf } from '../checkers/overlap/application-overlaps.ts';
import { earliestGrantOf } from '../checkers/overlap/earliest-grant.ts';
import { mayHaveExpired } from '../checkers/overlap/inferred-class.ts';
import { type Cause, type DiagnosedOverlap, isDiagnosed, reconnectionIn } from './cause.ts';
import { disturbancesBefore, disturbancesOf } from './disturbances.ts';
import type { Facts } from './facts.ts';

/** The causes of an overlap that are mistakes of the lock under any fault. */
const OWN_MISTAKES: readonly Cause['kind'][] = [
  'early-release',
  'error-as-grant',
  'same-token',
  'one-key',
  'stolen-key',
  'minority',
];

/**
 * Whether the history shows the lock's own mistake, whatever the faults did. `key-never-set` counts
 * as a mistake only if one of the two holders was never seen with a key. It is also a mistake to
 * reconnect and work on, if the lock ended with the old connection.
 */
const isOwnMistake = (cause: Cause): boolean =>
  cause.kind === 'key-never-set'
    ? cause.earlier.nodes.size === 0 || cause.later.nodes.size === 0
    : OWN_MISTAKES.includes(cause.kind) || reconnectionIn(cause) !== undefined;

/**
 * Whether each server was down at exactly one of the two grants. For example, A and B were down at
 * the first, and C at the second. One of the grants then had no majority.
 */
const lacksQuorum = (cause: Cause, facts: Facts): boolean => {
  if (cause.kind !== 'server-killed') return false;
  const { nodes } = facts.run.servers;
  const downAtEarlierGrant = facts.downAt(cause.earlier.grant.okAt);
  const downAtLaterGrant = facts.downAt(cause.later.grant.okAt);
  return (
    nodes.every((node) => downAtEarlierGrant.includes(node) !== downAtLaterGrant.includes(node)) &&
    downAtEarlierGrant.length > 0 &&
    downAtLaterGrant.length > 0
  );
};

/**
 * Whether the servers saw the first holder's entry expire. Its lease was then shorter than the test
 * had assumed, so the overlap proves no bug.
 */
const hasExpired = (cause: Cause): boolean =>
  cause.kind === 'key-removed'
    ? cause.removals.some(({ what }) => what === 'expired')
    : cause.kind === 'keys-lost' && cause.losses.some(({ removal }) => removal?.what === 'expired');

/**
 * Whether an application's lease may simply have ended. No server shows that, so it is ruled out
 * only if the lock was granted recently, compared with the measured lease (`session`), and no fault
 * held a holder up.
 */
const mayHaveOutlivedLease = (
  { class: overlapClass, overlap: { earlier, later } }: DiagnosedOverlap,
  { run }: Facts,
): boolean =>
  run.subject.kind === 'measured-application' &&
  overlapClass === 'overrun' &&
  (mayHaveExpired(later.enterAt - earliestGrantOf(earlier, run), run.lock.session ?? NEVER) ||
    holdUpsOf(earlier, later, run).length > 0);

/**
 * Whether the finding came before any fault that can end a lock. Lost updates, bad fencing tokens
 * and work that is done twice can all follow from such a fault, as an overlap can.
 */
const isUndisturbed = ({ contenders, lines, withoutFault }: Finding, facts: Facts): boolean => {
  // Any instance of an application may have scheduled the work that another one did.
  const concerned =
    contenders.length > 0 && facts.run.subject.kind !== 'measured-application'
      ? contenders
      : facts.run.begin.contenders;
  const faults = disturbancesOf(concerned, 0, Number.POSITIVE_INFINITY, facts);
  return (
    withoutFault === true ||
    faults.every(({ injectLine }) => injectLine > Math.max(...lines) && lines.length > 0)
  );
};

/**
 * Whether two instances have worked on different jobs at once. The lock that one job leaves behind
 * then stops no other.
 */
const hasIndependentJobs = ({ work: { attempts } }: Facts['run']): boolean =>
  attempts.some(({ instance, key, began, ended = began }) =>
    attempts.some(
      (other) =>
        other.instance !== instance &&
        other.key !== key &&
        other.began.at > began.at &&
        other.began.at < ended.at,
    ),
  );

/** Whether something other than a bug can have kept the contenders out during this stall. */
const mayBeHindered = (
  { lines }: Finding,
  failures: readonly Finding[],
  { run }: Facts,
): boolean => {
  const { subject, faults, lock } = run;
  const lastLine = Math.max(...lines);
  // A fault was still active on the last line of the finding. The kill of a contender hinders no
  // other.
  if (faults.between(lastLine, lastLine).some(({ kind }) => !effectsOf(kind).killsContender))
    return true;
  // The test made some work fail. A scheduler may then wait for minutes, but a job queue
  // (`subject.jobs`) must go on with its other jobs.
  if (faults.all.some(({ kind }) => effectsOf(kind).failsWork)) return !subject.jobs;
  if (subject.jobs && run.turns.deaths.length === 0 && hasIndependentJobs(run)) return false;
  // A fault may have left a lock behind. If no server shows it and its lease is unknown, that lease
  // may still be running. That doubt ends if the check `residue` has reported a leftover key.
  const hasUnknownEnd =
    (lock.evidence === 'unseen' || subject.kind === 'measured-application') &&
    lock.timeout === undefined;
  return (
    hasUnknownEnd &&
    faults.between(0, lastLine).length > 0 &&
    !failures.some(({ check }) => check === 'residue')
  );
};

/**
 * Whether the first holder may only have been exiting after SIGTERM. An instance that releases its
 * lock and exits may take a moment to die. If it really worked on, duties/shutdown.ts proves that.
 */
const mayBeExiting = (
  { overlap: { inside, entering } }: DiagnosedOverlap,
  { run }: Facts,
): boolean =>
  run.faults.shutdownOf(processOf(inside.contender), entering.enterAt) !== undefined &&
  inside.turn.exited?.how !== 'done';

const isOverlapProved = (finding: DiagnosedOverlap, facts: Facts): boolean => {
  if (mayBeExiting(finding, facts)) return false;
  if (isOwnMistake(finding.cause) || lacksQuorum(finding.cause, facts)) return true;
  return (
    disturbancesBefore(finding, facts).length === 0 &&
    !hasExpired(finding.cause) &&
    !mayHaveOutlivedLease(finding, facts)
  );
};

const isProved = (finding: Finding, failures: readonly Finding[], facts: Facts): boolean => {
  if (finding.breach) return true;
  if (isDiagnosed(finding)) return isOverlapProved(finding, facts);
  switch (finding.check) {
    // These checks observe the mistake itself.
    case 'grant':
    case 'release':
    case 'continuity':
      return true;
    // The lock must have stayed unavailable until the test gave up.
    case 'liveness':
      return isLasting(finding) && !mayBeHindered(finding, failures, facts);
    // A lock may keep its key on purpose. The key is a bug only if it blocks the lock, which
    // `liveness` reports.
    case 'residue':
      return false;
    // A mere consequence of an overlap (`ofOverlap`), such as a lost update, is judged with that
    // overlap.
    default:
      return !finding.ofOverlap && isUndisturbed(finding, facts);
  }
};

/** `failures`: the findings that a correct lock of this kind is not expected to have. */
export const provesBug = (failures: readonly Finding[], facts: Facts): boolean =>
  failures.some((finding) => isProved(finding, failures, facts));
