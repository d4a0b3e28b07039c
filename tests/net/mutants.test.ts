/**
 * A mutant is a judge that overlooks one duty or one check. The net must have a history whose verdict such a judge gets wrong. Mutants drop
 * findings and touch no source text, so they survive a refactoring.
 */
import { expect, it } from 'vitest';
import type { Judged } from '../../src/judge/check-history.ts';
import { judge } from '../../src/judge/verdict/judge.ts';
import { BREACH_NAMES, BREACHES, CHECK_NAMES, CHECKS, classOf, DUTIES } from '../../src/model/failures.ts';
import type { CheckResult, Finding } from '../../src/model/verdict.ts';
import { historyNames, judgeHistory, readPin } from './histories.ts';

interface Mutant {
  readonly name: string;
  /** Only a history whose pin has one of these texts is worth judging. */
  readonly pinned: readonly string[];
  readonly overlooks: (finding: Finding) => boolean;
}

const MUTANTS: readonly Mutant[] = [
  ...Object.keys(DUTIES).map((duty) => ({
    name: `the duty "${duty}"`,
    pinned: BREACH_NAMES.filter((breach) => BREACHES[breach].duty === duty).map((breach) => `× ${classOf(breach)}`),
    overlooks: ({ breach }: Finding) => breach !== undefined && BREACHES[breach.name].duty === duty,
  })),
  ...CHECK_NAMES.filter((name) => CHECKS[name].decides !== 'nothing').map((name) => ({
    name: `the check ${name}`,
    pinned: [`  ${name}: fail`, `  ${name}: inconclusive`],
    overlooks: ({ check, breach }: Finding) => check === name && !breach,
  })),
];

const without = (check: CheckResult, { overlooks }: Mutant): CheckResult => {
  const findings = check.findings.filter((finding) => !overlooks(finding));
  if (findings.length === check.findings.length) return check;
  return { ...check, findings, verdict: findings.some(({ counts }) => counts) ? check.verdict : 'pass' };
};

const outcomeOf = ({ begin, damage }: Judged, checks: readonly CheckResult[]): string => {
  const { verdict, exitCode } = judge({ checks, damage, unproved: [] }, begin?.expectation ?? { kind: 'any' });
  return `${verdict}, exit code ${exitCode}`;
};

const pins = historyNames().map((name) => ({ name, pin: readPin(name) }));

const firstMisjudged = async (mutant: Mutant): Promise<string | undefined> => {
  // A short pin has few other findings, so it is the likeliest to depend on these.
  const candidates = pins.filter(({ pin }) => mutant.pinned.some((text) => pin.includes(text))).sort((a, b) => a.pin.length - b.pin.length);
  for (const { name } of candidates) {
    const judged = await judgeHistory(name);
    const mutated = judged.checks.map((check) => without(check, mutant));
    if (outcomeOf(judged, mutated) !== outcomeOf(judged, judged.checks)) return name;
  }
  return undefined;
};

it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))('some verdict depends on %s', async (_, mutant) => {
  expect(await firstMisjudged(mutant)).toBeDefined();
});
