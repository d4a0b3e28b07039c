/**
 * The *rival* in a trial of the data. While the test holds back one request of an instance's call,
 * the rival makes the same call in another instance. Something may keep it out, such as a Redis
 * lock or a locked row. The server at which that happens is the *barrier*. The rival can then try
 * again, until it gets past the barrier, for example because the lock has expired.
 *
 * Its progress is measured by comparing its requests with those of a usual call. The *profile*
 * lists those: `first` for a call on fresh data, and `second` for the call after it. Requests are
 * compared by *signature*, which is their text without values, and their kind of reply.
 */

import { doesWorkOf, hasSucceeded, missingFrom, signatureOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { CallProfile, RaceLine } from '../../model/data.ts';
import { pause } from '../../model/deadline.ts';
import { TooLateError } from '../../model/errors.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../model/time.ts';
import { type AppCall, CALL_LIMIT } from './calls.ts';
import type { DataBed } from './data-bed.ts';

/**
 * A rival that has been refused or blocked for this long is kept out. It is well within any lease.
 */
const STALL: Millis = 300;
/**
 * A rival that has not been refused counts as kept out only after this much silence. It may be
 * computing, or waiting for something that the test's proxy does not see.
 */
const SILENCE: Millis = 3_000;
/**
 * The `patience` of `keepTrying` is planned so that the lease ends at least this long before it
 * does.
 */
const LAST_CHANCE: Millis = 1_000;
/** How long to wait beyond the patience for a rival that sleeps between its attempts. */
const BACK_OFF_LIMIT: Millis = 30_000;
/**
 * The pause between two calls is the time spent so far, divided by this, but at least the minimum.
 */
const RETRY_PAUSE_DIVISOR = 12;
const MIN_RETRY_PAUSE: Millis = 250;

/**
 * - `barrier` is absent if nothing kept the rival out.
 * - `foundDone`: its first try looked like an ordinary second call, which finds the work done.
 * - `enteredAfter`: how long it had to keep trying until it got past the barrier.
 */
type RivalFacts = Pick<RaceLine, 'barrier' | 'foundDone' | 'enteredAfter'>;

export class Rival {
  facts: RivalFacts = {};
  readonly calls: AppCall[] = [];
  readonly #bed: DataBed;
  readonly #profile: CallProfile;
  readonly #begin: () => Promise<AppCall>;
  /** How many requests of a usual call the first try made before it was kept out. */
  #firstProgress = 0;

  constructor(bed: DataBed, profile: CallProfile, begin: () => Promise<AppCall>) {
    this.#bed = bed;
    this.#profile = profile;
    this.#begin = begin;
  }

  /** Splits the requests of a call into those that a usual call has too, and the others. */
  #classify(call: AppCall): { usual: Exchange[]; unusual: Exchange[] } {
    const unmatched = [...this.#profile.first];
    const requests = call.requests();
    const usual: Exchange[] = [];
    for (const request of requests) {
      const index = unmatched.indexOf(signatureOf(request));
      if (index === -1) continue;
      unmatched.splice(index, 1);
      usual.push(request);
    }
    return { usual, unusual: requests.filter((request) => !usual.includes(request)) };
  }

  /** Whether the call has stopped making progress. Time before `began` does not count. */
  #isStalled(call: AppCall, began: Nanos): boolean {
    const { usual, unusual } = this.#classify(call);
    const last = usual.at(-1);
    // What it has sent since its last usual request. `line` is the position in the run's history.
    const detour = unusual.filter(({ line }) => line > (last?.line ?? 0));
    // A rival that is kept out has a request that fails or blocks, subscribes to a change
    // (`listens`), or polls. An instance's very first call also has unusual requests, but each
    // succeeds and comes once.
    const refusal = detour.find(
      (one) =>
        !hasSucceeded(one) ||
        one.listens ||
        detour.some((other) => other !== one && other.shape === one.shape),
    );
    const since = (at = 0): Millis => this.#bed.since(Math.max(began, at));
    return refusal ? since(refusal.at) > STALL : since(last?.at) > SILENCE + 3 * this.#profile.gap;
  }

  /**
   * Whether the call has made the usual writes. If a second call changes data too (`repeats`), its
   * writes also count.
   */
  #hasDoneWork(call: AppCall): boolean {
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
   * Makes the first call, and resolves when that is over or has stalled. Sets `facts` if the rival
   * was kept out.
   * @throws TooLateError if it has not even begun
   */
  async tryOnce(): Promise<void> {
    const call = await this.#call();
    const began = this.#bed.now;
    await this.#bed.until(
      () => call.isOver() || (call.requests().length > 0 && this.#isStalled(call, began)),
      CALL_LIMIT,
    );
    if (this.#hasDoneWork(call)) return;
    const { usual, unusual } = this.#classify(call);
    // The best sign of the barrier is a request that did not succeed, and next the place where the
    // call stopped.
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
   * Whether the call is still kept out after the lease has ended, which it has by the time `since`.
   * A rival may sleep through that moment. So its last request must have been answered after
   * `since`, or still be waiting inside a server.
   */
  #hasHadItsChance(call: AppCall, since: Nanos): boolean {
    const last = call.requests().at(-1);
    if (last === undefined) return false;
    const hasAskedSince = (last.reply?.at ?? since) >= since;
    return hasAskedSince && this.#isStalled(call, 0);
  }

  /**
   * Repeats the call of a rival that was kept out. Resolves when it has got in, or after
   * `patience`.
   */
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
        () =>
          call.isOver() ||
          this.#hasHadItsChance(call, began + millisToNanos(patience - LAST_CHANCE)),
        BACK_OFF_LIMIT,
      );
      // The first usual request beyond those of the first try shows that the rival has got in.
      const entry = this.#classify(call).usual[this.#firstProgress];
      const enteredAt = entry?.reply?.at ?? (this.#hasDoneWork(call) ? bed.now : undefined);
      if (enteredAt !== undefined) {
        // The spread comes last, so that the time of an earlier entry stays.
        this.facts = {
          enteredAfter: Math.ceil(nanosToMillis(Math.max(0, enteredAt - began))),
          ...this.facts,
        };
      }
      // A rival that has got in may find the work done, and write nothing. It needs another call
      // only if a request of this one gave an error.
      if (
        this.#hasDoneWork(call) ||
        (entry && call.requests().every(({ reply }) => !reply?.error)) ||
        left() <= 0
      ) {
        return;
      }
      await pause(
        Math.min(left(), Math.max(MIN_RETRY_PAUSE, bed.since(began) / RETRY_PAUSE_DIVISOR)),
        bed.signal,
      );
    }
  }
}
