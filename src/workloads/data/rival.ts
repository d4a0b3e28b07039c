/**
 * The *rival* in a trial of the data. While the test holds back one request of an instance's call,
 * the rival makes the same call in another instance. Something may keep it out, such as a Redis
 * lock or a locked row. The server at which that happens is the *barrier*. The rival can then try
 * again, until it gets past the barrier, for example because the lock has expired.
 *
 * Its progress is measured by comparing its requests with those of a usual call, from the profile.
 */

import { doesWorkOf, hasSucceeded, missingFrom, signatureOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { CallProfile, RaceLine } from '../../model/data.ts';
import { pause } from '../../model/deadline.ts';
import { TooLateError } from '../../model/errors.ts';
import { type Millis, millis, type Nanos, nanos } from '../../model/time.ts';
import { type AppCall, CALL_LIMIT } from './calls.ts';
import type { DataBed } from './data-bed.ts';

/**
 * A rival that has been refused or blocked for this long is kept out. It is well within any lease.
 */
const STALL: Millis = 300;
/**
 * A rival without such a sign may be computing, or waiting for something that the tap does not see.
 */
const SILENCE: Millis = 3_000;
/** The lease is over at least this long before the patience is. */
const LAST_CHANCE: Millis = 1_000;
const BACK_OFF_LIMIT: Millis = 30_000;
const LEAST_RETRY = 250;
const MOST_RETRIES = 12;

type RivalFacts = Pick<RaceLine, 'barrier' | 'foundDone' | 'enteredAfter'>;

export class Rival {
  facts: RivalFacts = {};
  readonly calls: AppCall[] = [];
  readonly #bed: DataBed;
  readonly #profile: CallProfile;
  readonly #begin: () => Promise<AppCall>;
  /** How many steps of a usual call its first try has made. */
  #firstProgress = 0;

  constructor(bed: DataBed, profile: CallProfile, begin: () => Promise<AppCall>) {
    this.#bed = bed;
    this.#profile = profile;
    this.#begin = begin;
  }

  /** The requests of a call that a usual call has too, and the others. */
  #sort(call: AppCall): { usual: Exchange[]; unusual: Exchange[] } {
    const left = [...this.#profile.first];
    const requests = call.requests();
    const usual = requests.filter(
      (request) =>
        left.includes(signatureOf(request)) && left.splice(left.indexOf(signatureOf(request)), 1),
    );
    return { usual, unusual: requests.filter((request) => !usual.includes(request)) };
  }

  #isStalled(call: AppCall, began: Nanos): boolean {
    const { usual, unusual } = this.#sort(call);
    const last = usual.at(-1);
    const detour = unusual.filter(({ line }) => line > (last?.line ?? 0));
    // A first call sends requests of its own, but they succeed, and each comes once.
    const refusal = detour.find(
      (one) =>
        !hasSucceeded(one) ||
        one.listens ||
        detour.some((other) => other !== one && other.shape === one.shape),
    );
    const since = (at = 0): Millis => this.#bed.since(Math.max(began, at));
    return refusal ? since(refusal.at) > STALL : since(last?.at) > SILENCE + 3 * this.#profile.gap;
  }

  #hasPassed(call: AppCall): boolean {
    const { first, second, repeats } = this.#profile;
    return (
      call.isOver() &&
      (doesWorkOf(first, call.signatures()) || (repeats && doesWorkOf(second, call.signatures())))
    );
  }

  async #call(): Promise<AppCall> {
    const call = await this.#begin();
    this.calls.push(call);
    return call;
  }

  /**
   * Resolves when its call is over, or makes no progress.
   * @throws TooLateError if it has not even begun
   */
  async tryOnce(): Promise<void> {
    const call = await this.#call();
    const began = this.#bed.now;
    await this.#bed.until(
      () => call.isOver() || (call.requests().length > 0 && this.#isStalled(call, began)),
      CALL_LIMIT,
    );
    if (this.#hasPassed(call)) return;
    const { usual, unusual } = this.#sort(call);
    const barrier = (
      unusual.findLast((one) => !hasSucceeded(one)) ??
      unusual.at(-1) ??
      usual.at(-1)
    )?.node;
    if (barrier === undefined) {
      throw new TooLateError(
        `the call of ${call.copy} sent no request (${call.returned()?.outcome ?? 'it did not end'})`,
      );
    }
    const foundDone =
      call.isOver() && missingFrom(this.#profile.second, call.signatures()).length === 0;
    this.#firstProgress = usual.length;
    this.facts = { barrier, ...(foundDone && { foundDone }) };
  }

  /**
   * A rival may sleep through the end of the lease. It must have asked since then, or be waiting
   * inside a server.
   */
  #hasHadItsChance(call: AppCall, since: Nanos): boolean {
    const last = call.requests().at(-1);
    return last !== undefined && (last.reply?.at ?? since) >= since && this.#isStalled(call, 0);
  }

  /** Resolves when it has done the work, or after `patience`. */
  async keepTrying(patience: Millis): Promise<void> {
    const bed = this.#bed;
    const began = this.#bed.now;
    const left = (): Millis => patience - bed.since(began);
    for (
      let call = this.calls.at(-1);
      call && this.facts.barrier !== undefined;
      call = await this.#call()
    ) {
      await bed.until(call.isOver, left());
      await bed.until(
        () => call.isOver() || this.#hasHadItsChance(call, began + nanos(patience - LAST_CHANCE)),
        BACK_OFF_LIMIT,
      );
      const entry = this.#sort(call).usual[this.#firstProgress];
      const enteredAt = entry?.reply?.at ?? (this.#hasPassed(call) ? bed.now : undefined);
      if (enteredAt !== undefined) {
        this.facts = {
          enteredAfter: Math.ceil(millis(Math.max(0, enteredAt - began))),
          ...this.facts,
        };
      }
      // A rival that has got in may find the work done.
      if (
        this.#hasPassed(call) ||
        (entry && call.requests().every(({ reply }) => !reply?.error)) ||
        left() <= 0
      ) {
        return;
      }
      await pause(
        Math.min(left(), Math.max(LEAST_RETRY, bed.since(began) / MOST_RETRIES)),
        bed.signal,
      );
    }
  }
}
