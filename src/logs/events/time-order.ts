/**
 * Sorts the lock events of one log by time, or by line if the log has no usable times, and hands
 * them on in batches. A log may consist of several that were pasted one after the other, or begin
 * with its newest line.
 *
 * About 250,000 events are held at once, and these may be in any order. A longer log must be in
 * order except for nearby lines, so that memory does not grow with its length.
 */
import { UsageError } from '../../model/errors.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { EVENT_TYPES, EventColumns, type NamedEvent } from './event-columns.ts';
import { Names } from './names.ts';

const WINDOW_EVENTS = 1 << 18;
/**
 * Some logs have millions of lock names, such as one for each purchase. Once a table has this many,
 * the names that are no longer in use are dropped.
 */
const NAMES_KEPT = 1 << 18;
/**
 * A line that is older than an earlier one of the same worker by this much was written late or
 * twice, or the clock was set back.
 */
export const LATE: Nanos = millisToNanos(1_000);

const NEVER = Number.POSITIVE_INFINITY;
const INTERRUPT = EVENT_TYPES.indexOf('interrupt');
const VAGUE = [EVENT_TYPES.indexOf('vague-enter'), EVENT_TYPES.indexOf('vague-exit')];

/** A line whose time is earlier than that of a line above it. */
export interface LateLine {
  readonly who: string;
  readonly line: number;
  /** The number of that line above. */
  readonly predecessor: number;
  /** By how much the time jumps back. */
  readonly by: Nanos;
}

/** Events in order, with the names that their numbers stand for. */
export interface EventBatch {
  readonly events: EventColumns;
  readonly who: readonly string[];
  readonly key: readonly string[];
}

export class TimeOrder {
  /** These tables number the workers (`who`) and the locks (`key`). */
  who = new Names();
  key = new Names();
  readonly #logName: string;
  readonly #sortBy: 'line' | 'at';
  readonly #events = new EventColumns();
  #lastHandedOnSortValue = Number.NEGATIVE_INFINITY;
  /** The highest time or line so far, whichever the events are sorted by. */
  #highestSortValue = Number.NEGATIVE_INFINITY;
  /** The line with the latest time. */
  readonly #newest = { at: Number.NEGATIVE_INFINITY, line: 0 };
  #isSorted = true;
  /** The first line that is older than an earlier line of the same worker by `LATE` or more. */
  late: LateLine | undefined;
  /**
   * Where the time goes backwards, whichever workers wrote the lines. It is the first jump of
   * `LATE` or more, or the last jump if all are smaller.
   */
  backwards: Omit<LateLine, 'who'> | undefined;
  /**
   * Whether the lines stand in the order in which they were written, or in its reverse. False if
   * the log was put together from several.
   */
  isInOrder = true;

  constructor(name: string, by: 'line' | 'at') {
    this.#logName = name;
    this.#sortBy = by;
  }

  add({ type, who, key, at, line, until = NEVER }: NamedEvent): void {
    this.put(EVENT_TYPES.indexOf(type), this.who.idOf(who), this.key.idOf(key), at, line, until);
  }

  /** Like `add`, but takes numbers, so that the caller needs no object for each event. */
  put(type: number, who: number, key: number, at: Nanos, line: number, until: Nanos): void {
    const sortValue = this.#sortBy === 'at' ? at : line;
    if (sortValue < this.#highestSortValue) {
      this.#isSorted = false;
      if (sortValue < this.#lastHandedOnSortValue) {
        throw new UsageError(
          `${this.#logName}:${line} is older than lines far above it, and the log is too long to be sorted here`,
          {
            hint: 'Sort it by time first.',
          },
        );
      }
    } else {
      this.#highestSortValue = sortValue;
    }
    if (at < this.#newest.at) {
      if (!this.backwards || this.backwards.by < LATE) {
        this.backwards = { line, predecessor: this.#newest.line, by: this.#newest.at - at };
      }
    } else {
      this.#newest.at = at;
      this.#newest.line = line;
    }
    this.#events.add(type, who, key, at, line, until);
  }

  /**
   * Hands on the older half of the events once `WINDOW_EVENTS` have gathered, and returns undefined
   * until then. The newer half stays, so that further lines can be sorted into it.
   */
  take(): EventBatch | undefined {
    return this.#events.count < WINDOW_EVENTS ? undefined : this.#takeFirst(WINDOW_EVENTS / 2);
  }

  /** All events that are left. */
  finish(): EventBatch {
    return this.#takeFirst(this.#events.count);
  }

  #takeFirst(count: number): EventBatch {
    if (!this.#isSorted) {
      const sorted = this.#events.pick(this.#sortedIndexes());
      this.#events.replaceBy(sorted);
      this.#isSorted = true;
    }
    const taken = this.#events.shift(Math.min(count, this.#events.count));
    this.#lastHandedOnSortValue =
      (this.#sortBy === 'at' ? taken.at : taken.line)[taken.count - 1] ??
      this.#lastHandedOnSortValue;
    const batch = { events: taken, who: this.who.all, key: this.key.all };
    this.who = this.#forgetNames('who');
    this.key = this.#forgetNames('key');
    return batch;
  }

  /**
   * If a table of names has grown too large, returns a new one with only the names that the
   * remaining events use, and renumbers those events.
   */
  #forgetNames(column: 'who' | 'key'): Names {
    const names = this[column];
    if (names.all.length < NAMES_KEPT) return names;
    const fresh = new Names();
    const ids = this.#events[column];
    for (let index = 0; index < this.#events.count; index += 1) {
      ids[index] = fresh.idOf(names.all[ids[index] ?? 0] ?? '');
    }
    return fresh;
  }

  /**
   * The indexes of the events in sorted order. Events with the same time keep the order in which
   * they were written. It also updates `isInOrder`, and turns late events into interrupts.
   */
  #sortedIndexes(): Uint32Array {
    const indexes = Uint32Array.from({ length: this.#events.count }, (_, index) => index);
    const sortValues = this.#events[this.#sortBy];
    const isNewestFirst = this.#sortBy === 'at' && hasNewestFirst(sortValues, indexes.length);
    const tieDirection = isNewestFirst ? -1 : 1;
    // Sorting is needed only if the times or lines were not ascending. So the log is either
    // reversed, or out of order.
    this.isInOrder = isNewestFirst;
    if (isNewestFirst) indexes.reverse();
    if (this.#sortBy === 'at') this.#interruptLate(indexes);
    return indexes.sort(
      (one, other) =>
        (sortValues[one] ?? 0) - (sortValues[other] ?? 0) || tieDirection * (one - other),
    );
  }

  /**
   * If a worker's timestamps jump back by `LATE` or more, only its lines before the jump count.
   * Each late event becomes an `interrupt`, which tells the later analysis that the worker gave up
   * its locks at an unknown time.
   */
  #interruptLate(indexes: Uint32Array): void {
    const { who, at, types } = this.#events;
    // For each worker, the index of its event with the latest time so far.
    const latestOfWorker = new Map<number, number>();
    for (const index of indexes) {
      if (VAGUE.includes(types[index] ?? 0)) continue;
      const worker = who[index] ?? 0;
      const before = latestOfWorker.get(worker);
      const by = before === undefined ? 0 : (at[before] ?? 0) - (at[index] ?? 0);
      if (before === undefined || by <= 0) latestOfWorker.set(worker, index);
      else if (by >= LATE) this.#interrupt(index, before, by);
    }
  }

  /**
   * Turns the late event at `index` into an `interrupt`. It gets the time of the worker's newest
   * event (`before`), so that it is sorted after that one.
   */
  #interrupt(index: number, before: number, by: Nanos): void {
    const { who, at, line, types } = this.#events;
    this.late ??= {
      who: this.who.all[who[index] ?? 0] ?? '',
      line: line[index] ?? 0,
      predecessor: line[before] ?? 0,
      by,
    };
    types[index] = INTERRUPT;
    at[index] = at[before] ?? 0;
  }
}

/** Whether the times fall from one event to the next more often than they rise. */
const hasNewestFirst = (at: Float64Array, count: number): boolean => {
  let fallsMinusRises = 0;
  for (let index = 1; index < count; index += 1) {
    fallsMinusRises += Math.sign((at[index - 1] ?? 0) - (at[index] ?? 0));
  }
  return fallsMinusRises > 0;
};
