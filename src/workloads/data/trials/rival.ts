/**
 * Follows the rival of a trial. If something keeps it out, it can try again until it gets past the
 * barrier, for example because the lock has expired. Its progress is measured by comparing the
 * signatures of its queries with the signatures of a usual call.
 */

import { doesWorkOf, hasSucceeded, missingFrom } from '../../../history/call-queries.ts';
import type { CallProfile, RaceLine } from '../../../model/data.ts';
import { pause } from '../../../model/deadline.ts';
import { TooLateError } from '../../../model/errors.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { type AppCall, CALL_LIMIT } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { compareWithUsual, type Obstacle, obstacleOf } from './call-progress.ts';

/**
 * A trial is planned so that the lease ends at least this long before the rival's `patience` does.
 */
const LAST_CHANCE: Millis = 1_000;
/** Each look at a call compares all its queries, and may ask the database. */
const LOOK_INTERVAL: Millis = 30;
/** How long to wait beyond the patience for a rival that sleeps between its attempts. */
const BACK_OFF_LIMIT: Millis = 30_000;
/**
 * The pause between two calls is the time spent so far, divided by this, but at least the minimum.
 */
const RETRY_PAUSE_DIVISOR = 12;
const MIN_RETRY_PAUSE: Millis = 250;

type RivalFacts = Pick<RaceLine, 'barrier' | 'keptOut' | 'foundDone' | 'enteredAfter'>;

export class Rival {
  facts: RivalFacts = {};
  readonly #bed: DataBed;
  readonly #profile: CallProfile;
  /** The signatures of the writes that the held call had made for good before the rival came. */
  readonly #writesOfHeldCall: readonly string[];
  /** How many queries of a usual call the first try made before it was kept out. */
  #progressOfFirstTry = 0;

  constructor(bed: DataBed, profile: CallProfile, writesOfHeldCall: readonly string[]) {
    this.#bed = bed;
    this.#profile = profile;
    this.#writesOfHeldCall = writesOfHeldCall;
  }

  /**
   * Whether the call has made the usual writes. It may skip what the held call has done already,
   * such as noting when a token was last used. If a usual second call changes data too (`repeats`),
   * it may make the writes of that one instead.
   */
  #hasDoneWork(call: AppCall): boolean {
    const { first, second, repeats } = this.#profile;
    const signatures = call.signatures();
    return (
      call.isOver() &&
      (doesWorkOf(first, [...signatures, ...this.#writesOfHeldCall]) ||
        (repeats && doesWorkOf(second, signatures)))
    );
  }

  /**
   * Where a call that is over has given up: at a query that did not succeed, or else at its last.
   */
  #refusalOf(call: AppCall): Obstacle {
    const { usual, unusual } = compareWithUsual(call.queries(), this.#profile);
    const refused = unusual.findLast((query) => !hasSucceeded(query));
    return { how: 'refused', node: (refused ?? unusual.at(-1) ?? usual.at(-1))?.node };
  }

  /**
   * Resolves when the call is over or is kept out. A first try that has not done its work sets
   * `facts`.
   * @throws TooLateError
   */
  async await(call: AppCall, isFirstTry: boolean): Promise<void> {
    let obstacle: Obstacle | undefined;
    const hasStopped = async (): Promise<boolean> => {
      obstacle = call.isOver() ? undefined : await obstacleOf(this.#bed, call, this.#profile);
      return call.isOver() || obstacle !== undefined;
    };
    if (!(await this.#bed.until(hasStopped, CALL_LIMIT, LOOK_INTERVAL))) {
      throw new TooLateError(
        `the request to ${call.instance} did not end within ${duration(CALL_LIMIT)}`,
      );
    }
    if (!isFirstTry || this.#hasDoneWork(call)) return;
    const { how, node } = obstacle ?? this.#refusalOf(call);
    const foundDone =
      call.isOver() && missingFrom(this.#profile.second, call.signatures()).length === 0;
    this.#progressOfFirstTry = compareWithUsual(call.queries(), this.#profile).usual.length;
    this.facts = {
      keptOut: how,
      ...(node !== undefined && { barrier: node }),
      ...(foundDone && { foundDone }),
    };
  }

  /**
   * Whether the call is still kept out after `leaseEnd`. A rival may sleep through that moment, so
   * its last query must have been answered later, or still be waiting inside a server.
   */
  async #hasHadItsChance(call: AppCall, leaseEnd: Nanos): Promise<boolean> {
    const hasAskedSince = (call.queries().at(-1)?.reply?.at ?? leaseEnd) >= leaseEnd;
    return hasAskedSince && (await obstacleOf(this.#bed, call, this.#profile)) !== undefined;
  }

  /**
   * Repeats the call of a rival that was kept out. Resolves when it has got in, or after
   * `patience`.
   */
  async keepTrying(
    firstTry: AppCall,
    patience: Millis,
    callAgain: () => Promise<AppCall>,
  ): Promise<void> {
    const bed = this.#bed;
    const began = bed.now;
    const timeLeft = (): Millis => patience - bed.since(began);
    const leaseEnd = began + millisToNanos(patience - LAST_CHANCE);
    for (let call = firstTry; this.facts.keptOut !== undefined; call = await callAgain()) {
      await bed.until(call.isOver, timeLeft());
      await bed.until(
        async () => call.isOver() || (await this.#hasHadItsChance(call, leaseEnd)),
        BACK_OFF_LIMIT,
        LOOK_INTERVAL,
      );
      // The first usual query beyond those of the first try shows that the rival has got in.
      const queryPastBarrier = compareWithUsual(call.queries(), this.#profile).usual[
        this.#progressOfFirstTry
      ];
      const enteredAt =
        queryPastBarrier?.reply?.at ?? (this.#hasDoneWork(call) ? bed.now : undefined);
      if (enteredAt !== undefined) {
        // The spread comes last, so that `enteredAfter` stays if an earlier try has got in.
        this.facts = {
          enteredAfter: Math.ceil(nanosToMillis(Math.max(0, enteredAt - began))),
          ...this.facts,
        };
      }
      // A rival that has got in may find the work done, and write nothing. It needs another call
      // only if a query of this one gave an error.
      const hasGotThrough = queryPastBarrier && call.queries().every(({ reply }) => !reply?.error);
      if (this.#hasDoneWork(call) || hasGotThrough || timeLeft() <= 0) return;
      await pause(
        Math.min(timeLeft(), Math.max(MIN_RETRY_PAUSE, bed.since(began) / RETRY_PAUSE_DIVISOR)),
        bed.signal,
      );
    }
  }
}
