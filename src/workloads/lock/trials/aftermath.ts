/**
 * The last part of a trial. Most real bugs are state that a fault leaves behind, such as a key that
 * nobody releases. So after the fault is healed, `run` lets the rival and then the victim take the
 * lock, to make such state show.
 *
 * The class also has what trials need between their steps: resetting all contenders, and the limits
 * of how long a correct lock may keep them waiting.
 */

import { pause } from '../../../model/deadline.ts';
import { duration, list } from '../../../model/phrases.ts';
import { patienceAfter } from '../../../model/takeover-waits.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { ROUND_TRIP } from '../../../model/tolerances.ts';
import { RIVAL, rivalOf, SIBLING, type Trial, victimOf } from '../../../model/trial.ts';
import type { Overtime } from '../../../run/nemesis/overtime.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import type { Cast } from './cast.ts';

/** A program may be started again in this time, on a busy machine. */
export const START_LIMIT: Millis = 30_000;
/** Long enough for a rival's query to be on its way. */
export const SEND_TIME: Millis = nanosToMillis(ROUND_TRIP);
/**
 * If the lease is no longer than this, the victim's last hold outlasts it. Otherwise that hold ends
 * after the first renewal.
 */
const SHORT_LEASE: Millis = 1_500;

/** A companion that does not renew holds its permit for this share of its lease. */
const COMPANION_LEASE_SHARE = 0.7;

/** The lock did not let a trial go on, as when nobody gets it any more. */
export class StuckError extends Error {}

export interface TrialSettings {
  /**
   * The askers that trials direct. They exclude the `companions`, which only fill the other permits
   * of a semaphore.
   */
  readonly names: readonly string[];
  readonly companions: readonly string[];
  readonly ttl: Millis;
  readonly signal: AbortSignal;
}

export class Aftermath {
  /** How long a waiter may have to wait while nobody holds the lock. */
  readonly patience: Millis;
  /** How long the servers may keep the lock of a contender that is gone. */
  readonly expiry: Millis;
  /** The lock has a lease or a session. */
  readonly expires: boolean;
  readonly overtime: Overtime;
  readonly #cast: Cast;
  readonly #names: readonly string[];
  readonly #companions: readonly string[];
  readonly #ttl: Millis;
  readonly #signal: AbortSignal;
  readonly #isKnownToRenew: boolean;
  readonly #isWatched: () => boolean;

  constructor(
    cast: Cast,
    { watch, overtime }: Pick<TrialsOptions, 'watch' | 'overtime'>,
    { names, companions, ttl, signal }: TrialSettings,
  ) {
    const { lock } = watch.run;
    this.expiry = lock.expiresOnServers ? nanosToMillis(lock.outlivesOwner) : ttl;
    this.expires = lock.expiresAfter !== undefined;
    this.patience = patienceAfter(this.expiry);
    this.overtime = overtime;
    this.#cast = cast;
    this.#names = names;
    this.#companions = companions;
    this.#ttl = ttl;
    this.#signal = signal;
    this.#isKnownToRenew = lock.renews;
    this.#isWatched = () => watch.run.entries.wereWatched && watch.run.hasLockInEntries;
  }

  /**
   * Whether a holder can keep the lock for longer than a lease. Either that was known before the
   * run, or a renewal has been seen in it.
   */
  get renews(): boolean {
    return this.#isKnownToRenew || this.#cast.count('renewals') > 0;
  }

  /**
   * Shortens a hold that is just beginning, so that it cannot outlast a lease that is not renewed.
   */
  safeHoldTime(wanted: Millis): Millis {
    return this.renews ? wanted : Math.min(wanted, this.#ttl / 2);
  }

  /**
   * Lets the contender take the lock, and stay inside.
   * @param atMost after this time it leaves by itself
   * @throws StuckError if it does not get the lock
   */
  async take(name: string, atMost?: Millis): Promise<void> {
    const cast = this.#cast;
    const askLimit = this.patience + START_LIMIT;
    if (!(await cast.until(() => cast.is(name, 'idle', 'asking', 'inside'), askLimit))) {
      throw new StuckError(`${name} did not ask for the lock again within ${duration(askLimit)}`);
    }
    await cast.ask(name, 'until-inside', atMost);
    await this.#awaitGrant(
      () => cast.is(name, 'inside'),
      () => name,
    );
  }

  /**
   * Waits for as long as a correct lock may need, and then well beyond that. No other contender is
   * let in meanwhile, since its release could wake a waiter that would otherwise sleep for ever.
   * @throws StuckError
   */
  async #awaitGrant(isGranted: () => boolean, waiters: () => string): Promise<void> {
    const comesWithin = (limit: Millis) => this.#cast.until(isGranted, limit);
    const { hasCome, waited } = await this.overtime.waitFor(comesWithin, this.patience);
    if (hasCome) return;
    throw new StuckError(`${waiters()} did not get the lock within ${duration(waited)}`);
  }

  /**
   * Brings all contenders to rest, with room in the lock for exactly one of them.
   * @throws StuckError
   */
  async reset(): Promise<void> {
    const cast = this.#cast;
    await Promise.all(this.#names.map((name) => cast.stopAsking(name)));
    await this.drain();
    await cast.until(() => this.#names.every((name) => cast.is(name, 'idle')), this.patience);
    await this.#fillOtherPermits();
  }

  /**
   * Lets the companions take their permits. A companion that does not renew gets a new lease, and
   * leaves before that ends.
   */
  async #fillOtherPermits(): Promise<void> {
    const cast = this.#cast;
    for (const name of this.#companions) {
      if (this.renews && cast.is(name, 'inside')) continue;
      await cast.leave(name);
      await cast.until(() => !cast.is(name, 'inside'), this.patience);
      await this.take(name, this.renews ? undefined : COMPANION_LEASE_SHARE * this.#ttl);
    }
  }

  /**
   * Lets holders leave, and waits until every contender that is already asking has had the lock.
   * @throws StuckError
   */
  async drain(): Promise<void> {
    const cast = this.#cast;
    await Promise.all(this.#names.map((name) => cast.leave(name)));
    const active = (): string[] =>
      this.#names.filter((name) => cast.wantsLock(name) || cast.is(name, 'inside'));
    // The limit applies to each contender in turn, since they get the lock one after the other.
    while (active().length > 0) {
      const activeCountBefore = active().length;
      // A program that has ended must start again, before it can ask.
      await cast.until(() => !active().some((name) => cast.is(name, 'busy')), START_LIMIT);
      await this.#awaitGrant(
        () => active().length < activeCountBefore,
        () => list(active()),
      );
    }
  }

  /**
   * Lets the rival and the victim use the lock in turn.
   * @throws StuckError if one of them does not get it
   */
  async run(trial: Trial): Promise<void> {
    const victim = victimOf(trial);
    // If the trial's rival is a sibling, another process takes the lock first, and the sibling
    // after it.
    const rival = trial.sibling ? RIVAL : rivalOf(trial);
    await this.drain();
    await this.#fillOtherPermits();
    // Meanwhile the victim is alive and idle, so whatever it has left behind is still there.
    for (const competitor of new Set([rival, trial.siblingFollows ? SIBLING : rivalOf(trial)])) {
      await this.take(competitor);
      await this.drain();
    }
    await this.take(victim);
    await this.#workLong(victim, rival, trial);
    await this.drain();
  }

  /**
   * The victim works while the rival asks. If the lock renews, the victim stays long enough for a
   * renewal. A trial of the learning run skips that wait, unless its phase is `holding`.
   *
   * Where the servers are watched, they show whether the victim keeps its lock. The rival then asks
   * only at the end, since its polling would make up a fifth of all queries.
   */
  async #workLong(victim: string, rival: string, { phase, fault, lasts }: Trial): Promise<void> {
    const cast = this.#cast;
    const renewalsBefore = cast.count('renewals', victim);
    const hasRenewed = (): boolean => cast.count('renewals', victim) > renewalsBefore;
    if (!this.#isWatched()) await cast.ask(rival);
    const isOver = (): boolean =>
      !cast.is(victim, 'inside') || (this.#ttl > SHORT_LEASE && hasRenewed());
    const isLearningOrWarmUp = (fault ?? lasts) === undefined;
    if (this.renews && (phase === 'holding' || !isLearningOrWarmUp)) {
      await cast.until(isOver, 1.2 * this.#ttl);
    }
    await cast.ask(rival);
    await pause(SEND_TIME, this.#signal);
  }
}
