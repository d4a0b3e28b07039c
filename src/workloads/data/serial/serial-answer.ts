/**
 * Decides what the serial check answers for one trial, once its experiments are over. A result that
 * no serial order explains is a bug, unless it only deserves a warning, or the orders themselves
 * are too irregular to judge by. Everything here is a pure function.
 */

import type { AppRequest, Side } from '../../../model/app-request.ts';
import { type DataFault, type InvariantReading, interruptsCall } from '../../../model/data.ts';
import type { Difference } from '../../../model/duty.ts';
import { hasInvariant, type ServiceOptions } from '../../../model/service.ts';
import { type RepeatedCall, WORK_NODE } from '../../../model/work-route.ts';
import {
  type Mismatch,
  mayBeStray,
  mismatchOf,
  type Result,
  unfinishedWriterOf,
} from './comparison.ts';
import { dependentDataOf, differenceInWords, differenceOf, harmOf } from './difference.ts';
import type { Observation } from './observation.ts';
import { interleavingsOf, MOST_ORDERS } from './orders.ts';
import { type Reference, THE_REPLIES } from './samples.ts';
import * as words from './serial-words.ts';

export interface SerialAnswer extends InvariantReading {
  /** Set if the result is `broken`. */
  readonly difference?: Difference;
  /** Everything that differs. The table of `difference` may show only a part of it. */
  readonly harm?: readonly string[];
  /** What ends otherwise if the second call comes first. */
  readonly dependentData?: readonly string[];
  /** The tables that differ. */
  readonly tables?: readonly string[];
  /** A rare background job may have made the difference, so the trial should be played again. */
  readonly mayBeStray?: true;
  /** A difference that proves no bug. */
  readonly warning?: string;
  /** A call to the work address has taken effect again, which is a bug, or else only a warning. */
  readonly repeat?: RepeatedCall;
  readonly repeatWarning?: string;
  /** Why this pair of requests cannot pass, although no bug is proved. */
  readonly unjudged?: string;
}

/** How a trial has ended, and all that is known about its pair of requests. */
export interface Evidence {
  readonly observation: Observation;
  readonly fault: DataFault;
  /** The role of the worker that was held back, if one was. */
  readonly worker?: string | undefined;
  /** What was held back is a call to the work address, or its answer. */
  readonly hitsWork?: boolean | undefined;
  readonly reference: Reference;
  /** That of side 1, and that of side 2. */
  readonly requests: readonly AppRequest[];
  readonly options: ServiceOptions;
  /** The tables in which a worker looks for the jobs of these requests. */
  readonly queues: readonly string[];
}

const namesOf = ({ requests }: Evidence): string[] => requests.map(({ name }) => name);

const nameOf = (evidence: Evidence, side: Side): string => namesOf(evidence)[side - 1] ?? '';

/** Undefined if a serial order explains the trial, also one of interleaved HTTP requests. */
export const mismatchIn = ({ observation, reference }: Evidence): Mismatch | undefined => {
  const { serial, interleaved, clientOf, resultOf } = reference;
  return mismatchOf(resultOf(observation), [...serial, ...interleaved], clientOf);
};

const described = (evidence: Evidence, mismatch: Mismatch) => {
  const { observation, reference, fault, options } = evidence;
  const difference: Difference = {
    ...differenceOf(reference.resultOf(observation), mismatch, {
      nameOf: (side) => nameOf(evidence, side),
      showsValues: options.showValues === true,
    }),
    ...(fault !== 'race' && { hasFault: true }),
  };
  return { difference, what: differenceInWords(difference, mismatch) };
};

/** The answer if the pair cannot pass, whatever its trials show. */
const answerIfUnjudged = (
  evidence: Evidence,
  leastOddSamples: number,
): SerialAnswer | undefined => {
  const { irregularities, serial, hasChanges } = evidence.reference;
  const irregular = irregularities.filter(({ oddSamples }) => oddSamples >= leastOddSamples);
  const isBlind =
    !hasChanges &&
    !hasInvariant(evidence.options) &&
    serial.every(({ calls }) => calls.every(({ outcome }) => outcome === 'accepted'));
  if (irregular.length === 0 && !isBlind) return undefined;
  const names = namesOf(evidence);
  const unjudged = isBlind ? words.nothingToCompare(names) : words.doesNotRepeat(names, irregular);
  return { result: 'error', output: unjudged, unjudged };
};

const answerIfExplained = (evidence: Evidence): SerialAnswer => {
  const { serial, clientOf, resultOf } = evidence.reference;
  const passed = { result: 'holds', output: words.AS_IN_TURN } as const;
  const withWholeCalls = mismatchOf(resultOf(evidence.observation), serial, clientOf);
  if (!withWholeCalls) return passed;
  const { what } = described(evidence, withWholeCalls);
  const hasSeveralSteps = evidence.observation.calls.some(({ steps }) => steps.length > 1);
  const inWords = hasSeveralSteps ? words.interleaves : words.overtakesJob;
  return { ...passed, warning: inWords(namesOf(evidence), what) };
};

/**
 * Whether only a queue's own rows differ, while the jobs have had the same effects. A worker
 * rightly counts another attempt after a fault, and two requests at once may share one waiting job.
 */
const isBookkeeping = (
  evidence: Evidence,
  { nearest, tables, hasOtherReplies }: Mismatch,
): boolean => {
  const { observation, reference, fault, queues } = evidence;
  const jobsIn = ({ changes }: Result): number =>
    changes.filter(({ table, kind }) => kind === 'new' && tables.includes(table)).length;
  const furtherJobs = jobsIn(reference.resultOf(observation)) - jobsIn(nearest);
  return (
    !hasOtherReplies &&
    tables.every((table) => queues.includes(table)) &&
    (fault === 'race' ? furtherJobs < 0 : furtherJobs <= 0)
  );
};

/** The warning, if the mismatch proves no bug. */
export const warningOn = (evidence: Evidence, mismatch: Mismatch): string | undefined => {
  const { observation, reference, fault, worker, requests } = evidence;
  const { serial, clientOf, resultOf } = reference;
  const { what } = described(evidence, mismatch);
  const inQueue = isBookkeeping(evidence, mismatch) && words.inQueue(namesOf(evidence), what);
  if (worker && interruptsCall(fault)) {
    return inQueue || words.afterJobInterruption(worker, fault, nameOf(evidence, 1), what);
  }
  if (fault === 'kill' || fault === 'deploy') return words.afterKill(nameOf(evidence, 1), what);
  const writer = unfinishedWriterOf(resultOf(observation), serial, mismatch, clientOf);
  if (writer) return words.leftBehind(nameOf(evidence, writer.side), writer, fault, what);
  // An application may rightly record that an API has failed it, and what a fault may do to its
  // calls depends on `--delivery`.
  const isAboutWork = evidence.hitsWork || mismatch.tables.join() === WORK_NODE;
  if (fault !== 'race' && isAboutWork && !mismatch.hasOtherReplies) {
    return inQueue || words.aroundWorkCall(nameOf(evidence, 1), what);
  }
  if (inQueue) return inQueue;
  // HTTP promises only that a repeated DELETE has no further effect, and not how it is answered.
  const areDeletions = requests.every((one) => 'http' in one && one.http.method === 'DELETE');
  return areDeletions && mismatch.tables.length === 0
    ? words.deletedTwice(namesOf(evidence))
    : undefined;
};

const answerIfUnexplained = (evidence: Evidence, mismatch: Mismatch): SerialAnswer => {
  const { observation, reference } = evidence;
  const { tables, hasOtherReplies } = mismatch;
  const isIrregular = (name: string): boolean =>
    reference.irregularities.some(({ what }) => what === name);
  const isInDoubt = isIrregular(THE_REPLIES) || (!hasOtherReplies && tables.every(isIrregular));
  const unjudged = isInDoubt && answerIfUnjudged(evidence, 1);
  if (unjudged) return unjudged;

  const warning = warningOn(evidence, mismatch);
  if (warning !== undefined) return { result: 'holds', output: warning, warning, tables };
  const { difference, what } = described(evidence, mismatch);
  const hasSeveralSteps = observation.calls.some(({ steps }) => steps.length > 1);
  if (hasSeveralSteps && interleavingsOf(observation.calls).length > MOST_ORDERS) {
    return { result: 'error', output: words.tooManySteps(what) };
  }
  const trial = reference.resultOf(observation);
  const isStray = mayBeStray(trial, reference.serial, mismatch);
  const output = words.differs(what);
  return {
    result: 'broken',
    output,
    difference,
    harm: harmOf(trial, mismatch),
    dependentData: dependentDataOf(trial, reference.serial),
    tables,
    ...(isStray && { mayBeStray: true }),
  };
};

export const answerOn = (evidence: Evidence): SerialAnswer => {
  const mismatch = mismatchIn(evidence);
  if (mismatch) return answerIfUnexplained(evidence, mismatch);
  // A single odd sample may be the work of a rare background job.
  return answerIfUnjudged(evidence, 2) ?? answerIfExplained(evidence);
};
