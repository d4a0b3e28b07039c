/**
 * Builds the "What if" table for a custom lock. Each row answers one question from the runs that
 * test it. The answer is the worst failure among them, or else "survives" or "not tested". The
 * trials of the data can answer a question too.
 */

import { FAILURE_CLASSES, type FailureClass } from '../../judge/verdict/failure-class.ts';
import { harmInWords } from '../../judge/verdict/mistakes.ts';
import { BREACHES, CHECKS } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { QUESTION_IDS, type QuestionId, questionOfRole } from '../../model/question.ts';
import { bugOfRepeatedStall } from '../../model/repeated-stall.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import { type SubjectWords, wordsOfRuns } from '../../model/subject.ts';
import { type DataFacts, type DataFaultFacts, RACES_ONLY } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { testStatusOf } from '../outcome/test-status.ts';
import { isToleratedMistake } from '../outcome/verdict-in-words.ts';
import type { SkippedRun } from '../report.ts';
import { type Answer, LABELS, type QuestionAnswer, WARNING } from './answer.ts';
import { type AnswerPart, joined, namesOf, saying, titled } from './answer-parts.ts';
import { type Blame, blameAmong } from './blame.ts';
import { dataSurvives, dataTrialsOf, isDataBug, whyDataIsOpen } from './data-answers.ts';
import { effectOfPass, harmOfCaveat } from './effects.ts';
import { withForgottenWrites } from './failover-answer.ts';
import { caveatsOf, jobNotesOf } from './job-notes.ts';
import { withLostJobs } from './lost-jobs.ts';
import {
  type EvidenceIndex,
  hasPassed,
  indexEvidence,
  type QuestionRuns,
  survives,
} from './question-evidence.ts';
import { ACCEPTED_BUG, PASS_LABELS, type ScoredRun } from './scored-run.ts';
import { gapsIn, whyUntested } from './why-untested.ts';

export const rowsOfAnswers = (answers: readonly Answer[]): Answer[] =>
  answers.flatMap((answer) => answer.ofRoles ?? answer);

/** Leaves out the situations that do not exist for the subject, unless a run has tested them. */
export const applicableAmong = <Row extends QuestionAnswer>(
  answers: readonly Row[],
  { inapplicable }: Pick<SubjectWords, 'inapplicable'>,
): Row[] =>
  answers.filter(
    ({ id, outcome, runs }) =>
      !inapplicable.some((other) => other === id) || outcome !== 'not-tested' || runs.length > 0,
  );

/** An answer without its question and its evidence. */
type Conclusion = Omit<Answer, keyof QuestionRuns | 'question' | 'ofRoles'>;

/** Whether the run's failure was expected, or accepted by the user. */
const isExcused = (result: RunResult): boolean =>
  testStatusOf(result) === 'passed' && !isToleratedMistake(result);

const labelOf = (run: ScoredRun, failureClass: FailureClass): string => {
  if (run.label === ACCEPTED_BUG) return ACCEPTED_BUG;
  const { result, word, isIgnored } = run;

  const label = LABELS[failureClass];
  if (isIgnored) return `${label}, ignored`;
  if (!isExcused(result)) return label;
  return word === 'ACCEPTED' ? `${label}, accepted` : `${label}, expected`;
};

const isBug = ({ failureClass }: ScoredRun): boolean => failureClass === 'bug';

/**
 * The worst failure gives the label. Runs that failed alike share a sentence. Undefined if no run
 * failed.
 */
const failureIn = (runs: readonly ScoredRun[]): Conclusion | undefined => {
  // The classes are listed worst first. Within a class, runs that fail the command come first.
  const failures = FAILURE_CLASSES.flatMap((outcome) =>
    runs
      .filter(({ failureClass }) => failureClass === outcome)
      .toSorted(
        (first, second) => Number(first.status === 'passed') - Number(second.status === 'passed'),
      )
      .map((run) => ({
        run,
        outcome,
        label: labelOf(run, outcome),
        harm: harmInWords(run.result),
        reason: run.result.accepted,
      })),
  );
  const [worst] = failures;
  if (!worst) return undefined;
  const sentences = [
    ...grouped(failures, ({ label, harm, reason }) =>
      JSON.stringify([label, harm, reason]),
    ).values(),
  ].map((alike) => {
    const [{ label, harm, reason }] = alike;
    const start = label === worst.label ? harm : `${label}: ${harm}`;
    return [
      `${start} in `,
      ...namesOf(alike.map(({ run }) => run)),
      ...(reason === undefined ? [] : [` (${reason})`]),
    ];
  });
  const isAccepted = failures.every(({ run }) => isExcused(run.result));
  const colour =
    ['bug', 'cause-unknown'].includes(worst.outcome) && worst.run.status !== 'passed'
      ? 'red'
      : 'yellow';
  return {
    outcome: worst.outcome,
    isAccepted,
    colour,
    label: worst.label,
    effect: worst.harm,
    parts: joined(sentences, '; '),
    ...(worst.outcome === 'bug' && { bugRuns: runs.filter(isBug) }),
  };
};

/** Appends to the failures the scenarios that passed, proved nothing, or were skipped. */
const withOtherScenarios = (
  failures: readonly AnswerPart[],
  evidence: QuestionRuns,
): AnswerPart[] =>
  joined(
    [
      failures,
      titled('Passed', evidence.runs.filter(hasPassed)),
      ...gapsIn({ ...evidence, notRun: [] }),
    ],
    '. ',
  );

const SURVIVES = {
  outcome: 'survives',
  isAccepted: false,
  colour: 'green',
  label: LABELS.survives,
} as const;

/**
 * The answer if a trial broke the data. The run that proves it may belong to another question, so
 * this takes all runs of the command.
 */
const dataBugIn = (allRuns: readonly ScoredRun[], { provedBy }: DataFaultFacts): Conclusion => {
  const provingRuns = allRuns.filter(({ result }) => provedBy?.includes(result.scenario));
  // The report of an earlier release does not say which of its bugs a fault has shown.
  const candidates = provedBy
    ? provingRuns
    : allRuns.filter(({ mistakes }) => mistakes.some(isDataBug));
  const bugs = candidates.flatMap(({ mistakes }) => mistakes.filter(isDataBug));
  const areOnlyRepeatedCalls =
    bugs.length > 0 && bugs.every(({ name }) => name === 'data:repeated-call');
  const isIgnored = candidates.length > 0 && candidates.every((run) => run.isIgnored);
  const ignoredLabel =
    candidates[0]?.label === ACCEPTED_BUG ? ACCEPTED_BUG : `${LABELS.bug}, ignored`;
  return {
    outcome: 'bug',
    isAccepted: false,
    colour: isIgnored ? 'yellow' : 'red',
    label: isIgnored ? ignoredLabel : LABELS.bug,
    ...saying((areOnlyRepeatedCalls ? BREACHES['data:repeated-call'] : CHECKS.data).harm.text),
    bugRuns: provingRuns,
  };
};

/**
 * Chooses between the failure of a situation's runs and the bug that its trials found in the data.
 * The bug of the data outranks any failure that is no bug. It outranks a bug of the runs only if it
 * alone fails the command (is red), and a run proves it.
 */
const withDataBug = (failure: Conclusion | undefined, dataBug: Conclusion): Conclusion => {
  if (failure?.outcome !== 'bug') return dataBug;
  const isDataWorse = failure.colour !== 'red' && dataBug.colour === 'red';
  const bugRuns = [
    ...new Set([failure, dataBug].flatMap((conclusion) => conclusion.bugRuns ?? [])),
  ];
  const hasProvingRun = Number(dataBug.bugRuns?.length) > 0;
  return { ...(isDataWorse && hasProvingRun ? dataBug : failure), bugRuns };
};

const DATA_SURVIVES = { ...SURVIVES, label: PASS_LABELS['DATA SAFE'], isOfData: true } as const;

/**
 * The answer if no trial has proved a bug. A difference that is only a warning is no clean pass.
 */
const passOfData = (trials: DataFaultFacts | undefined): Conclusion => {
  const { warned = 0, repeated = 0, unjudged = 0 } = trials ?? {};
  const held = (trials?.held ?? 0) - unjudged;
  const unjudgedNote = unjudged > 0 ? `, and ${unjudged} more could not be judged` : '';
  if (warned === 0)
    return { ...DATA_SURVIVES, ...saying(`checked in ${plural(held, 'trial')}${unjudgedNote}`) };
  return {
    ...DATA_SURVIVES,
    outcome: 'limit',
    hasOnlyCaveats: true,
    colour: 'yellow',
    label: WARNING,
    ...saying(
      `${repeated > 0 ? `a call to the API is repeated in ${repeated}` : `the result differs in ${warned}`} of ${plural(held, 'trial')}${unjudgedNote}`,
    ),
  };
};
const NOT_TESTED = {
  outcome: 'not-tested',
  isAccepted: false,
  colour: 'grey',
  label: LABELS['not-tested'],
} as const;

/**
 * Appends what was seen of the application's jobs. If there is a caveat, it replaces "survives".
 */
const withJobNotes = <Row extends Answer>(answer: Row): Row => {
  const notes = jobNotesOf(answer.runs).map((note) => [note]);
  const label = caveatsOf(answer.runs)[0]?.caveat;
  if (label === undefined || answer.outcome !== 'survives') {
    return { ...answer, parts: joined([answer.parts, ...notes], '. ') };
  }
  return {
    ...answer,
    outcome: 'limit',
    hasOnlyCaveats: true,
    colour: 'yellow',
    label,
    effect: harmOfCaveat(label).text,
    parts: joined([...notes, ['Scenarios: ', ...answer.parts]], '. '),
  };
};

interface CommandResults {
  readonly runs: readonly ScoredRun[];
  readonly skipped: readonly SkippedRun[];
  /** Whether the command ended before it had made all runs. */
  readonly isIncomplete: boolean;
  readonly data?: DataFacts | undefined;
  readonly only?: readonly string[] | undefined;
  readonly skippedSituations?: readonly string[] | undefined;
}

interface BlamedResults extends CommandResults {
  /** All runs of the lock, whereas `runs` may be narrowed to one role. */
  readonly allRuns: readonly ScoredRun[];
  readonly blame: Blame;
  readonly subject: SubjectWords;
}

/** The answer to a question whose runs failed for reasons other than their faults. */
const leftOpenBy = (
  unrelated: readonly ScoredRun[],
  { blame, subject }: BlamedResults,
): Conclusion => {
  const reason = unrelated.some((run) => blame.withoutFault.includes(run))
    ? 'failed before the fault'
    : 'failed for a reason other than this fault';
  return {
    ...NOT_TESTED,
    effect: `the ${subject.judged} ${reason}`,
    parts: titled(reason, unrelated),
  };
};

/** Answers one question. The first case that applies decides. */
const answerTo = (id: QuestionId, results: BlamedResults, index: EvidenceIndex): QuestionAnswer => {
  const { runs, allRuns, data, isIncomplete, blame, subject } = results;
  const evidence = index.evidenceOf(id);
  const row = { id, question: subject.situations[id], ...evidence };
  // A failure that this fault did not cause says nothing about this question.
  const unrelated = evidence.runs.filter((run) => blame.unrelated.includes(run));
  const failure = failureIn(evidence.runs.filter((run) => !unrelated.includes(run)));
  const trials = dataTrialsOf(data, id);
  const failureOfRuns = failure && {
    ...failure,
    parts: withOtherScenarios(failure.parts, evidence),
  };
  if (trials?.isBroken)
    return { ...row, ...withDataBug(failureOfRuns, dataBugIn(allRuns, trials)) };
  if (failureOfRuns) return { ...row, ...failureOfRuns };
  const whyNotChosen = whyLeftOut(id, results);
  if (whyNotChosen) return { ...row, ...NOT_TESTED, ...saying(whyNotChosen) };
  if (unrelated.length > 0) return { ...row, ...leftOpenBy(unrelated, results) };
  // A run that was ended during a stall has proved nothing, but no pass may hide it.
  const stall = evidence.skipped.find(({ reason }) => bugOfRepeatedStall(reason) !== undefined);
  if (stall) {
    const parts = [...namesOf([stall]), `: ${stall.reason}`];
    return { ...row, ...NOT_TESTED, effect: stall.reason, parts };
  }
  const answerOfData = answerFromData(id, results, evidence, index);
  if (answerOfData) return { ...row, ...answerOfData };
  // A pass is not always enough: its fault may have been too mild, or another scenario is needed.
  if (!survives(evidence, index)) {
    return {
      ...row,
      ...NOT_TESTED,
      ...whyUntested(id, evidence, { index, allRuns: runs, isIncomplete }),
    };
  }
  const passed = evidence.runs.filter(hasPassed);
  return {
    ...row,
    ...SURVIVES,
    effect: effectOfPass(passed, subject, id),
    parts: joined([namesOf(passed), ...gapsIn(evidence)], '. '),
  };
};

const DEPLOY_NEEDS_ROLES =
  "to test that, give your command as --process 'web=COMMAND', or a compose file as --stack";

/**
 * The answer that the trials of the data give to a question without a failed run. If the data
 * stayed correct, it is a pass. Otherwise the scenarios must decide, and the result is undefined,
 * or "not tested" if none of them ran.
 */
const answerFromData = (
  id: QuestionId,
  results: CommandResults,
  evidence: QuestionRuns,
  index: EvidenceIndex,
): Conclusion | undefined => {
  const { data } = results;
  if (data === undefined) return undefined;
  const trials = dataTrialsOf(data, id);
  const overlapsHarmlessly = evidence.runs.some(({ word }) => word === 'DATA SAFE');
  if (dataSurvives(data, id) || (overlapsHarmlessly && survives(evidence, index))) {
    const overlapsWithoutWarning = overlapsHarmlessly && trials?.warned === undefined;
    return overlapsWithoutWarning
      ? { ...DATA_SURVIVES, ...saying('work overlaps, but does no harm') }
      : passOfData(trials);
  }
  // `withoutLock` says why the lock itself was not tested. No run can answer the question then.
  if (data.withoutLock === undefined) return undefined;
  if (trials) return { ...NOT_TESTED, ...saying(whyDataIsOpen(results, id)) };
  const needsRoles = id === 'deploy' && data.withoutLock !== RACES_ONLY;
  return { ...NOT_TESTED, ...saying(needsRoles ? DEPLOY_NEEDS_ROLES : data.withoutLock) };
};

/** Answers a question about one instance for each role, from the trials and runs that aim at it. */
const answersOfRoles = (id: QuestionId, results: BlamedResults): Pick<Answer, 'ofRoles'> => {
  const { data, skipped } = results;
  const ofRoles = (data?.roles ?? []).flatMap(({ name, isWorker, faults }) => {
    const question = questionOfRole(id, name);
    if (!data || question === undefined) return [];
    // A run that aims at the role which gets the requests names no worker.
    const worker = isWorker ? name : undefined;
    const runs = results.runs.filter(({ result }) => result.asked?.worker === worker);
    const resultsOfRole = {
      ...results,
      runs,
      data: { ...data, faults: { ...data.faults, ...faults } },
    };
    return { ...answerTo(id, resultsOfRole, indexEvidence(runs, skipped)), question, role: name };
  });
  return ofRoles.length > 0 ? { ofRoles } : {};
};

/**
 * @returns an answer for each question, a row for two calls at once if the data was tested that
 *   way, a row for the failures that need no fault, and a row for the runs that belong to no
 *   question
 */
export const answersOf = (
  commandResults: CommandResults,
): {
  answers: QuestionAnswer[];
  others?: Answer;
  race?: Answer;
  withoutFault?: Answer;
} => {
  const { skipped, data } = commandResults;
  // recovery-answer.ts has the rows of the other runs.
  const runs = commandResults.runs.filter(({ result }) => !result.recovery);
  const blame = blameAmong(runs);
  const subject = wordsOfRuns(commandResults.runs.map(({ result }) => result));
  const results = { ...commandResults, runs, allRuns: runs, blame, subject };
  const index = indexEvidence(runs, skipped);
  const answers = QUESTION_IDS.map((id) => ({
    ...withForgottenWrites(answerTo(id, results, index), results),
    ...answersOfRoles(id, results),
  }));
  const withoutQuestion = index.evidenceOf(undefined);
  // `data.requests` counts the queries of a call, and is 0 if there were no trials. A run of races
  // asks no question, and has no other check than that of the data.
  const raceRuns = data?.requests
    ? withoutQuestion.runs.filter(({ result }) =>
        result.checks.every(({ name }) => name === 'data'),
      )
    : [];
  const race = raceRuns.length > 0 && raceAnswer(raceRuns, results);
  const otherRuns = withoutQuestion.runs.filter(
    (run) => !raceRuns.includes(run) && !blame.unrelated.includes(run),
  );
  const withoutFault = faultlessAnswer(blame.withoutFault);
  const others = otherScenarios({ ...withoutQuestion, runs: otherRuns }, subject);
  return {
    answers: answers.map((answer) => withLostJobs(withJobNotes(answer), skipped)),
    ...(race && { race }),
    ...(withoutFault && { withoutFault }),
    ...(others && { others: withJobNotes(others) }),
  };
};

/**
 * The row for two calls at once. That needs no fault, so it is not one of the questions that
 * `--require` takes.
 */
const raceAnswer = (runs: readonly ScoredRun[], results: BlamedResults): Answer => {
  const { allRuns, data, subject } = results;
  const row = { question: subject.race, runs, skipped: [], notRun: [] };
  // Races belong to no question, hence `undefined`.
  const trials = dataTrialsOf(data, undefined);
  if (trials?.isBroken)
    return { ...row, ...withDataBug(failureIn(runs), dataBugIn(allRuns, trials)) };
  if (!dataSurvives(data, undefined)) {
    return { ...row, ...NOT_TESTED, ...saying(whyDataIsOpen(results, undefined)) };
  }
  return { ...row, ...passOfData(trials) };
};

/** The row for the failures that need no fault. Undefined if there are none. */
const faultlessAnswer = (runs: readonly ScoredRun[]): Answer | undefined => {
  const failure = failureIn(runs);
  return (
    failure && { question: 'there is no fault at all', runs, skipped: [], notRun: [], ...failure }
  );
};

export const OTHER_SCENARIOS = 'other scenarios';

/** The row for scenarios that ask no question. Undefined if there are none. */
const otherScenarios = (evidence: QuestionRuns, subject: SubjectWords): Answer | undefined => {
  if (evidence.runs.length + evidence.skipped.length === 0) return undefined;
  const row = { question: OTHER_SCENARIOS, ...evidence };
  const passed = evidence.runs.filter(hasPassed);
  const failure = failureIn(evidence.runs);
  if (failure) return { ...row, ...failure, parts: withOtherScenarios(failure.parts, evidence) };
  if (passed.length === 0) {
    return {
      ...row,
      ...NOT_TESTED,
      effect: 'no run gave an answer',
      parts: joined(gapsIn(evidence), '. '),
    };
  }
  return {
    ...row,
    ...SURVIVES,
    label: 'passed',
    effect: effectOfPass(passed, subject),
    parts: joined([namesOf(passed), ...gapsIn(evidence)], '. '),
  };
};
