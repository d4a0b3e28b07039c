/**
 * The roll call at the end of a run: every instance that has survived the faults must be seen to
 * work again. That the lock is granted again is not enough, because one worker may hang for ever
 * while the others hide it. It serves all workloads, which only say how an instance gets work.
 *
 * An instance "answers" by working, and is "idle" until then. Most answer by themselves. An
 * instance that stays idle may be a standby, or may just have got no job, so it gets an experiment:
 *
 * 1. Its rivals are killed, and the idle one, the "survivor", has the lock and all work to itself.
 * 2. If it stays idle for long, it gets a second chance after a fresh instance has worked.
 * 3. If it is still idle, it is replaced by a fresh instance of the same name.
 *
 * There are two procedures, and this file has the steps that they share. They only make things
 * happen. judge/duties/hung-instance.ts decides what lock-roll-call.ts has proved, and
 * judge/recovery does so for failover-roll-call.ts.
 */

import { periodLengthOf, timeForLockOf } from '../../../history/roll-call.ts';
import type { RunState } from '../../../history/run-state.ts';
import { type Turn, wasHeld } from '../../../history/turn.ts';
import { RARE_WORK } from '../../../model/application.ts';
import { LONGEST_AWAITED_PERIOD } from '../../../model/period.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, OVERTIME } from '../../../model/tolerances.ts';
import type { Roster, RosterOptions } from './roster.ts';

/**
 * The longest wait for instances to answer by themselves. The other instances may be kept from
 * asking meanwhile, so it must be too short to look like a stall of the lock.
 */
export const LONGEST_WAIT: Millis = nanosToMillis(BACKOFF) - 1_000;

export interface RollCall {
  /**
   * Work from now on counts as an answer. If the roll call is left out, no instance is idle, so the
   * later calls do nothing.
   */
  begin(): Promise<void>;
  /**
   * Gives the idle instances a short time to answer.
   * @returns whether all have answered
   */
  awaitAnswers(): Promise<boolean>;
  /**
   * Makes the experiment on the instances that are still idle.
   * @param hasRecovered the lock has been granted again
   */
  experiment(hasRecovered: boolean): Promise<void>;
}

export const pastTakeover = (run: RunState): Millis => timeForLockOf(run) + OVERTIME;

/** Why the instances cannot be made to work again, if so. */
export const whyImpossible = ({ stage, watch: { run } }: RosterOptions): string | undefined => {
  const isRare = periodLengthOf(run) > (run.begin.failover ? LONGEST_AWAITED_PERIOD : RARE_WORK);
  return stage.whyNoRollCall ?? (isRare ? 'its work is too rare' : undefined);
};

/** @returns whether there is a reason to leave the roll call out, which is then recorded */
export const skipsFor = (roster: Roster, why: string | undefined): boolean => {
  if (why !== undefined) roster.record({ step: 'skipped', instances: [], why });
  return why !== undefined;
};

/**
 * Keeps the rivals of the idle instances out of their way, where the test decides who works.
 * @param limit for each further answer
 * @returns whether all have answered
 */
export const awaitEachAnswer = async (roster: Roster, limit: Millis): Promise<boolean> => {
  const { contract, subject } = roster.run;
  if (roster.idle.length === 0) return true;
  roster.progress(`waiting for ${roster.inWords(roster.idle)} to work again`);
  const holdRivalsBack = (): Promise<unknown> => {
    // Keeping an instance from work that is due once in a period could skip that period.
    // The requests of a stream go to the instances in turn, so none takes work from another.
    const keepsAllAtWork = contract.oncePer || subject.kind === 'data';
    const rivals = keepsAllAtWork ? [] : roster.rivalsOf(roster.idle);
    return Promise.all(roster.alive.map((name) => roster.askToWork(name, !rivals.includes(name))));
  };
  for (let count = roster.idle.length; count > 0; count = roster.idle.length) {
    await holdRivalsBack();
    if (!(await roster.until(() => roster.idle.length < count, limit))) return false;
  }
  return true;
};

/**
 * Waits for work that a second instance has begun too. For example, c1 is still in job 7 when c2
 * begins that job. If the program reports its own work, only c1's later `exit` proves the
 * overlap, and the judge reads no line after the start of the experiment.
 */
const awaitOverlappedWork = async (roster: Roster): Promise<void> => {
  const { turns, subject } = roster.run;
  if (!subject.isSelfDriven || subject.leadership.showsOnlyElections) return;
  const { held } = turns;
  const overlapped: Turn[] = turns.inside
    .filter(wasHeld)
    .filter(({ key, entered }) =>
      held.some((other) => other.key === key && other.entered.line > entered.line),
    );
  if (overlapped.length === 0) return;
  roster.progress('waiting for work to end that another instance has begun too');
  await roster.until(() => !turns.inside.some((turn) => overlapped.includes(turn)), OVERTIME);
};

/** Marks the experiment in the history, and leaves it out if no instance is idle any more. */
export const asExperiment = async (
  roster: Roster,
  experiment: () => Promise<void>,
): Promise<void> => {
  if (roster.idle.length === 0) return;
  await awaitOverlappedWork(roster);
  if (roster.idle.length === 0) return;
  roster.record({ step: 'experiment', instances: roster.idle });
  await experiment();
  roster.record({ step: 'end', instances: roster.idle });
};
