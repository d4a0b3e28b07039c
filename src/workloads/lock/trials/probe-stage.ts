/** What the probes in probes.ts and takeovers.ts share. */

import type { Turns } from '../../../history/turns.ts';
import { pause } from '../../../model/deadline.ts';
import type { Clock, Millis } from '../../../model/time.ts';
import { rivalOf, type Trial, victimOf } from '../../../model/trial.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import type { Kill, TrialStage } from './moves.ts';

export interface ProbeStage extends TrialStage {
  readonly clock: Clock;
  readonly contenders: ContenderControl;
  readonly turns: Turns;
  /** Writes into the history that a round of the experiment begins, for those who read it. */
  readonly begin: (round: string) => void;
  readonly kill: Kill;
}

/**
 * The victim takes the lock. In the phase `waiting`, the rival first keeps it out for `wait`.
 * @throws StuckError if a contender does not get the lock
 */
export const enterAfter = async (
  wait: Millis,
  trial: Trial,
  { cast, aftermath, signal }: ProbeStage,
): Promise<void> => {
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  if (trial.phase === 'waiting') {
    await aftermath.take(rival);
    await cast.ask(victim);
    await pause(aftermath.safeHoldTime(wait), signal);
    await cast.leave(rival);
    // The rival is `idle` when its release has returned.
    await cast.until(() => cast.is(rival, 'idle'), aftermath.patience);
  }
  await aftermath.take(victim);
};
