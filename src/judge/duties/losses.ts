/** The losses on which duties are judged. */
import type { Entry } from '../../history/entries.ts';
import { type Loss, lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Change } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turns.ts';

/** A watch saw the change that took the key from a holder that was inside. */
export interface WatchedLoss {
  readonly turn: HeldTurn;
  /** The entry whose end decided it. */
  readonly entry: Entry;
  readonly change: Change;
}

export interface Losses {
  readonly watched: readonly WatchedLoss[];
  /** A server that restarts without a key reports no change. */
  readonly unreported: readonly (Loss & { readonly turn: HeldTurn })[];
}

export const lossesIn = (run: RunState): Losses => {
  const losses = run.holds.all.flatMap((hold) => {
    const loss = lossOf(hold, run);
    return loss ? [{ ...loss, hold, turn: run.turns.of(hold) }] : [];
  });
  return {
    watched: losses.flatMap(({ hold, turn, entry }) => {
      const isDuringHold =
        entry && entry.to >= hold.enterAt && entry.to < (turn.exited?.at ?? run.entries.end);
      return isDuringHold && entry.ended ? [{ turn, entry, change: entry.ended }] : [];
    }),
    unreported: losses.filter(({ how, promoted }) => how === 'missing' && !promoted),
  };
};
