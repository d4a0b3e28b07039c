/** Turns the runs of scenarios into problems, each of one run. */

import { isBreakdown, isUnfit } from '../../judge/verdict/exit-code.ts';
import { type FailureClass, hasFailed } from '../../judge/verdict/failure-class.ts';
import { harmOf, harmOfMistake, type Mistake, mistakesOf } from '../../judge/verdict/mistakes.ts';
import { failsWithoutFault, outcomesOf } from '../../judge/verdict/outcomes.ts';
import { EXIT } from '../../model/errors.ts';
import { HARMS, type Harm } from '../../model/harm.ts';
import { asClause, asSentence } from '../../model/phrases.ts';
import type { Sighting } from '../../model/problem.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import { SWEEP_PREFIX } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { IGNORE_OFFER, ignoreOptionOf } from '../outcome/difference-in-words.ts';
import { fencingAdvice } from '../outcome/fencing-advice.ts';
import { findingBehind } from '../outcome/finding-behind.ts';
import { CAUSE_UNKNOWN_IN_WORDS, isCustomLock, limitInWords } from '../outcome/limits.ts';
import { isLostLock } from '../outcome/open-finding.ts';
import { runNameOf, shortTitleOf } from '../outcome/run-in-words.ts';
import { testStatusOf } from '../outcome/test-status.ts';
import { classOf, prefersPass, verdictWord } from '../outcome/verdict-in-words.ts';
import { whyOf } from '../outcome/why-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { type Blame, blameAmong } from './blame.ts';
import { dataSurvives, isApplicationBug, isDataBug, isHarmless } from './data-trials.ts';
import { askedIn } from './evidence.ts';
import { type ExplainedProblem, NO_DETAILS } from './problem.ts';

export const NO_FAULT = 'no-fault';

/** The sweep names its runs after the step that happened to show a bug first. */
const placeOf = (run: RunResult): string =>
  askedIn(run)?.question ?? (run.scenario.startsWith(SWEEP_PREFIX) ? 'sweep' : run.scenario);

export const sightingIn = (
  run: RunResult,
  harm: Harm,
  traits: Partial<Sighting['run']> = {},
): Sighting => ({
  where: placeOf(run),
  harm,
  run: {
    scenario: run.scenario,
    lock: run.lock,
    topology: run.topology,
    outcomes: failsWithoutFault(run) ? [] : outcomesOf(run),
    isOccasional: false,
    ...traits,
    ...(run.preventedBy !== undefined && isCustomLock(run) && { wasPrevented: true }),
  },
  excuse: run.accepted,
});

/** Such as ` if the holder is paused`. */
export const ifInWords = (run: RunResult): string => {
  const question = askedIn(run)?.question;
  return question ? ` if ${wordsOfRuns([run]).situations[question]}` : ` in ${runNameOf(run)}`;
};

const newsOfBug = (mistake: Mistake, run: RunResult, harm: Harm): string => {
  const { noun, judged, isUnsafe } = wordsOfRuns([run]);
  if (isDataBug(mistake)) return 'Your data can go wrong';
  if (isApplicationBug(mistake)) return `Your ${noun} can lose or repeat a job`;
  return `Your ${judged} ${HARMS[harm].exitCode === EXIT.violated ? isUnsafe : 'can stop working'}`;
};

const adviceOn = (run: RunResult, cause: FailureClass, mistake: Mistake | undefined): string[] => {
  if (mistake?.advice) return [mistake.advice];
  // Fencing is for overlaps that faults cause. Without one, the lock itself must be mended.
  const needsFencing = harmOf(run).kind === 'overlap' && !failsWithoutFault(run);
  const againstOverlaps = needsFencing ? fencingAdvice([run]) : undefined;
  return [
    ...(cause === 'limit' ? [limitInWords(wordsOfRuns([run]))] : []),
    ...(cause === 'cause-unknown' ? [CAUSE_UNKNOWN_IN_WORDS] : []),
    ...(againstOverlaps ? [againstOverlaps] : []),
  ];
};

const idOf = (run: RunResult, cause: FailureClass, mistake: Mistake | undefined): string => {
  if (!mistake) return `${cause}:${placeOf(run)}`;
  return cause === 'cause-unknown' ? `${cause}:${mistake.name}` : mistake.name;
};

interface Context extends Pick<CommandRuns, 'occasional'> {
  readonly blame: Blame;
}

const sightingOfFailure = (
  run: RunResult,
  { cause, mistake }: { readonly cause: FailureClass; readonly mistake: Mistake | undefined },
  harm: Harm,
  { blame, occasional = [] }: Context,
): Sighting => {
  const isExpected = run.asExpected && run.accepted === undefined;
  // A scenario tolerates a limit only where a fencing token has kept the data right.
  const isFenced = cause === 'limit' && isExpected && prefersPass(run);
  const isOccasional = cause === 'limit' && occasional.includes(run.scenario);
  const isDemanded = isExpected && !prefersPass(run) && run.verdict === 'violated';
  const isOfLock = mistake !== undefined && !isApplicationBug(mistake) && !isDataBug(mistake);
  const isMistakeOfLock = isOfLock && (cause === 'bug' || cause === 'precaution');
  return {
    ...sightingIn(run, isFenced ? 'none' : harm, {
      isOccasional,
      ...(isMistakeOfLock && { isMistakeOfLock }),
    }),
    ...(blame.unrelated.includes(run) && blame.withoutFault.length > 0 && { where: NO_FAULT }),
    ...(isDemanded && { excuse: '--expect names it' }),
  };
};

const problemOfFailure = (
  run: RunResult,
  cause: FailureClass,
  mistake: Mistake | undefined,
  context: Context,
): ExplainedProblem => {
  const effect = mistake ? harmOfMistake(mistake, run) : harmOf(run);
  const finding = findingBehind(run, mistake);
  const ignoreOption = ignoreOptionOf(mistake?.breach?.difference);
  const harmInWords = `${asSentence(effect.text)}${ifInWords(run)}`;
  const name = mistake && isApplicationBug(mistake) ? 'work' : 'lock';
  const sighting = sightingOfFailure(run, { cause, mistake }, effect.kind, context);
  return {
    id: idOf(run, cause, mistake),
    name: cause === 'bug' ? mistake?.name : undefined,
    cause,
    title: mistake?.title ?? harmInWords,
    news:
      mistake && cause === 'bug'
        ? `${newsOfBug(mistake, run, effect.kind)}: ${asClause(mistake.title)}`
        : harmInWords,
    inShort: effect.text,
    topic: run.asked?.question === 'failover' ? name : undefined,
    sightings: [sighting],
    effects: [mistake?.breach?.summary ?? mistake?.text ?? whyOf(run)],
    seen: sighting.run?.isOccasional ? ['A lock of this kind fails here only in some runs.'] : [],
    proof: mistake?.breach ?? mistake?.evidence ?? finding?.evidence,
    finding,
    advice: adviceOn(run, cause, mistake).map((text) => ({ text })),
    offers: ignoreOption === undefined ? [] : [[IGNORE_OFFER, ignoreOption]],
    runs: [run],
  };
};

/** A bug must not hide the limit that the scenario asks about, or it would be new after the fix. */
const limitsBesideBug = (run: RunResult, context: Context): ExplainedProblem[] => {
  if (run.limitBesideBug === undefined) return [];
  const withoutBug = { ...run, mistakes: [], inShort: run.limitBesideBug };
  return [{ ...problemOfFailure(withoutBug, 'limit', undefined, context), runs: [run] }];
};

/** A built-in lock and a log are judged by what they were expected to show. */
const problemOfSurprise = (run: RunResult): ExplainedProblem => ({
  ...NO_DETAILS,
  id: `unexpected:${run.scenario || 'logs'}`,
  title: `${run.scenario === '' ? 'Your logs' : shortTitleOf(run)}: ${verdictWord(run)}`,
  exitCode: run.verdict === 'violated' ? EXIT.violated : EXIT.unavailable,
  // Each scenario has its own expectation, even if several test the same situation.
  sightings: [{ ...sightingIn(run, harmOf(run).kind), where: run.scenario || 'logs' }],
  effects: [whyOf(run)],
  runs: [run],
});

/** A run that its own bug has kept from going on is no open question. */
const problemWithoutResult = (run: RunResult, context: Context): ExplainedProblem => {
  const obstacle = mistakesOf(run).find(({ name }) => name === run.preventedBy);
  if (obstacle && isCustomLock(run)) return problemOfFailure(run, 'bug', obstacle, context);
  const isError = isBreakdown(run.exitCode) && !isUnfit(run);
  const harm = isError ? 'error' : 'unanswered';
  return {
    ...NO_DETAILS,
    id: `${harm}:${run.scenario || 'logs'}`,
    title: isError ? 'A run ended with an error' : 'A run proved nothing',
    exitCode: isError ? run.exitCode : undefined,
    sightings: [sightingIn(run, harm)],
    effects: [whyOf(run)],
    runs: [run],
  };
};

/**
 * In some scenarios a correct lock loses its key, and chance decides whether a rival enters. A run
 * that has lost it there belongs to the limit, if another run has proved that for the same situation.
 */
const limitBehindLoss = (
  run: RunResult,
  runs: readonly RunResult[],
  context: Context,
): ExplainedProblem | undefined => {
  if (!isLostLock(run) || !context.occasional?.includes(run.scenario)) return undefined;
  const proof = runs.find(
    (other) =>
      other.lock === run.lock &&
      placeOf(other) === placeOf(run) &&
      classOf(other) === 'limit' &&
      harmOf(other).kind === 'overlap',
  );
  return (
    proof && {
      ...problemOfFailure(proof, 'limit', undefined, context),
      sightings: [sightingIn(run, 'overlap', { isOccasional: true })],
      runs: [proof, run],
    }
  );
};

const noteOnHarmlessOverlap = (run: RunResult): ExplainedProblem => ({
  ...NO_DETAILS,
  id: 'harmless-overlap',
  title: 'Two holders overlapped, and the data has survived that',
  sightings: [sightingIn(run, 'none')],
  runs: [run],
});

/**
 * A steady load may use up the data, such as a stock of tickets, and leave the lock nothing to do.
 * The trials of the data then answer for the same fault.
 */
const hasResult = (run: RunResult, data: DataFacts | undefined): boolean =>
  testStatusOf(run) === 'passed' ||
  (run.verdict === 'inconclusive' &&
    run.failure === undefined &&
    dataSurvives(data, run.asked?.question));

/** @param isFinding whether a finding about the data stands for this mistake */
export const scenarioProblemsOf = (
  { runs: all, test, occasional = [] }: CommandRuns,
  isFinding: (mistake: Mistake, run: RunResult) => boolean,
): ExplainedProblem[] => {
  // A failover that has a result has its own problems, and in a test so has any other.
  const runs = all.filter(({ recovery }) => !recovery || (!test && !recovery.instances.length));
  const context = { blame: blameAmong(runs), occasional };
  const openProblemOf = (run: RunResult): ExplainedProblem =>
    limitBehindLoss(run, runs, context) ?? problemWithoutResult(run, context);
  const problemsOfRun = (run: RunResult): ExplainedProblem[] => {
    if (isHarmless(run, test?.data)) return [noteOnHarmlessOverlap(run)];
    const cause = classOf(run);
    if (cause) {
      const mistakes = cause === 'too-slow' ? [] : mistakesOf(run);
      return (mistakes.length > 0 ? mistakes : [undefined])
        .filter((mistake) => !mistake || !isFinding(mistake, run))
        .map((mistake) => problemOfFailure(run, cause, mistake, context))
        .concat(limitsBesideBug(run, context));
    }
    if (hasFailed(run) && !isCustomLock(run)) return [problemOfSurprise(run)];
    return hasResult(run, test?.data) ? [] : [openProblemOf(run)];
  };
  // An error that a server kept returning often explains a mistake, so its proof is preferred.
  const rankOf = ({ finding }: ExplainedProblem): number => Number(!finding?.repeatedErrors);
  return runs.flatMap(problemsOfRun).sort((a, b) => rankOf(a) - rankOf(b));
};
