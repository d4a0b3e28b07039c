/** Finds out, from the watches of the servers, how a holder's entries ended. */

import { grantedEntriesOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/holds.ts';
import type { RunState } from '../../history/run-state.ts';
import type { ChangeKind } from '../../model/conversation.ts';
import type { Nanos } from '../../model/time.ts';

export interface Removal {
  /** Undefined where the servers keep one store by consensus. */
  readonly node: string | undefined;
  readonly what: ChangeKind;
  /** The contender whose request did it, if the tap can tell. */
  readonly by: string | undefined;
  readonly at: Nanos;
  /** The entry belonged to a session. */
  readonly wasEphemeral: boolean;
}

/**
 * For each server that had the holder's entry and had lost it by `until`, in the order of time.
 * Empty without a watch.
 */
export const removalsOf = (hold: Hold, until: Nanos, run: RunState): Removal[] =>
  [...new Map(grantedEntriesOf(hold, run).map((entry) => [entry.node, entry])).values()]
    .flatMap(({ created, ended }): Removal[] =>
      ended && ended.earliestAt <= until
        ? [
            {
              node: ended.node,
              what: ended.what,
              by: ended.by,
              at: Math.min(ended.at, until),
              wasEphemeral: created.ephemeral === true,
            },
          ]
        : [],
    )
    .toSorted((one, other) => one.at - other.at);
