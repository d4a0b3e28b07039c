/** Derives a run's verdict from its checks, and its exit code from the expectation. */

import type { Damage } from '../../history/damage.ts';
import { EXIT } from '../../model/errors.ts';
import type { Expectation, Violation } from '../../model/expectation.ts';
import { CHECKS, type FailureConsequence } from '../../model/failures.ts';
import { type CheckResult, type Finding, figureIn, type Verdict } from '../../model/verdict.ts';
import { isStoppedWork } from '../checkers/hold-findings.ts';
import { expectationInWords, violationInWords } from './expectation-in-words.ts';
import { covers, isExpected, requiresViolation } from './expected.ts';

/** A step of the story whose moment did not come. */
export interface MissedStep {
  readonly text: string;
  readonly line: number;
  readonly afterFault: boolean;
}

export interface JudgeInput {
  readonly checks: readonly CheckResult[];
  readonly damage: readonly Damage[];
  /** Unproved or unhealed faults and a moved wall clock, in words. */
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
}

/** What the checks found, sorted by what it means for the run. */
interface Observations {
  readonly overlaps: readonly Finding[];
  readonly violations: readonly Finding[];
  /** The violations that the expectation does not cover. */
  readonly unexpected: readonly Finding[];
  /** Failures of availability: stalls, residue and missed limits. */
  readonly outages: readonly Finding[];
  /** The expectation allows these outages. */
  readonly mayBeUnavailable: boolean;
  /** Why the history cannot be judged. */
  readonly unknown: readonly string[];
  /** Why the run proves nothing. */
  readonly inconclusive: readonly string[];
}

export const judge = (input: JudgeInput, stated: Expectation): Judgement => {
  const expectation = input.damage.length === 0 ? stated : ofAnyClass(stated);
  const seen = observationsOf(input, expectation);
  const verdict = verdictOf(seen);
  const exitCode = exitCodeOf(verdict, seen, stated, input.checks);
  const asExpected = exitCode === EXIT.asExpected;
  const failures = failuresOf(verdict, seen);
  const breaches = [...seen.violations, ...seen.outages]
    .filter(({ breach }) => breach)
    .toSorted((one, other) => (one.to ?? 0) - (other.to ?? 0));
  const accepted = asExpected && failures ? whyAccepted(verdict, seen, expectation) : undefined;
  return {
    verdict,
    expected: expectationInWords(stated),
    asExpected,
    ...(accepted !== undefined && { accepted }),
    exitCode,
    violations: [...new Set(seen.violations.map(violationInWords))],
    unexpected: seen.unexpected,
    ...(failures && { failures: [...breaches, ...failures] }),
    doubts: [...seen.unknown, ...seen.inconclusive],
  };
};

const observationsOf = (input: JudgeInput, expectation: Expectation): Observations => {
  const { checks, damage, unproved } = input;
  const failedChecksDeciding = (what: FailureConsequence): CheckResult[] =>
    checks.filter(({ name, verdict }) => CHECKS[name].decides === what && verdict === 'fail');
  const overlaps = checks.flatMap(({ name, findings }) =>
    name === 'mutual-exclusion' ? findings : [],
  );
  const violations = failedChecksDeciding('safety')
    .flatMap(violationsOf)
    .filter((finding) => !isOfDoubtfulOverlap(finding, overlaps));
  const outages = failedChecksDeciding('availability').flatMap(violationsOf);
  const hasStopped = outages.some(isStoppedWork);
  const mayBeUnavailable = hasStopped
    ? expectation.kind === 'any'
    : allowsOutages(expectation, outages);
  // If a violation is required, a stall does not excuse a missed step.
  const stalls = requiresViolation(expectation)
    ? []
    : outages.filter(({ check }) => check === 'liveness');
  const hasWorked = (figureIn(checks, ['coverage', 'grants']) ?? 0) > 0;
  const failsByStall = (hasStopped || (hasWorked && stalls.length > 0)) && !mayBeUnavailable;
  // The servers' record proves a breach, so a story that is to show one needs no coverage.
  const breaches = violations.filter(({ breach }) => breach);
  const showsItsBreach =
    expectation.kind === 'violations' &&
    expectation.required.length > 0 &&
    requiredMet(breaches, expectation);
  const others = checks.filter(({ name }) => CHECKS[name].decides !== 'validity');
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
      ...reasons(checks, 'unknown'),
    ],
    inconclusive: [
      ...unproved,
      ...reasons(others, 'inconclusive'),
      ...reasons(failedChecksDeciding('nothing'), 'fail'),
      ...(failsByStall || showsItsBreach ? [] : gapsOfStory(input, stalls, expectation)),
    ],
  };
};

/**
 * Why the story did not test what it was to test: its missed steps, and the findings of coverage.
 */
const gapsOfStory = (
  { checks, missed = [], overlong = [] }: JudgeInput,
  stalls: readonly Finding[],
  expectation: Expectation,
): string[] => {
  const unexplained = missed.filter((step) => !isExplainedByStall(step, stalls, expectation));
  const coverage = checks.filter(({ name }) => CHECKS[name].decides === 'validity');
  return [
    ...(unexplained.length > 0 ? overlong : []),
    ...unexplained.map(({ text }) => text),
    ...reasons(coverage, 'inconclusive'),
    ...reasons(coverage, 'fail'),
  ];
};

/** A scenario that expects a stall needs a fault before the step that the stall made miss. */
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
 * An unexpected violation or breach always counts. An expected one counts only if every proof and
 * coverage succeeded.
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
  if (!mayBeUnavailable && violations.length === 0 && outages.some(({ breach }) => breach)) {
    return 'unavailable';
  }
  if (inconclusive.length > 0) return 'inconclusive';
  if (violations.length > 0) return 'violated';
  return outages.length > 0 ? 'unavailable' : 'holds';
};

const exitCodeOf = (
  verdict: Verdict,
  seen: Observations,
  expectation: Expectation,
  checks: readonly CheckResult[],
): number => {
  switch (verdict) {
    case 'violated':
      if (seen.unexpected.length > 0) return EXIT.violated;
      if (!requiredMet(seen.violations, expectation)) return EXIT.inconclusive;
      // An expected violation does not excuse a missed threshold or a broken duty, unless the lock
      // may also be unavailable.
      return (checks.some(isMissedThreshold) ||
        (seen.outages.some(({ breach }) => breach) && !requiresViolation(expectation))) &&
        !seen.mayBeUnavailable
        ? EXIT.unavailable
        : EXIT.asExpected;
    case 'unavailable':
      return seen.mayBeUnavailable && !requiresViolation(expectation)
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
 * The user's reason, unless the scenario expects the failure anyway. A run of which nothing is
 * expected may have a reason for that.
 */
const whyAccepted = (
  verdict: Verdict,
  { violations, overlaps }: Observations,
  expectation: Expectation,
): string | undefined => {
  if (expectation.kind === 'any') return expectation.why;
  if (expectation.kind !== 'violations' || !expectation.accepted) return undefined;
  const { accepted: _, why, ...own } = expectation;
  const isAccepted =
    verdict === 'unavailable' || violations.some((finding) => !isExpected(finding, overlaps, own));
  return isAccepted ? why || 'nobody has said why' : undefined;
};

/**
 * In a damaged history, a missing line may have decided the class, so that any class is accepted.
 */
const ofAnyClass = (expectation: Expectation): Expectation => {
  if (expectation.kind !== 'violations') return expectation;
  const bare = (all: readonly Violation[]): Violation[] => all.map(({ check }) => ({ check }));
  const { required, allowed, accepted } = expectation;
  return {
    ...expectation,
    required: bare(required),
    allowed: bare(allowed),
    ...(accepted && { accepted: { ...accepted, violations: bare(accepted.violations) } }),
  };
};

/** The findings that count. A check that fails without any gets a general one. */
const violationsOf = ({ name, findings }: CheckResult): readonly Finding[] => {
  const counting = findings.filter(({ counts }) => counts);
  return counting.length > 0
    ? counting
    : [{ check: name, text: `The check ${name} failed.`, contenders: [], lines: [], counts: true }];
};

/** An acceptance covers only the outages that a fault caused, and no broken duty. */
const allowsOutages = (expectation: Expectation, outages: readonly Finding[]): boolean =>
  expectation.kind !== 'violations' ||
  expectation.orUnavailable === true ||
  (expectation.accepted?.unavailable === true &&
    outages.every(({ withoutFault, breach }) => !withoutFault && !breach));

const isMissedThreshold = ({ name, verdict }: CheckResult): boolean =>
  name === 'thresholds' && verdict === 'fail';

const reasons = (checks: readonly CheckResult[], verdict: CheckResult['verdict']): string[] =>
  checks
    .filter((check) => check.verdict === verdict)
    .flatMap(({ name, findings }) =>
      findings.length === 0
        ? [`the check ${name} is ${verdict}`]
        : findings.map(({ text, why }) => (why ? `${text} It does not count: ${why}.` : text)),
    );

/** Whether a lost update belongs only to overlaps that do not count. */
const isOfDoubtfulOverlap = (
  { check, ofOverlap, key, contenders }: Finding,
  overlaps: readonly Finding[],
): boolean => {
  if (check !== 'ledger' || ofOverlap !== true) return false;
  const pair = overlaps.filter(
    (overlap) =>
      overlap.key === key && contenders.every((name) => overlap.contenders.includes(name)),
  );
  return pair.length > 0 && pair.every(({ counts }) => !counts);
};

const requiredMet = (violations: readonly Finding[], expectation: Expectation): boolean => {
  if (expectation.kind !== 'violations') return expectation.kind === 'any';
  if (expectation.anyOf) return violations.length > 0;
  return expectation.required.every((required) =>
    violations.some((finding) => covers(required, finding)),
  );
};
