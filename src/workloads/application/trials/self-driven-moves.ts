/**
 * The moves of a trial on a program that the test cannot direct. The trial cannot choose a phase
 * of the lock, so it sets its trap and waits for the program's own next holds.
 */

import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { VICTIM } from '../../../model/trial.ts';
import { MOMENT, type Moves, type TrialStage } from '../../lock/trials/moves.ts';

export const selfDrivenMoves = ({ cast, aftermath, names, ttl, signal }: TrialStage): Moves => {
  const holds = async (count: number, limit: Millis, name?: string): Promise<boolean> => {
    const wanted = cast.count('enters', name) + count;
    return cast.until(() => cast.count('enters', name) >= wanted, limit);
  };
  let victim = VICTIM;
  return {
    // One copy may keep the lock to itself for long, and only a holder sends every kind of request.
    async prepare() {
      victim = cast.lastHolder ?? VICTIM;
    },
    victim: () => victim,
    play: async () => void (await holds(3, aftermath.patience, victim)),
    async duringFault({ lasts = 'moment' }) {
      // What was delayed meets the next hold of the same process.
      if (lasts === 'moment') await holds(1, Math.min(ttl / 2, 3 * MOMENT), victim);
      else await pause(typeof lasts === 'number' ? lasts : 1.2 * ttl, signal);
    },
    afterFault: async () => {},
    aftermath: async () => void (await holds(names.length + 1, 2 * aftermath.patience)),
  };
};
