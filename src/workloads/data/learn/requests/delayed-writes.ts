/**
 * Measures how long the last writes of a call can take to come. A worker may collect its rows in
 * memory, and store them every five seconds. The first call then shows a delay of anything up to
 * those five seconds, and a later call that waits only that long would often miss the rows.
 *
 * So the third call begins as soon as the second has made those writes. If a timer makes them, that
 * call has to wait for a whole period. If the job itself takes the time, nothing changes.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { missingFrom, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import {
  type AppCall,
  callOn,
  type FinishedCall,
  QUIET,
  quietTimeOf,
  type Rhythm,
} from '../../service/calls/calls.ts';
import { IDLE_WATCH, longestGap, PROMPT_WORK_LIMIT } from './learn-rhythm.ts';
import type { Learning } from './learning.ts';

const shapesOf = (queries: readonly Exchange[]): string[] => [
  ...new Set(queries.map(({ shape }) => shape)),
];

/** The other queries do not count, since those of a rare background job would hide a wait. */
const longestWaitIn = (queries: readonly Exchange[], returnedAt: Nanos): Millis => {
  const moments = lastingWrites(queries)
    .filter((write) => usesRows(write) && write.at > returnedAt)
    .map(({ at }) => at);
  return longestGap([returnedAt, ...moments]);
};

/** Only rows count, since the keys that change so late mostly belong to a queue's own timers. */
const delayedWritesOf = ({ returnedAt, queries }: FinishedCall): Exchange[] =>
  lastingWrites(queries).filter(
    (write) => usesRows(write) && nanosToMillis(write.at - returnedAt) > PROMPT_WORK_LIMIT,
  );

export class DelayedWrites {
  /** The longest pause that the work of a call is known to make, before the second call. */
  readonly delay: Millis;
  readonly #learning: Learning;
  readonly #index: number;
  /** As the first call has shown it. */
  readonly #rhythm: Rhythm;
  /** None once a call has done without them. */
  #shapes: string[];
  #longestGap: Millis;

  /** @param index the position of the request, whose rhythm is known from its `first` call */
  constructor(learning: Learning, index: number, first: FinishedCall) {
    this.#learning = learning;
    this.#index = index;
    this.#rhythm = learning.calls.rhythms[index] as Rhythm;
    const { gap, isAsync } = this.#rhythm;
    this.#longestGap = gap;
    this.#shapes = isAsync ? shapesOf(delayedWritesOf(first)) : [];
    this.delay = isAsync ? Math.max(gap, longestWaitIn(first.queries, first.returnedAt)) : 0;
  }

  /** @returns whether the call has made the delayed writes */
  async #awaitWrites(call: AppCall): Promise<boolean> {
    if (this.#shapes.length === 0) return false;
    const { bed, calls } = this.#learning;
    await calls.untilOver(call, () => call.returned() !== undefined);
    const returnedAt = call.returned()?.at;
    const written = (): string[] => shapesOf(lastingWrites(call.queries()));
    const hasWrittenAll = (): boolean => missingFrom(written(), this.#shapes).length === 0;
    // A call that has stored nothing, as with a voucher that is used up, has left no work behind.
    const limit = written().length > 0 ? bed.invariants.settle + IDLE_WATCH : 0;
    if (returnedAt === undefined || !(await bed.until(hasWrittenAll, limit))) {
      this.#shapes = [];
      return false;
    }
    this.#longestGap = Math.max(this.#longestGap, longestWaitIn(call.queries(), returnedAt));
    return true;
  }

  /** Whether an instance makes the writes once more without a call, as a background job would. */
  #recurAfter(call: AppCall): Promise<boolean> {
    const { bed } = this.#learning;
    const writesOf = (): Exchange[] =>
      lastingWrites(call.queries()).filter(({ shape }) => this.#shapes.includes(shape));
    const writers = writesOf().map(({ by }) => by);
    const from = bed.now + millisToNanos(PROMPT_WORK_LIMIT);
    return bed.until(
      () => writesOf().some(({ at, by }) => at > from && writers.includes(by)),
      quietTimeOf({ gap: this.#longestGap }),
    );
  }

  /**
   * A call that makes the delayed writes is over right after them.
   * @throws TooLateError
   */
  async observeSecondCall(instance: string): Promise<FinishedCall> {
    const { bed, calls, step } = this.#learning;
    const call = await calls.begin(step, callOn(instance));
    await ((await this.#awaitWrites(call)) ? pause(QUIET, bed.signal) : calls.finish(call));
    return calls.summaryOf(call);
  }

  /**
   * Lets the `gap` of the request grow to the pauses that the calls have shown.
   * @throws TooLateError
   */
  async observeThirdCall(instance: string): Promise<FinishedCall> {
    const { calls, step } = this.#learning;
    const call = await calls.begin(step, callOn(instance));
    if ((await this.#awaitWrites(call)) && !(await this.#recurAfter(call))) {
      calls.rhythms[this.#index] = { ...this.#rhythm, gap: this.#longestGap };
    }
    await calls.finish(call);
    return calls.summaryOf(call);
  }
}
