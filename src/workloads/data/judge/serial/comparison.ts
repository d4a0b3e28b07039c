/**
 * Compares the result of a trial with the samples.
 *
 * A sample *explains* a trial if it has the same facts, and its replies fit: every call that was
 * accepted in the trial, or has committed its usual writes, is accepted in the sample too. Any other
 * call may be missing from the sample, since it may have had no effect.
 */

import type { RequestOutcome } from '../../../../model/app-request.ts';
import { without } from '../../../../model/without.ts';
import { differingFacts, type Facts, listOfFacts } from '../../learn/facts/facts.ts';
import type { Relation } from '../../learn/facts/relations.ts';
import { tablesOf } from '../../learn/facts/row-changes.ts';
import type {
  ObservedCall,
  ObservedWrite,
  PlannedCall,
  SerialOrder,
} from '../../service/rows/observation.ts';

/** An observation of which only what can be compared is left. */
export interface Result extends Facts {
  readonly calls: readonly ObservedCall[];
  /** Only a sample has one. */
  readonly order?: SerialOrder;
  /** In a sample, the keys to which the last call has given another value than the one before it. */
  readonly movedKeys?: readonly string[] | undefined;
}

/** Gives the same text for calls that send the same request. */
export type ClientOf = (call: PlannedCall) => string;

export interface Mismatch {
  /** As much of the trial as was compared. */
  readonly trial: Result;
  /** The sample that comes closest. */
  readonly nearest: Result;
  readonly tables: readonly string[];
  /** More calls were accepted than in any serial order. */
  readonly hasOtherReplies: boolean;
}

type OutcomeOf = (call: ObservedCall) => RequestOutcome;

const repliedOutcomeOf: OutcomeOf = ({ outcome }) => outcome;
const effectiveOutcomeOf: OutcomeOf = ({ outcome, hasCommitted }) =>
  hasCommitted ? 'accepted' : outcome;

const countOf = (outcomes: readonly RequestOutcome[], wanted: RequestOutcome): number =>
  outcomes.filter((outcome) => outcome === wanted).length;

/** The sample may accept more calls than the trial, but only in place of unknown outcomes. */
const repliesFit = (
  trial: Result,
  sample: Result,
  clientOf: ClientOf,
  outcomeInTrial: OutcomeOf,
): boolean =>
  [...trial.calls, ...sample.calls].map(clientOf).every((client) => {
    const isOfClient = (call: ObservedCall): boolean => clientOf(call) === client;
    const inTrial = trial.calls.filter(isOfClient).map(outcomeInTrial);
    const inSample = sample.calls.filter(isOfClient).map(effectiveOutcomeOf);
    const extraAccepted = countOf(inSample, 'accepted') - countOf(inTrial, 'accepted');
    return (
      inSample.length <= inTrial.length &&
      extraAccepted >= 0 &&
      extraAccepted <= countOf(inTrial, 'unknown')
    );
  });

/** The result of the order in which no call takes part. */
const NOTHING: Result = { calls: [], changes: [], relations: [] };

/** The samples whose replies fit the trial's replies. */
export const fittingSamples = (
  trial: Result,
  samples: readonly Result[],
  clientOf: ClientOf,
  outcomeInTrial: OutcomeOf = effectiveOutcomeOf,
): Result[] =>
  [NOTHING, ...samples].filter((sample) => repliesFit(trial, sample, clientOf, outcomeInTrial));

/** How many of its calls were accepted, or have written in spite of their failure. */
const effectCountOf = ({ calls }: Result): number =>
  calls.filter(({ outcome, writes }) => outcome === 'accepted' || writes.length > 0).length;

/** How many of the trial's calls have made other writes in the sample, and so took another path. */
const otherPathsIn = (sample: Result, trial: Result): number => {
  const pathOf = ({ side, writes }: ObservedCall): string =>
    [side, ...new Set(shapesOf(writes).sort())].join();
  return without(trial.calls, sample.calls, pathOf).length;
};

/** The samples in which every call of the trial takes part, and makes the same writes. */
export const samplesOnSamePaths = (trial: Result, samples: readonly Result[]): Result[] =>
  samples.filter((sample) => otherPathsIn(sample, trial) === 0);

const compare = (trial: Result, sample: Result) => ({
  sample,
  differing: listOfFacts(differingFacts(sample, trial)),
  missingEffects: Math.abs(effectCountOf(trial) - effectCountOf(sample)),
  otherPaths: otherPathsIn(sample, trial),
});
type Comparison = ReturnType<typeof compare>;

/**
 * The number of effects counts first, so that a failed call that has written is compared with an
 * order in which it takes part. Next, an order is preferred in which the calls made the same writes
 * as in the trial, since the difference from that order is what the race has spoiled.
 */
const closestFirst = (one: Comparison, other: Comparison): number =>
  one.missingEffects - other.missingEffects ||
  one.otherPaths - other.otherPaths ||
  one.differing.length - other.differing.length ||
  other.sample.calls.length - one.sample.calls.length;

/** For a trial whose replies fit no sample. Samples with as many calls as it has are preferred. */
const compareIgnoringReplies = (trial: Result, samples: readonly Result[]): Comparison[] => {
  const allSamples = [NOTHING, ...samples];
  const complete = allSamples.filter(({ calls }) => calls.length === trial.calls.length);
  return (complete.length > 0 ? complete : allSamples).map((sample) => compare(trial, sample));
};

/** Undefined if a sample explains the trial. */
export const mismatchOf = (
  trial: Result,
  samples: readonly Result[],
  clientOf: ClientOf,
): Mismatch | undefined => {
  const fitting: Comparison[] = [];
  for (const sample of fittingSamples(trial, samples, clientOf)) {
    const comparison = compare(trial, sample);
    if (comparison.differing.length === 0) return undefined;
    fitting.push(comparison);
  }
  const candidates = fitting.length > 0 ? fitting : compareIgnoringReplies(trial, samples);
  const [closest] = candidates.toSorted(closestFirst);
  if (!closest) return undefined;
  // A call that has failed after its writes is no harm to the replies, if the data shows the harm.
  const outcomeInTrial = closest.differing.length > 0 ? repliedOutcomeOf : effectiveOutcomeOf;
  return {
    trial,
    nearest: closest.sample,
    tables: tablesOf(closest.differing),
    hasOtherReplies: fittingSamples(trial, samples, clientOf, outcomeInTrial).length === 0,
  };
};

export const writesOf = ({ calls }: Result): ObservedWrite[] =>
  calls.flatMap(({ writes }) => writes);

export const shapeOf = ({ shape }: ObservedWrite): string => shape;

export const shapesOf = (writes: readonly ObservedWrite[]): string[] => writes.map(shapeOf);

export const outcomesOf = ({ calls }: Pick<Result, 'calls'>): string =>
  calls.map(({ outcome }) => outcome).join();

/**
 * Whether a rare background job may have made the difference: in each differing table, the samples
 * change nothing, or the trial has a write that no sample has.
 */
export const mayBeStray = (
  { trial, tables, hasOtherReplies }: Mismatch,
  samples: readonly Result[],
): boolean => {
  const usualShapes = shapesOf(samples.flatMap(writesOf));
  const usualTables = tablesOf(samples.flatMap(listOfFacts));
  const isForeign = (name: string): boolean =>
    !usualTables.includes(name) ||
    writesOf(trial).some(({ shape, table }) => table === name && !usualShapes.includes(shape));
  return !hasOtherReplies && tables.every(isForeign);
};

/**
 * Whether the rows agree, but tokens that were equal in the sample differ in the trial. Tokens that
 * are made from the clock are equal only within one second.
 */
export const mayBeSameSecond = ({ nearest, trial }: Mismatch): boolean => {
  const { changes, relations } = differingFacts(nearest, trial);
  const wereEqual = ({ kind, items }: Relation): boolean =>
    kind === 'copy' || (kind === 'twins' && items.some((count) => count !== '1'));
  return changes.length === 0 && relations.some(wereEqual);
};

/** Whether the only difference is which values are equal, as when both calls pick one at random. */
export const mayBeChance = ({ nearest, trial, hasOtherReplies }: Mismatch): boolean =>
  !hasOtherReplies &&
  listOfFacts(differingFacts(nearest, trial)).every(({ kind }) => kind === 'twins');

/**
 * Whether the last call has got another status than the first, or the first one's stored reply.
 * @param alone samples of a single call, which show whether each usually gets a body of its own
 */
export const isAnsweredAsDuplicate = ({ calls }: Result, alone: readonly Result[]): boolean => {
  const [first] = calls;
  const last = calls.at(-1);
  const bodies = new Set(alone.map((sample) => sample.calls[0]?.json));
  return last?.inShort !== first?.inShort || (bodies.size > 1 && last?.json === first?.json);
};
