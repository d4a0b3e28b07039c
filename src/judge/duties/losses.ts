/** Finds the moment at which a holder lost its lock: its entries were left on fewer servers than a grant needs. */
import type { Change, Entry } from './entries.ts';
import { type Evidence, storesOf } from './evidence.ts';
import type { HeldTurn } from './turns.ts';

export interface Loss {
  readonly turn: HeldTurn;
  /** The entry whose end decided it. */
  readonly entry: Entry;
  readonly change: Change;
}

const lossOf = (turn: HeldTurn, evidence: Evidence): Loss | undefined => {
  const { entered, exited } = turn;
  const own = evidence.ownEntries(turn, entered.at, exited?.at ?? evidence.end);
  if (storesOf(own.filter(({ from }) => from <= entered.at)).size < evidence.quorum) return undefined;
  for (const entry of own.toSorted((one, other) => one.to - other.to)) {
    const { ended: change, to } = entry;
    if (!change || to >= (exited?.at ?? evidence.end)) continue;
    // A request may replace an entry, and a server without a watch may still have one.
    const remains = (other: Entry): boolean =>
      (other.created.line < change.line || (change.request !== undefined && other.created.request === change.request)) &&
      (other.ended ? other.ended.line > change.line : other.to >= to || evidence.quorum > 1);
    if (storesOf(own.filter(remains)).size < evidence.quorum) return { turn, entry, change };
  }
  return undefined;
};

/** The first loss of each hold. */
export const lossesIn = (evidence: Evidence): Loss[] => evidence.holds.flatMap((turn) => lossOf(turn, evidence) ?? []);
