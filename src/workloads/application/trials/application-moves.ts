/**
 * The moves of a trial on an application. Any copy that is in the trial's phase becomes its victim.
 * A holder stays through the fault, and another one afterwards, when the delayed requests arrive.
 */

import { NEVER } from '../../../history/time-span.ts';
import { pause } from '../../../model/deadline.ts';
import { hasPhases } from '../../../model/found-lock.ts';
import { processOf } from '../../../model/life.ts';
import type { Millis } from '../../../model/time.ts';
import { renewalInterval } from '../../../model/tolerances.ts';
import { type Trial, VICTIM } from '../../../model/trial.ts';
import {
  LAST_RENEWAL,
  MOMENT,
  type Moves,
  renewAgain,
  resumeRenewal,
} from '../../lock/trials/moves.ts';
import { type ApplicationTrialStage, Copies } from './copies.ts';

/** A copy that gets work at all gets some within so many holds. */
const TURNS = 8;

export const applicationMoves = (stage: ApplicationTrialStage): Moves => {
  const { cast, aftermath, detainer, watch, names, ttl, signal } = stage;
  const { lock, begin, traffic } = watch.run;
  const isQueue = begin.foundLock?.isQueue === true;
  const copies = new Copies(stage);
  const { attempt } = copies;
  const renewsLease = lock.renews && lock.session !== undefined;
  let victim = VICTIM;
  /** The writer of the hold with which the trial began. */
  let hold = '';
  const isWaiter = ({ phase, rival }: Trial): boolean =>
    phase === 'waiting' || phase === 'waking' || (phase === 'working' && rival === 'inside');

  const victimWorks = async (times: number): Promise<void> => {
    const limit = cast.count('enters') + TURNS;
    const wanted = cast.count('enters', victim) + times;
    await cast.until(
      () => cast.count('enters', victim) >= wanted || cast.count('enters') >= limit,
      TURNS * attempt,
    );
  };

  /**
   * A copy sends such a request only between two pieces of work, so a long hold would not bring it.
   */
  const takesOrEndsJob = ({ shape }: Trial): boolean =>
    isQueue &&
    names
      .flatMap((name) => traffic.lockRequestsOf(name, 0, NEVER))
      .some(
        (sent) =>
          sent.shape === shape &&
          sent.changes.some(({ what }) => what === 'created' || what === 'deleted'),
      );

  /** The phase is not known, so the victim goes through all of them. */
  const playAnyPhase = async (trial: Trial): Promise<void> => {
    const renewals = cast.count('renewals', victim);
    const hasShownAll = (): boolean =>
      trial.fault === undefined && cast.count('renewals', victim) >= renewals + 2;
    if (isWaiter(trial) || !takesOrEndsJob(trial)) {
      await copies.stay(attempt);
      if (lock.renews && !isWaiter(trial)) {
        await copies.stay(Math.max(0, LAST_RENEWAL * ttl - attempt), hasShownAll);
      }
    }
    await detainer.release(hold);
    if (!isWaiter(trial)) await victimWorks(2);
  };

  const rivalMoves = async ({ rival }: Trial, limit: Millis): Promise<void> => {
    const entered = await copies.keepEntering(limit);
    if (entered !== undefined && rival === 'gone') await copies.freeFor(victim, entered);
  };

  return {
    async prepare(trial) {
      hold = await copies.keepNext();
      // A copy that an earlier trial has killed may still be starting.
      const others = names.filter((name) => name !== processOf(hold));
      victim =
        (isWaiter(trial)
          ? others.toSorted((one, other) => cast.lastRequestOf(other) - cast.lastRequestOf(one))[0]
          : undefined) ?? processOf(hold);
      if (trial.phase === 'acquiring') await copies.freeFor(victim, hold);
    },
    victim: () => victim,

    async play(trial) {
      const { phase, fault, lasts, heartbeat } = trial;
      const askedLength = fault === undefined && typeof lasts === 'number' ? lasts : undefined;
      if (phase === 'working') return playAnyPhase(trial);
      if (phase === 'holding') return copies.stay(askedLength ?? LAST_RENEWAL * ttl);
      if (phase === 'waiting') {
        await copies.stay(askedLength ?? Math.max(attempt, heartbeat ? ttl : 0));
      }
      if (askedLength !== undefined) return;
      // A copy that blocks has sent its requests already, and repeats them only after its next
      // hold.
      if (phase !== 'acquiring') await detainer.release(hold);
      await victimWorks(phase === 'releasing' ? 1 : 2);
    },

    async trapped({ phase }) {
      await copies.admitRivals();
      if (phase === 'working') return;
      cast.endWaits();
      if (phase === 'waiting' && !cast.is(hold, 'inside')) {
        hold = cast.lastHold ?? hold;
        await copies.keep(hold);
      }
    },

    async duringFault(trial) {
      const { phase, lasts = 'moment', rival, race } = trial;
      if (phase === 'holding' && lasts !== 'moment') await copies.keep(hold, copies.patience);
      if (race || (phase === 'waiting' && rival === 'gone')) await detainer.release(hold);
      if (lasts === 'moment') {
        const mayBeFree = phase !== 'working' && !cast.is(hold, 'inside') && !cast.hasEntry(victim);
        await Promise.all([
          pause(MOMENT, signal),
          mayBeFree && rivalMoves(trial, Math.min(attempt, renewalInterval(ttl))),
        ]);
        return;
      }
      await pause(typeof lasts === 'number' ? lasts : ttl, signal);
      if (phase === 'waiting' && cast.is(hold, 'inside') && lock.renews) {
        await cast.until(() => !cast.hasEntry(victim), aftermath.expiry);
      }
      // The victim's lock has ended, or is about to.
      else {
        await rivalMoves(trial, ttl / 2 + attempt);
      }
    },

    async afterFault({ phase, lasts = 'moment', fault, race }) {
      const isRenewing = phase === 'holding' && renewsLease && !race;
      if (isRenewing && lasts !== 'moment') {
        await renewAgain(stage, hold);
      } else if (isRenewing && typeof fault === 'string' && cast.hasEntry(victim)) {
        // A rival that takes over shows how often a holder renews.
        copies.keepEntering(aftermath.patience).catch(() => {});
        await resumeRenewal(stage, hold);
        cast.endWaits();
      }
      // A late release must meet the rival.
      if (phase === 'holding') await detainer.release(hold);
      await copies.stay(phase === 'working' ? attempt : MOMENT);
      await copies.admitRivals();
    },

    async aftermath({ phase, lasts }) {
      const next = await copies.keepNext();
      // Without the lock's record, only a rival's entry can show what the fault has left behind.
      if (!hasPhases(begin.foundLock)) {
        await copies.stay(attempt);
      } else if (renewsLease && phase === 'holding' && lasts === 'lease') {
        // A client that has lost a lock may not renew its next one.
        if (processOf(next) !== victim) {
          await copies.freeFor(victim, next).then(() => copies.keepEntering(attempt));
        }
        await copies.admitRivals();
        const renewals = cast.count('renewals');
        await copies.stay(1.2 * ttl, () => cast.count('renewals') > renewals);
      }
      await detainer.releaseAll();
    },
  };
};
