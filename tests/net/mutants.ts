/**
 * A mutant is a judge that overlooks one duty or one check. The net must have a history whose
 * verdict such a judge gets wrong. Mutants drop findings and touch no source text, so they survive
 * a refactoring.
 */
import type { Judged } from '../../src/judge/check-history.ts';
import { judge } from '../../src/judge/verdict/judge.ts';
import { BREACHES, CHECK_NAMES, CHECKS, DUTIES } from '../../src/model/failures.ts';
import type { CheckResult, Finding } from '../../src/model/verdict.ts';

interface Mutant {
  readonly name: string;
  readonly overlooks: (finding: Finding) => boolean;
}

/** The mutants of their duties cover these checks. */
const FAIL_ONLY_BY_BREACH: readonly string[] = ['delivery', 'data', 'release'];

export const MUTANTS: readonly Mutant[] = [
  ...Object.keys(DUTIES).map((duty) => ({
    name: `the duty "${duty}"`,
    overlooks: ({ breach }: Finding) => breach !== undefined && BREACHES[breach.name].duty === duty,
  })),
  ...CHECK_NAMES.filter(
    (name) => CHECKS[name].decides !== 'nothing' && !FAIL_ONLY_BY_BREACH.includes(name),
  ).map((name) => ({
    name: `the check ${name}`,
    overlooks: ({ check, breach }: Finding) => check === name && !breach,
  })),
];

const without = (check: CheckResult, { overlooks }: Mutant): CheckResult => {
  const findings = check.findings.filter((finding) => !overlooks(finding));
  if (findings.length === check.findings.length) return check;
  return {
    ...check,
    findings,
    verdict: findings.some(({ counts }) => counts) ? check.verdict : 'pass',
  };
};

const outcomeOf = ({ begin, damage }: Judged, checks: readonly CheckResult[]): string => {
  const { verdict, exitCode } = judge(
    { checks, damage, unproved: [] },
    begin?.expectation ?? { kind: 'any' },
  );
  return `${verdict}, exit code ${exitCode}`;
};

/** Whether the mutant gives this history another verdict or exit code. */
export const misjudges = (mutant: Mutant, judged: Judged): boolean =>
  outcomeOf(
    judged,
    judged.checks.map((check) => without(check, mutant)),
  ) !== outcomeOf(judged, judged.checks);
