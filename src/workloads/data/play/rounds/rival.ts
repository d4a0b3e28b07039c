/**
 * Follows the rival of a trial. If something keeps it out, it can try again until it gets past the
 * barrier, for example because the lock has expired.
 */

import { doneAt } from '../../../../history/call-effects.ts';
import { doesWorkOf, hasSucceeded, missingFrom } from '../../../../history/call-queries.ts';
import { pause } from '../../../../model/deadline.ts';
import { TooLateError } from '../../../../model/errors.ts';
import { duration } from '../../../../model/phrases.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { type AppCall, CALL_LIMIT } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { Barrier } from './barrier.ts';
import { compareWithUsual, LOOK_INTERVAL, type Obstacle, obstacleOf } from './call-progress.ts';

/**
 * A trial is planned so that the lease ends at least this long before the rival's `patience` does.
 */
const LAST_CHANCE: Millis = 1_000;
/**
 * How long to wait beyond the patience for a rival that sleeps between its attempts, or has yet to
 * find the new primary.
 */
const BACK_OFF_LIMIT: Millis = 30_000;
/**
 * The pause between two calls is the time spent so far, divided by this, but at least the minimum.
 */
const RETRY_PAUSE_DIVISOR = 12;
const MIN_RETRY_PAUSE: Millis = 250;

/** A rival that has got in this often without writing is taken to be refused by the data itself. */
const MOST_ENTRIES = 3;

type RivalFacts = Pick<RaceLine, 'barrier' | 'keptOut' | 'foundDone' | 'enteredAfter'>;

interface RivalOptions {
  /** The signatures of the writes that the held call had made for good before the rival came. */
  readonly writesOfHeldCall: readonly string[];
  readonly isHeldUnderLock: boolean;
  /** Whether the test now holds back a query of the rival too. */
  readonly isCaught: () => boolean;
}

export class Rival {
  facts: RivalFacts = {};
  /**
   * The rival has neither reached the data, nor been refused by a working server after the lease.
   * The trial then cannot show whether the lock has held, so it must not count as a pass.
   */
  hasMissedItsChance = false;
  readonly #bed: DataBed;
  readonly #profile: CallProfile;
  readonly #options: RivalOptions;
  /** Undefined unless the first try was kept out. */
  #barrier: Barrier | undefined;

  constructor(bed: DataBed, profile: CallProfile, options: RivalOptions) {
    this.#bed = bed;
    this.#profile = profile;
    this.#options = options;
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
      (doesWorkOf(first, [...signatures, ...this.#options.writesOfHeldCall]) ||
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
    const { isCaught, isHeldUnderLock } = this.#options;
    let obstacle: Obstacle | undefined;
    const hasStopped = async (): Promise<boolean> => {
      if (isCaught()) return true;
      obstacle = call.isOver() ? undefined : await obstacleOf(this.#bed, call, this.#profile);
      return call.isOver() || obstacle !== undefined;
    };
    if (!(await this.#bed.news.until(hasStopped, CALL_LIMIT, LOOK_INTERVAL))) {
      throw new TooLateError(
        `the request to ${call.instance} did not end within ${duration(CALL_LIMIT)}`,
      );
    }
    if (!isFirstTry || isCaught() || this.#hasDoneWork(call)) return;
    const { how, node } = obstacle ?? this.#refusalOf(call);
    const foundDone =
      call.isOver() && missingFrom(this.#profile.second, call.signatures()).length === 0;
    this.#barrier = new Barrier(call.queries(), this.#profile, isHeldUnderLock);
    this.facts = {
      keptOut: how,
      ...(node !== undefined && { barrier: node }),
      ...(foundDone && { foundDone }),
    };
  }

  /**
   * Whether the call has asked to be let in after `leaseEnd`. A rival may sleep through that moment,
   * or lack a server. So an attempt must have been answered later, or still wait inside a server.
   * A watch on etcd or ZooKeeper waits there too, since it reports any end of the lock. A
   * subscription of Redis does not, since nobody announces an expiry.
   */
  #hasAskedSince(call: AppCall, barrier: Barrier, leaseEnd: Nanos): boolean {
    return barrier.attemptsAmong(call.queries()).some((attempt) => {
      const { reply, listens, traits } = attempt;
      const isWatch = listens && traits.isOnPaths && hasSucceeded(attempt);
      if (!reply || isWatch) return !call.isOver() && !this.#bed.isConnectionClosed(attempt);
      return reply.at >= leaseEnd && !reply.error && !listens;
    });
  }

  /** Whether this try has got in. It notes the time of the first that has. */
  #noteEntry(call: AppCall, barrier: Barrier, began: Nanos): boolean {
    const [first] = barrier.queriesBeyond(call.queries());
    if (!first && !this.#hasDoneWork(call)) return false;
    const enteredAt = first ? doneAt(first) : this.#bed.now;
    const enteredAfter = Math.ceil(nanosToMillis(Math.max(0, enteredAt - began)));
    this.facts = { enteredAfter, ...this.facts };
    return true;
  }

  /**
   * Whether a try that got in has failed or was refused before its last write. A fresh request may
   * do better, as when a library counts the lease from the first attempt, and so grants it expired.
   */
  #hasTurnedBack(call: AppCall, barrier: Barrier): boolean {
    const queries = call.queries();
    if (!call.isOver() || this.#hasDoneWork(call) || barrier.hasLastWrite(queries)) return false;
    return (
      call.returned()?.reply.outcome !== 'accepted' || queries.some(({ reply }) => reply?.error)
    );
  }

  /**
   * Repeats the call of a rival that was kept out. Resolves when it has got in, or is still refused
   * after `patience`.
   */
  async keepTrying(
    firstTry: AppCall,
    patience: Millis,
    callAgain: () => Promise<AppCall>,
  ): Promise<void> {
    const bed = this.#bed;
    const barrier = this.#barrier;
    if (!barrier) return;
    const began = bed.now;
    let patientFrom = began;
    const timeLeft = (): Millis => patience - bed.since(patientFrom);
    const hasHadItsChance = (call: AppCall): boolean =>
      timeLeft() <= 0 &&
      this.#hasAskedSince(call, barrier, patientFrom + millisToNanos(patience - LAST_CHANCE));
    const hasStopped = async (call: AppCall): Promise<boolean> => {
      if (call.isOver() || this.#options.isCaught()) return true;
      const isInside = barrier.queriesBeyond(call.queries()).length > 0;
      if (!isInside && !hasHadItsChance(call)) return false;
      const obstacle = await obstacleOf(bed, call, this.#profile);
      return timeLeft() > 0 ? obstacle?.how === 'blocked' : obstacle !== undefined;
    };
    let entries = 0;
    const needsAnotherTry = (call: AppCall): boolean => {
      if (this.#noteEntry(call, barrier, began)) {
        entries += 1;
        // A try that turns back may leave its own lock behind, which the next one must outlast.
        patientFrom = bed.now;
        return entries < MOST_ENTRIES && this.#hasTurnedBack(call, barrier);
      }
      if (hasHadItsChance(call)) return false;
      if (call.isOver() && timeLeft() + BACK_OFF_LIMIT > 0) return true;
      // The waiter of a lock that the proxy cannot read may rightly be silent.
      this.hasMissedItsChance = call.isOver() || barrier.isVisible;
      return false;
    };
    for (let call = firstTry; ; call = await callAgain()) {
      await bed.news.until(() => hasStopped(call), timeLeft() + BACK_OFF_LIMIT, LOOK_INTERVAL);
      if (!needsAnotherTry(call)) return;
      const backOff = Math.min(timeLeft(), bed.since(began) / RETRY_PAUSE_DIVISOR);
      await pause(Math.max(MIN_RETRY_PAUSE, backOff), bed.signal);
    }
  }
}
