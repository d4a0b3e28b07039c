/**
 * Compares how calls at once have ended with the *samples*, which are the results of the same calls
 * one after the other. Everything here is a pure function.
 *
 * A sample *explains* a trial if it has the same row changes, and its replies fit: every call that
 * was accepted in the trial is accepted in the sample too. A call that was refused or has failed
 * may be missing from the sample, since it may have had no effect.
 */

import type { RequestOutcome } from '../../../model/app-request.ts';
import { without } from '../../../model/without.ts';
import type { ObservedCall, ObservedWrite, PlannedCall } from './observation.ts';
import { differingChanges, type RowChange, tablesOf } from './row-changes.ts';

/** An observation of which only what can be compared is left. */
export interface Result {
  readonly calls: readonly ObservedCall[];
  readonly changes: readonly RowChange[];
}

/** Is equal for calls that send the same request. */
export type ClientOf = (call: PlannedCall) => string;

export interface Mismatch {
  /** The sample that comes closest. */
  readonly nearest: Result;
  readonly tables: readonly string[];
  /** More calls were accepted than in any serial order. */
  readonly hasOtherReplies: boolean;
}

const repliesFit = (trial: Result, sample: Result, clientOf: ClientOf): boolean =>
  [...trial.calls, ...sample.calls].map(clientOf).every((client) => {
    const count = ({ calls }: Result, outcome?: RequestOutcome): number =>
      calls.filter(
        (call) => clientOf(call) === client && call.outcome === (outcome ?? call.outcome),
      ).length;
    const unexplained = count(sample, 'accepted') - count(trial, 'accepted');
    return (
      count(sample) <= count(trial) && unexplained >= 0 && unexplained <= count(trial, 'unknown')
    );
  });

/** How many of its calls were accepted, or have written in spite of their failure. */
const effectsOf = ({ calls }: Result): number =>
  calls.filter(({ outcome, writes }) => outcome === 'accepted' || writes.length > 0).length;

/** How many of the trial's calls have made other writes in the sample, and so took another path. */
const otherPathsIn = (sample: Result, trial: Result): number => {
  const pathOf = ({ side, writes }: ObservedCall): string =>
    [side, ...new Set(shapesOf(writes).sort())].join();
  return without(trial.calls, sample.calls, pathOf).length;
};

/** Undefined if a sample explains the trial. */
export const mismatchOf = (
  trial: Result,
  samples: readonly Result[],
  clientOf: ClientOf,
): Mismatch | undefined => {
  const all = [{ calls: [], changes: [] }, ...samples];
  const fitting = all.filter((sample) => repliesFit(trial, sample, clientOf));
  const complete = all.filter(({ calls }) => calls.length === trial.calls.length);
  const candidates = ([fitting, complete].find(({ length }) => length > 0) ?? all).map(
    (sample) => ({
      sample,
      differing: differingChanges(trial.changes, sample.changes),
      missingEffects: Math.abs(effectsOf(trial) - effectsOf(sample)),
      otherPaths: otherPathsIn(sample, trial),
    }),
  );
  if (fitting.length > 0 && candidates.some(({ differing }) => differing.length === 0)) {
    return undefined;
  }
  // A failed call that has written is best compared with an order in which it takes part. And if the
  // calls decide alike in some order, what differs from that order is what the race has spoiled.
  const [closest] = candidates.toSorted(
    (one, other) =>
      one.missingEffects - other.missingEffects ||
      one.otherPaths - other.otherPaths ||
      one.differing.length - other.differing.length ||
      other.sample.calls.length - one.sample.calls.length,
  );
  if (!closest) return undefined;
  return {
    nearest: closest.sample,
    tables: tablesOf(closest.differing),
    hasOtherReplies: fitting.length === 0,
  };
};

const shapesOf = (writes: readonly ObservedWrite[]): string[] => writes.map(({ shape }) => shape);

const failedStepsOf = ({ steps }: ObservedCall): number =>
  steps.filter(({ outcome }) => outcome !== 'accepted').length;

/**
 * Whether the call has made exactly the writes of a successful call, once or several times over.
 * Its failure then came afterwards, as when the release of an expired lock raises an error. A
 * command that has sent more HTTP requests than usual may rightly have had its effect several
 * times.
 */
const hasFullEffect = (call: ObservedCall, usual: ObservedCall): boolean => {
  const times = call.writes.length / usual.writes.length;
  const mostTimes = call.steps.length > usual.steps.length ? 1 : times;
  if (!Number.isInteger(times) || times < 1 || times > mostTimes) return false;
  const expected = Array.from({ length: times }, () => shapesOf(usual.writes)).flat();
  return expected.sort().join() === shapesOf(call.writes).sort().join();
};

/** Whether the call was refused or has failed after only some of its writes. */
const isUnfinished = (call: ObservedCall, samples: readonly Result[]): boolean => {
  const isSuccess = ({ side, outcome }: ObservedCall): boolean =>
    side === call.side && outcome === 'accepted';
  const successful = samples.flatMap(({ calls }) => calls).filter(isSuccess);
  // A call that comes second may rightly write less, as when it finds nothing left to change.
  const whole = samples.flatMap(({ calls }) => calls.slice(0, 1)).filter(isSuccess);
  const hasFailed =
    call.outcome !== 'accepted' ||
    failedStepsOf(call) > Math.max(0, ...successful.map(failedStepsOf));
  const isComplete =
    call.outcome !== 'refused' && whole.some((usual) => hasFullEffect(call, usual));
  return hasFailed && !isComplete;
};

/** The name of a changed table may have its schema in front. */
const writesTo = ({ writes }: ObservedCall, name: string): boolean =>
  writes.some(({ table }) => table === undefined || name.split('.').includes(table));

/**
 * Whether the other calls differ from every serial order by themselves, in tables that they write
 * and the unfinished call does not. That holds only if they have read nothing that it wrote.
 */
const haveRacedBeside = (
  unfinished: ObservedCall,
  trial: Result,
  samples: readonly Result[],
  clientOf: ClientOf,
): boolean => {
  const others = trial.calls.filter((call) => !isUnfinished(call, samples));
  const hasMisledThem = others.some(({ reads }) =>
    reads.some((name) => writesTo(unfinished, name)),
  );
  const inTheirTables = ({ calls, changes }: Result): Result => ({
    calls,
    changes: changes.filter(
      ({ table }) => !writesTo(unfinished, table) && others.some((call) => writesTo(call, table)),
    ),
  });
  return (
    others.length > 1 &&
    !hasMisledThem &&
    mismatchOf(inTheirTables(trial), samples.map(inTheirTables), clientOf) !== undefined
  );
};

/**
 * The call that may have left the data half done, because it was refused or has failed after some
 * of its writes. Its rows, like a cancelled order or an audit entry, prove no bug, and neither do
 * the rows that it has not got to. A write of which nothing is compared, such as the time at which
 * a token was last used, excuses nothing.
 */
export const unfinishedWriterOf = (
  trial: Result,
  samples: readonly Result[],
  { tables, hasOtherReplies }: Mismatch,
  clientOf: ClientOf,
): ObservedCall | undefined => {
  const compared = [...tables, ...tablesOf(samples.flatMap(({ changes }) => changes))];
  return trial.calls.find(
    (call) =>
      isUnfinished(call, samples) &&
      (call.outcome === 'accepted' || !hasOtherReplies) &&
      compared.some((name) => writesTo(call, name)) &&
      !haveRacedBeside(call, trial, samples, clientOf),
  );
};

/**
 * Whether a rare background job may have made the difference: in each differing table, the samples
 * change nothing, or the trial has a write that no sample has.
 */
export const mayBeStray = (
  trial: Result,
  samples: readonly Result[],
  { tables, hasOtherReplies }: Mismatch,
): boolean => {
  const writesOf = ({ calls }: Result) => calls.flatMap(({ writes }) => writes);
  const usualShapes = shapesOf(samples.flatMap(writesOf));
  const usualTables = tablesOf(samples.flatMap(({ changes }) => changes));
  const isForeign = (name: string): boolean =>
    !usualTables.includes(name) ||
    writesOf(trial).some(({ shape, table }) => table === name && !usualShapes.includes(shape));
  return !hasOtherReplies && tables.every(isForeign);
};
