/**
 * Finds the calls that were refused or have failed halfway, and decides whether one of them excuses
 * a mismatch.
 */

import { within } from '../../learn/facts/facts.ts';
import { tablesOf } from '../../learn/facts/row-changes.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { type ClientOf, type Mismatch, mismatchOf, type Result, shapesOf } from './comparison.ts';

const failedStepsOf = ({ steps }: ObservedCall): number =>
  steps.filter(({ outcome }) => outcome !== 'accepted').length;

/**
 * Whether the call has made exactly the writes of a successful call, once or several times over.
 * Its failure then came afterwards, as when the release of an expired lock raises an error.
 *
 * If a command has sent more HTTP requests than usual, it may rightly have had its effect several
 * times. The result is then false, so that the call counts as unfinished, and can be excused.
 */
const hasFullEffect = (call: ObservedCall, usual: ObservedCall): boolean => {
  const times = call.writes.length / usual.writes.length;
  const mostTimes = call.steps.length > usual.steps.length ? 1 : times;
  if (!Number.isInteger(times) || times < 1 || times > mostTimes) return false;
  const expected = Array.from({ length: times }, () => shapesOf(usual.writes)).flat();
  return expected.sort().join() === shapesOf(call.writes).sort().join();
};

/** Whether the call was refused or has failed after only some of its writes. */
export const isUnfinished = (call: ObservedCall, samples: readonly Result[]): boolean => {
  const isSuccess = ({ side, outcome }: ObservedCall): boolean =>
    side === call.side && outcome === 'accepted';
  const successful = samples.flatMap(({ calls }) => calls).filter(isSuccess);
  // A call that comes second may rightly write less, as when it finds nothing left to change.
  const firstSuccesses = samples.flatMap(({ calls }) => calls.slice(0, 1)).filter(isSuccess);
  const hasFailed =
    call.outcome !== 'accepted' ||
    failedStepsOf(call) > Math.max(0, ...successful.map(failedStepsOf));
  const isComplete =
    call.outcome !== 'refused' && firstSuccesses.some((usual) => hasFullEffect(call, usual));
  return hasFailed && !isComplete;
};

/** A write to an unknown table may have hit any table. `name` may have its schema in front. */
export const writesTo = ({ writes }: ObservedCall, name: string): boolean =>
  writes.some(({ table }) => table === undefined || name.split('.').includes(table));

/**
 * Whether the finished calls have a race of their own: they differ from every serial order in
 * tables that the unfinished call did not write. It is false if they have read a table that it
 * wrote, since that may have misled them.
 */
const haveFinishedCallsRaced = (
  unfinished: ObservedCall,
  trial: Result,
  samples: readonly Result[],
  clientOf: ClientOf,
): boolean => {
  const finishedCalls = trial.calls.filter((call) => !isUnfinished(call, samples));
  const hasMisledThem = finishedCalls.some(({ reads }) =>
    reads.some((name) => writesTo(unfinished, name)),
  );
  const inTheirTables = (result: Result): Result =>
    within(
      result,
      (table) =>
        !writesTo(unfinished, table) && finishedCalls.some((call) => writesTo(call, table)),
    );
  return (
    finishedCalls.length > 1 &&
    !hasMisledThem &&
    mismatchOf(inTheirTables(trial), samples.map(inTheirTables), clientOf) !== undefined
  );
};

/**
 * The call that a fault has stopped after some of its writes. Its half-done work proves no bug,
 * since the application may repair that later. A write of which nothing is compared,
 * such as the time at which a token was last used, excuses nothing.
 */
export const unfinishedWriterOf = (
  { trial, tables, hasOtherReplies }: Mismatch,
  samples: readonly Result[],
  clientOf: ClientOf,
): ObservedCall | undefined => {
  const usualTables = tablesOf(samples.flatMap(({ changes }) => changes));
  const compared = [...tables, ...usualTables];
  // A call that has committed excuses only the tables that it has skipped, or an error log.
  const hasFinishedAny = (call: ObservedCall): boolean =>
    call.hasCommitted === true &&
    tables.some((table) => usualTables.includes(table) && writesTo(call, table));
  return trial.calls.find(
    (call) =>
      isUnfinished(call, samples) &&
      !hasFinishedAny(call) &&
      (call.outcome === 'accepted' || !hasOtherReplies) &&
      compared.some((name) => writesTo(call, name)) &&
      !haveFinishedCallsRaced(call, trial, samples, clientOf),
  );
};
