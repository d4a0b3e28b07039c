/**
 * Decides whether the history proves that a failure is a bug of the lock. docs/verdicts.md states
 * the rule.
 */

import { NEVER } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import type { Finding } from '../../model/verdict.ts';
import { isLasting } from '../checkers/hold-findings.ts';
import { holdUpsOf } from '../checkers/overlap/application-overlaps.ts';
import { earliestGrantOf } from '../checkers/overlap/earliest-grant.ts';
import { mayHaveExpired } from '../checkers/overlap/inferred-class.ts';
import { type Cause, type DiagnosedOverlap, isDiagnosed, reconnectionIn } from './cause.ts';
import { disturbancesBefore, disturbancesOf } from './disturbances.ts';
import type { Facts } from './facts.ts';

const OWN_MISTAKES: readonly Cause['kind'][] = [
  'early-release',
  'error-as-grant',
  'same-token',
  'one-key',
  'stolen-key',
  'minority',
];

/** Whether the history shows the lock's own mistake, whatever the faults did. */
const isOwnMistake = (cause: Cause): boolean =>
  cause.kind === 'key-never-set'
    ? cause.earlier.nodes.size === 0 || cause.later.nodes.size === 0
    : OWN_MISTAKES.includes(cause.kind) || reconnectionIn(cause) !== undefined;

/** No server ran at both grants, so one of them had no majority. */
const lacksQuorum = (cause: Cause, facts: Facts): boolean => {
  if (cause.kind !== 'server-killed') return false;
  const { nodes } = facts.run.servers;
  const before = facts.downAt(cause.earlier.grant.okAt);
  const after = facts.downAt(cause.later.grant.okAt);
  return (
    nodes.every((node) => before.includes(node) !== after.includes(node)) &&
    before.length > 0 &&
    after.length > 0
  );
};

/**
 * The servers saw the first holder's entry expire, so its lease was shorter than its key's time to
 * live suggested.
 */
const hasExpired = (cause: Cause): boolean =>
  cause.kind === 'key-removed'
    ? cause.removals.some(({ what }) => what === 'expired')
    : cause.kind === 'keys-lost' && cause.losses.some(({ removal }) => removal?.what === 'expired');

/**
 * No server shows whether the lease of an application was still running. Only a young hold of a
 * copy that nothing held up is sure of it.
 */
const mayHaveOutlivedLease = (
  { class: name, overlap: { earlier, later } }: DiagnosedOverlap,
  { run }: Facts,
): boolean =>
  run.begin.application !== undefined &&
  name === 'overrun' &&
  (mayHaveExpired(later.enterAt - earliestGrantOf(earlier, run), run.lock.session ?? NEVER) ||
    holdUpsOf(earlier, later, run).length > 0);

/**
 * Lost updates, bad fencing tokens and work that is done twice need a lock that has ended, as an
 * overlap does.
 */
const isUndisturbed = ({ contenders, lines, withoutFault }: Finding, facts: Facts): boolean => {
  // Any copy of an application may have scheduled the work that another one did.
  const concerned =
    contenders.length > 0 && !facts.run.begin.application ? contenders : facts.run.begin.contenders;
  const faults = disturbancesOf(concerned, 0, Number.POSITIVE_INFINITY, facts);
  return (
    withoutFault === true ||
    faults.every(({ injectLine }) => injectLine > Math.max(...lines) && lines.length > 0)
  );
};

/**
 * Two copies have worked on different jobs at once, so the lock that one job leaves behind stops no
 * other.
 */
const hasIndependentJobs = ({ work: { pieces } }: Facts['run']): boolean =>
  pieces.some(({ copy, key, began, ended = began }) =>
    pieces.some(
      (other) =>
        other.copy !== copy &&
        other.key !== key &&
        other.began.at > began.at &&
        other.began.at < ended.at,
    ),
  );

/**
 * Whether a fault that was still on, or a dead contender's lock of unknown length, can have kept
 * the others out.
 */
const mayBeHindered = (
  { lines }: Finding,
  failures: readonly Finding[],
  { run }: Facts,
): boolean => {
  const { begin, faults, lock } = run;
  const end = Math.max(...lines);
  if (faults.between(end, end).some(({ kind }) => !effectsOf(kind).killsContender)) return true;
  // A scheduler may put failed work off for minutes. A queue must go on with its other jobs.
  if (faults.all.some(({ kind }) => effectsOf(kind).failsWork)) return !begin.jobs;
  if (begin.jobs && run.turns.deaths.length === 0 && hasIndependentJobs(run)) return false;
  const hasUnknownEnd =
    (lock.evidence === 'unseen' || begin.application !== undefined) && lock.timeout === undefined;
  return (
    hasUnknownEnd &&
    faults.between(0, end).length > 0 &&
    !failures.some(({ check }) => check === 'residue')
  );
};

/**
 * A copy that releases its lock and exits may take a moment to die. duties/shutdown.ts proves that
 * it worked on.
 */
const mayBeExiting = (
  { overlap: { inside, entering } }: DiagnosedOverlap,
  { run }: Facts,
): boolean =>
  run.faults.shutdownOf(processOf(inside.contender), entering.enterAt) !== undefined &&
  run.turns.of(inside).exited?.how !== 'done';

const isProved = (finding: Finding, failures: readonly Finding[], facts: Facts): boolean => {
  if (finding.breach) return true;
  if (isDiagnosed(finding) && mayBeExiting(finding, facts)) return false;
  if (isDiagnosed(finding)) {
    return (
      isOwnMistake(finding.cause) ||
      lacksQuorum(finding.cause, facts) ||
      (disturbancesBefore(finding, facts).length === 0 &&
        !hasExpired(finding.cause) &&
        !mayHaveOutlivedLease(finding, facts))
    );
  }
  switch (finding.check) {
    // These checks observe the mistake itself.
    case 'grant':
    case 'release':
    case 'continuity':
      return true;
    case 'liveness':
      return isLasting(finding) && !mayBeHindered(finding, failures, facts);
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
