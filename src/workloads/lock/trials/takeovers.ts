/**
 * Kills holders, and times each takeover. The rival asks only when the dead holder's lock should be
 * over, so it has not begun to back off. If it enters at once, one round is enough. Otherwise
 * controls and a second round follow, which the judge compares.
 */

import { pause } from '../../../model/deadline.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millis } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import {
  longerThan,
  type RoundKind,
  rivalOf,
  THIRD,
  type Trial,
  victimOf,
} from '../../../model/trial.ts';
import { StuckError } from './aftermath.ts';
import { MOMENT } from './moves.ts';
import { enterAfter, type ProbeStage } from './probe-stage.ts';

const PROMPT: Millis = millis(BUSY_DELAY);
/** The second round has so many times the work or the wait of the first. */
const GROWTH = 3;
/** A lease may have grown to so many times the work or the wait. */
const MOST_GROWTH = 10;
const EARLIER_HOLDS = 3;

interface Takeover {
  readonly round: RoundKind;
  readonly holder: string;
  readonly rival: string;
  readonly limit?: Millis;
  /** It is killed too if the rival stays out, since it may be keeping the lock alive. */
  readonly suspect?: string;
}

/**
 * @returns how long the rival waited.
 * @throws StuckError
 */
const timeTakeover = async (
  stage: ProbeStage,
  { round, holder, rival, suspect, limit = stage.aftermath.patience }: Takeover,
): Promise<Millis> => {
  const { cast, aftermath, clock, signal, begin, kill } = stage;
  begin(round);
  const restarts = [await kill(holder)];
  await pause(aftermath.expiry + MOMENT, signal);
  const askedAt = clock.now();
  if (!(await cast.take(rival, limit))) {
    if (suspect === undefined) {
      throw new StuckError(
        `${rival} did not get the lock of a dead holder within ${duration(limit)}`,
      );
    }
    restarts.push(await kill(suspect));
    await aftermath.take(rival);
  }
  const waited = millis(clock.now() - askedAt);
  await cast.leave(rival);
  await Promise.all(restarts.map((restart) => restart()));
  return waited;
};

const timeFreshTakeover = async (
  stage: ProbeStage,
  { holder, rival }: Takeover,
): Promise<Millis> => {
  await stage.aftermath.reset();
  await stage.aftermath.take(holder);
  return timeTakeover(stage, { round: 'fresh-takeover', holder, rival });
};

/**
 * The holder must be inside.
 * @throws StuckError
 */
export const takeOverBesideSuspect = async (
  stage: ProbeStage,
  takeover: Takeover,
): Promise<void> => {
  if ((await timeTakeover(stage, takeover)) < stage.aftermath.patience) return;
  await timeFreshTakeover(stage, takeover);
  await timeFreshTakeover(stage, takeover);
};

/**
 * @returns why nothing was tested, if so.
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
    return void (await takeOverBesideSuspect(stage, {
      round: 'takeover-after-fault',
      holder: rival,
      rival: THIRD,
      suspect: victim,
    }));
  }
  const cause = trial.phase === 'waiting' ? 'wait' : trial.phase === 'acquiring' ? 'holds' : 'work';
  const takeover = { round: `takeover-after-${cause}`, holder: victim, rival } as const;
  const length = longerThan(ttl, 1);
  const timeAfter = async (factor: number, limit: Millis): Promise<Millis | undefined> => {
    await aftermath.reset();
    for (let holds = 0; cause === 'holds' && holds < factor * EARLIER_HOLDS; holds += 1) {
      await aftermath.take(victim);
      await aftermath.reset();
    }
    await enterAfter(factor * length, trial, stage);
    if (cause === 'work') await pause(aftermath.stay(factor * length), signal);
    return cast.is(victim, 'inside') ? timeTakeover(stage, { ...takeover, limit }) : undefined;
  };
  const first = await timeAfter(1, aftermath.patience + MOST_GROWTH * length);
  if (first === undefined) return `${victim} had left before it could be killed`;
  if (first < PROMPT || first - (await timeFreshTakeover(stage, takeover)) < PROMPT) {
    return undefined;
  }
  await timeFreshTakeover(stage, takeover);
  return void (await timeAfter(GROWTH, first + aftermath.patience));
};
