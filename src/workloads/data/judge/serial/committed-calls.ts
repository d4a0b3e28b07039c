/**
 * Finds the calls that have taken effect although their replies deny it. For example, a holder
 * overwrites a balance after its lease has ended. Its library then throws at the release, and the
 * service answers 500.
 */

import { type DataFault, interruptsCall } from '../../../../model/data.ts';
import { without } from '../../../../model/without.ts';
import type { ObservedCall, ObservedWrite } from '../../service/rows/observation.ts';
import type { Result } from './comparison.ts';
import { shapeOf } from './comparison.ts';

/** A write to an unknown table may have hit any. */
const mayShareTable = (write: ObservedWrite, others: readonly ObservedWrite[]): boolean =>
  others.some(({ table }) => table === undefined || table === (write.table ?? table));

/** A further write to one of the same tables may undo the work. One to an error log does not. */
const hasMade = (expected: readonly ObservedWrite[], { writes }: ObservedCall): boolean => {
  const certain = writes.filter(({ isCertain }) => isCertain);
  return (
    expected.length > 0 &&
    without(expected, certain, shapeOf).length === 0 &&
    !without(writes, expected, shapeOf).some((further) => mayShareTable(further, expected))
  );
};

/**
 * A call that throws at the release of its lock skips what follows, such as a line in a ledger. So
 * the writes under the lock stand for the whole. A later one is still needed if it goes to one of the
 * same tables, or if this call has sent it without changing a row, since it then refused the call.
 */
const essentialWritesOf = (
  usual: ObservedCall,
  { vainWrites = [] }: ObservedCall,
): readonly ObservedWrite[] => {
  const earlier = usual.writes.filter(({ isAfterLock }) => !isAfterLock);
  const isNeeded = (write: ObservedWrite): boolean =>
    !write.isAfterLock || mayShareTable(write, earlier) || vainWrites.includes(write.shape);
  return usual.writes.filter(isNeeded);
};

/** Whether the call has made the writes that, one after the other, only a successful call makes. */
const hasCommitted = (call: ObservedCall, samples: readonly Result[]): boolean => {
  const isOfSide = ({ side }: ObservedCall): boolean => side === call.side;
  const unsuccessful = samples
    .flatMap(({ calls }) => calls)
    .filter(({ outcome }) => outcome !== 'accepted');
  // A call that comes second may rightly write less, as when it finds nothing left to change.
  const usualCalls = samples
    .flatMap(({ calls }) => calls.slice(0, 1))
    .filter((usual) => isOfSide(usual) && usual.outcome === 'accepted');
  // If a second call is usually refused, as with a voucher, the write after the release may be the
  // very one that must not happen twice. The call has then committed only if it has made them all.
  const needsAllWrites = unsuccessful.length > 0;
  return usualCalls
    .map((usual) => (needsAllWrites ? usual.writes : essentialWritesOf(usual, call)))
    .some(
      (expected) =>
        hasMade(expected, call) &&
        !unsuccessful.filter(isOfSide).some((other) => hasMade(expected, other)),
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
