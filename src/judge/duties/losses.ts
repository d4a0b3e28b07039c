/**
 * Lists the holders that lost their key on the servers before they had left the critical section.
 * history/loss.ts decides what counts as a loss; this file sorts the losses by their evidence.
 */
import type { Entry } from '../../history/entries.ts';
import { type Loss, lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Change } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turn.ts';

/** A loss for which the watch recorded the change that removed the key. */
export interface WatchedLoss {
  readonly turn: HeldTurn;
  /** The entry whose end cost the holder its lock. */
  readonly entry: Entry;
  /** The expiry, deletion or overwrite that ended the entry. */
  readonly change: Change;
}

export interface Losses {
  readonly watched: readonly WatchedLoss[];
  /**
   * Losses that only a later reading of the key has shown. A server that restarts, for example,
   * reports no change. Losses in a failover (where the server was `promoted`) are left out.
   */
  readonly unreported: readonly (Loss & { readonly turn: HeldTurn })[];
}

export const lossesIn = (run: RunState): Losses => {
  const losses = run.holds.all.flatMap((hold) => {
    const loss = lossOf(hold, run);
    return loss ? [{ ...loss, hold, turn: hold.turn }] : [];
  });
  return {
    watched: losses.flatMap(({ hold, turn, entry }) => {
      // A holder that never left was inside until the end of the record.
      const leftAt = turn.exited?.at ?? run.entries.end;
      // A loss has an `entry` only if the watch saw the key end, which was at `entry.to`.
      const isDuringHold = entry && entry.to >= hold.enterAt && entry.to < leftAt;
      return isDuringHold && entry.ended ? [{ turn, entry, change: entry.ended }] : [];
    }),
    unreported: losses.filter(({ how, promoted }) => how === 'missing' && !promoted),
  };
};
