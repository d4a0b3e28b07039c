/**
 * Most real bugs are state that a fault leaves behind. With everything healed, the aftermath lets
 * that state show.
 */

import { lockModelOf } from '../../../history/lock-model.ts';
import { pause } from '../../../model/deadline.ts';
import type { Begin } from '../../../model/event.ts';
import { duration, list } from '../../../model/phrases.ts';
import { type Millis, millis } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY, ROUND_TRIP } from '../../../model/tolerances.ts';
import { RIVAL, rivalOf, type Trial, victimOf } from '../../../model/trial.ts';
import type { Cast } from './cast.ts';

/** Longer than the duties let a waiter sleep beside a free lock. */
const LONGEST_SLEEP: Millis = millis(BACKOFF + BUSY_DELAY);
/** A program may be started again in this time, on a busy machine. */
export const START_LIMIT: Millis = 30_000;
/** Long enough for a rival's request to be on its way. */
export const SENT: Millis = millis(ROUND_TRIP);
/**
 * The last hold outlasts a lease up to this length. Of a longer lease, the first renewal is enough.
 */
const SHORT_LEASE: Millis = 1_500;

/** The share of an unrenewed lease for which a companion stays. */
const COMPANY = 0.7;

/** The lock did not let a trial go on. */
export class StuckError extends Error {}

export interface Setting {
  /** All askers but the companions. */
  readonly names: readonly string[];
  /** They hold all permits of a semaphore but one. */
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
  readonly #cast: Cast;
  readonly #names: readonly string[];
  readonly #companions: readonly string[];
  readonly #ttl: Millis;
  readonly #signal: AbortSignal;
  readonly #isKnownToRenew: boolean;

  constructor(cast: Cast, begin: Begin, { names, companions, ttl, signal }: Setting) {
    this.expiry = millis(lockModelOf(begin).outlivesOwner) || ttl;
    this.expires = (begin.ttl ?? begin.session ?? begin.askedTtl) !== undefined;
    this.patience = this.expiry + LONGEST_SLEEP;
    this.#cast = cast;
    this.#names = names;
    this.#companions = companions;
    this.#ttl = ttl;
    this.#signal = signal;
    this.#isKnownToRenew = begin.renewed === true;
  }

  /**
   * A holder can keep the lock for longer than a lease. A trial in the phase `holding` finds that
   * out.
   */
  get renews(): boolean {
    return this.#isKnownToRenew || this.#cast.count('renewals') > 0;
  }

  /** How long a holder can stay, if it has just entered. */
  stay(wanted: Millis): Millis {
    return this.renews ? wanted : Math.min(wanted, this.#ttl / 2);
  }

  /**
   * `atMost`: how long it stays by itself.
   * @throws StuckError
   */
  async take(name: string, atMost?: Millis): Promise<void> {
    const cast = this.#cast;
    if (
      !(await cast.until(
        () => cast.is(name, 'idle', 'asking', 'inside'),
        this.patience + START_LIMIT,
      ))
    ) {
      throw new StuckError(
        `${name} did not ask for the lock again within ${duration(this.patience + START_LIMIT)}`,
      );
    }
    await cast.ask(name, 'until-inside', atMost);
    if (!(await cast.until(() => cast.is(name, 'inside'), this.patience))) {
      throw new StuckError(`${name} did not get the lock within ${duration(this.patience)}`);
    }
  }

  /**
   * All askers fall idle, and the lock has room for one of them.
   * @throws StuckError
   */
  async reset(): Promise<void> {
    const cast = this.#cast;
    await Promise.all(this.#names.map((name) => cast.keep(name)));
    await this.drain();
    await cast.until(() => this.#names.every((name) => cast.is(name, 'idle')), this.patience);
    await this.#fill();
  }

  /** A companion that does not renew gets a new lease, and leaves before that ends. */
  async #fill(): Promise<void> {
    const cast = this.#cast;
    for (const name of this.#companions) {
      if (this.renews && cast.is(name, 'inside')) continue;
      await cast.leave(name);
      await cast.until(() => !cast.is(name, 'inside'), this.patience);
      await this.take(name, this.renews ? undefined : COMPANY * this.#ttl);
    }
  }

  /**
   * Holders leave, and no contender begins to ask: every waiter must get the lock.
   * @throws StuckError
   */
  async drain(): Promise<void> {
    const cast = this.#cast;
    await Promise.all(this.#names.map((name) => cast.leave(name)));
    const active = (): string[] =>
      this.#names.filter((name) => cast.wantsLock(name) || cast.is(name, 'inside'));
    while (active().length > 0) {
      const before = active().length;
      // A program that has ended must start again, before it can ask.
      await cast.until(() => !active().some((name) => cast.is(name, 'busy')), START_LIMIT);
      if (!(await cast.until(() => active().length < before, this.patience))) {
        throw new StuckError(
          `${list(active())} did not get the lock within ${duration(this.patience)}`,
        );
      }
    }
  }

  /** @throws StuckError */
  async run(trial: Trial): Promise<void> {
    const victim = victimOf(trial);
    const rival = trial.sibling ? RIVAL : rivalOf(trial);
    await this.drain();
    await this.#fill();
    // The victim stays alive and idle.
    for (const other of new Set([rival, rivalOf(trial)])) {
      await this.take(other);
      await this.drain();
    }
    await this.take(victim);
    await this.#workLong(victim, rival, trial);
    await this.drain();
  }

  /**
   * The victim works while the rival asks. It stays for a renewal, unless the trial has only played
   * another phase.
   */
  async #workLong(victim: string, rival: string, { phase, fault, lasts }: Trial): Promise<void> {
    const cast = this.#cast;
    const renewals = cast.count('renewals', victim);
    const hasRenewed = (): boolean => cast.count('renewals', victim) > renewals;
    await cast.ask(rival);
    const isOver = (): boolean =>
      !cast.is(victim, 'inside') || (this.#ttl > SHORT_LEASE && hasRenewed());
    if (this.renews && (phase === 'holding' || (fault ?? lasts) !== undefined)) {
      await cast.until(isOver, 1.2 * this.#ttl);
    }
    await pause(SENT, this.#signal);
  }
}
