/**
 * The lock events that were read from one log, such as "worker-2 entered orders at line 7". They
 * are stored in columns, with one typed array for each field, so that millions of them fit into
 * memory and pass from thread to thread without a copy.
 */
import type { Nanos } from '../../model/time.ts';

/**
 * The types of event.
 * - `enter`, `exit`: a hold begins or ends. `enter-shared` is the `enter` of a reader.
 * - `inside`: a worker that entered earlier is still at work.
 * - `holds`: the worker has the lock now, even if the log lacks its `enter`.
 * - `left`: ends the worker's hold if it has one, as after a release that failed.
 * - `releasing`: ends a hold, and may be followed by an `exit` for the same hold ("releasing", then
 *   "released").
 * - `failed`: like `releasing`, and the job may run again.
 * - `extend`: the lease was prolonged.
 * - `undo`: the last `enter` never happened.
 * - `abandon`: one hold has ended at an unknown time.
 * - `interrupt`: all open holds of the worker have no known end, as when its lines are unusable.
 * - `refused`: the worker asked for the lock in vain.
 * - `vague-enter`, `vague-exit`: the line may be about something other than a lock.
 */
export const EVENT_TYPES = [
  'enter',
  'exit',
  'inside',
  'left',
  'extend',
  'undo',
  'interrupt',
  'abandon',
  'releasing',
  'vague-enter',
  'vague-exit',
  'holds',
  'refused',
  'failed',
  'enter-shared',
] as const;
export type LogEventType = (typeof EVENT_TYPES)[number];

export interface LogMoment {
  readonly line: number;
  /** The time since the earliest timestamp of all logs, or 0 if the line has none. */
  readonly at: Nanos;
}

/** One event as an object, with the names of its worker (`who`) and its lock (`key`). */
export interface NamedEvent extends LogMoment {
  readonly type: LogEventType;
  readonly who: string;
  readonly key: string;
  /** When the lease ends, if the log says so. */
  readonly until?: Nanos;
}

const FIRST_SIZE = 1 << 10;
const COLUMNS = ['types', 'who', 'key', 'at', 'line', 'until'] as const;

/**
 * The fields of `NamedEvent` as columns, of which the first `count` items are in use. `types` has
 * indexes into `EVENT_TYPES`, and `who` and `key` have indexes into lists of names that are kept
 * separately. `until` is infinite if the log does not give the end of the lease.
 */
export interface ColumnData {
  readonly count: number;
  readonly types: Uint8Array;
  readonly who: Uint32Array;
  readonly key: Uint32Array;
  readonly at: Float64Array;
  readonly line: Float64Array;
  readonly until: Float64Array;
}

export class EventColumns {
  count = 0;
  types = new Uint8Array(FIRST_SIZE);
  who = new Uint32Array(FIRST_SIZE);
  key = new Uint32Array(FIRST_SIZE);
  at = new Float64Array(FIRST_SIZE);
  line = new Float64Array(FIRST_SIZE);
  until = new Float64Array(FIRST_SIZE);

  static of({ count, ...columns }: ColumnData): EventColumns {
    const events = new EventColumns();
    Object.assign(events, columns);
    events.count = count;
    return events;
  }

  /** Plain data, to be passed to another thread with its `buffers`. */
  columns(): ColumnData {
    const { count, types, who, key, at, line, until } = this;
    return { count, types, who, key, at, line, until };
  }

  buffers(): ArrayBuffer[] {
    return COLUMNS.map((name) => this[name].buffer as ArrayBuffer);
  }

  add(type: number, who: number, key: number, at: Nanos, line: number, until: Nanos): void {
    const index = this.count;
    if (index === this.types.length) this.#grow();
    this.types[index] = type;
    this.who[index] = who;
    this.key[index] = key;
    this.at[index] = at;
    this.line[index] = line;
    this.until[index] = until;
    this.count += 1;
  }

  /** A copy with the events at these indexes, in the order given. */
  pick(indexs: Uint32Array): EventColumns {
    const picked = new EventColumns();
    for (const index of indexs) {
      picked.add(
        this.types[index] ?? 0,
        this.who[index] ?? 0,
        this.key[index] ?? 0,
        this.at[index] ?? 0,
        this.line[index] ?? 0,
        this.until[index] ?? 0,
      );
    }
    return picked;
  }

  /** Removes the first `count` events, and returns them. */
  shift(count: number): EventColumns {
    const taken = new EventColumns();
    for (const name of COLUMNS) {
      (taken as Record<typeof name, Column>)[name] = this[name].slice(0, count);
      this[name].copyWithin(0, count, this.count);
    }
    taken.count = count;
    this.count -= count;
    return taken;
  }

  replaceBy(other: EventColumns): void {
    for (const name of COLUMNS) (this as Record<typeof name, Column>)[name] = other[name];
    this.count = other.count;
  }

  #grow(): void {
    for (const name of COLUMNS) {
      const column = this[name];
      const larger = new (column.constructor as new (length: number) => Column)(2 * column.length);
      larger.set(column);
      (this as Record<typeof name, Column>)[name] = larger;
    }
  }
}

type Column = Uint8Array | Uint32Array | Float64Array;
