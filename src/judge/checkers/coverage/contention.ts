/**
 * Decides whether contenders have competed for a lock whose attempts are recorded, and whether they
 * have used all that it promises. A run in which they did not has not tested the lock.
 */

import type { Hold } from '../../../history/hold.ts';
import type { EndedOperation, InvokedOperation } from '../../../history/pending-operations.ts';
import type { RunState } from '../../../history/run-state.ts';
import { blockersOf } from '../../../model/contract.ts';
import type { EventOf } from '../../../model/event.ts';

/** A killed holder counts only until the last line that proves that it was alive. */
const mayBeDeadAt = (hold: Hold, line: number): boolean =>
  hold.certainLine <= line && hold.turn.died !== undefined && hold.isOpenAt(hold.turn.died.line);

/**
 * Whether other contenders left no room for this attempt at some point before its outcome.
 * @param endLine the line of that outcome
 */
export const wasContended = (
  { event: { writer, key, shared }, line }: InvokedOperation,
  endLine: number,
  { holds, contract }: RunState,
): boolean => {
  const wasFullAt = (moment: number): boolean => {
    const others = holds
      .between(key, moment)
      .filter((hold) => hold.contender !== writer && !mayBeDeadAt(hold, moment));
    return blockersOf(contract, { shared }, others).length > 0;
  };
  // A lock can only become full when somebody enters.
  return holds
    .between(key, line, endLine)
    .some(({ enterLine }) => wasFullAt(Math.max(line, enterLine)));
};

/**
 * An optimistic lock keeps nobody out, and instead refuses a write if the value has changed since
 * it was read. So a read is contended if another contender has read the same value before.
 */
export const contendedReadsIn = ({ grants }: RunState): EndedOperation[] => {
  const firstReads = new Map<string, EventOf<'ok'>>();
  return grants.reads.filter(({ outcome }) => {
    const first = firstReads.get(outcome.key);
    if (first && first.value === outcome.value) return first.writer !== outcome.writer;
    firstReads.set(outcome.key, outcome);
    return false;
  });
};

/**
 * A semaphore must have been full at some time, and a read-write lock must have had both readers
 * and writers. The result says what the run has not tested, and is empty if nobody entered at all.
 */
export const unusedContractIn = ({ holds, contract }: RunState): string[] => {
  const { permits, readWrite } = contract;
  if (holds.all.length === 0) return [];
  const wasFull = (): boolean =>
    holds.all.some(({ key, enterLine, permits: ownPermits }) => {
      const holders = holds.between(key, enterLine);
      return blockersOf(contract, { permits: ownPermits }, holders).length > 0;
    });
  if (permits && !wasFull()) {
    return [
      `The ${permits} permits were never all taken, so their limit was not tested. Check --permits.`,
    ];
  }
  if (readWrite && holds.all.every(({ shared }) => shared)) {
    return [
      'Only readers entered, so nothing was tested. A program writes unless LOCK_SHARED is set.',
    ];
  }
  if (readWrite && !holds.all.some(({ shared }) => shared)) {
    return [
      'No reader entered, so only the write lock was tested. A program reads if LOCK_SHARED is set, and reports `shared`.',
    ];
  }
  return [];
};
