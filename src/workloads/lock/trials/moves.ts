/**
 * The moves of the contenders in a trial: before the victim's phase, during the fault, and after
 * it.
 */

import { pause } from '../../../model/deadline.ts';
import { processOf } from '../../../model/life.ts';
import type { Millis } from '../../../model/time.ts';
import { millis } from '../../../model/time.ts';
import {
  CLOCK_ERROR,
  leastRemaining,
  REACTION_TIME,
  RECORDING_LAG,
} from '../../../model/tolerances.ts';
import {
  hasSecondWaiter,
  rivalOf,
  THIRD,
  type Trial,
  VICTIM,
  victimOf,
} from '../../../model/trial.ts';
import { type Aftermath, SENT, type Setting, START_LIMIT } from './aftermath.ts';
import type { Cast } from './cast.ts';

/** Long enough for a rival's move, and shorter than usual timeouts. */
export const MOMENT: Millis = 250;
/** Clients give up a request, with all of its retries, within this time, or never. */
export const TIMEOUTS: Millis = 8_000;
/** Longer than the duties give a lock to tell its holder. */
const REACTION: Millis = millis(REACTION_TIME + RECORDING_LAG + CLOCK_ERROR);
/** A lock that renews does so before this share of its lease is over. */
export const LAST_RENEWAL = 0.85;
/** A waiter has sent each kind of its requests within this time, apart from heartbeats. */
const FIRST_REQUESTS: Millis = 2_000;

export interface Moves {
  /** Brings all contenders to the moment before the phase. */
  prepare(trial: Trial): Promise<void>;
  /** The contender whose request takes the fault. */
  victim(): string;
  /** Begins the phase. Resolves when it is over, or has shown all of its requests. */
  play(trial: Trial): Promise<void>;
  /** Called when the trap has sprung, or the phase has passed without that. */
  trapped?(trial: Trial): Promise<void>;
  /** Resolves when the fault is to end. */
  duringFault(trial: Trial): Promise<void>;
  /** Lets what the fault has delayed meet the rival. */
  afterFault(trial: Trial): Promise<void>;
  aftermath(trial: Trial): Promise<void>;
}

export interface TrialStage extends Setting {
  readonly cast: Cast;
  readonly aftermath: Aftermath;
}

/** Lets a holder that has lost its lock renew it twice, and react. */
export const renewAgain = async ({ cast, ttl }: TrialStage, victim: string): Promise<void> => {
  const hasLeft = (): boolean => !cast.is(victim, 'inside');
  for (let round = 0; round < 2; round += 1) {
    await cast.until(hasLeft, 1.5 * SENT);
    const requests = cast.count('requests', processOf(victim));
    if (
      !(await cast.until(
        () => hasLeft() || cast.count('requests', processOf(victim)) > requests,
        ttl,
      ))
    ) {
      return;
    }
  }
  await cast.until(hasLeft, REACTION);
};

/**
 * A holder whose renewal has met a fault stays until it sends the next one. If it sends none, the
 * rival enters and shows two renewals.
 */
export const resumeRenewal = async (
  { cast, aftermath, ttl }: TrialStage,
  victim: string,
): Promise<void> => {
  const sent = (): number =>
    cast.count('requests', processOf(victim)) + cast.count('heartbeats', processOf(victim));
  const before = sent();
  await cast.until(
    () => !cast.is(victim, 'inside') || sent() > before,
    Math.max(aftermath.patience, aftermath.expiry + 2 * ttl),
  );
};

/** For contenders that obey their gates. */
export const directedMoves = (stage: TrialStage): Moves => {
  const { cast, aftermath, names, ttl, signal } = stage;
  let victim = VICTIM;
  const isVictimDone = (): boolean => cast.is(victim, 'inside', 'idle') && !cast.wantsLock(victim);
  const stay = (wanted: Millis): Millis => aftermath.stay(wanted);

  const rivalMoves = async (trial: Trial, limit: Millis): Promise<void> => {
    const hasEntered = await cast.take(rivalOf(trial), limit);
    if (trial.rival !== 'gone' || !hasEntered) return;
    await cast.leave(rivalOf(trial));
    await cast.until(() => cast.is(rivalOf(trial), 'idle'), MOMENT);
  };

  /** Under a fault of the servers, a second attempt meets what a failed one has left. */
  const endCall = async ({ phase, fault }: Trial): Promise<void> => {
    if (
      !(await cast.until(isVictimDone, TIMEOUTS)) ||
      phase !== 'acquiring' ||
      typeof fault !== 'object'
    ) {
      return;
    }
    await cast.ask(victim, 'once');
    await cast.until(isVictimDone, TIMEOUTS);
  };

  /**
   * One request of the victim is held back, and it sends its next one. A lock may also wait for the
   * first.
   */
  const race = async (trial: Trial): Promise<void> => {
    const requests = cast.count('requests', victim);
    await cast.leave(victim);
    if (trial.phase === 'holding') await cast.until(() => cast.is(victim, 'idle'), MOMENT);
    else
      await cast.until(() => cast.count('requests', victim) > requests, leastRemaining(ttl) + SENT);
    await rivalMoves(trial, MOMENT);
  };

  return {
    async prepare(trial) {
      const { phase } = trial;
      victim = victimOf(trial);
      await aftermath.reset();
      if (phase !== 'acquiring' && phase !== 'starting') {
        await aftermath.take(phase === 'waiting' || phase === 'waking' ? rivalOf(trial) : victim);
      }
      if (phase !== 'waking') return;
      await cast.ask(victim);
      await pause(stay(MOMENT), signal);
    },

    async play(trial) {
      const { phase, lasts, fault } = trial;
      const askedLength = fault === undefined && typeof lasts === 'number' ? lasts : undefined;
      if (phase === 'holding') {
        const renewals = cast.count('renewals', victim);
        const hasShownAll = (): boolean =>
          (fault ?? askedLength) === undefined && cast.count('renewals', victim) > renewals;
        await cast.until(
          () => !cast.is(victim, 'inside') || hasShownAll(),
          askedLength ?? LAST_RENEWAL * ttl,
        );
      } else if (phase === 'releasing') {
        await cast.leave(victim);
        await cast.until(() => cast.is(victim, 'idle'), aftermath.patience);
      } else {
        await (phase === 'waking' ? cast.leave(rivalOf(trial)) : cast.ask(victim, 'once'));
        if (phase === 'starting') await cast.until(() => !cast.is(victim, 'busy'), START_LIMIT);
        const usualWait = stay(
          Math.min(LAST_RENEWAL * ttl, trial.heartbeat ? ttl : FIRST_REQUESTS),
        );
        await cast.until(
          isVictimDone,
          phase === 'waiting' ? (askedLength ?? usualWait) : aftermath.patience,
        );
      }
      // Some requests, such as the end of a subscription, come after the call has returned.
      await pause(SENT, signal);
    },

    async duringFault(trial) {
      const { lasts = 'moment' } = trial;
      if (trial.race) return race(trial);
      if (lasts === 'moment') {
        return void (await Promise.all([rivalMoves(trial, MOMENT), pause(MOMENT, signal)]));
      }
      const canStay = aftermath.renews || (typeof lasts === 'number' && lasts < ttl);
      const holderStays = canStay && hasSecondWaiter(trial);
      if (!holderStays) await cast.leave(rivalOf(trial));
      else if (names.includes(THIRD)) await cast.ask(THIRD);
      if (lasts === 'timeouts') await endCall(trial);
      else await pause(lasts === 'lease' ? 1.1 * ttl : lasts, signal);
      if (holderStays && lasts === 'lease') {
        await cast.until(() => !cast.hasEntry(victim), aftermath.expiry);
      }
      await rivalMoves(trial, lasts === 'timeouts' ? MOMENT : aftermath.expiry + MOMENT);
    },

    async afterFault(trial) {
      const { phase, lasts = 'moment' } = trial;
      if (trial.race) await pause(SENT, signal);
      const isRenewing = phase === 'holding' && aftermath.renews;
      if (isRenewing && lasts !== 'moment') {
        await renewAgain(stage, victim);
      }
      // With a sibling, no hold outlasts its lease.
      else if (
        isRenewing &&
        typeof trial.fault === 'string' &&
        !trial.sibling &&
        !trial.race &&
        cast.hasEntry(victim)
      ) {
        await resumeRenewal(stage, victim);
      }
      // A waiter may have to connect again.
      else if (phase === 'waiting' && cast.is(rivalOf(trial), 'inside')) {
        await cast.until(isVictimDone, stay(2 * REACTION));
      } else {
        await cast.until(isVictimDone, stay(MOMENT));
      }
      // A client that backs off may stay away for as long as its servers did.
      if (phase === 'waiting' && typeof lasts === 'number') {
        await Promise.all(names.map((name) => cast.leave(name)));
        await cast.until(() => names.every((name) => cast.is(name, 'idle')), lasts);
      }
      if (!cast.is(victim, 'inside')) return;
      await cast.leave(victim);
      await cast.until(() => cast.is(victim, 'idle'), stay(MOMENT));
    },

    victim: () => victim,
    aftermath: (trial) => aftermath.run(trial),
  };
};
