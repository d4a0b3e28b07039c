/**
 * Tracks which contenders are waiting for the lock, and since when. The judge uses this to measure
 * waits, and to notice a lock that stops granting.
 *
 * A wait may span many refused attempts. It lasts from the first attempt until the contender is
 * granted the lock, waits at its acquire gate, stops or dies.
 */

import type { EventOf, HistoryEvent } from '../model/event.ts';
import { endedIncarnation, incarnationOf } from '../model/incarnation.ts';
import { type Millis, millisToNanos, type Nanos } from '../model/time.ts';
import { BUSY_DELAY } from '../model/tolerances.ts';

/**
 * A contender that sleeps for longer than this between two attempts has not kept asking. The limit
 * is one lease (`ttl`), with `BUSY_DELAY` as its minimum and as a margin for a slow machine.
 */
const longestSleep = (ttl: Millis | undefined): Nanos =>
  ttl === undefined
    ? Number.POSITIVE_INFINITY
    : Math.max(millisToNanos(ttl), BUSY_DELAY) + BUSY_DELAY;

/**
 * A contender wants one lock at a time. If it tries several keys in turn, it has waited since the
 * first attempt.
 */
export interface PendingAcquire {
  readonly contender: string;
  /** The key of its last attempt. */
  readonly key: string;
  /** The start of the whole wait: its first attempt since its last grant, for any key. */
  readonly from: Nanos;
  /**
   * Since when it has kept asking for `key`. Unlike `from`, this starts again with another key or
   * after a long sleep between two attempts. It also moves forward by any time in which the process
   * did not run.
   */
  readonly since: Nanos;
  /** The end of its last attempt; undefined while one is in progress. */
  readonly answeredAt: Nanos | undefined;
}

export interface AcquireWait extends PendingAcquire {
  readonly to: Nanos;
  /** False: the wait was broken off, and would have lasted longer. */
  readonly granted: boolean;
}

/**
 * The mutable state of one contender. It is reused for every attempt, because allocating a new one
 * each time would dominate the cost of this class.
 */
interface Slot {
  readonly contender: string;
  isPending: boolean;
  key: string;
  from: Nanos;
  since: Nanos;
  answeredAt: Nanos | undefined;
}

export class PendingAcquires {
  /** By incarnation, such as `c1#2`: a restarted contender is a new process with a new slot. */
  readonly #slots = new Map<string, Slot>();
  readonly #longestSleep: Nanos;
  #pendingCount = 0;

  constructor(ttl: Millis | undefined) {
    this.#longestSleep = longestSleep(ttl);
  }

  /** @returns the wait that this line ends, if any */
  observe(event: HistoryEvent): AcquireWait | undefined {
    if ('f' in event && event.f !== 'acquire') return undefined;
    if (
      event.type === 'ok' ||
      event.type === 'stopped' ||
      (event.type === 'gate' && event.gate === 'acquire')
    ) {
      return this.#ended(event);
    }
    if (event.type === 'invoke') this.#invoked(event);
    else if (event.type === 'fail' || event.type === 'info') this.#failed(event);
    else if (event.type === 'gap' && !event.program) this.#paused(event);
    else if (event.type === 'death') this.#died(event);
    return undefined;
  }

  get any(): boolean {
    return this.#pendingCount > 0;
  }

  get all(): readonly PendingAcquire[] {
    return [...this.#slots.values()].filter(({ isPending }) => isPending);
  }

  of(writer: {
    readonly writer: string;
    readonly incarnation: number;
  }): PendingAcquire | undefined {
    const slot = this.#slots.get(incarnationOf(writer));
    return slot?.isPending ? slot : undefined;
  }

  #invoked(event: EventOf<'invoke'>): void {
    const { writer, key, at } = event;
    const processName = incarnationOf(event);
    const slot = this.#slots.get(processName);
    if (!slot) {
      this.#pendingCount += 1;
      this.#slots.set(processName, {
        contender: writer,
        isPending: true,
        key,
        from: at,
        since: at,
        answeredAt: undefined,
      });
      return;
    }
    const hasSleptTooLong =
      slot.answeredAt !== undefined && at - slot.answeredAt > this.#longestSleep;
    if (!slot.isPending || slot.key !== key || hasSleptTooLong) slot.since = at;
    if (!slot.isPending) {
      this.#pendingCount += 1;
      slot.isPending = true;
      slot.from = at;
    }
    slot.key = key;
    slot.answeredAt = undefined;
  }

  /** After a failed attempt, the contender still wants the lock. */
  #failed(event: EventOf<'fail' | 'info'>): void {
    const slot = this.#slots.get(incarnationOf(event));
    if (slot) slot.answeredAt = event.at;
  }

  #ended(event: EventOf<'ok' | 'gate' | 'stopped'>): AcquireWait | undefined {
    const slot = this.#slots.get(incarnationOf(event));
    if (!slot?.isPending) return undefined;
    this.#pendingCount -= 1;
    slot.isPending = false;
    return waitOf(slot, event.at, event.type === 'ok');
  }

  /** A death ends a wait at an unknown time, so the wait is dropped and not measured. */
  #died(event: EventOf<'death'>): void {
    const processName = endedIncarnation(event);
    if (this.#slots.get(processName)?.isPending) this.#pendingCount -= 1;
    this.#slots.delete(processName);
  }

  /**
   * The contender's process did not run and could not ask, so that time does not count as waiting.
   */
  #paused(event: EventOf<'gap'>): void {
    const slot = this.#slots.get(incarnationOf(event));
    if (slot?.isPending) slot.since += event.to - event.from;
  }

  /** The waits that are still open at the end of the history, cut off at `at`. */
  remaining(at: Nanos): readonly AcquireWait[] {
    return this.all.map((pending) => waitOf(pending, at, false));
  }
}

const waitOf = (
  { contender, key, from, since, answeredAt }: PendingAcquire,
  to: Nanos,
  granted: boolean,
): AcquireWait => ({
  contender,
  key,
  from,
  since,
  answeredAt,
  to,
  granted,
});
