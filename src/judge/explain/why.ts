/** Explains a verdict in plain words, one sentence per entry. */

import { hasOneHolder } from '../../model/contract.ts';
import type { CheckName } from '../../model/failures.ts';
import { list } from '../../model/phrases.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { breachBehind } from '../cause/breach.ts';
import type { DiagnosedOverlap } from '../cause/cause.ts';
import { skewBehind } from '../cause/clock-skew.ts';
import { isLoss } from '../checkers/hold-findings.ts';
import type { Judgement } from '../verdict/judge.ts';
import { describeLostLock } from './key-loss.ts';
import type { Narrator } from './narrator.ts';
import {
  describeBreachedOverlap,
  describeOverlap,
  describeUnexplainedOverlap,
  summariseOverlap,
} from './overlap.ts';
import { describePass } from './pass.ts';
import type { PassFacts } from './pass-facts.ts';
import { describeTestData } from './test-data.ts';

const FINDINGS_SHOWN = 3;

export interface Explanation {
  /** One sentence per entry. */
  readonly outcome: readonly string[];
  /** A short form for a list of runs, if there was an overlap. */
  readonly inShort?: string;
}

type JudgedChecks = Judgement & Pick<RunResult, 'checks' | 'causeUnknown'>;

const findingsOf = (checks: readonly CheckResult[], name: CheckName): readonly Finding[] =>
  checks.find((check) => check.name === name)?.findings ?? [];

/** The earliest first: it may have caused the others. */
const breachesOf = (checks: readonly CheckResult[]): Finding[] =>
  checks
    .flatMap(({ findings }) => findings.filter(({ counts, breach }) => counts && breach))
    .toSorted((one, other) => (one.to ?? 0) - (other.to ?? 0));

const describeSkew = (
  { overlap: { inside, entering } }: DiagnosedOverlap,
  checks: readonly CheckResult[],
  { facts }: Narrator,
): string[] | undefined => {
  const skewed = skewBehind(checks, facts).flatMap(({ targets }) => targets);
  if (skewed.length === 0) return undefined;
  return [
    `The lock worked until the test stepped the wall clock of ${list(skewed)}.`,
    `Then ${entering.contender} entered while ${inside.contender} was inside.`,
  ];
};

export const explainOverlap = (
  overlap: DiagnosedOverlap,
  judged: JudgedChecks,
  narrator: Narrator,
): Explanation => {
  const { checks, unexpected } = judged;
  const breaches = breachesOf(checks);
  const behind = breachBehind(overlap, breaches, narrator.facts.run.turns);
  const byBreach = behind && describeBreachedOverlap(overlap, behind, narrator);
  const account = judged.causeUnknown
    ? describeUnexplainedOverlap(overlap, narrator)
    : (byBreach ?? describeSkew(overlap, checks, narrator));
  const others = breaches.filter((breach) => breach !== behind).map(({ text }) => text);
  // A broken duty is the cause of whatever else went wrong.
  const worse = behind ? [] : others.length > 0 ? others : worseThan(overlap, judged);
  const data = describeTestData(overlap, checks, narrator.facts.run.begin);
  // An accepted overlap did not decide the verdict if there is something else.
  const [worst] = unexpected.includes(overlap) && others.length === 0 ? [] : worse;
  return {
    outcome: [
      // Where two holders may be right, the finding says why these were not.
      ...(worse.length > 0 || !hasOneHolder(narrator.facts.run.contract)
        ? [...worse, overlap.text]
        : []),
      ...(account ?? describeOverlap(overlap, narrator)),
      ...data.filter((sentence) => !worse.includes(sentence)),
      ...(behind ? others : []),
      ...findingsOf(checks, 'thresholds').flatMap(({ counts, text }) =>
        counts ? `A threshold was missed: ${text}` : [],
      ),
    ],
    inShort: worst ?? [...(account ?? summariseOverlap(overlap, narrator)), ...data].join(' '),
  };
};

export const explainWithoutOverlap = (
  judged: JudgedChecks,
  passFacts: PassFacts,
  narrator: Narrator,
): string[] => {
  const { checks, verdict, violations } = judged;
  if (violations.length > 0 || verdict === 'unavailable') {
    const causes = breachesOf(checks).map(({ text }) => text);
    const effects = mostImportant(judged, ({ counts, breach }) => counts && !breach);
    return [...causes, ...effects.slice(0, causes.length > 0 ? 1 : undefined)];
  }
  if (checks.length === 0) return ['Nothing could be checked; the doubts say why.'];
  if (verdict === 'holds' && narrator.facts.run.begin.data?.trials) {
    return ['The invariants held after every call.'];
  }
  if (verdict === 'holds') return describePass(checks, passFacts, narrator);
  const lost = findingsOf(checks, 'coverage').find(isLoss);
  if (!lost || verdict !== 'inconclusive') return ['This run proves nothing; the doubts say why.'];
  const strayKey = findingsOf(checks, 'residue').find(({ counts }) => !counts);
  return [...describeLostLock(lost.loss, narrator), ...(strayKey ? [strayKey.text] : [])];
};

/**
 * The texts of the most important findings: unexpected ones first, then the first of each check.
 */
const mostImportant = (
  { checks, unexpected }: JudgedChecks,
  which: (finding: Finding) => boolean,
): string[] =>
  checks
    .flatMap(({ findings }) =>
      findings
        .filter(which)
        .map((finding, rank) => ({ finding, rank, expected: !unexpected.includes(finding) })),
    )
    .toSorted(
      (one, other) => Number(one.expected) - Number(other.expected) || one.rank - other.rank,
    )
    .slice(0, FINDINGS_SHOWN)
    .map(({ finding }) => finding.text)
    .filter((text, index, all) => all.indexOf(text) === index);

/** Unexpected findings that matter more than this overlap, without its consequences. */
const worseThan = (overlap: Finding, judged: JudgedChecks): string[] => {
  const { unexpected } = judged;
  const decides = unexpected.includes(overlap);
  if (decides && overlap.class !== 'overrun') return [];
  const isOtherMistake = ({ ofOverlap, check }: Finding): boolean =>
    !ofOverlap && !(decides && check === overlap.check);
  return mostImportant(
    judged,
    (finding) => unexpected.includes(finding) && isOtherMistake(finding),
  );
};
