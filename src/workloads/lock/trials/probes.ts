/**
 * The experiments that show a bug by the lock's behaviour alone. They only direct the contenders,
 * and the judge decides.
 */

import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { millis } from '../../../model/time.ts';
import { BACKOFF } from '../../../model/tolerances.ts';
import { longerThan, rivalOf, THIRD, type Trial, victimOf } from '../../../model/trial.ts';
import { SENT } from './aftermath.ts';
import { MOMENT } from './moves.ts';
import { enterAfter, type ProbeStage } from './probe-stage.ts';
import { probeTakeover, takeOverBesideSuspect } from './takeovers.ts';

/**
 * @returns why nothing was tested, if so.
 * @throws StuckError
 */
type Probe = (trial: Trial, stage: ProbeStage) => Promise<string | undefined>;

/** A rival that polls asks again within this time. */
const NEXT_POLL: Millis = 1_100;

const probeRelease: Probe = async (trial, { cast, aftermath, begin }) => {
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  await aftermath.reset();
  begin('release');
  await aftermath.take(victim);
  await cast.leave(victim);
  await cast.until(() => cast.is(victim, 'idle'), aftermath.patience);
  await aftermath.take(rival);
  await cast.ask(victim);
  await cast.until(() => false, SENT);
  return void (await cast.leave(rival));
};

const probeHealth: Probe = async (trial, stage) => {
  const { cast, aftermath, turns, ttl, begin, signal } = stage;
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  const hasWaited = trial.phase === 'waiting';
  const fails = async (): Promise<boolean> => {
    begin('health');
    await enterAfter(longerThan(ttl, 1.2), trial, stage);
    const turn = turns.held.findLast(({ asker }) => asker === victim);
    await cast.ask(rival);
    const work = aftermath.renews ? longerThan(ttl, hasWaited ? 1 : 3) : SENT;
    const isLost = await cast.until(
      () => !cast.is(victim, 'inside') || cast.is(rival, 'inside'),
      work,
    );
    // The duties that name a cause need to see the holder work on.
    if (isLost) await cast.until(() => !cast.is(victim, 'inside'), NEXT_POLL);
    await Promise.all([cast.keep(rival), cast.leave(victim), cast.leave(rival)]);
    // A lost lock may stay blocked for a while. A timer that the release has left running fires
    // within a lease.
    await pause(
      MOMENT + (isLost ? aftermath.expiry : hasWaited ? 0 : Math.min(ttl, longerThan(ttl, 1))),
      signal,
    );
    return isLost || turn?.lateReport !== undefined;
  };
  await aftermath.reset();
  if (await fails()) await fails();
  return void (await aftermath.drain());
};

const probeNames: Probe = async (trial, stage) => {
  const { cast, aftermath, contenders, begin } = stage;
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  const [own, other] = await Promise.all([victim, THIRD].map((name) => contenders.traits?.(name)));
  if (own?.word && own.word === other?.word) {
    return `the program calls its lock ${own.word}, whatever LOCK_KEY says`;
  }
  const moment = aftermath.stay(2 * NEXT_POLL) / 2;
  for (const otherName of [undefined, 'first', 'second'] as const) {
    await aftermath.reset();
    begin(otherName ? 'two-names' : 'one-name');
    // A lock may need a row that was prepared for its name.
    if (otherName === 'first' && !(await cast.take(THIRD, millis(BACKOFF)))) {
      return `${THIRD} did not get a lock of another name`;
    }
    // One name may block the other, so no round insists that both are held at once.
    if (!(await cast.take(victim, moment))) await cast.leave(THIRD);
    await aftermath.take(victim);
    if (otherName === 'second') await cast.take(THIRD, moment / 2);
    await cast.leave(THIRD);
    await cast.until(() => cast.is(THIRD, 'idle'), MOMENT);
    if (await cast.take(rival, moment)) return void (await aftermath.drain());
  }
  await aftermath.reset();
  if (!aftermath.renews || !aftermath.expires) return undefined;
  await aftermath.take(victim);
  if (await cast.take(THIRD, moment)) {
    await takeOverBesideSuspect(stage, {
      round: 'takeover-beside-name',
      holder: victim,
      rival,
      suspect: THIRD,
    });
  }
  return void (await aftermath.drain());
};

/** The first reader may be the one that keeps writers out, so each of the two leaves first once. */
const probeReaders: Probe = async (trial, { cast, aftermath, ttl, begin, signal }) => {
  const victim = victimOf(trial);
  const writer = rivalOf(trial);
  const work = aftermath.stay(2 * longerThan(ttl, 1.2)) / 2;
  for (const leaver of [victim, THIRD]) {
    await aftermath.reset();
    begin('health');
    await aftermath.take(victim);
    if (!(await cast.take(THIRD, work))) return `${THIRD} did not read beside ${victim}`;
    await pause(work, signal);
    await cast.leave(leaver);
    // The lease of the reader that has left must run out, and then the writer may still be backing
    // off.
    if (await cast.take(writer, aftermath.renews ? aftermath.patience : work)) {
      await pause(MOMENT, signal);
    }
  }
  return void (await aftermath.drain());
};

const BY_NAME = {
  release: probeRelease,
  health: probeHealth,
  takeover: probeTakeover,
  names: probeNames,
  readers: probeReaders,
} as const;

export const probe: Probe = async (trial, stage) =>
  trial.probe && BY_NAME[trial.probe](trial, stage);
