/** Finds out, from the watches of the servers, how a holder's entries ended. */

import type { Hold } from '../../history/holds.ts';
import type { ChangeKind } from '../../model/conversation.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import type { Evidence } from '../duties/evidence.ts';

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

/** For each server that had the holder's entry and had lost it by `until`, in the order of time. Empty without a watch. */
export const removalsOf = (hold: Hold, until: Nanos, evidence: Evidence | undefined): Removal[] => {
  const turn = evidence?.holds.find(({ entered }) => entered.line === hold.enterLine);
  if (!evidence || !turn) return [];
  const own = evidence.ownEntries(turn, turn.from, until).filter(({ created }) => evidence.earliest(created) >= turn.from);
  return [...grouped(own, ({ node }) => node).values()]
    .flatMap((onNode): Removal[] => {
      // Entries of earlier tries in the same attempt do not matter.
      const { created, ended } = onNode.findLast((entry) => evidence.earliest(entry.created) <= hold.enterAt) ?? {};
      if (!created || !ended || evidence.earliest(ended) > until) return [];
      return [
        { node: ended.node, what: ended.what, by: ended.by, at: Math.min(ended.at, until), wasEphemeral: created.ephemeral === true },
      ];
    })
    .toSorted((one, other) => one.at - other.at);
};
