/**
 * The moves of a trial for a program that the test cannot direct at all, such as a queue worker
 * that does not call the work address. The trial cannot choose whether the victim is acquiring or
 * releasing. So it only waits for the program's next holds, during which the query comes by itself.
 */

import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { VICTIM } from '../../../model/trial.ts';
import { MOMENT, type Moves, type TrialStage } from '../../lock/trials/moves.ts';

export const selfDrivenMoves = ({ cast, aftermath, names, ttl, signal }: TrialStage): Moves => {
  const { patience } = aftermath;
  // Waits until the named instance, or any, has entered `count` more times.
  const awaitHolds = async (count: number, limit: Millis, name?: string): Promise<boolean> => {
    const wanted = cast.count('enters', name) + count;
    return cast.until(() => cast.count('enters', name) >= wanted, limit);
  };
  let victim = VICTIM;
  return {
    // The last holder is the victim. One instance may keep the lock to itself for long, and only a
    // holder sends every kind of query.
    async prepare() {
      victim = cast.lastHolder ?? VICTIM;
    },
    victim: () => victim,
    async play() {
      await awaitHolds(3, patience, victim);
    },
    async duringFault({ lasts = 'moment' }) {
      // A brief fault (`moment`) ends during the victim's next hold, so that the delayed query
      // arrives then. Any other lasts for its stated time, or until the lease is over.
      if (lasts === 'moment') await awaitHolds(1, Math.min(ttl / 2, 3 * MOMENT), victim);
      else await pause(typeof lasts === 'number' ? lasts : 1.2 * ttl, signal);
    },
    afterFault: async () => {},
    // Further holds show that the lock still works.
    async aftermath() {
      await awaitHolds(names.length + 1, 2 * patience);
    },
  };
};
