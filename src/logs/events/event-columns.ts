/**
 * Lock events of one log, in columns: millions of them fit into memory, and pass from thread to
 * thread without a copy.
 */
import type { Nanos } from '../../model/time.ts';

/**
 * `left`: an `exit` that may come after the worker has left already. `extend`: the lease was
 * prolonged. `undo`: the last `enter` never happened. `interrupt`: the worker's lines are unusable,
 * so its open holds have no known end. `abandon`: one hold has no known end. `releasing`: an `exit`
 * that a second one may confirm. `vague-enter`, `vague-exit`: the line may be about something else.
 * `holds` and `refused`: as in `Change`. `failed`: as `releasing`, and the job may run again.
 * `enter-shared`: the `enter` of a reader.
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
  /** Since the first time of all logs. 0 without a time. */
  readonly at: Nanos;
}

export interface NamedEvent extends LogMoment {
  readonly type: LogEventType;
  readonly who: string;
  readonly key: string;
  readonly until?: Nanos;
}

const FIRST_SIZE = 1 << 10;
const COLUMNS = ['types', 'who', 'key', 'at', 'line', 'until'] as const;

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

  /** The events at these places, in their order. */
  pick(places: Uint32Array): EventColumns {
    const picked = new EventColumns();
    for (const place of places) {
      picked.add(
        this.types[place] ?? 0,
        this.who[place] ?? 0,
        this.key[place] ?? 0,
        this.at[place] ?? 0,
        this.line[place] ?? 0,
        this.until[place] ?? 0,
      );
    }
    return picked;
  }

  /** Takes the first events out. */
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
