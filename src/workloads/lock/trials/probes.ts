/**
 * The probes expose a bug by the lock's behaviour alone, so that they work on any server. For
 * example, the probe `release` lets one contender release the lock, and checks that another can
 * then take it.
 *
 * A probe only directs the contenders. The judge reads its run like any other.
 *
 * Both `cast.take` and `aftermath.take` let a contender enter. The first returns whether it did so
 * in time, and the second throws if not.
 */

import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { nanosToMillis } from '../../../model/time.ts';
import { BACKOFF } from '../../../model/tolerances.ts';
import { longDurationOf, rivalOf, THIRD, type Trial, victimOf } from '../../../model/trial.ts';
import { SEND_TIME } from './aftermath.ts';
import { MOMENT } from './moves.ts';
import { enterAfter, type ProbeStage } from './probe-stage.ts';
import { probeTakeover, takeOverBesideSuspect } from './takeovers.ts';

/**
 * @returns the reason if nothing could be tested
 * @throws StuckError if the lock does not let the probe go on
 */
type Probe = (trial: Trial, stage: ProbeStage) => Promise<string | undefined>;

/** A rival that polls asks again within this time. */
const NEXT_POLL: Millis = 1_100;

/** Is the lock free after a release? */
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
  // Only waits, so that the victim's query is sent while the rival holds the lock.
  await cast.until(() => false, SEND_TIME);
  await cast.leave(rival);
  return undefined;
};

/**
 * Does the victim keep its lock through long work, or after a long wait? A round that fails is
 * played once more.
 */
const probeHealth: Probe = async (trial, stage) => {
  const { cast, aftermath, turns, ttl, begin, signal } = stage;
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  const hasWaited = trial.phase === 'waiting';
  const playRoundAndSeeIfItFails = async (): Promise<boolean> => {
    begin('health');
    // In the phase `waiting`, the victim is first kept out for about 1.2 leases.
    await enterAfter(longDurationOf(ttl, 1.2), trial, stage);
    const victimsHold = turns.held.findLast(({ asker }) => asker === victim);
    await cast.ask(rival);
    // A lock that does not renew is not expected to last, so its holder works only briefly.
    const workTime = aftermath.renews ? longDurationOf(ttl, hasWaited ? 1 : 3) : SEND_TIME;
    const isLost = await cast.until(
      () => !cast.is(victim, 'inside') || cast.is(rival, 'inside'),
      workTime,
    );
    // The cause of a loss can only be named if the history shows the holder going on working.
    if (isLost) await cast.until(() => !cast.is(victim, 'inside'), NEXT_POLL);
    await Promise.all([cast.stopAsking(rival), cast.leave(victim), cast.leave(rival)]);
    // After a loss, this waits until the lock is no longer blocked. Otherwise it gives a timer that
    // the release has left running a lease in which to fire.
    const timerWait = hasWaited ? 0 : Math.min(ttl, longDurationOf(ttl, 1));
    await pause(MOMENT + (isLost ? aftermath.expiry : timerWait), signal);
    // A program that still reports on the lock after its release has returned fails too.
    return isLost || victimsHold?.lateReport !== undefined;
  };
  await aftermath.reset();
  if (await playRoundAndSeeIfItFails()) await playRoundAndSeeIfItFails();
  await aftermath.drain();
  return undefined;
};

/**
 * Are locks of different names independent? The third contender takes and releases a lock of
 * another name, before or after the victim takes its own. The rival must still be kept out. The
 * first round is a control without the other name.
 */
const probeNames: Probe = async (trial, stage) => {
  const { cast, aftermath, contenders, begin } = stage;
  const victim = victimOf(trial);
  const rival = rivalOf(trial);
  const [victimTraits, thirdTraits] = await Promise.all(
    [victim, THIRD].map((name) => contenders.traits?.(name)),
  );
  if (victimTraits?.word && victimTraits.word === thirdTraits?.word) {
    return `the program calls its lock ${victimTraits.word}, whatever LOCK_KEY says`;
  }
  const entryLimit = aftermath.safeHoldTime(2 * NEXT_POLL) / 2;
  for (const otherNameComes of [undefined, 'first', 'second'] as const) {
    await aftermath.reset();
    begin(otherNameComes ? 'two names' : 'one name');
    // The probe is skipped if the other name is not granted. That is no bug, since a lock may need
    // a prepared row for each name.
    if (otherNameComes === 'first' && !(await cast.take(THIRD, nanosToMillis(BACKOFF)))) {
      return `${THIRD} did not get a lock of another name`;
    }
    // One name may block the other, so no round insists that both are held at once.
    if (!(await cast.take(victim, entryLimit))) await cast.leave(THIRD);
    await aftermath.take(victim);
    if (otherNameComes === 'second') await cast.take(THIRD, entryLimit / 2);
    await cast.leave(THIRD);
    await cast.until(() => cast.is(THIRD, 'idle'), MOMENT);
    // If the rival gets in beside the victim, the history has its proof, and the probe can end.
    if (await cast.take(rival, entryLimit)) {
      await aftermath.drain();
      return undefined;
    }
  }
  await takeOverBesideOtherName(trial, stage, entryLimit);
  return undefined;
};

/** Does the lock of a dead holder end while another contender renews a lock of another name? */
const takeOverBesideOtherName = async (
  trial: Trial,
  stage: ProbeStage,
  entryLimit: Millis,
): Promise<void> => {
  const { cast, aftermath } = stage;
  const victim = victimOf(trial);
  await aftermath.reset();
  // The question arises only for a lock with a lease that is renewed.
  if (!aftermath.renews || !aftermath.expires) return;
  await aftermath.take(victim);
  if (await cast.take(THIRD, entryLimit)) {
    await takeOverBesideSuspect(stage, {
      round: 'takeover beside name',
      holder: victim,
      rival: rivalOf(trial),
      suspect: THIRD,
    });
  }
  await aftermath.drain();
};

/**
 * Does a writer stay out when one of two readers has left? It may be only the first reader that
 * keeps writers out, so each of the two leaves first once.
 */
const probeReaders: Probe = async (trial, { cast, aftermath, ttl, begin, signal }) => {
  const victim = victimOf(trial);
  const writer = rivalOf(trial);
  const workTime = aftermath.safeHoldTime(2 * longDurationOf(ttl, 1.2)) / 2;
  for (const leaver of [victim, THIRD]) {
    await aftermath.reset();
    begin('health');
    await aftermath.take(victim);
    if (!(await cast.take(THIRD, workTime))) return `${THIRD} did not read beside ${victim}`;
    await pause(workTime, signal);
    await cast.leave(leaver);
    // The lease of the reader that has left must run out, and then the writer may still be backing
    // off.
    if (await cast.take(writer, aftermath.renews ? aftermath.patience : workTime)) {
      await pause(MOMENT, signal);
    }
  }
  await aftermath.drain();
  return undefined;
};

const PROBES_BY_NAME = {
  release: probeRelease,
  health: probeHealth,
  takeover: probeTakeover,
  names: probeNames,
  readers: probeReaders,
} as const;

export const probe: Probe = async (trial, stage) =>
  trial.probe && PROBES_BY_NAME[trial.probe](trial, stage);
