/**
 * Lists how a holder's key ended on each server: it expired, was deleted or overwritten by a query,
 * or was dropped by the server.
 */

import { grantedEntriesOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import { mayBeListOfPermits } from '../../history/thefts.ts';
import type { ChangeKind } from '../../model/stored/conversation.ts';
import type { Nanos } from '../../model/time.ts';

export interface Removal {
  /** Undefined where the servers keep one store by consensus. */
  readonly node: string | undefined;
  readonly what: ChangeKind;
  /** The client whose query removed the key, if that is known. */
  readonly by: string | undefined;
  readonly at: Nanos;
  /** The entry was tied to its owner's session, and had no lease of its own. */
  readonly wasEphemeral: boolean;
}

/**
 * One removal for each server that had the holder's entry and had lost it by `until`, in the order
 * of time. Empty if the servers were not watched.
 */
export const removalsOf = (hold: Hold, until: Nanos, run: RunState): Removal[] => {
  const lastEntryByNode = new Map(grantedEntriesOf(hold, run).map((entry) => [entry.node, entry]));
  const removals: Removal[] = [];
  for (const entry of lastEntryByNode.values()) {
    const { created, ended } = entry;
    if (!ended || ended.earliestAt > until || mayBeListOfPermits(entry, run)) continue;
    removals.push({
      node: ended.node,
      what: ended.what,
      by: ended.by,
      at: Math.min(ended.at, until),
      wasEphemeral: created.ephemeral === true,
    });
  }
  return removals.toSorted((one, other) => one.at - other.at);
};
