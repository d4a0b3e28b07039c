/**
 * What the trials of the data add to the report of `test`. Each such trial injects one fault into a
 * call to the user's service, and then checks the user's invariants, the conditions that the data
 * must always meet.
 *
 * The report has a row for each question, such as "what if the holder is paused", and each question
 * has one fault that answers it. A race, which is two calls at once without any fault, has its own
 * row. If the data survives a fault, it does no harm that two holders of the lock overlapped under
 * it.
 */

import { DATA_FAULT_NAMES, DATA_FAULTS, type DataFault, RACE_FIRST } from '../../model/data.ts';
import { checkOf } from '../../model/failures.ts';
import { plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import { type DataFacts, type DataFaultFacts, trialsLeftIn } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';

const faultOf = (question: QuestionId | undefined): DataFault | undefined =>
  question === undefined
    ? 'race'
    : DATA_FAULT_NAMES.find((fault) =>
        DATA_FAULTS[fault].some((answered) => answered === question),
      );

const hasHeld = (facts: DataFaultFacts | undefined): boolean =>
  facts !== undefined && facts.trials > 0 && facts.held === facts.trials;

/** The trials that answer a question. For a run that asks none, those are the races. */
export const dataTrialsOf = (
  data: DataFacts | undefined,
  question: QuestionId | undefined,
): DataFaultFacts | undefined => data?.faults[faultOf(question) ?? ''];

/**
 * The invariants have held in every trial of the question. That is not enough if a race breaks them
 * at some request, since other faults are not tried there. A kill is the exception: it is tried at
 * every request.
 */
export const dataSurvives = (
  data: DataFacts | undefined,
  question: QuestionId | undefined,
): boolean =>
  hasHeld(dataTrialsOf(data, question)) &&
  (question === 'holder-dies' || !data?.faults['race']?.isBroken);

/**
 * The reason to give for a fault that has neither broken the data, nor shown that it survives. If
 * none of its trials is left, a race is to blame: it has kept them from some requests, or it is
 * ignored and has shown in some of them.
 */
export const whyDataIsOpen = (trials: DataFaultFacts | undefined): string => {
  if (trials?.skipped !== undefined) return trials.skipped;
  return hasHeld(trials) || trials?.left === 0 ? RACE_FIRST : 'a check of the data gave no answer';
};

/**
 * Two holders overlapped, but the lock broke none of its own rules, as when a lease simply ran out.
 */
export const isOnlyOverlap = ({ verdict, checks, failure }: RunResult): boolean =>
  verdict === 'violated' &&
  failure === undefined &&
  checks.every(
    ({ name, verdict: own, findings }) =>
      own !== 'fail' || (name === 'mutual-exclusion' && !findings.some(({ breach }) => breach)),
  );

/** The invariants were checked in this run, and held. */
export const keptInvariants = ({ checks }: RunResult): boolean =>
  checks.some(({ name, verdict }) => name === 'data' && verdict === 'pass');

/** The invariant holds under the fault that caused the overlap. */
export const isHarmless = (result: RunResult, data: DataFacts | undefined): boolean => {
  const question = result.asked?.question;
  const isVerified = keptInvariants(result) && !dataTrialsOf(data, question)?.isBroken;
  return isOnlyOverlap(result) && (isVerified || dataSurvives(data, question));
};

export const isDataBug = ({ name }: { readonly name: string }): boolean => checkOf(name) === 'data';

export const isJobBug = ({ name }: { readonly name: string }): boolean =>
  checkOf(name) === 'delivery';

/** A bug in the data or in the handling of jobs, for which the lock itself may not be to blame. */
export const isApplicationBug = (bug: { readonly name: string }): boolean =>
  isDataBug(bug) || isJobBug(bug);

/** The number of trials of all faults that still need an answer. */
export const dataTrialsLeft = (data: DataFacts | undefined): number =>
  Object.values(data?.faults ?? {}).reduce((sum, facts) => sum + trialsLeftIn(facts), 0);

/**
 * The runs are of an application, and no invariant was checked. An application's run has a
 * `witness` of its holds, or else no count of its attempts to lock.
 */
export const hasUncheckedData = (runs: readonly RunResult[]): boolean =>
  !runs.some(({ checks }) => checks.some(({ name }) => name === 'data')) &&
  runs.some(
    ({ witness, checks }) =>
      witness ||
      checks.some(({ name, values }) => name === 'coverage' && values['attempts'] === null),
  );

/** Sentences on how the data was checked. What was left out is in `untestedInWords`. */
export const dataInWords = (data: DataFacts): string[] => {
  if (data.requests === 0) return ['The data was checked after each scenario.'];
  const faults = Object.values(data.faults);
  const held = faults.reduce((sum, facts) => sum + facts.held, 0);
  const failures = faults.some(({ isBroken }) => isBroken) ? ', and failed in others' : '';
  const detail = data.lockError === undefined ? '' : ` (${data.lockError})`;
  return [
    `The invariant held in ${plural(held, 'trial')} of a call with ${plural(data.requests, 'request')}${failures}.`,
    ...(data.withoutLock === undefined
      ? []
      : [`Only the data was judged, since ${data.withoutLock}${detail}.`]),
  ];
};
