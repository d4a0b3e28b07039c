/**
 * Decides whether the runs of a lock are enough evidence that it survives a situation. Several
 * scenarios may ask the same question, and passing one of them is not always enough.
 */

import type { Asked, QuestionId } from '../../model/question.ts';
import { luckOf, openFindingOf, sawOverlap } from '../outcome/open-finding.ts';
import type { SkippedRun } from '../report.ts';
import { failedOnlyToTakeOver } from './blame.ts';
import { BUILT_IN_QUESTIONS, builtInQuestionsOn } from './built-in-questions.ts';
import type { ScoredRun } from './scored-run.ts';

/** The scenarios of one question. */
export interface QuestionRuns {
  readonly runs: readonly ScoredRun[];
  readonly skipped: readonly SkippedRun[];
  /** Built-in scenarios that ask it on these servers, and were neither run nor skipped. */
  readonly notRun: readonly string[];
}

/** The runs and skips of one lock, looked up by question. */
export interface EvidenceIndex {
  /** With `undefined`, returns the scenarios that ask no question. */
  evidenceOf(id: QuestionId | undefined): QuestionRuns;
  /** The question that a skipped scenario would have asked. */
  askedInSkip(skip: SkippedRun): Asked | undefined;
  /** Whether this is a deciding scenario that exists for the lock's servers. */
  decides(scenario: string): boolean;
}

/**
 * The deciding scenarios. Any other built-in scenario for the same question has a milder fault, or
 * servers that are configured to withstand the fault.
 */
const DECIDING_SCENARIOS: readonly string[] = [
  'kill-holder',
  'pause-holder',
  'cut-off-holder',
  'crash-restart',
  'failover',
  'clock-jump',
  'clock-skew',
  'deploy',
];

/**
 * The question that a run answers. A run that failed only because its roll call killed the holder
 * is about a dead holder, whatever its scenario asks. Results of earlier releases do not store
 * their question, so it is looked up.
 */
const askedIn = (run: ScoredRun): Asked | undefined => {
  if (failedOnlyToTakeOver(run)) return { question: 'holder-dies' };
  const { asked, scenario, topology } = run.result;
  return asked ?? builtInQuestionsOn([topology]).find((row) => row.scenario === scenario);
};

/**
 * Whether the run passed with a real verdict, and not merely by luck, as when the holder left
 * before anybody else asked. A run that failed has a `failureClass`, even if the failure is
 * accepted.
 */
export const hasPassed = ({ failureClass, status, result }: ScoredRun): boolean =>
  failureClass === undefined &&
  status === 'passed' &&
  !luckOf(result) &&
  result.verdict !== 'inconclusive' &&
  result.verdict !== 'unknown';

/** Whether the run neither failed nor passed. */
export const isUnproved = (run: ScoredRun): boolean =>
  run.failureClass === undefined && !hasPassed(run);

/**
 * Whether the run proved nothing, but saw something that a pass of another scenario must not hide:
 * the lock was lost, or nobody could get it.
 */
export const isSuspect = (run: ScoredRun): boolean =>
  isUnproved(run) &&
  (run.result.verdict === 'unavailable' ||
    (run.result.verdict === 'inconclusive' && openFindingOf(run.result) !== undefined));

/** A lock that nobody could acquire has not survived, even if no lock could do better. */
export const provesSurvival = (run: ScoredRun): boolean =>
  hasPassed(run) && run.result.verdict !== 'unavailable' && !askedIn(run)?.mild;

/** Whether the run's scenario must pass before its question counts as survived. */
export const mustPass = (run: ScoredRun, { decides }: EvidenceIndex): boolean =>
  !askedIn(run)?.mild || decides(run.result.scenario);

const isBuiltIn = ({ result }: ScoredRun): boolean =>
  BUILT_IN_QUESTIONS.some(({ scenario }) => scenario === result.scenario);

export const indexEvidence = (
  runs: readonly ScoredRun[],
  skipped: readonly SkippedRun[],
): EvidenceIndex => {
  // Some scenarios move a user's lock to a single server of its kind, such as `etcd-single`, so
  // those count too.
  const topologies = [...new Set(runs.map(({ result }) => result.topology))];
  const builtIn = builtInQuestionsOn([
    ...topologies,
    ...topologies.map((topology) => `${topology}-single`),
  ]);
  const coveredScenarios = new Set(
    [...runs.map(({ result }) => result), ...skipped].map(({ scenario }) => scenario),
  );
  const askedInSkip = ({ scenario, asked }: SkippedRun): Asked | undefined =>
    builtIn.find((row) => row.scenario === scenario) ??
    asked ??
    BUILT_IN_QUESTIONS.find((row) => row.scenario === scenario);
  // A mild scenario that was not run is no gap, unless it is a deciding one.
  const missing = builtIn.filter(
    ({ scenario, mild }) =>
      (!mild || DECIDING_SCENARIOS.includes(scenario)) && !coveredScenarios.has(scenario),
  );
  return {
    askedInSkip,
    decides: (name) =>
      DECIDING_SCENARIOS.includes(name) && builtIn.some(({ scenario }) => scenario === name),
    evidenceOf: (id) => ({
      runs: runs.filter((run) => askedIn(run)?.question === id),
      skipped: skipped.filter((run) => askedInSkip(run)?.question === id),
      notRun: [
        ...new Set(
          missing.filter(({ question }) => question === id).map(({ scenario }) => scenario),
        ),
      ],
    }),
  };
};

/** For a question without a failed run: whether its passes show that the lock survives. */
export const survives = (
  { runs, skipped, notRun }: QuestionRuns,
  index: EvidenceIndex,
): boolean => {
  const provingRuns = runs.filter(provesSurvival);
  const passedScenarios = runs.filter(hasPassed).map(({ result }) => result.scenario);
  const leavesDoubt = (run: ScoredRun): boolean => {
    if (isSuspect(run)) return true;
    if (!mustPass(run, index)) return false;
    if (!passedScenarios.includes(run.result.scenario)) return true;
    // Another run of the scenario has passed. That does not outweigh two holders in this one.
    return isUnproved(run) && sawOverlap(run.result);
  };
  const absentScenarios = [...skipped.map(({ scenario }) => scenario), ...notRun];
  // A scenario of the user's own may stand in for a deciding one.
  const lacksDeciding = absentScenarios.some(index.decides) && provingRuns.every(isBuiltIn);
  return provingRuns.length > 0 && !runs.some(leavesDoubt) && !lacksDeciding;
};
