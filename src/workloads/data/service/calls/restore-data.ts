/**
 * Puts the data of `--setup` back under the running instances, and checks the result. A background
 * job may be in the middle of its work just then, and leave data that the user's invariants reject.
 * A trial that began with such data would accuse the application wrongly.
 */

import { type SavedData, StoreError } from '../../../../testbed/stores.ts';
import type { DataBed } from './data-bed.ts';
import { failureAmong } from './invariants.ts';

const ATTEMPTS = 4;

/**
 * @param remembered the tables and keys to leave as they are
 * @throws StoreError if the data cannot be restored, or the invariants keep failing on it
 */
export const restoreData = async (
  { invariants, stores }: DataBed,
  saved: SavedData,
  remembered: readonly string[] = [],
): Promise<void> => {
  for (let attempt = 1; ; attempt += 1) {
    await stores.restore(saved, (name) => !remembered.includes(name));
    // The last attempt allows for data that needs a moment to become right.
    const isLast = attempt === ATTEMPTS;
    const failure = failureAmong(await (isLast ? invariants.settled() : invariants.ask()));
    if (!failure) return;
    if (isLast) throw new StoreError(`an invariant failed on restored data (${failure.output})`);
  }
};
