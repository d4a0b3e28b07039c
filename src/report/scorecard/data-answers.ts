/** What the trials of the data add to the answer of `test`. */

import { DATA_FAULT_NAMES, DATA_FAULTS, type DataFault, RACE_FIRST } from '../../model/data.ts';
import { checkOf } from '../../model/failures.ts';
import { plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import { type DataFacts, type DataFaultFacts, trialsLeftIn } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';

const faultOf = (question: QuestionId | undefined): DataFault | undefined =>
  question === undefined
    ? 'race'
    : DATA_FAULT_NAMES.find((fault) => DATA_FAULTS[fault].some((one) => one === question));

const hasHeld = (facts: DataFaultFacts | undefined): boolean =>
  facts !== undefined && facts.trials > 0 && facts.held === facts.trials;

/** The trials of a question. A run that asks none goes by the races. */
export const dataTrialsOf = (
  data: DataFacts | undefined,
  question: QuestionId | undefined,
): DataFaultFacts | undefined => data?.faults[faultOf(question) ?? ''];

/**
 * The invariant has held in every trial of the question. Only a kill is tried at a request at which
 * a race breaks it.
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

/** Holders overlapped, and broke no duty. */
export const isOnlyOverlap = ({ verdict, checks, failure }: RunResult): boolean =>
  verdict === 'violated' &&
  failure === undefined &&
  checks.every(
    ({ name, verdict: own, findings }) =>
      own !== 'fail' || (name === 'mutual-exclusion' && !findings.some(({ breach }) => breach)),
  );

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

/** The lock itself may be right. */
export const isApplicationBug = (bug: { readonly name: string }): boolean =>
  isDataBug(bug) || isJobBug(bug);

/** The number of trials of all faults that still need an answer. */
export const dataTrialsLeft = (data: DataFacts | undefined): number =>
  Object.values(data?.faults ?? {}).reduce((sum, facts) => sum + trialsLeftIn(facts), 0);

/** The runs are of an application, and no invariant was asked. */
export const hasUncheckedData = (runs: readonly RunResult[]): boolean =>
  !runs.some(({ checks }) => checks.some(({ name }) => name === 'data')) &&
  runs.some(
    ({ witness, checks }) =>
      witness ||
      checks.some(({ name, values }) => name === 'coverage' && values['attempts'] === null),
  );

/** How the data was checked. `untestedInWords` has the gaps. */
export const dataInWords = (data: DataFacts): string[] => {
  if (data.requests === 0) return ['The data was checked after each scenario.'];
  const detail = data.lockError === undefined ? '' : ` (${data.lockError})`;
  const held = Object.values(data.faults).reduce((sum, facts) => sum + facts.held, 0);
  return [
    `The invariant held in ${plural(held, 'trial')} of a call with ${plural(data.requests, 'request')}${Object.values(data.faults).some(({ isBroken }) => isBroken) ? ', and failed in others' : ''}.`,
    ...(data.withoutLock === undefined
      ? []
      : [`Only the data was judged, since ${data.withoutLock}${detail}.`]),
  ];
};
