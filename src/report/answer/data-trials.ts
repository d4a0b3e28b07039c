/**
 * Interprets the trials of the data for the report of `test`. The trials of one or two faults
 * answer each question. Races inject no fault and belong to no question, so an undefined `question`
 * selects them.
 */

import {
  DATA_FAULT_NAMES,
  DATA_FAULTS,
  type DataFault,
  INTERRUPTED_WRITE,
  RACE_FIRST,
} from '../../model/data.ts';
import { checkOf } from '../../model/failures.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { list, plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import type { DataFacts, DataFaultFacts, SeenOnce } from '../../model/stored/data-facts.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { failedCheckInWords, sumOfTrials, trialsLeftIn } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { WITNESSES } from '../../model/witness.ts';
import { recordingInWords } from './recording-in-words.ts';

export const faultsOf = (question: QuestionId | undefined): DataFault[] =>
  question === undefined
    ? ['race']
    : DATA_FAULT_NAMES.filter((fault) =>
        DATA_FAULTS[fault].some((answered) => answered === question),
      );

/** Whether the fault had trials, and the invariants held after every one of them. */
const hasHeld = (facts: DataFaultFacts | undefined): boolean =>
  facts !== undefined &&
  facts.skipped === undefined &&
  facts.unfinishedJob === undefined &&
  facts.trials > 0 &&
  facts.held === facts.trials;

const isInapplicable = ({ trials, skipped }: DataFaultFacts): boolean =>
  trials === 0 && skipped !== undefined;

const failoverTrialsOfWrites = (faults: DataFacts['faults'] = {}): DataFaultFacts[] =>
  [LOST_WRITE, INTERRUPTED_WRITE].flatMap((fault) => faults[fault] ?? []);

/**
 * A failover may lose a lock, and it may forget or interrupt a write. If an application has no lock
 * or no such write, the trials of the others answer alone.
 */
const applicableToFailover = ({ faults, showsNoLock }: DataFacts): DataFaultFacts[] => {
  const { failover: ofLock } = faults;
  const ofWrites = failoverTrialsOfWrites(faults).filter((trials) => !isInapplicable(trials));
  if (!ofLock) return ofWrites;
  const hasNoLock = isInapplicable(ofLock) && (showsNoLock || ofLock.isMoot);
  return hasNoLock && ofWrites.length > 0 ? ofWrites : [ofLock, ...ofWrites];
};

/**
 * Adds up the trials of all faults that answer a question. The sum counts as skipped if any of
 * those faults was.
 */
export const dataTrialsOf = (
  data: DataFacts | undefined,
  question: QuestionId | undefined,
): DataFaultFacts | undefined => {
  const [first, ...more] =
    data && question === 'failover'
      ? applicableToFailover(data)
      : faultsOf(question).flatMap((fault) => data?.faults[fault] ?? []);
  return first && more.reduce(sumOfTrials, first);
};

/** Whether a failover might forget or interrupt a write, and its trials have no answer yet. */
export const hasOpenLostWrites = (data: DataFacts | undefined): boolean =>
  failoverTrialsOfWrites(data?.faults).some((trials) => trialsLeftIn(trials) > 0);

/** Whether the serial check was unable to compare the results in every trial that passed. */
const areAllUnjudged = (data: DataFacts | undefined, question: QuestionId | undefined): boolean => {
  const { held, unjudged } = dataTrialsOf(data, question) ?? {};
  return unjudged !== undefined && unjudged === held;
};

const quoted = (names: readonly string[]): string => list(names.map((name) => `"${name}"`));

/** The reasons for which the serial check keeps the test from passing. */
export const whyUnjudged = (data: DataFacts | undefined): readonly string[] => {
  const { unjudged = [], withoutData = [], uncompared = [] } = data?.serial ?? {};
  // A request without a compared write is normally only a gap. It keeps the test from passing
  // if none of these requests was seen to change data, and no race could be judged.
  const hasNoData = withoutData.length > 0 && withoutData.length === uncompared.length;
  if (!hasNoData || !areAllUnjudged(data, undefined)) return unjudged;
  return [
    ...unjudged,
    `The serial check saw no row or key that ${quoted(withoutData)} changed, apart from those of locks, queues and background jobs. If the data is there, or in another store, print it with --state.`,
  ];
};

/** For the headline of a test that passes. Empty if some write of each request was compared. */
export const uncomparedInWords = (data: DataFacts | undefined): string[] =>
  data?.serial?.uncompared ? [`No write of ${quoted(data.serial.uncompared)} was compared`] : [];

const unconfirmedInWords = (seenOnce: readonly SeenOnce[]): string =>
  `${failedCheckInWords(seenOnce.every(({ isSerial }) => isSerial))} failed, and that is not confirmed`;

/** Whether the trials show that the data stays correct in the question's situation. */
export const dataSurvives = (
  data: DataFacts | undefined,
  question: QuestionId | undefined,
): boolean => {
  if (!hasHeld(dataTrialsOf(data, question)) || areAllUnjudged(data, question)) return false;
  // A kill and a deploy need no second call at the same time, so a race does not affect their
  // trials.
  if (question === 'holder-dies' || question === 'deploy') return true;
  // Other faults are not tried at a query where a race already breaks the data. Their trials are
  // then incomplete, even if all of them passed.
  return !data?.faults['race']?.isBroken;
};

/**
 * Explains why a question has no answer: its trials did not break the data, and yet `dataSurvives`
 * is false. Undefined if some trials simply have no result.
 */
export const whyDataIsOpen = (
  data: DataFacts | undefined,
  question: QuestionId | undefined,
): string | undefined => {
  const trials = dataTrialsOf(data, question);
  // The name of a trial begins with its fault.
  const seenOnce = data?.seenOnce?.filter(({ trial }) =>
    faultsOf(question).some((fault) => trial.startsWith(`${fault}-`)),
  );
  if (seenOnce?.length) return unconfirmedInWords(seenOnce);
  if (trials?.skipped !== undefined) return trials.skipped;
  if (trials?.unfinishedJob !== undefined) return trials.unfinishedJob;
  if (areAllUnjudged(data, question)) return 'the results of some requests could not be compared';
  // Every trial passed, so only the queries that were left out because of a race are missing.
  if (hasHeld(trials)) return RACE_FIRST;
  // `left` counts the trials without a result. If there are none, then the trials that did not pass
  // ran into a race that the user ignores with `--ignore`.
  if (trials?.left === 0) return RACE_FIRST;
  return undefined;
};

/**
 * Whether the run's only failure is that two holders overlapped, as when a lease simply ran out.
 * There must be no error of the test itself, and no breach.
 */
export const isOnlyOverlap = ({ verdict, checks, failure }: RunResult): boolean =>
  verdict === 'violated' &&
  failure === undefined &&
  checks.every(
    ({ name, verdict: checkVerdict, findings }) =>
      checkVerdict !== 'fail' ||
      (name === 'mutual-exclusion' && !findings.some(({ breach }) => breach)),
  );

export const keptInvariants = ({ checks }: RunResult): boolean =>
  checks.some(({ name, verdict }) => name === 'data' && verdict === 'pass');

/**
 * Whether two holders overlapped without harm to the data. Either the invariants held in this very
 * run and no trial of the same fault broke them, or the trials of that fault all passed.
 */
export const isHarmless = (result: RunResult, data: DataFacts | undefined): boolean => {
  const question = result.asked?.question;
  const heldInThisRun = keptInvariants(result) && !dataTrialsOf(data, question)?.isBroken;
  return isOnlyOverlap(result) && (heldInThisRun || dataSurvives(data, question));
};

/** A bug's name begins with the check that found it, as in `data:race`. */
export const isDataBug = ({ name }: { readonly name: string }): boolean => checkOf(name) === 'data';

const isJobBug = ({ name }: { readonly name: string }): boolean => checkOf(name) === 'delivery';

/** A bug in the data or in the handling of jobs, for which the lock itself may not be to blame. */
export const isApplicationBug = (bug: { readonly name: string }): boolean =>
  isDataBug(bug) || isJobBug(bug);

/**
 * Whether the run tested a whole application, and not a lock that the test drives. There are two
 * signs of that: the holds come from a witness, or the count of attempts is null, because an
 * application does not report its attempts to lock.
 */
const isApplicationRun = ({ witness, checks }: RunResult): boolean =>
  Boolean(witness) ||
  checks.some(({ name, values }) => name === 'coverage' && values['attempts'] === null);

export const hasUncheckedData = (runs: readonly RunResult[]): boolean =>
  !runs.some(({ checks }) => checks.some(({ name }) => name === 'data')) &&
  runs.some(isApplicationRun);

const checksInWords = ({ serial, hasInvariant }: DataFacts): string => {
  const invariants = 'checks your invariants';
  if (!serial) return invariants;
  const comparison =
    'compares the replies and the data with those of the same requests, sent one after the other';
  return hasInvariant ? `${invariants}, and ${comparison}` : comparison;
};

/** Sentences on how the data was checked. */
export const dataInWords = ({ data, isRacesOnly }: TestFacts): string[] => {
  if (!data) return [];
  const { pairs, recording } = data;
  const recorded = recording ? [recordingInWords(recording)] : [];
  // `requests` counts the queries of one request to the service. It is 0 if there were no trials.
  if (data.requests === 0)
    return recording ? recorded : ['The data was checked after each scenario.'];
  const interrupted = data.faults[INTERRUPTED_WRITE]?.held ?? 0;
  const witnesses = [data.faults.failover, data.faults[LOST_WRITE]].flatMap(
    (trials) => trials?.witnesses ?? [],
  );
  const unrelated = recording?.pairs.unrelated ?? pairs?.skipped;
  const shared = recording
    ? 'data that the other uses, apart from writes that come with any request'
    : 'a table or key that the other uses';
  const skipped = unrelated
    ? `, and skipped ${unrelated} in which neither request changes ${shared}`
    : '';
  return [
    `A trial delays${isRacesOnly ? '' : ' or interrupts'} the work at one of its queries. Then the test ${checksInWords(data)}.`,
    ...(interrupted > 0
      ? [
          `The test broke the connection at ${plural(interrupted, 'moment')} around the writes of a request, as a failover does, and found no harm there.`,
        ]
      : []),
    ...witnesses.map((witness) => `A failover that passed counts, because ${WITNESSES[witness]}.`),
    ...recorded,
    ...(pairs ? [`The test raced ${plural(pairs.raced, 'pair')} of requests${skipped}.`] : []),
  ];
};
