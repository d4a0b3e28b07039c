/**
 * Derives a run's verdict from the results of its checks, and its exit code by comparing that
 * verdict with the scenario's expectation. The verdict is one of:
 * - `violated`: a safety check failed, as when two holders overlapped.
 * - `unknown`: the history is damaged, or a check crashed.
 * - `inconclusive`: the run did not test what it was meant to test.
 * - `unavailable`: the lock was safe, but stalled, left keys behind or missed a threshold.
 * - `holds`: nothing went wrong.
 *
 * A failure that the scenario expects has exit code 0.
 */

import type { Damage } from '../../history/damage.ts';
import { EXIT } from '../../model/errors.ts';
import type { Expectation, Violation } from '../../model/expectation.ts';
import { BREACHES, CHECKS, type FailureConsequence, isSafetyCheck } from '../../model/failures.ts';
import { type CheckResult, type Finding, figureIn, type Verdict } from '../../model/verdict.ts';
import { isStoppedWork } from '../checkers/hold-findings.ts';
import { expectationInWords, violationInWords } from './expectation-in-words.ts';
import { covers, isExpected, requiresViolation } from './expected.ts';

/** A step of the scenario whose trigger never came. */
export interface MissedStep {
  readonly text: string;
  readonly line: number;
  /** A fault had been injected before. */
  readonly afterFault: boolean;
}

export interface JudgeInput {
  readonly checks: readonly CheckResult[];
  /** Missing or unreadable lines in the history. */
  readonly damage: readonly Damage[];
  /** In words: faults that were not seen to take effect or to end, and a moved wall clock. */
  readonly unproved: readonly string[];
  readonly missed?: readonly MissedStep[];
  /** Faults that lasted too long, in words. They may be why a step was missed. */
  readonly overlong?: readonly string[];
}

export interface Judgement {
  readonly verdict: Verdict;
  readonly expected: string;
  readonly asExpected: boolean;
  readonly exitCode: number;
  /**
   * Why this failure is accepted, in the user's words. Undefined if it is not, or if nothing
   * failed.
   */
  readonly accepted?: string;
  /** What was violated, in words. */
  readonly violations: readonly string[];
  /** The unexpected violations, which decide the verdict. */
  readonly unexpected: readonly Finding[];
  /** The findings behind a failure, breaches first. Undefined if the lock did not fail. */
  readonly failures?: readonly Finding[];
  /** Reasons why the run is inconclusive. */
  readonly doubts: readonly string[];
  /** The bug that kept the scenario from going on, if the run is inconclusive only for that. */
  readonly preventedBy?: string;
}

/** What the checks found, sorted by what it means for the run. */
interface Observations {
  readonly overlaps: readonly Finding[];
  readonly violations: readonly Finding[];
  /** The violations that the expectation does not cover. */
  readonly unexpected: readonly Finding[];
  /** Failures of availability: stalls, keys left behind and missed thresholds. */
  readonly outages: readonly Finding[];
  /** The expectation allows these outages. */
  readonly mayBeUnavailable: boolean;
  /** Why the history cannot be judged. */
  readonly unknown: readonly string[];
  /** Why the run proves nothing. */
  readonly inconclusive: readonly string[];
  /** None of those reasons lies with the test, or with the machine. */
  readonly hasOnlyGaps: boolean;
}

export const judge = (input: JudgeInput, statedExpectation: Expectation): Judgement => {
  const expectation = input.damage.length === 0 ? statedExpectation : ofAnyClass(statedExpectation);
  const observed = observationsOf(input, expectation);
  const verdict = verdictOf(observed);
  const exitCode = exitCodeOf(verdict, observed, statedExpectation, input.checks);
  const asExpected = exitCode === EXIT.asExpected;
  const failures = failuresOf(verdict, observed);
  const breaches = [...observed.violations, ...observed.outages]
    .filter(({ breach }) => breach)
    .toSorted((one, other) => (one.to ?? 0) - (other.to ?? 0));
  const accepted = asExpected && failures ? whyAccepted(verdict, observed, expectation) : undefined;
  const preventedBy =
    verdict === 'inconclusive' && observed.hasOnlyGaps ? obstacleAmong(breaches, input) : undefined;
  return {
    verdict,
    expected: expectationInWords(statedExpectation),
    asExpected,
    ...(accepted !== undefined && { accepted }),
    exitCode,
    violations: [...new Set(observed.violations.map(violationInWords))],
    unexpected: observed.unexpected,
    ...(failures && { failures: [...breaches, ...failures] }),
    doubts: [...observed.unknown, ...observed.inconclusive],
    ...(preventedBy !== undefined && { preventedBy }),
  };
};

/**
 * The first bug that has blocked the lock, or taken it from its holder, before the scenario missed
 * a step.
 */
const obstacleAmong = (
  breaches: readonly Finding[],
  { missed = [], overlong = [] }: JudgeInput,
): string | undefined => {
  const missedLine = missed[0]?.line ?? Number.POSITIVE_INFINITY;
  const isObstacle = ({ check, breach, lines }: Finding): boolean =>
    (!isSafetyCheck(check) || (breach !== undefined && BREACHES[breach.name].endsLock)) &&
    lines.every((line) => line < missedLine);
  return overlong.length > 0 ? undefined : breaches.find(isObstacle)?.breach?.name;
};

const observationsOf = (input: JudgeInput, expectation: Expectation): Observations => {
  const { checks, damage, unproved } = input;
  // Each check decides one aspect: `safety`, `availability`, the run's `validity` (that is
  // coverage), or `nothing`.
  const failedChecksDeciding = (what: FailureConsequence): CheckResult[] =>
    checks.filter(({ name, verdict }) => CHECKS[name].decides === what && verdict === 'fail');
  const overlaps = checks.flatMap(({ name, findings }) =>
    name === 'mutual-exclusion' ? findings : [],
  );
  const violations = failedChecksDeciding('safety')
    .flatMap(violationsOf)
    .filter((finding) => !isLostUpdateOfExcusedOverlap(finding, overlaps));
  const outages = failedChecksDeciding('availability').flatMap(violationsOf);
  // An application that stopped working before any fault fails, unless anything at all may happen.
  const hasStopped = outages.some(isStoppedWork);
  const mayBeUnavailable = hasStopped
    ? expectation.kind === 'any'
    : allowsOutages(expectation, outages);
  // The stalls that can explain why a step of the scenario was missed. None can if the scenario has
  // to show a violation.
  const stalls = requiresViolation(expectation)
    ? []
    : outages.filter(({ check }) => check === 'liveness');
  const wasEverGranted = (figureIn(checks, ['coverage', 'grants']) ?? 0) > 0;
  // An unexpected stall fails the run, even if it kept the scenario from completing.
  const failsByStall = (hasStopped || (wasEverGranted && stalls.length > 0)) && !mayBeUnavailable;
  // The recorded queries prove a breach, so a scenario that is meant to show one needs no coverage.
  const breaches = violations.filter(({ breach }) => breach);
  const showsItsBreach =
    expectation.kind === 'violations' &&
    expectation.required.length > 0 &&
    hasRequiredViolations(breaches, expectation);
  const gapsAreIrrelevant = failsByStall || showsItsBreach;
  const checksBesideCoverage = checks.filter(({ name }) => CHECKS[name].decides !== 'validity');
  const reasonsBesideGaps = [
    ...unproved,
    ...reasonsOfChecks(checksBesideCoverage, 'inconclusive'),
    // These checks only inform, and are not supposed to fail.
    ...reasonsOfChecks(failedChecksDeciding('nothing'), 'fail'),
  ];
  return {
    overlaps,
    violations,
    unexpected: violations.filter((finding) => !isExpected(finding, overlaps, expectation)),
    outages,
    mayBeUnavailable,
    unknown: [
      ...damage.map(({ kind, line, text }) =>
        line > 0 ? `line ${line}: ${text} (${kind})` : `${text} (${kind})`,
      ),
      ...reasonsOfChecks(checks, 'unknown'),
    ],
    hasOnlyGaps: reasonsBesideGaps.length === 0,
    inconclusive: [
      ...reasonsBesideGaps,
      ...(gapsAreIrrelevant ? [] : gapsOfScenario(input, stalls, expectation)),
    ],
  };
};

/**
 * Why the scenario did not test what it was meant to test: its missed steps, and the findings of
 * coverage.
 */
const gapsOfScenario = (
  { checks, missed = [], overlong = [] }: JudgeInput,
  stalls: readonly Finding[],
  expectation: Expectation,
): string[] => {
  const unexplained = missed.filter((step) => !isExplainedByStall(step, stalls, expectation));
  const coverage = checks.filter(({ name }) => CHECKS[name].decides === 'validity');
  return [
    ...(unexplained.length > 0 ? overlong : []),
    ...unexplained.map(({ text }) => text),
    ...reasonsOfChecks(coverage, 'inconclusive'),
    ...reasonsOfChecks(coverage, 'fail'),
  ];
};

/**
 * Whether the step was missed because the lock had stalled. If the scenario expects a stall, that
 * explains only steps after a fault.
 */
const isExplainedByStall = (
  { line, afterFault }: MissedStep,
  stalls: readonly Finding[],
  expectation: Expectation,
): boolean => {
  const expectsStall =
    expectation.kind === 'unavailable' ||
    (expectation.kind === 'violations' && expectation.orUnavailable === true);
  return stalls.some(({ lines }) => lines.includes(line)) && (afterFault || !expectsStall);
};

/**
 * The order matters. An unexpected violation always counts. An outage with an unexpected breach
 * counts even in an inconclusive run, since the breach has its own proof. Any other failure counts
 * only if the run is conclusive.
 */
const verdictOf = ({
  violations,
  unexpected,
  outages,
  mayBeUnavailable,
  unknown,
  inconclusive,
}: Observations): Verdict => {
  if (unexpected.length > 0) return 'violated';
  if (unknown.length > 0) return 'unknown';
  const hasUnexpectedOutageByBug = !mayBeUnavailable && outages.some(({ breach }) => breach);
  if (hasUnexpectedOutageByBug && violations.length === 0) return 'unavailable';
  if (inconclusive.length > 0) return 'inconclusive';
  if (violations.length > 0) return 'violated';
  return outages.length > 0 ? 'unavailable' : 'holds';
};

const exitCodeOfViolation = (
  observed: Observations,
  expectation: Expectation,
  checks: readonly CheckResult[],
): number => {
  if (observed.unexpected.length > 0) return EXIT.violated;
  if (!hasRequiredViolations(observed.violations, expectation)) return EXIT.inconclusive;
  // An expected violation does not excuse a missed threshold or a breach, unless the lock may also
  // be unavailable. But a scenario that requires a violation expects every breach.
  const hasOutageBreach =
    observed.outages.some(({ breach }) => breach) && !requiresViolation(expectation);
  const hasOutage = checks.some(isMissedThreshold) || hasOutageBreach;
  return hasOutage && !observed.mayBeUnavailable ? EXIT.unavailable : EXIT.asExpected;
};

/** A run that lacks an expected failure is inconclusive. */
const exitCodeOf = (
  verdict: Verdict,
  observed: Observations,
  expectation: Expectation,
  checks: readonly CheckResult[],
): number => {
  switch (verdict) {
    case 'violated':
      return exitCodeOfViolation(observed, expectation, checks);
    case 'unavailable':
      return observed.mayBeUnavailable && !requiresViolation(expectation)
        ? EXIT.asExpected
        : EXIT.unavailable;
    case 'holds':
      return expectation.kind === 'unavailable' || requiresViolation(expectation)
        ? EXIT.inconclusive
        : EXIT.asExpected;
    default:
      return EXIT.inconclusive;
  }
};

/**
 * The findings behind a failure; undefined if the lock did not fail. If some violations are
 * unexpected, only they matter.
 */
const failuresOf = (
  verdict: Verdict,
  { violations, unexpected, outages }: Observations,
): readonly Finding[] | undefined => {
  if (verdict === 'violated') return unexpected.length > 0 ? unexpected : violations;
  return verdict === 'unavailable' ? outages : undefined;
};

/**
 * The user's reason for accepting this failure. Undefined if the scenario expects the failure
 * anyway. An expectation of `any` may carry a reason too.
 */
const whyAccepted = (
  verdict: Verdict,
  { violations, overlaps }: Observations,
  expectation: Expectation,
): string | undefined => {
  if (expectation.kind === 'any') return expectation.why;
  if (expectation.kind !== 'violations' || !expectation.accepted) return undefined;
  // The acceptance was needed if the run would have failed without it.
  const { accepted: _, why, ...scenarioExpectation } = expectation;
  const isAccepted =
    verdict === 'unavailable' ||
    violations.some((finding) => !isExpected(finding, overlaps, scenarioExpectation));
  return isAccepted ? why || 'nobody has said why' : undefined;
};

/**
 * Drops the classes from the expected violations, so that `mutual-exclusion:overrun` becomes
 * `mutual-exclusion`. In a damaged history, a missing line may have decided the class, so any class
 * is accepted.
 */
const ofAnyClass = (expectation: Expectation): Expectation => {
  if (expectation.kind !== 'violations') return expectation;
  const withoutClasses = (all: readonly Violation[]): Violation[] =>
    all.map(({ check }) => ({ check }));
  const { required, allowed, accepted } = expectation;
  return {
    ...expectation,
    required: withoutClasses(required),
    allowed: withoutClasses(allowed),
    ...(accepted && { accepted: { ...accepted, violations: withoutClasses(accepted.violations) } }),
  };
};

/**
 * The findings that count against the lock; the others only inform. A check that fails without any
 * gets a general one.
 */
const violationsOf = ({ name, findings }: CheckResult): readonly Finding[] => {
  const counting = findings.filter(({ counts }) => counts);
  return counting.length > 0
    ? counting
    : [{ check: name, text: `The check ${name} failed.`, contenders: [], lines: [], counts: true }];
};

/**
 * Whether these outages are expected. The user's acceptance covers only outages that a fault
 * caused, and no breach.
 */
const allowsOutages = (expectation: Expectation, outages: readonly Finding[]): boolean =>
  expectation.kind === 'any' ||
  expectation.kind === 'unavailable' ||
  expectation.orUnavailable === true ||
  (expectation.accepted?.unavailable === true &&
    outages.every(({ withoutFault, breach }) => !withoutFault && !breach));

const isMissedThreshold = ({ name, verdict }: CheckResult): boolean =>
  name === 'thresholds' && verdict === 'fail';

const reasonsOfChecks = (
  checks: readonly CheckResult[],
  verdict: CheckResult['verdict'],
): string[] =>
  checks
    .filter((check) => check.verdict === verdict)
    .flatMap(({ name, findings }) =>
      findings.length === 0
        ? [`the check ${name} is ${verdict}`]
        : findings.map(({ text, why }) => (why ? `${text} It does not count: ${why}.` : text)),
    );

/**
 * Whether this is a lost update that happened within an overlap of two holders, while no overlap of
 * those two counts against the lock. The lost update then does not count either.
 */
const isLostUpdateOfExcusedOverlap = (
  { check, ofOverlap, key, contenders }: Finding,
  overlaps: readonly Finding[],
): boolean => {
  if (check !== 'ledger' || ofOverlap !== true) return false;
  const overlapsOfPair = overlaps.filter(
    (overlap) =>
      overlap.key === key && contenders.every((name) => overlap.contenders.includes(name)),
  );
  return overlapsOfPair.length > 0 && overlapsOfPair.every(({ counts }) => !counts);
};

const hasRequiredViolations = (
  violations: readonly Finding[],
  expectation: Expectation,
): boolean => {
  if (expectation.kind !== 'violations') return expectation.kind === 'any';
  if (expectation.anyOf) return violations.length > 0;
  return expectation.required.every((required) =>
    violations.some((finding) => covers(required, finding)),
  );
};
