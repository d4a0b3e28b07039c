/**
 * Puts the events of one log in order. A log may be several that were pasted one after the other,
 * or begin with its newest line. Up to 250,000 events are put in any order. A longer log has to be
 * in order but for neighbouring lines, so that memory does not grow with its length.
 */
import { UsageError } from '../../model/errors.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { EVENT_TYPES, EventColumns, type NamedEvent } from './event-columns.ts';
import { Names } from './names.ts';

const WINDOW = 1 << 18;
/** Some logs have a lock for each order, so names are forgotten from this number on. */
const NAMES_KEPT = 1 << 18;
/**
 * A line that is older than an earlier one of the same worker by this much was written late or
 * twice, or the clock was set back.
 */
export const LATE: Nanos = nanos(1_000);

const NEVER = Number.POSITIVE_INFINITY;
const INTERRUPT = EVENT_TYPES.indexOf('interrupt');
const VAGUE = [EVENT_TYPES.indexOf('vague-enter'), EVENT_TYPES.indexOf('vague-exit')];

/** A line of a worker that is older than its predecessor. */
export interface LateLine {
  readonly who: string;
  readonly line: number;
  readonly predecessor: number;
  readonly by: Nanos;
}

/** Events in order, with the names that their numbers stand for. */
export interface EventBatch {
  readonly events: EventColumns;
  readonly who: readonly string[];
  readonly key: readonly string[];
}

export class TimeOrder {
  who = new Names();
  key = new Names();
  readonly #name: string;
  readonly #by: 'line' | 'at';
  readonly #events = new EventColumns();
  /** Events up to this one have been taken. */
  #taken = Number.NEGATIVE_INFINITY;
  #latest = Number.NEGATIVE_INFINITY;
  /** The line with the latest time. */
  readonly #newest = { at: Number.NEGATIVE_INFINITY, line: 0 };
  #isOrdered = true;
  late: LateLine | undefined;
  /** In a log whose lines are in order: the first one that is older than its predecessor. */
  backwards: Omit<LateLine, 'who'> | undefined;
  /** Whether the lines stand as they were written, and not as several logs were put together. */
  isInOrder = true;

  /** `name`: of the log. `by`: whether its lines or its times are in order. */
  constructor(name: string, by: 'line' | 'at') {
    this.#name = name;
    this.#by = by;
  }

  add({ type, who, key, at, line, until = NEVER }: NamedEvent): void {
    this.put(EVENT_TYPES.indexOf(type), this.who.idOf(who), this.key.idOf(key), at, line, until);
  }

  /** The same, without an object for each event. */
  put(type: number, who: number, key: number, at: Nanos, line: number, until: Nanos): void {
    const place = this.#by === 'at' ? at : line;
    if (place < this.#latest) {
      this.#isOrdered = false;
      if (place < this.#taken) {
        throw new UsageError(
          `${this.#name}:${line} is older than lines far above it, and the log is too long to be sorted here`,
          {
            hint: 'Sort it by time first.',
          },
        );
      }
    } else {
      this.#latest = place;
    }
    if (at < this.#newest.at) {
      if (!this.backwards || this.backwards.by < LATE) {
        this.backwards = { line, predecessor: this.#newest.line, by: this.#newest.at - at };
      }
    } else {
      [this.#newest.at, this.#newest.line] = [at, line];
    }
    this.#events.add(type, who, key, at, line, until);
  }

  /** Events that no later line can precede. Undefined while there are few. */
  take(): EventBatch | undefined {
    return this.#events.count < WINDOW ? undefined : this.#first(WINDOW / 2);
  }

  /** All events that are left. */
  finish(): EventBatch {
    return this.#first(this.#events.count);
  }

  #first(count: number): EventBatch {
    if (!this.#isOrdered) {
      const sorted = this.#events.pick(this.#inOrder());
      this.#events.replaceBy(sorted);
      this.#isOrdered = true;
    }
    const taken = this.#events.shift(Math.min(count, this.#events.count));
    this.#taken = (this.#by === 'at' ? taken.at : taken.line)[taken.count - 1] ?? this.#taken;
    const batch = { events: taken, who: this.who.all, key: this.key.all };
    this.who = this.#forgetNames('who');
    this.key = this.#forgetNames('key');
    return batch;
  }

  /** Numbers the names anew that events still have. */
  #forgetNames(column: 'who' | 'key'): Names {
    const names = this[column];
    if (names.all.length < NAMES_KEPT) return names;
    const fresh = new Names();
    const ids = this.#events[column];
    for (let place = 0; place < this.#events.count; place += 1) {
      ids[place] = fresh.idOf(names.all[ids[place] ?? 0] ?? '');
    }
    return fresh;
  }

  #inOrder(): Uint32Array {
    const places = Uint32Array.from({ length: this.#events.count }, (_, place) => place);
    const by = this.#events[this.#by];
    const isNewestFirst = this.#by === 'at' && hasNewestFirst(by, places.length);
    const sign = isNewestFirst ? -1 : 1;
    this.isInOrder = isNewestFirst;
    if (isNewestFirst) places.reverse();
    if (this.#by === 'at') this.#interruptLate(places);
    return places.sort((one, other) => (by[one] ?? 0) - (by[other] ?? 0) || sign * (one - other));
  }

  /** If a worker's timestamps jump back, only its lines before the jump count. */
  #interruptLate(places: Uint32Array): void {
    const { who, at, line, types } = this.#events;
    const latest = new Map<number, number>();
    for (const place of places) {
      if (VAGUE.includes(types[place] ?? 0)) continue;
      const worker = who[place] ?? 0;
      const before = latest.get(worker);
      const by = before === undefined ? 0 : (at[before] ?? 0) - (at[place] ?? 0);
      if (before === undefined || by <= 0) {
        latest.set(worker, place);
      } else if (by >= LATE) {
        this.late ??= {
          who: this.who.all[worker] ?? '',
          line: line[place] ?? 0,
          predecessor: line[before] ?? 0,
          by,
        };
        types[place] = INTERRUPT;
        at[place] = at[before] ?? 0;
      }
    }
  }
}

const hasNewestFirst = (at: Float64Array, count: number): boolean => {
  let descents = 0;
  for (let place = 1; place < count; place += 1) {
    descents += Math.sign((at[place - 1] ?? 0) - (at[place] ?? 0));
  }
  return descents > 0;
};
