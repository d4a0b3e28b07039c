/**
 * Separates a lock's mistakes from the limits of its kind. The yardstick is the expected outcome
 * for the reference lock. A breach is always a mistake.
 *
 * `mistakesAmong` finds the mistakes while a run is judged, and the result stores their names.
 * `mistakesOf` and `harmOf` later choose from a stored result what the reports show.
 */

import type { Expectation } from '../../model/expectation.ts';
import {
  BREACHES,
  breachNamed,
  CHECK_NAMES,
  CHECKS,
  type CheckName,
  checkOf,
  type Effect,
  isSafetyCheck,
  PRECAUTIONS,
  violationNamed,
} from '../../model/failures.ts';
import type { Breach, Proof } from '../../model/stored/breach.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import {
  type Cause,
  type DiagnosedOverlap,
  hasHolders,
  isDiagnosed,
  reconnectionIn,
} from '../cause/cause.ts';
import type { Facts } from '../cause/facts.ts';
import { allFollowFreezes } from '../cause/frozen-holder.ts';
import { decisiveOverlap } from './decisive-overlap.ts';
import { violationInWords } from './expectation-in-words.ts';
import { covers, failuresOfEveryLock, isExpected } from './expected.ts';

/**
 * The names of the failures that this lock could have avoided. Empty if all are limits of its kind.
 */
export const mistakesAmong = (
  failures: readonly Finding[],
  checks: readonly CheckResult[],
  reference: Expectation,
  facts: Facts,
): readonly string[] => {
  const findings = checks.flatMap((check) => check.findings);
  const overlaps = findings.filter(({ check }) => check === 'mutual-exclusion');
  const avoidable = failures
    .filter((finding) => !isLimit(finding, overlaps, reference))
    .map(violationInWords);
  const overlap = decisiveOverlap(checks);
  const hasBreach = findings.some(({ breach }) => breach);
  const mistakes =
    overlap && isDiagnosed(overlap) && !hasBreach
      ? correctedByCause(avoidable, overlap, findings, facts)
      : avoidable;
  return [...new Set(mistakes)];
};

/** Whether faults cause this failure in every lock of the kind. */
const isLimit = (
  finding: Finding,
  overlaps: readonly Finding[],
  reference: Expectation,
): boolean => {
  if (finding.breach) return false;
  // The reference lock fails in this scenario too, but a better lock of its kind would not.
  if (reference.kind === 'violations' && reference.avoidable) return false;
  const sharedFailures = failuresOfEveryLock(reference);
  // An outage is a limit if a fault caused it, and the reference lock may be unavailable too.
  if (!isSafetyCheck(finding.check)) {
    return sharedFailures.unavailable === true && !finding.withoutFault;
  }
  // `continuity` fails if a holder extends a lease that it has lost. Any lock can refuse to do
  // that, so it is a mistake unless the reference names it.
  if (
    finding.check === 'continuity' &&
    !sharedFailures.violations.some((violation) => covers(violation, finding))
  ) {
    return false;
  }
  // With the shared failures as `accepted`, `isExpected` is true for exactly the limits: a shared
  // failure that a fault caused, or a consequence of such an overlap, like a lost update.
  return isExpected(finding, overlaps, {
    kind: 'violations',
    required: [],
    allowed: [],
    accepted: sharedFailures,
  });
};

/**
 * Corrects the mistakes by the cause of the main overlap. The reference knows only an overlap's
 * class. The cause says more, and can turn a limit into a mistake, or a mistake into a limit.
 */
const correctedByCause = (
  mistakes: readonly string[],
  overlap: DiagnosedOverlap,
  findings: readonly Finding[],
  facts: Facts,
): readonly string[] => {
  if (couldHaveLeft(overlap.cause)) return [violationInWords(overlap), ...mistakes];
  if (mistakes.length === 0) return mistakes;
  const diagnosed = findings.filter(isDiagnosed);
  // A frozen process can take no precaution, so its overlaps and their consequences are limits.
  if (allFollowFreezes(diagnosed, facts)) {
    const unrelatedToOverlaps = findings
      .filter((finding) => finding.counts && !finding.ofOverlap && !isDiagnosed(finding))
      .map(violationInWords);
    return mistakes.filter((name) => unrelatedToOverlaps.includes(name));
  }
  // Counting expired grants towards a majority is the mistake of the check `grant`: the lock was
  // granted with a lease that had ended.
  if (hasExpiredVotes(overlap)) return ['grant', ...mistakes];
  const splitBrains = diagnosed.filter((finding) => finding.class === 'split-brain');
  const followsRestart =
    splitBrains.length > 0 && splitBrains.every(({ cause }) => wasLostInRestart(cause, facts));
  // Overlaps after a restart of the only server are limits, and so are the lost updates (`ledger`)
  // that follow from them.
  const hasNoOtherMistake = mistakes.every(
    (name) => name === 'mutual-exclusion:split-brain' || name === 'ledger',
  );
  return followsRestart && hasNoOtherMistake ? [] : mistakes;
};

/**
 * The only server came back from a kill, and granted the lock again. A client with a lease cannot
 * notice that. A lock that belongs to a connection ends with every restart.
 */
const wasLostInRestart = (cause: Cause, { run }: Facts): boolean =>
  cause.kind === 'server-killed' &&
  run.servers.nodes.length === 1 &&
  (run.lock.timeout !== undefined || run.begin.endsWithConnection === true) &&
  cause.kill.healAt < cause.later.grant.okAt;

/**
 * Whether the holder could have stopped in time. It worked on after a reconnection, although its
 * lock had ended with the old connection. Or its servers were frozen while it was not paused, so a
 * timer could have stopped its work.
 */
const couldHaveLeft = (cause: Cause): boolean =>
  reconnectionIn(cause) !== undefined ||
  (cause.kind === 'overrun' && cause.serverFreeze !== undefined && !cause.holderPause);

/** Whether this overlap fails the run, and would fail it for every lock of its kind. */
export const isLimitOfKind = (
  overlap: DiagnosedOverlap,
  {
    mistakes,
    unexpected,
  }: Pick<RunResult, 'mistakes'> & { readonly unexpected: readonly Finding[] },
): boolean =>
  unexpected.includes(overlap) &&
  mistakes?.includes(violationInWords(overlap)) === false &&
  !couldHaveLeft(overlap.cause);

/**
 * A holder counted servers towards its majority whose grants had expired while it waited for the
 * others.
 */
const hasExpiredVotes = ({ class: name, cause }: DiagnosedOverlap): boolean =>
  name === 'split-brain' &&
  hasHolders(cause) &&
  [cause.earlier, cause.later].some(({ votes }) => votes === 'expired');

/**
 * The mistake that a report names. Normally that is the first one, but each has a rank in
 * model/failures.ts. A `root` mistake can cause any overlap, so it always leads. A `lapse` (a lease
 * ran out) happens to correct locks too, so it yields to any `plain` mistake.
 */
export const leadingMistake = (mistakes: readonly string[]): string | undefined => {
  const rankOf = (name = '') => violationNamed(name)?.rank ?? 'plain';
  const firstWithRank = (rank: ReturnType<typeof rankOf>) =>
    mistakes.find((name) => rankOf(name) === rank);
  return (
    firstWithRank('root') ??
    (rankOf(mistakes[0]) === 'lapse' ? firstWithRank('plain') : undefined) ??
    mistakes[0]
  );
};

export interface Mistake {
  readonly kind: 'bug' | 'precaution' | 'cause-unknown';
  /** The name of a breach, of a precaution, or else of a violation. */
  readonly name: string;
  /** A short sentence, the same for all runs that show this mistake. */
  readonly title: string;
  /** Absent if the cause is not known. */
  readonly advice?: string;
  readonly breach?: Breach;
  /** Without a breach: the claims of a job, and the queries that kept failing. */
  readonly evidence?: Proof;
  /** What happened, unless the report already explains it as the run's overlap. */
  readonly text?: string;
}

/**
 * The first finding of each breach, in the order of `mistakes`. A result that a later version of
 * redlock-chaos stored may have a breach that `BREACHES` lacks, and then its name serves as the
 * title.
 */
const breachesAmong = (findings: readonly Finding[], mistakes: readonly string[]): Mistake[] => {
  const rank = ({ name }: Mistake): number =>
    mistakes.includes(name) ? mistakes.indexOf(name) : mistakes.length;
  return findings
    .flatMap(({ breach, text }): Mistake[] =>
      breach
        ? [
            {
              kind: 'bug',
              name: breach.name,
              title: breach.title ?? BREACHES[breach.name]?.title ?? breach.name,
              ...(breach.advice !== '' && { advice: breach.advice }),
              breach,
              text,
            },
          ]
        : [],
    )
    .filter(({ name }, index, all) => all.findIndex((other) => other.name === name) === index)
    .toSorted((one, other) => rank(one) - rank(other));
};

/** The evidence of the first of these findings that has any. */
const evidenceAmong = (findings: readonly Finding[]): Pick<Mistake, 'evidence'> => {
  const evidence = findings.find((finding) => finding.evidence)?.evidence;
  return evidence ? { evidence } : {};
};

/**
 * Overlaps and standstills are worded for what was tested. Undefined if the violation is no bug.
 */
const titleOfViolation = (name: string, result: RunResult): string | undefined => {
  const { overlap, standstill, hasLock } = wordsOfRuns([result]);
  if (name === 'liveness') return standstill.title;
  // The other classes of an overlap tell what went wrong with the lock.
  const isPlainOverlap =
    name === 'mutual-exclusion:split-brain' || (!hasLock && checkOf(name) === 'mutual-exclusion');
  return isPlainOverlap ? overlap.title : violationNamed(name)?.title;
};

/**
 * What a report shows: all breaches, or else the missing precaution, or else the leading mistake.
 */
export const mistakesOf = (result: RunResult): readonly Mistake[] => {
  const { mistakes = [], precaution, advice, checks, causeUnknown } = result;
  const countingFindings = checks.flatMap(({ findings }) =>
    findings.filter(({ counts }) => counts),
  );
  const breaches = breachesAmong(countingFindings, mistakes);
  if (breaches.length > 0) return breaches;
  const remedy = advice === undefined || causeUnknown ? {} : { advice };
  if (precaution) {
    return [
      {
        kind: 'precaution',
        name: precaution,
        title: PRECAUTIONS[precaution]?.title ?? precaution,
        ...remedy,
        ...evidenceAmong(countingFindings),
      },
    ];
  }
  // If the cause is unknown, the list of mistakes may be empty. The mistake is then named after the
  // first finding, and its title states only the harm.
  const name =
    leadingMistake(mistakes) ??
    (causeUnknown && countingFindings[0] ? violationInWords(countingFindings[0]) : '');
  const title = causeUnknown
    ? harmInWords(result).replace(/^./, (letter) => letter.toUpperCase())
    : titleOfViolation(name, result);
  // There is no mistake, or the violation is of a kind that is no bug.
  if (title === undefined) return [];
  const overlap = decisiveOverlap(checks);
  const isExplainedAsOverlap = overlap && violationInWords(overlap) === name;
  const findingOfMistake = isExplainedAsOverlap
    ? undefined
    : countingFindings.find((finding) => violationInWords(finding) === name);
  return [
    {
      kind: causeUnknown ? 'cause-unknown' : 'bug',
      name,
      title,
      ...remedy,
      ...(findingOfMistake && { text: findingOfMistake.text }),
      ...evidenceAmong(countingFindings.filter((finding) => violationInWords(finding) === name)),
    },
  ];
};

/**
 * The failed check with the worst harm. The lock's own mistakes come first, since a run may also
 * have hit a limit.
 */
const worstCheckOf = ({ checks, mistakes = [] }: RunResult): CheckName | undefined => {
  // The lowest rank is the worst harm.
  const rankOf = (name: CheckName): number => CHECKS[name].harm?.rank ?? 0;
  const worstOf = (names: readonly string[]) =>
    CHECK_NAMES.filter((name) => names.includes(name) && CHECKS[name].harm).toSorted(
      (one, other) => rankOf(one) - rankOf(other),
    )[0];
  return (
    worstOf(mistakes.map(checkOf)) ??
    worstOf(checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name))
  );
};

const UNPROTECTED: Effect = { text: 'work is not protected', kind: 'broken-rule' };
const TOO_MANY_WORKERS: Effect = { text: 'too many workers run at once', kind: 'overlap' };

/**
 * Whether the run tested a semaphore. Only then does its check `ledger` count the resource's users.
 */
export const isSemaphore = ({ checks }: RunResult): boolean =>
  checks.some(({ name, values }) => name === 'ledger' && 'mostUsers' in values);

/** The worst harm of a run that failed. */
export const harmOf = (result: RunResult): Effect => {
  const check = worstCheckOf(result);
  const { overlap, standstill } = wordsOfRuns([result]);
  if (check === undefined) return result.verdict === 'violated' ? UNPROTECTED : standstill.harm;
  if (check === 'mutual-exclusion') return isSemaphore(result) ? TOO_MANY_WORKERS : overlap.harm;
  const breach = result.checks
    .find(({ name }) => name === check)
    ?.findings.find(({ counts }) => counts)?.breach;
  const usualHarm = check === 'liveness' ? standstill.harm : CHECKS[check].harm;
  return (breach && breachNamed(breach.name)?.harm) ?? usualHarm ?? UNPROTECTED;
};

export const harmInWords = (result: RunResult): string => harmOf(result).text;

/** The harm of one of the run's mistakes, which need not be the worst harm of that run. */
export const harmOfMistake = ({ kind, name, breach }: Mistake, result: RunResult): Effect => {
  const check = checkOf(name);
  // Work without a lease has the same harm, whether or not luck has let a second holder in.
  if (kind === 'precaution' && worstCheckOf(result) === 'grant') {
    return wordsOfRuns([result]).overlap.harm;
  }
  if (!breach || check === worstCheckOf(result)) return harmOf(result);
  return breachNamed(name)?.harm ?? CHECKS[check as CheckName]?.harm ?? UNPROTECTED;
};
