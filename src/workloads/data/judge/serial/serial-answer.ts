/**
 * Decides what the serial check answers for one trial, once its experiments are over. A result that
 * no serial order explains is a bug, unless it only deserves a warning, or the orders themselves
 * are too irregular to judge by.
 */

import type { AppRequest, FollowUp, RequestIdentity, Side } from '../../../../model/app-request.ts';
import { AS_IN_TURN, type DataFault, interruptsCall } from '../../../../model/data.ts';
import { memoized } from '../../../../model/memoized.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { InvariantReading, RepeatedCall } from '../../../../model/stored/data-lines.ts';
import type { Difference } from '../../../../model/stored/difference.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { differingFacts, within } from '../../learn/facts/facts.ts';
import { type Account, provedAmong } from '../account/account.ts';
import { accountOfTrial, type StoredWork } from '../account/trial-account.ts';
import { type Usual, usualIn } from '../account/usual-work.ts';
import { differsOnlyInBookkeeping } from './bookkeeping.ts';
import { hasOnlyMissedCache } from './cache-misses.ts';
import { columnTraitsOf } from './column-traits.ts';
import {
  fittingSamples,
  type Mismatch,
  mayBeChance,
  mayBeStray,
  mismatchOf,
  type Result,
  samplesOnSamePaths,
} from './comparison.ts';
import {
  dependentDataOf,
  differenceInWords,
  differenceOf,
  differingNames,
  harmOf,
} from './difference.ts';
import { type Excuse, excuseFor, hasOnlySkippedTokens } from './excuses.ts';
import { hiddenRefusalIn } from './hidden-refusal.ts';
import { interleavingsOf, MOST_ORDERS } from './orders.ts';
import { type Reference, THE_REPLIES } from './reference.ts';
import { isReplyTable } from './reply-rows.ts';
import * as words from './serial-words.ts';
import { byFamily, mismatchBesideData, mismatchInKeys } from './side-effects.ts';
import { unfinishedWriterOf } from './unfinished-calls.ts';
import { type Warning, type WarningText, warningFrom } from './warning.ts';

export interface SerialAnswer extends InvariantReading {
  /** Set if the result is `broken`. */
  readonly difference?: Difference;
  /** Everything that differs. The table of `difference` may show only a part of it. */
  readonly harm?: readonly string[];
  /** What differs from each serial order whose replies fit. */
  readonly harmByOrder?: readonly (readonly string[])[];
  /** The data whose final state depends on which call comes first. */
  readonly dependentData?: readonly string[];
  /** The tables that differ. */
  readonly tables?: readonly string[];
  /** A rare background job may have made the difference, so the trial should be played again. */
  readonly mayBeStray?: true;
  /** Two random values may have been equal, so only a trial that always fails proves a bug. */
  readonly mayBeChance?: true;
  /** The differences that prove no bug. Only stale keys can make several, one for each family. */
  readonly warnings?: readonly Warning[];
  /** A repeated call to the work address that is a bug. Otherwise `repeatWarning` reports it. */
  readonly repeat?: RepeatedCall;
  readonly repeatWarning?: Warning;
  /** Why this pair of requests cannot pass, although no bug is proved. */
  readonly unjudged?: string;
}

export interface Evidence {
  readonly trial: Result;
  readonly fault: DataFault;
  /** The role of the worker that was held back, if one was. */
  readonly worker?: string | undefined;
  /** What was held back is a call to the work address, or its answer. */
  readonly hitsWork?: boolean | undefined;
  readonly reference: Reference;
  /** The requests of side 1 and side 2. */
  readonly requests: readonly AppRequest[];
  readonly options: ServiceOptions;
  /** The tables in which a worker looks for the jobs of these requests. */
  readonly queues: readonly string[];
  /** Set if the first request has an idempotency key or `{job}`. */
  readonly identity?: RequestIdentity | undefined;
  readonly followUp?: FollowUp | undefined;
  /** The serial orders with any follow-up. Default: those of `reference`. */
  readonly samples?: readonly Result[];
  /** The tables of `--count`. */
  readonly counted?: readonly string[] | undefined;
  /** The patterns of the keys whose update the fault may have lost. */
  readonly keysAtStake?: readonly string[] | undefined;
}

/** The data at one moment, beside the same requests without a fault. */
export interface Reading {
  readonly evidence: Evidence;
  /** Undefined if the data is the same. */
  readonly mismatch: Mismatch | undefined;
}

export const PASSED = { result: 'holds', output: AS_IN_TURN } as const;

const namesOf = ({ requests }: Evidence): string[] => requests.map(({ name }) => name);

const nameOf = (evidence: Evidence, side: Side): string => namesOf(evidence)[side - 1] ?? '';

const dataOf = ({ reference }: Evidence, results: readonly Result[]): Result[] =>
  results.map((result) => within(result, reference.isData));

const mismatchInData = (evidence: Evidence, samples: readonly Result[]): Mismatch | undefined => {
  const { trial, reference, fault } = evidence;
  const data = within(trial, reference.isData);
  const mismatch = mismatchOf(data, dataOf(evidence, samples), reference.clientOf);
  // Only a fault can take a lock away, which is when a fence has to skip a token.
  const isFenceAtWork =
    mismatch && fault !== 'race' && hasOnlySkippedTokens(trial, reference, fault);
  return isFenceAtWork ? undefined : mismatch;
};

/**
 * A refused request may count as not having run, but not if it has made its usual write to a
 * counter. For example, a failed login adds to `attempts`, and a race loses that step.
 */
const lostStepOfRefusal = (evidence: Evidence): Mismatch | undefined => {
  const { trial, reference } = evidence;
  if (!trial.calls.some(({ outcome, writes }) => outcome === 'refused' && writes.length > 0))
    return undefined;
  const mismatch = mismatchInData(evidence, samplesOnSamePaths(trial, reference.serial));
  const hasAllCalls = mismatch?.nearest.calls.length === trial.calls.length;
  return hasAllCalls && columnTraitsOf(mismatch, reference, false).counters?.length
    ? mismatch
    : undefined;
};

/**
 * Undefined if a sample explains the trial, even a sample with interleaved HTTP requests. A fault
 * may rightly change a cache or a reply, so after a fault only the data is compared, and the keys
 * that the lock guards.
 */
export const mismatchIn = memoized((evidence: Evidence): Mismatch | undefined => {
  const { trial, reference, fault } = evidence;
  return (
    mismatchInData(evidence, [...reference.serial, ...reference.interleaved]) ??
    (fault === 'race'
      ? (lostStepOfRefusal(evidence) ?? mismatchBesideData(trial, reference))
      : mismatchInKeys(evidence.keysAtStake ?? [], trial, reference))
  );
});

export const differenceIn = (evidence: Evidence, mismatch: Mismatch): Difference => {
  const showsValues = evidence.options.showValues === true;
  const hasFault = evidence.fault !== 'race';
  // After a fault, a missing change may also be that of a request which did not finish.
  const serial = hasFault ? [] : dataOf(evidence, evidence.reference.serial);
  return {
    ...differenceOf(mismatch, { nameOf: (side) => nameOf(evidence, side), showsValues }),
    ...(hasFault && { hasFault }),
    traits: columnTraitsOf(mismatch, { ...evidence.reference, serial }, showsValues),
  };
};

export const withDifference = (
  text: WarningText,
  evidence: Evidence,
  mismatch: Mismatch,
): Warning => warningFrom(text, harmOf(mismatch), differenceIn(evidence, mismatch));

/** The answer if the serial orders are too irregular to judge by. Undefined if they are not. */
const answerIfUnjudged = (
  evidence: Evidence,
  leastOddSamples: number,
): SerialAnswer | undefined => {
  const { irregularities } = evidence.reference;
  const irregular = irregularities.filter(({ oddSamples }) => oddSamples >= leastOddSamples);
  if (irregular.length === 0) return undefined;
  const unjudged = words.doesNotRepeat(namesOf(evidence), irregular);
  return { result: 'error', output: unjudged, unjudged };
};

/** The trial passes, with a warning if only interleaved HTTP requests or a late job explain it. */
const answerIfExplained = (evidence: Evidence): SerialAnswer => {
  if (evidence.reference.interleaved.length === 0) return PASSED;
  const mismatchWithWholeCalls = mismatchInData(evidence, evidence.reference.serial);
  if (!mismatchWithWholeCalls) return PASSED;
  const what = differenceInWords(mismatchWithWholeCalls);
  const hasSeveralSteps = evidence.trial.calls.some(({ steps }) => steps.length > 1);
  const inWords = hasSeveralSteps ? words.interleaves : words.overtakesJob;
  return {
    ...PASSED,
    warnings: [withDifference(inWords(namesOf(evidence), what), evidence, mismatchWithWholeCalls)],
  };
};

/**
 * Whether only a queue's own rows differ, while the jobs have had the same effects. A worker
 * rightly counts another attempt after a fault. Two requests at once may share one waiting job, or
 * a worker may claim both jobs with one token.
 */
const isOnlyInQueue = (
  { fault, queues }: Evidence,
  { trial, nearest, tables, hasOtherReplies }: Mismatch,
): boolean => {
  const jobsIn = ({ changes }: Result): number =>
    changes.filter(({ table, kind }) => kind === 'new' && tables.includes(table)).length;
  const furtherJobs = jobsIn(trial) - jobsIn(nearest);
  const mayDiffer = fault !== 'race' || differingFacts(nearest, trial).changes.length === 0;
  return (
    !hasOtherReplies &&
    tables.every((table) => queues.includes(table)) &&
    (furtherJobs < 0 || (furtherJobs === 0 && mayDiffer))
  );
};

const warningOnBookkeeping = (evidence: Evidence, mismatch: Mismatch, what: string) => {
  const names = namesOf(evidence);
  if (isOnlyInQueue(evidence, mismatch)) return words.inQueue(names, what);
  return differsOnlyInBookkeeping(evidence, mismatch)
    ? words.inBookkeeping(names, what)
    : undefined;
};

export const usualWorkIn = memoized(
  (evidence: Evidence): Usual =>
    usualIn(dataOf(evidence, evidence.samples ?? evidence.reference.serial)),
);

/** The work is whole if a serial order explains the data, or if the data was not read. */
export const accountIn = (
  reading: Reading | undefined,
  known: Pick<StoredWork, 'hazard' | 'attempted' | 'adapt'> = {},
): Account => {
  const { evidence, mismatch } = reading ?? {};
  if (!evidence || !mismatch || differsOnlyInBookkeeping(evidence, mismatch)) {
    return { state: 'whole', missing: [], repeated: [] };
  }
  const mayLoseCalls = evidence.options.delivery === 'at-most-once';
  const usual = usualWorkIn(evidence);
  return accountOfTrial({ ...evidence, ...known, mismatch, usual, mayLoseCalls });
};

/** Whether an interruption has lost confirmed work, or repeated a job, and `--delivery` allows neither. */
const breaksConfirmation = (evidence: Evidence, mismatch: Mismatch): boolean => {
  const { fault, worker, hitsWork, requests, options } = evidence;
  // An application may rightly record that an API has failed it, and leave out the rest.
  const hasApiFailed = hitsWork && fault === 'lost-reply';
  if (!interruptsCall(fault) || hasApiFailed || requests.length === 0) return false;
  const { missing, repeated } = accountIn({ evidence, mismatch }, { hazard: 'interruption' });
  const lacksWork = provedAmong(missing).length > 0;
  if (!worker) return lacksWork;
  if (isOnlyInQueue(evidence, mismatch)) return false;
  return (
    (lacksWork && options.delivery !== 'at-most-once') ||
    (provedAmong(repeated).length > 0 && options.delivery !== 'at-least-once')
  );
};

/** The warnings that only a fault can earn. */
const warningOnFault = (evidence: Evidence, mismatch: Mismatch, what: string) => {
  const { reference, fault, worker } = evidence;
  const name = nameOf(evidence, 1);
  if (worker && interruptsCall(fault)) return words.afterJobInterruption(worker, fault, name, what);
  if (fault === 'kill' || fault === 'deploy') return words.afterKill(name, what);
  const writer = unfinishedWriterOf(
    mismatch,
    dataOf(evidence, reference.serial),
    reference.clientOf,
  );
  if (writer) return words.leftBehind(nameOf(evidence, writer.side), writer, fault, what);
  // An application may rightly record that an API has failed it, and what a fault may do to its
  // calls depends on `--delivery`.
  const isAboutWork = evidence.hitsWork || mismatch.tables.join() === WORK_NODE;
  return isAboutWork && !mismatch.hasOtherReplies ? words.aroundWorkCall(name, what) : undefined;
};

const warningOnData = (
  evidence: Evidence,
  mismatch: Mismatch,
  what: string,
  excuse: Excuse | undefined,
) => {
  const { fault, requests } = evidence;
  const names = namesOf(evidence);
  if (excuse?.kind === 'added-rows') {
    return words.leftBehind(nameOf(evidence, excuse.call.side), excuse.call, fault, what);
  }
  if (hasOnlyMissedCache(mismatch, evidence.reference.serial))
    return words.excused('cache-miss', names, what);
  const refused = hiddenRefusalIn(evidence.trial, evidence.reference);
  if (refused) return words.mayBeRefused(nameOf(evidence, refused.side), what);
  // HTTP promises only that a repeated DELETE has no further effect, and not how it is answered.
  const areDeletions = requests.every(
    (request) => 'http' in request && request.http.method === 'DELETE',
  );
  return areDeletions && mismatch.tables.length === 0 ? words.deletedTwice(names) : undefined;
};

/** The warning, if the mismatch proves no bug. */
export const warningOn = (evidence: Evidence, mismatch: Mismatch): WarningText | undefined => {
  const { reference, fault, worker } = evidence;
  const { tables } = mismatch;
  const names = namesOf(evidence);
  const what = differenceInWords(mismatch);
  if (tables.some(isReplyTable)) return words.otherBodies(names, what);
  if (!tables.every(reference.isData))
    return (fault === 'race' ? words.otherKeys : words.lockedKeys)(names, tables);
  // The order without the refused request would fit every excuse.
  if (fault === 'race' && lostStepOfRefusal(evidence)) return undefined;
  const excuse = excuseFor(evidence.trial, reference, fault);
  if (excuse && excuse.kind !== 'added-rows') return words.excused(excuse.kind, names, what);
  const queueWarning = warningOnBookkeeping(evidence, mismatch, what);
  if (breaksConfirmation(evidence, mismatch)) return undefined;
  const faultWarning = fault === 'race' ? undefined : warningOnFault(evidence, mismatch, what);
  // After a fault in web, the fault's warning wins over the queue's: a missing job is then
  // half-done work, and no mere bookkeeping.
  return (
    (worker ? (queueWarning ?? faultWarning) : (faultWarning ?? queueWarning)) ??
    warningOnData(evidence, mismatch, what, excuse)
  );
};

export const failureOf = (output: string, { evidence, mismatch }: Reading): SerialAnswer =>
  mismatch
    ? {
        result: 'broken',
        output,
        difference: differenceIn(evidence, mismatch),
        harm: harmOf(mismatch),
        tables: mismatch.tables,
        ...(mayBeChance(mismatch) && { mayBeChance: true }),
      }
    : PASSED;

const answerIfUnexplained = (evidence: Evidence, mismatch: Mismatch): SerialAnswer => {
  const { reference } = evidence;
  const { trial, tables, hasOtherReplies } = mismatch;
  const isIrregular = (name: string): boolean =>
    reference.irregularities.some(({ what }) => what === name);
  const isInDoubt = isIrregular(THE_REPLIES) || (!hasOtherReplies && tables.every(isIrregular));
  const unjudged = isInDoubt && answerIfUnjudged(evidence, 1);
  if (unjudged) return unjudged;

  const warning = warningOn(evidence, mismatch);
  if (warning !== undefined) {
    const warnings =
      warning.kind === 'keys'
        ? byFamily(mismatch).map((part) =>
            withDifference(words.otherKeys(namesOf(evidence), part.tables), evidence, part),
          )
        : [withDifference(warning, evidence, mismatch)];
    return { result: 'holds', output: warning.text, warnings, tables };
  }
  const what = differenceInWords(mismatch);
  const hasSeveralSteps = trial.calls.some(({ steps }) => steps.length > 1);
  if (hasSeveralSteps && interleavingsOf(trial.calls).length > MOST_ORDERS) {
    return { result: 'error', output: words.tooManySteps(what) };
  }
  const samples = dataOf(evidence, reference.serial);
  return {
    ...failureOf(words.differs(what), { evidence, mismatch }),
    harmByOrder: fittingSamples(trial, samples, reference.clientOf).map((sample) =>
      differingNames(sample, trial),
    ),
    dependentData: dependentDataOf(trial, samples),
    ...(mayBeStray(mismatch, samples) && { mayBeStray: true }),
  };
};

export const answerOn = (evidence: Evidence): SerialAnswer => {
  const mismatch = mismatchIn(evidence);
  if (mismatch) return answerIfUnexplained(evidence, mismatch);
  // It takes two odd samples to put a pass in doubt, since one may be the work of a rare background
  // job.
  return answerIfUnjudged(evidence, 2) ?? answerIfExplained(evidence);
};
