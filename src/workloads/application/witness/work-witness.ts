/**
 * Turns an application's calls to the work address into holds. For example, `GET $WORK_URL/order-7`
 * means "I am working on order-7". The hold lasts until the test answers, or the caller hangs up.
 *
 * The test thus decides how long the work takes, and whether it fails. It also acts as a resource
 * that checks fencing tokens: it rejects a call if it has seen a higher token for that key.
 */

import type { FailWork } from '../../../faults/fault.ts';
import { USUAL_WORK } from '../../../model/application.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import type { Clock, Millis } from '../../../model/time.ts';
import { safeguardsOf } from '../../../testbed/work-address/call-headers.ts';
import { type KeyOfCall, keyReaderOf } from '../../../testbed/work-address/call-route.ts';
import type { Call, WorkAddresses } from '../../../testbed/work-address/work-addresses.ts';
import type { ServiceHold, ServiceHolds } from './service-holds.ts';

export interface WorkWitnessOptions {
  readonly addresses: WorkAddresses;
  readonly options: ServiceOptions;
  readonly holds: ServiceHolds;
  readonly clock: Clock;
  /** Called when a hold has begun or ended. */
  readonly onChange: () => void;
}

/**
 * The unanswered calls of one hold, with the timer that will answer them, and its fencing token.
 */
interface Work {
  readonly calls: Set<Call>;
  timer: NodeJS.Timeout;
  readonly token: bigint | undefined;
}

const errorBody = (error: string): string => JSON.stringify({ error });

export class WorkWitness implements Disposable {
  readonly #options: WorkWitnessOptions;
  readonly #keyOf: KeyOfCall;
  readonly #answer: string;
  readonly #work = new Map<ServiceHold, Work>();
  /** The highest fencing token that each key has had. */
  readonly #highestTokens = new Map<string, bigint>();
  /**
   * A failure is aimed at this hold, if it is still open, rather than at the instance's latest one.
   */
  #lastKept: ServiceHold | undefined;
  /** The calls of this instance for this key fail. */
  #failing:
    | { readonly instance: string; readonly key: string; readonly how: 'status' | 'reset' }
    | undefined;

  constructor(options: WorkWitnessOptions) {
    this.#options = options;
    this.#keyOf = keyReaderOf(options.options);
    this.#answer = options.options.callAnswer ?? '{}';
    options.addresses.onCall = (call) => this.#called(call);
  }

  #called(call: Call): void {
    const { holds, options, clock, onChange } = this.#options;
    const key = this.#keyOf(call);
    // The user's `--call` is a pattern for the calls that count as work. Other calls have no key.
    if (key === undefined) {
      call.answer(this.#answer);
      return;
    }
    const safeguards = safeguardsOf(call);
    // A string describes a header that cannot be read, such as a wrong Fencing-Token. The first
    // such mistake is reported to the user.
    if (typeof safeguards === 'string') {
      this.#options.addresses.wrongHeader ??= safeguards;
      call.answer(errorBody(safeguards), 400);
      return;
    }
    const token = safeguards.fencing === undefined ? undefined : BigInt(safeguards.fencing);
    if (token !== undefined && !this.#isStale(key, token)) this.#highestTokens.set(key, token);
    // Another instance has taken this work over, which ends the failure.
    if (this.#failing?.key === key && this.#failing.instance !== call.instance)
      this.#failing = undefined;
    // With `--call`, one holder may make several calls at once, and they share a hold. Otherwise
    // each call is a hold of its own.
    const sharedHold =
      options.call === undefined
        ? undefined
        : holds.of(call.instance).find((open) => open.key === key);
    // A call does not say which thread has made it.
    const thread = undefined;
    const hold = sharedHold ?? holds.enter(call.instance, key, thread, clock.now(), safeguards);
    const work = this.#work.getOrInsertComputed(hold, () => ({
      token,
      calls: new Set(),
      timer: setTimeout(() => this.finish(hold), USUAL_WORK),
    }));
    work.calls.add(call);
    call.onHangUp(() => {
      const wasUnanswered = work.calls.delete(call);
      if (!wasUnanswered || work.calls.size > 0) return;
      // The caller has given up its last call. We cannot tell when exactly it stopped working.
      this.#forget(hold);
      holds.abandon(hold);
      onChange();
    });
    onChange();
  }

  #isStale(key: string, token: bigint | undefined): boolean {
    return token !== undefined && token < (this.#highestTokens.get(key) ?? token);
  }

  /**
   * Makes the instance's present work fail. With `status` or `reset`, its later calls for that key
   * fail too, until the result is disposed of. Returns undefined if the instance is not working.
   */
  readonly fail: FailWork = (instance, how) => {
    const open = this.#options.holds.of(instance);
    const hold = open.find((candidate) => candidate === this.#lastKept) ?? open.at(-1);
    if (!hold) return undefined;
    if (how === 'lost-answer' || how === 'no-answer') {
      this.#finishUnanswered(hold, how);
      return { [Symbol.dispose]() {} };
    }
    const failing = { instance, key: hold.key, how };
    this.#failing = failing;
    this.finish(hold);
    return {
      [Symbol.dispose]: () => {
        if (this.#failing === failing) this.#failing = undefined;
      },
    };
  };

  /** Cancels the automatic answer, so that the hold lasts until `finish` is called. */
  keep(hold: ServiceHold): void {
    this.#lastKept = hold;
    clearTimeout(this.#work.get(hold)?.timer);
  }

  /** Puts the automatic answer off until this time has passed. */
  prolong(hold: ServiceHold, time: Millis): void {
    const work = this.#work.get(hold);
    if (!work) return;
    clearTimeout(work.timer);
    work.timer = setTimeout(() => this.finish(hold), time);
  }

  /**
   * Ends the hold, and answers its calls. The `exit` is written first, so that it is never recorded
   * later than the release.
   */
  finish(hold: ServiceHold): void {
    const { holds, clock, onChange } = this.#options;
    const failure =
      this.#failing?.instance === hold.instance && this.#failing.key === hold.key
        ? this.#failing.how
        : undefined;
    const isFenced = this.#isStale(hold.key, this.#work.get(hold)?.token);
    const calls = this.#forget(hold);
    if (calls.length === 0) return;
    const rejection = isFenced ? 'fenced' : undefined;
    holds.exit(hold, clock.now(), failure ? 'failed' : rejection);
    for (const call of calls) {
      if (failure === 'reset') call.reset();
      else if (failure) call.answer(errorBody('the test has made this work fail'), 500);
      else if (isFenced) call.answer(errorBody('a higher Fencing-Token has been seen'), 409);
      else call.answer(this.#answer);
    }
    onChange();
  }

  /**
   * Ends the hold as done, but does not tell the caller: `lost-answer` resets its connections, and
   * `no-answer` leaves them open.
   */
  #finishUnanswered(hold: ServiceHold, how: 'lost-answer' | 'no-answer'): void {
    const { holds, clock, onChange } = this.#options;
    const isFenced = this.#isStale(hold.key, this.#work.get(hold)?.token);
    const calls = this.#forget(hold);
    if (isFenced) holds.exit(hold, clock.now(), 'fenced');
    else holds.exitUnanswered(hold, clock.now());
    if (how === 'lost-answer') {
      for (const call of calls) call.reset();
    }
    onChange();
  }

  /** Stops tracking the hold, and returns its unanswered calls. */
  #forget(hold: ServiceHold): Call[] {
    const work = this.#work.get(hold);
    this.#work.delete(hold);
    clearTimeout(work?.timer);
    const calls = [...(work?.calls ?? [])];
    work?.calls.clear();
    return calls;
  }

  /** Later calls get no answer, since an answer would let work go on that no history records. */
  [Symbol.dispose](): void {
    this.#options.addresses.onCall = () => {};
    for (const hold of [...this.#work.keys()]) this.#forget(hold);
  }
}
