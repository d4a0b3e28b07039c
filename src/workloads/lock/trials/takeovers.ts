/**
 * A probe that kills holders, and times how long the rival needs to take over. It finds locks that
 * outlive a dead holder by too much, for example because each renewal adds to the lease.
 *
 * The rival asks only when the dead holder's lock should be over, so it has not begun to back off.
 * If it enters at once, one round is enough. Otherwise control rounds follow, in which a holder is
 * killed right after it enters, and then a round with more work. Their times are compared later,
 * when the run is judged.
 */

import { pause } from '../../../model/deadline.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import { longDurationOf, rivalOf, THIRD, type Trial, victimOf } from '../../../model/trial.ts';
import { StuckError } from './aftermath.ts';
import { MOMENT } from './moves.ts';
import { enterAfter, type ProbeStage } from './probe-stage.ts';

/**
 * A takeover within this time counts as immediate, and a smaller difference between two as none.
 */
const NEGLIGIBLE_WAIT: Millis = nanosToMillis(BUSY_DELAY);
/** In the last round, the victim works or waits this many times as long as in the first. */
const LONGER_ROUND_FACTOR = 3;
/** The test waits for a lease that has grown by up to this many times the victim's work or wait. */
const MAX_LEASE_GROWTH = 10;
/** How often the victim takes the lock beforehand, to show a lease that grows with each hold. */
const EARLIER_HOLDS = 3;

interface Takeover {
  /** The name under which the history records this round. */
  readonly round: string;
  readonly holder: string;
  readonly rival: string;
  /**
   * How long the rival may take. Default: `aftermath.patience`, the longest wait for a correct
   * lock.
   */
  readonly limit?: Millis;
  /**
   * A contender that may be keeping the dead holder's lock alive. It is killed too if the rival
   * stays out.
   */
  readonly suspect?: string;
}

/**
 * Kills the holder, lets the rival take over, and starts the killed contenders again.
 * @returns how long the rival waited
 * @throws StuckError
 */
const timeTakeover = async (
  stage: ProbeStage,
  { round, holder, rival, suspect, limit = stage.aftermath.patience }: Takeover,
): Promise<Millis> => {
  const { cast, aftermath, clock, signal, begin, kill } = stage;
  begin(round);
  const restarts = [await kill(holder)];
  // A correct lock outlasts its holder by at most `expiry`.
  await pause(aftermath.expiry + MOMENT, signal);
  const askedAt = clock.now();
  if (!(await cast.take(rival, limit))) {
    if (suspect === undefined) {
      throw new StuckError(
        `${rival} did not get the lock of a dead holder within ${duration(limit)}`,
      );
    }
    restarts.push(await kill(suspect));
    // Unlike `cast.take`, this throws if the rival does not get the lock.
    await aftermath.take(rival);
  }
  const waited = nanosToMillis(clock.now() - askedAt);
  await cast.leave(rival);
  await Promise.all(restarts.map((restart) => restart()));
  return waited;
};

/** A control round: the holder is killed as soon as it has entered. */
const timeFreshTakeover = async (
  stage: ProbeStage,
  { holder, rival }: Takeover,
): Promise<Millis> => {
  await stage.aftermath.reset();
  await stage.aftermath.take(holder);
  return timeTakeover(stage, { round: 'fresh takeover', holder, rival });
};

/**
 * Times a takeover while the suspect is running. If it is slow, two control rounds follow. The
 * holder must be inside.
 * @throws StuckError
 */
export const takeOverBesideSuspect = async (
  stage: ProbeStage,
  takeover: Takeover,
): Promise<void> => {
  const waited = await timeTakeover(stage, takeover);
  if (waited < stage.aftermath.patience) return;
  await timeFreshTakeover(stage, takeover);
  await timeFreshTakeover(stage, takeover);
};

/** What the victim does before it is killed, which may have made its lease grow. */
const activityBeforeKill = ({ phase }: Trial): 'wait' | 'holds' | 'work' => {
  if (phase === 'waiting') return 'wait';
  return phase === 'acquiring' ? 'holds' : 'work';
};

/**
 * Kills the victim, and times the takeover. If the trial has a fault, that is already healed by
 * now, and the next holder is killed instead.
 * @returns the reason if nothing could be tested
 * @throws StuckError
 */
export const probeTakeover = async (
  trial: Trial,
  stage: ProbeStage,
): Promise<string | undefined> => {
  const { cast, aftermath, ttl, signal } = stage;
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  if (trial.fault) {
    await aftermath.reset();
    await aftermath.take(rival);
    // The fault may have left the victim renewing a lock that is no longer its own.
    await takeOverBesideSuspect(stage, {
      round: 'takeover after fault',
      holder: rival,
      rival: THIRD,
      suspect: victim,
    });
    return undefined;
  }
  const activity = activityBeforeKill(trial);
  const takeover = { round: `takeover after ${activity}`, holder: victim, rival } as const;
  // This is one lease, within a minimum and a maximum.
  const activityTime = longDurationOf(ttl, 1);
  // Lets the victim wait, work or take the lock `factor` times as much, kills it, and times the
  // takeover. Undefined if the victim has left its critical section by then.
  const timeTakeoverAfterActivity = async (
    factor: number,
    limit: Millis,
  ): Promise<Millis | undefined> => {
    await aftermath.reset();
    for (let holds = 0; activity === 'holds' && holds < factor * EARLIER_HOLDS; holds += 1) {
      await aftermath.take(victim);
      await aftermath.reset();
    }
    await enterAfter(factor * activityTime, trial, stage);
    if (activity === 'work') await pause(aftermath.safeHoldTime(factor * activityTime), signal);
    return cast.is(victim, 'inside') ? timeTakeover(stage, { ...takeover, limit }) : undefined;
  };
  const firstTakeoverTime = await timeTakeoverAfterActivity(
    1,
    aftermath.patience + MAX_LEASE_GROWTH * activityTime,
  );
  if (firstTakeoverTime === undefined) return `${victim} had left before it could be killed`;
  if (firstTakeoverTime < NEGLIGIBLE_WAIT) return undefined;
  // If a fresh holder's lock takes just as long to end, the lease has not grown.
  const controlTakeoverTime = await timeFreshTakeover(stage, takeover);
  if (firstTakeoverTime - controlTakeoverTime < NEGLIGIBLE_WAIT) return undefined;
  // A second control and a longer round show whether the delay grows with what the victim did.
  await timeFreshTakeover(stage, takeover);
  await timeTakeoverAfterActivity(LONGER_ROUND_FACTOR, firstTakeoverTime + aftermath.patience);
  return undefined;
};
