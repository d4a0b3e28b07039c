/** The losses on which duties are judged: a watch saw the change that took the key from a holder that was inside. */
import type { Entry } from '../../history/entries.ts';
import { lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Change } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turns.ts';

export interface WatchedLoss {
  readonly turn: HeldTurn;
  /** The entry whose end decided it. */
  readonly entry: Entry;
  readonly change: Change;
}

export const lossesIn = (run: RunState): WatchedLoss[] =>
  run.holds.all.flatMap((hold) => {
    const [turn, entry] = [run.turns.of(hold), lossOf(hold, run)?.entry];
    const isDuringHold = entry && entry.to >= hold.enterAt && entry.to < (turn.exited?.at ?? run.entries.end);
    return isDuringHold && entry.ended ? [{ turn, entry, change: entry.ended }] : [];
  });
