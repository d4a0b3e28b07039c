/**
 * The entry point of this folder: explains a run's verdict to the user in plain sentences. It
 * chooses what to tell and in which order, and the other files supply the wording.
 *
 * The explanation names a breach first, and then its effects.
 */

import { hasOneHolder } from '../../model/contract.ts';
import type { CheckName } from '../../model/failures.ts';
import { list } from '../../model/phrases.ts';
import type { CheckResult, Finding, RunResult } from '../../model/verdict.ts';
import { breachBehind } from '../cause/breach.ts';
import type { DiagnosedOverlap } from '../cause/cause.ts';
import { skewBehind } from '../cause/clock-skew.ts';
import { isLoss } from '../checkers/hold-findings.ts';
import { describeJobTrial } from '../jobs/job-trial.ts';
import type { Judgement } from '../verdict/judge.ts';
import { isLimitOfKind } from '../verdict/mistakes.ts';
import { describeLostLock } from './key-loss.ts';
import type { Narrator } from './narrator.ts';
import {
  describeBreachedOverlap,
  describeOverlap,
  describeUnexplainedOverlap,
  summariseOverlap,
} from './overlap.ts';
import { describePass } from './pass.ts';
import { describeTestData } from './test-data.ts';

const FINDINGS_SHOWN = 3;

export type Explanation = Pick<RunResult, 'outcome' | 'inShort' | 'limitBesideBug'>;

type JudgedChecks = Judgement & Pick<RunResult, 'checks' | 'causeUnknown' | 'mistakes'>;

const findingsOf = (checks: readonly CheckResult[], name: CheckName): readonly Finding[] =>
  checks.find((check) => check.name === name)?.findings ?? [];

/** The breaches that count, the earliest first, since it may have caused the others. */
const breachesOf = (checks: readonly CheckResult[]): Finding[] =>
  checks
    .flatMap(({ findings }) => findings.filter(({ counts, breach }) => counts && breach))
    .toSorted((one, other) => (one.to ?? 0) - (other.to ?? 0));

/** Undefined unless the test changed a client's wall clock, and that explains the overlap. */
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

/** How the overlap came about, in full and for a list of runs. */
const accountOf = (
  overlap: DiagnosedOverlap,
  causingBreach: Finding | undefined,
  { checks, causeUnknown }: JudgedChecks,
  narrator: Narrator,
): { readonly full: readonly string[]; readonly short: readonly string[] } => {
  const inBothForms = (sentences: readonly string[]) => ({ full: sentences, short: sentences });
  if (causeUnknown) return inBothForms(describeUnexplainedOverlap(overlap, narrator));
  const byBreach = causingBreach && describeBreachedOverlap(overlap, causingBreach, narrator);
  if (byBreach) return inBothForms(byBreach);
  const bySkew = describeSkew(overlap, checks, narrator);
  if (bySkew) return inBothForms(bySkew);
  return { full: describeOverlap(overlap, narrator), short: summariseOverlap(overlap, narrator) };
};

/** The texts of the other findings, by their place around the account of the overlap. */
interface OtherFindings {
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** Set if one of them is the main failure. It is then the short form of the explanation. */
  readonly main?: string | undefined;
}

const otherFindingsOf = (
  overlap: DiagnosedOverlap,
  causingBreach: Finding | undefined,
  judged: JudgedChecks,
): OtherFindings => {
  const breaches = breachesOf(judged.checks)
    .filter((breach) => breach !== causingBreach)
    .map(({ text }) => text);
  if (causingBreach) return { before: [], after: breaches };
  if (breaches.length > 0) return { before: breaches, after: [], main: breaches[0] };
  const worse = worseThan(overlap, judged);
  const isMainFailure = judged.unexpected.includes(overlap);
  return { before: worse, after: [], main: isMainFailure ? undefined : worse[0] };
};

const describeMissedThresholds = (checks: readonly CheckResult[]): string[] =>
  findingsOf(checks, 'thresholds').flatMap(({ counts, text }) =>
    counts ? `A threshold was missed: ${text}` : [],
  );

export const explainOverlap = (
  overlap: DiagnosedOverlap,
  judged: JudgedChecks,
  narrator: Narrator,
): Explanation => {
  const { checks } = judged;
  const { begin, contract, subject } = narrator.facts.run;
  const causingBreach = breachBehind(overlap, breachesOf(checks), narrator.facts.run);
  const account = accountOf(overlap, causingBreach, judged, narrator);
  const { before, after, main } = otherFindingsOf(overlap, causingBreach, judged);
  const dataSentences = describeTestData(overlap, checks, begin);
  // After other findings, the overlap must be stated before it is explained. For a semaphore or the
  // like, its text also says why these holders were too many.
  const statesOverlap = before.length > 0 || !hasOneHolder(contract);
  const inShort = [...account.short, ...dataSentences].join(' ');
  // An application's bug, such as a job that is done twice, may be the overlap's consequence.
  const isBesideBug = !causingBreach && breachesOf(checks).length > 0 && !subject.isSelfDriven;
  return {
    ...(isBesideBug && isLimitOfKind(overlap, judged) && { limitBesideBug: inShort }),
    outcome: [
      ...before,
      ...(statesOverlap ? [overlap.text] : []),
      ...account.full,
      ...dataSentences.filter((sentence) => !before.includes(sentence)),
      ...after,
      ...describeMissedThresholds(checks),
    ],
    inShort: main ?? inShort,
  };
};

/** The "doubts" in the messages are the report's list of reasons why a run proves nothing. */
export const explainWithoutOverlap = (judged: JudgedChecks, narrator: Narrator): string[] => {
  const { checks, verdict, violations } = judged;
  if (violations.length > 0 || verdict === 'unavailable') {
    // A failed trial is repeated to confirm it, and both findings have the same text. Show it once.
    const causes = [...new Set(breachesOf(checks).map(({ text }) => text))];
    const effects = mostImportant(judged, ({ counts, breach }) => counts && !breach);
    const effectsShown = causes.length > 0 ? effects.slice(0, 1) : effects;
    return [...causes, ...effectsShown];
  }
  if (checks.length === 0) return ['Nothing could be checked; the doubts say why.'];
  if (verdict === 'holds' && narrator.facts.run.subject.kind === 'data') {
    const notices = checks.flatMap(({ name, findings }) => (name === 'data' ? findings : []));
    return [notices[0]?.text ?? 'The data was correct after every request.'];
  }
  if (verdict === 'holds' && narrator.facts.run.subject.jobs?.trial)
    return describeJobTrial(checks);
  if (verdict === 'holds') return describePass(checks, narrator);
  // One kind of inconclusive run can be explained: a holder lost its lock, but no other client
  // happened to enter.
  const lost = findingsOf(checks, 'coverage').find(isLoss);
  if (!lost || verdict !== 'inconclusive') return ['This run proves nothing; the doubts say why.'];
  // A key that was on a server although it was granted to nobody.
  const strayKey = findingsOf(checks, 'residue').find(({ counts }) => !counts);
  return [...describeLostLock(lost.loss, narrator), ...(strayKey ? [strayKey.text] : [])];
};

/**
 * The texts of the most important findings: unexpected ones first, then the first of each check.
 */
const mostImportant = (
  { checks, unexpected }: JudgedChecks,
  isRelevant: (finding: Finding) => boolean,
): string[] =>
  checks
    .flatMap(({ findings }) =>
      findings
        .filter(isRelevant)
        .map((finding, rank) => ({ finding, rank, expected: !unexpected.includes(finding) })),
    )
    .toSorted(
      (one, other) => Number(one.expected) - Number(other.expected) || one.rank - other.rank,
    )
    .slice(0, FINDINGS_SHOWN)
    .map(({ finding }) => finding.text)
    .filter((text, index, all) => all.indexOf(text) === index);

/**
 * Unexpected findings that matter more than this overlap. The overlap's own consequences, such as a
 * lost update, are left out.
 */
const worseThan = (overlap: Finding, judged: JudgedChecks): string[] => {
  const { unexpected } = judged;
  const isOverlapUnexpected = unexpected.includes(overlap);
  // Nothing is worse than an unexpected overlap, unless its holder merely outlived its lease (an
  // overrun), which can happen with any lock.
  if (isOverlapUnexpected && overlap.class !== 'overrun') return [];
  // After an unexpected overlap, further overlaps add nothing.
  const isOtherMistake = ({ ofOverlap, check }: Finding): boolean =>
    !ofOverlap && !(isOverlapUnexpected && check === overlap.check);
  return mostImportant(
    judged,
    (finding) => unexpected.includes(finding) && isOtherMistake(finding),
  );
};
