/**
 * Finds the calls that have taken effect although their replies deny it. For example, a holder
 * overwrites a balance after its lease has ended. Its library then throws at the release, and the
 * service answers 500.
 */

import { type DataFault, interruptsCall } from '../../../model/data.ts';
import { without } from '../../../model/without.ts';
import type { Result } from './comparison.ts';
import type { ObservedCall, ObservedWrite } from './observation.ts';

const shapeOf = ({ shape }: ObservedWrite): string => shape;

/** A further write to one of the usual tables may undo the work. One to an error log does not. */
const hasWritesOf = (usual: ObservedCall, { writes }: ObservedCall): boolean => {
  const certain = writes.filter(({ isCertain }) => isCertain);
  const mayUndo = ({ table }: ObservedWrite): boolean =>
    table === undefined || usual.writes.some((write) => (write.table ?? table) === table);
  return (
    usual.writes.length > 0 &&
    without(usual.writes, certain, shapeOf).length === 0 &&
    !without(writes, usual.writes, shapeOf).some(mayUndo)
  );
};

/** Whether the call has made the writes that, one after the other, only a successful call makes. */
const hasCommitted = (call: ObservedCall, samples: readonly Result[]): boolean => {
  const isOfSide = ({ side }: ObservedCall): boolean => side === call.side;
  const unsuccessful = samples
    .flatMap(({ calls }) => calls)
    .filter((other) => isOfSide(other) && other.outcome !== 'accepted');
  // A call that comes second may rightly write less, as when it finds nothing left to change.
  return samples
    .flatMap(({ calls }) => calls.slice(0, 1))
    .filter((usual) => isOfSide(usual) && usual.outcome === 'accepted')
    .some(
      (usual) =>
        hasWritesOf(usual, call) && !unsuccessful.some((other) => hasWritesOf(usual, other)),
    );
};

/**
 * Sets `hasCommitted` in the calls of a trial. Two kinds of call are still judged by their replies:
 * - An interrupted call, because it and its client's retry should together take effect once.
 * - A call that is refused without any fault, because it should have left nothing behind.
 */
export const withCommittedCalls = (
  trial: Result,
  samples: readonly Result[],
  fault: DataFault,
): Result => {
  if (interruptsCall(fault)) return trial;
  const mayHideEffect = ({ outcome }: ObservedCall): boolean =>
    outcome === 'unknown' || (outcome === 'refused' && fault !== 'race');
  const calls = trial.calls.map(
    (call): ObservedCall =>
      mayHideEffect(call) && hasCommitted(call, samples)
        ? { ...call, hasCommitted: true, inShort: `${call.inShort} (but it wrote)` }
        : call,
  );
  return { ...trial, calls };
};
