/**
 * Says what happens around the fault of a trial, for a program that the test cannot direct at all,
 * such as a queue worker that does not call WORK_URL. A trial injects one fault at one request of
 * one instance, the victim. Here it cannot choose whether that is acquiring or releasing. So it
 * only waits for the program's own next holds (stays in the critical section), during which the
 * request comes by itself.
 */

import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { VICTIM } from '../../../model/trial.ts';
import { MOMENT, type Moves, type TrialStage } from '../../lock/trials/moves.ts';

/**
 * The trial calls the returned methods in the order in which they are written, and injects its
 * fault when the request comes during `play`. `cast` counts what the instances do, and `ttl` is the
 * lease.
 */
export const selfDrivenMoves = ({ cast, aftermath, names, ttl, signal }: TrialStage): Moves => {
  // How long a correct lock may keep a waiter out while nobody holds it.
  const { patience } = aftermath;
  // Waits until the named instance, or any, has entered `count` more times.
  const awaitHolds = async (count: number, limit: Millis, name?: string): Promise<boolean> => {
    const wanted = cast.count('enters', name) + count;
    return cast.until(() => cast.count('enters', name) >= wanted, limit);
  };
  let victim = VICTIM;
  return {
    // The last holder is the victim. One instance may keep the lock to itself for long, and only a
    // holder sends every kind of request.
    async prepare() {
      victim = cast.lastHolder ?? VICTIM;
    },
    victim: () => victim,
    async play() {
      await awaitHolds(3, patience, victim);
    },
    async duringFault({ lasts = 'moment' }) {
      // A brief fault (`moment`) ends during the victim's next hold, so that the delayed request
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
