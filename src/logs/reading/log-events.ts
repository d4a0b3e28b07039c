/**
 * Reads one whole log as its `LogReading` says, and yields its lock events in order and in batches.
 * It also notes all that could make a verdict unreliable, such as broken lines and times that
 * cannot be compared.
 */

import type { EachLine } from '../../history/lines.ts';
import { parseObject } from '../../history/parse-object.ts';
import { CLAIM_FIELDS, statedClaim } from '../../model/contract.ts';
import type { Nanos } from '../../model/time.ts';
import type { LogEventType } from '../events/event-columns.ts';
import { type EventBatch, type LateLine, TimeOrder } from '../events/time-order.ts';
import type { LogFile } from '../files/log-files.ts';
import { type LineReader, lineIn, type ReaderOutput } from '../formats/line-reader.ts';
import { LogLines } from '../formats/log-lines.ts';
import { ADDED, itemsOf, type LogRecord } from '../formats/log-record.ts';
import { JepsenReader, operationReader } from '../formats/operations.ts';
import { MonitorLogReader } from '../formats/redis-monitor.ts';
import type { ZoneChange } from '../time/calendar.ts';
import { type Epoch, type LogTime, LogTimes } from '../time/log-times.ts';
import { announcesRelease, isCount, mentionsLock } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';
import { namesMessages } from './asked-options.ts';
import { changeIn, lockChangeIn } from './change-field.ts';
import { entryReader, hasPatterns, judgesKnownProgram, type SeeEntry } from './entries.ts';
import { type FieldMap, whoIn } from './field-map.ts';
import { isOutcome, isRefused } from './field-names.ts';
import { FlatReader, isFlat } from './flat-reader.ts';
import { stemOf } from './lock-names.ts';
import type { LogReading } from './log-reading.ts';

export interface ReadOptions {
  /** Whether events are sorted by their line numbers or by their times. */
  readonly by: 'line' | 'at';
  /** Milliseconds since 1970 from which all logs count. */
  readonly zero: number;
}

/** What was found in a log besides its events. It is complete after the last event. */
export interface LogSummary {
  readonly lines: number;
  /** Lines that were read as lock events. */
  readonly matched: number;
  /** False if the log was put together from several, and so had to be sorted. */
  readonly isInOrder: boolean;
  /** The first line that is much older than an earlier line of the same worker. */
  readonly late?: LateLine;
  /** The first time of an hour that comes twice, since summer time ends. */
  readonly hourTwice?: Nanos;
  /**
   * Set if some times count from another origin than the first one, for example if only some have a
   * zone.
   */
  readonly otherEpoch?: Epoch;
  /**
   * Set if some time differs from the first in its `unresolvedZone`, a name of unknown offset such
   * as CST. Empty if only the first has such a name.
   */
  readonly otherZone?: string;
  /** Whether the log has dates such as 03/04/2026, in which day and month may be swapped. */
  readonly hasAmbiguousDates: boolean;
  /** A line whose time is before that of a line above it, whichever workers wrote them. */
  readonly backwards?: Omit<LateLine, 'who'>;
  /** The line numbers of the first lock event without a time, and of the first one with a time. */
  readonly untimed?: number;
  readonly timed?: number;
  /**
   * The lines of a log in the short format (`{"who":…,"type":…,"key":…}`) that are no JSON. Each
   * may have been a lock event.
   */
  readonly broken: readonly number[];
  /** The first line that is too long to be read, and may be a lock event. */
  readonly tooLong?: number;
  /**
   * For the output of Redis' MONITOR: by key, the line of the first command whose effect is
   * unknown.
   */
  readonly unknownCommands: ReadonlyMap<string, number>;
  /** Lines about a lock that are written in another way than the rest. */
  readonly unread: { readonly count: number; readonly first?: number };
  /**
   * The first line that may be a lock event and was not read, by its worker. Undefined stands for
   * an unknown worker.
   */
  readonly missed: ReadonlyMap<string | undefined, number>;
}

const BROKEN_KEPT = 1_000;
const MISSED_KEPT = 10_000;

/** What is known about a log, as far as it has been read. */
export interface LogFacts {
  readonly summary: LogSummary;
  /** Where the log's time zone changes, such as in summer. */
  readonly offsets: readonly ZoneChange[];
  /** By key: how many may be inside at once, if the log says so. */
  readonly permits: ReadonlyMap<string, number>;
}

/** A log that is being read, in this thread or in another. */
export interface LogStream {
  readonly facts: LogFacts;
  batches(): AsyncGenerator<EventBatch>;
}

export class LogEvents implements LogStream {
  readonly #file: LogFile;
  readonly #reading: LogReading;
  readonly #options: ReadOptions;
  readonly #order: TimeOrder;
  readonly #times: LogTimes;
  #lines = 0;
  #matched = 0;
  #untimed: number | undefined;
  #timed: number | undefined;
  readonly #broken: number[] = [];
  #unread: LogSummary['unread'] = { count: 0 };
  readonly #missed = new Map<string | undefined, number>();
  readonly #unknownCommands = new Map<string, number>();
  #tooLong: number | undefined;
  #otherEpoch: Epoch | undefined;
  #otherZone: string | undefined;
  #hourTwice: Nanos | undefined;
  /**
   * By worker and lock: the process that wrote the last line. Only for a leader, whose lock ends
   * with its process.
   */
  readonly #processes: Map<string, { readonly pid: string; readonly at: Nanos }> | undefined;
  readonly permits = new Map<string, number>();
  readonly offsets: ZoneChange[] = [];

  constructor(file: LogFile, reading: LogReading, options: ReadOptions) {
    this.#file = file;
    this.#reading = reading;
    this.#options = options;
    this.#order = new TimeOrder(file.name, options.by);
    this.#times = new LogTimes(reading.zone);
    this.#processes = reading.wording.sources.some(({ kind, enter }) => kind === 'leader' && enter)
      ? new Map()
      : undefined;
  }

  get summary(): LogSummary {
    const { isInOrder, late, backwards } = this.#order;
    return {
      lines: this.#lines,
      matched: this.#matched,
      isInOrder,
      broken: this.#broken,
      unread: this.#unread,
      missed: this.#missed,
      unknownCommands: this.#unknownCommands,
      ...(this.#tooLong !== undefined && { tooLong: this.#tooLong }),
      hasAmbiguousDates: this.#times.isAmbiguous,
      ...(this.#otherEpoch && { otherEpoch: this.#otherEpoch }),
      ...(this.#otherZone !== undefined && { otherZone: this.#otherZone }),
      ...(late && { late }),
      ...(this.#hourTwice !== undefined && { hourTwice: this.#hourTwice }),
      ...(backwards && { backwards }),
      ...(this.#untimed !== undefined && { untimed: this.#untimed }),
      ...(this.#timed !== undefined && { timed: this.#timed }),
    };
  }

  get facts(): LogFacts {
    return this;
  }

  async *batches(): AsyncGenerator<EventBatch> {
    const reader = this.#reader();
    const [fieldMap] = this.#reading.fieldMaps;
    const isShortFormat =
      fieldMap?.change === 'type' && fieldMap.key === 'key' && fieldMap.who.join() === 'who';
    const see: EachLine = (bytes, from, to, end) => {
      this.#lines += 1;
      if (end === 'too-long') this.#tooLong ??= this.#lines;
      const previous = this.#matched;
      reader.see(bytes, from, to, end);
      const gaveNoEvent = this.#matched === previous;
      if (
        isShortFormat &&
        gaveNoEvent &&
        this.#broken.length < BROKEN_KEPT &&
        isBroken(lineIn(bytes, from, to))
      ) {
        this.#broken.push(this.#lines);
      }
    };
    const splitter = new LogLines(this.#file.name, see, hasPatterns(this.#reading.wording));
    for await (const chunk of this.#file.open()) {
      splitter.push(chunk);
      const batch = this.#order.take();
      if (batch) yield batch;
    }
    splitter.end();
    reader.end?.();
    yield this.#order.finish();
  }

  #reader(): LineReader {
    const { format, layout, wording, fieldMaps, fields, epoch } = this.#reading;
    const output: ReaderOutput = {
      add: (event) => {
        this.#matched += 1;
        this.#order.add(event);
      },
      unknown: (key, line) => {
        if (!this.#unknownCommands.has(key) && this.#unknownCommands.size < MISSED_KEPT) {
          this.#unknownCommands.set(key, line);
        }
      },
      timeIn: (text) => this.#timeIn(text),
    };
    if (format === 'monitor') return new MonitorLogReader(output);
    if (format === 'jepsen') return new JepsenReader(output);
    const see = format === 'operations' ? operationReader(output) : this.#seeEntry;
    const reader = entryReader(this.#file, { layout, times: this.#times, wording }, see);
    const [firstFieldMap] = fieldMaps;
    const hasUniformLines = format === 'records' && layout === 'lines' && fieldMaps.length === 1;
    // Fields such as `permits` or `ok` change what an event means, and need the general reader.
    const hasQualifiers = fields.some((field) => CLAIM_FIELDS.includes(field) || isOutcome(field));
    if (!firstFieldMap || !hasUniformLines || hasQualifiers || !isFlat(firstFieldMap))
      return reader;
    // The fast path for flat JSON. It passes any line that it cannot read to the general reader.
    return new FlatReader({
      fieldMap: firstFieldMap,
      order: this.#order,
      timeIn: output.timeIn,
      zero: this.#options.zero,
      hasDates: epoch === 'utc',
      onMatch: (line, hasTime) => {
        this.#matched += 1;
        this.#noteTime(line, hasTime);
      },
      generalReader: reader,
    });
  }

  /**
   * Parses a time into nanoseconds since `zero`, and notes anything that makes it hard to compare.
   * Undefined if the text is no time.
   */
  #timeIn(text: string): Nanos | undefined {
    const time = this.#times.read(text);
    if (!time) return undefined;
    const at = this.#sinceZero(time);
    if (time.epoch !== this.#reading.epoch) this.#otherEpoch ??= time.epoch;
    if (time.unresolvedZone !== this.#reading.firstTime?.unresolvedZone) {
      this.#otherZone ??= time.unresolvedZone ?? '';
    }
    if (time.isTwice) this.#hourTwice ??= at;
    const { offset = 0 } = time;
    if (this.offsets.at(-1)?.offset !== offset) this.offsets.push({ from: at, offset });
    return at;
  }

  #sinceZero({ millis, nanos }: LogTime): Nanos {
    return (millis - this.#options.zero) * 1e6 + nanos;
  }

  #noteTime(line: number, hasTime: boolean): void {
    if (hasTime) this.#timed ??= line;
    else this.#untimed ??= line;
  }

  /** Notes an entry that gave no event, if it looks as if it should have. */
  #noteUnread(record: LogRecord, line: number): void {
    const broken = record[ADDED.broken];
    const isAboutLock =
      broken === undefined
        ? ['enter', 'exit'].includes(record[ADDED.change] ?? '')
        : mentionsLock(broken);
    if (isAboutLock) {
      this.#unread = { count: this.#unread.count + 1, first: this.#unread.first ?? line };
    }
    const {
      fieldMaps: [fieldMap],
      wording: { asked },
    } = this.#reading;
    // `unread` is only shown to the user, but a `missed` line can prevent a pass. So it excludes
    // lines that the user's `--enter` or `--exit` leave out, and failed attempts such as
    // `ok=false`.
    const isLeftOutByUser = namesMessages(asked) && broken === undefined;
    if (!fieldMap || isLeftOutByUser || isRefused(record)) return;
    // Either the line is about a lock but lacks the field in which this log says what happened, or
    // it names a lock and has vague words in that field.
    const mayBeEvent =
      record[fieldMap.change] === undefined
        ? isAboutLock
        : record[fieldMap.key ?? ''] !== undefined && changeIn(record, fieldMap.change);
    if (!mayBeEvent) return;
    // A missed line is later excused if other lines of its worker were read. It gets no worker, and
    // so no excuse, if it is broken, or if the log's events rest on vague words such as
    // `took orders`.
    const who =
      broken === undefined && fieldMap.change !== ADDED.vagueChange
        ? whoIn(record, fieldMap)
        : undefined;
    if (!this.#missed.has(who) && this.#missed.size < MISSED_KEPT) this.#missed.set(who, line);
  }

  /**
   * Adds an event for a line such as `took orders`, which may be about a lock. Only the merged
   * events of all logs show whether it matters.
   */
  #addVague(record: LogRecord, line: number): void {
    const { fieldMaps, wording, epoch, lockStems } = this.#reading;
    // Guessing is needless if the user has named the messages, or if they are a known program's.
    const areMessagesKnown =
      wording.asked.enter !== undefined ||
      wording.asked.exit !== undefined ||
      judgesKnownProgram(wording);
    const event =
      fieldMaps[0] && !areMessagesKnown ? vagueEventIn(record, fieldMaps[0]) : undefined;
    if (!event) return;
    const { type, who, key } = event;
    // A name from the message itself must resemble a known lock, as `orders:7` resembles
    // `orders:4711`. Noise such as `got request` would fill the window in which events can be
    // sorted.
    if (key === record[ADDED.key] && !lockStems.includes(stemOf(key))) return;
    const time = event.time === undefined ? undefined : this.#times.read(event.time);
    // A time of another kind than the log's, such as one without a date, could not be sorted in.
    if (time?.epoch !== epoch) return;
    for (const name of itemsOf(record, key)) {
      this.#order.add({ type, who, key: name, line, at: time ? this.#sinceZero(time) : 0 });
    }
  }

  /**
   * Whether a leader's line comes from a new process. The old process has then stopped leading, at
   * an unknown time.
   */
  #hasRestarted({ who, key }: RecordEvent, record: LogRecord, at: Nanos): boolean {
    const pid = record['pid'];
    if (!this.#processes || pid === undefined || record[ADDED.source] === undefined) return false;
    const hold = `${who}\n${key}`;
    const previous = this.#processes.get(hold);
    this.#processes.set(hold, { pid, at });
    return previous !== undefined && previous.pid !== pid && previous.at <= at;
  }

  readonly #seeEntry: SeeEntry = (record, line) => {
    const unreadEnd = record[ADDED.cut];
    if (unreadEnd !== undefined && mentionsLock(unreadEnd)) this.#tooLong ??= line;
    let event: RecordEvent | undefined;
    for (const fieldMap of this.#reading.fieldMaps) event ??= eventIn(record, fieldMap);
    if (!event) {
      this.#noteUnread(record, line);
      this.#addVague(record, line);
      return;
    }
    const { type, who, key, time } = event;
    // Beside a known program, another library may log without times, or with another kind of time.
    // That would make the whole log unsortable, so its optional events are skipped. The only loss
    // is that a skipped event might have ended a hold earlier.
    const isKnownProgram = judgesKnownProgram(this.#reading.wording);
    if (
      isKnownProgram &&
      OPTIONAL_EVENTS.includes(type) &&
      this.#times.read(time ?? '')?.epoch !== this.#reading.epoch
    ) {
      return;
    }
    const statedType = type === 'enter' ? this.#noteClaim(record, key) : type;
    const at = time === undefined ? undefined : this.#timeIn(time);
    this.#noteTime(line, at !== undefined);
    this.#matched += 1;
    if (this.#hasRestarted(event, record, at ?? 0)) {
      this.#order.add({ type: 'abandon', who, key, line, at: at ?? 0 });
    }
    // If the name was a list in JSON, the line is about each lock in it.
    for (const name of itemsOf(record, key)) {
      this.#order.add({ type: statedType, who, key: name, line, at: at ?? 0 });
    }
  };

  /**
   * Notes the `permits` that an `enter` line states, and returns the type of its event:
   * `enter-shared` for a reader.
   */
  #noteClaim(record: LogRecord, key: string): LogEventType {
    const claim = statedClaim(record);
    // A string describes an invalid claim, such as `permits=0`, which is ignored.
    if (typeof claim === 'string') return 'enter';
    if (claim.permits) this.permits.set(key, claim.permits);
    return claim.shared ? 'enter-shared' : 'enter';
  }
}

/**
 * Events that a verdict can do without: an exit that a worker without the lock may log too, and a
 * failed attempt to get the lock.
 */
const OPTIONAL_EVENTS: readonly LogEventType[] = ['left', 'refused'];

interface RecordEvent {
  readonly type: LogEventType;
  readonly who: string;
  readonly key: string;
  readonly time: string | undefined;
}

/** Undefined if the entry has no lock event. */
export const eventIn = (record: LogRecord, fieldMap: FieldMap): RecordEvent | undefined => {
  const type =
    lockChangeIn(record, fieldMap) ??
    (record[fieldMap.change]?.toLowerCase() === 'inside' ? 'inside' : undefined);
  if (!type || ((type === 'enter' || type === 'holds') && isRefused(record))) return undefined;
  // A known program's message has the lock's name in a known place, unless `--key` overrides it.
  const usesNameInMessage = record[ADDED.source] !== undefined && fieldMap.key !== ADDED.asked.key;
  const key =
    (usesNameInMessage ? record[ADDED.key] : undefined) ??
    (fieldMap.key === undefined ? '' : (record[fieldMap.key] ?? ''));
  return {
    type: eventTypeOf(type, key, record, fieldMap),
    who: whoIn(record, fieldMap),
    key,
    time: timeOf(record, fieldMap),
  };
};

const eventTypeOf = (
  change: LoggedChange,
  key: string,
  record: LogRecord,
  fieldMap: FieldMap,
): LogEventType => {
  if (change === 'exit') return exitTypeOf(record, fieldMap);
  if (change !== 'outside') return change;
  // `outside` says that the worker does not have the lock. `abandon` ends its hold of this lock,
  // and `interrupt` ends all of its holds, which is right if the line names no lock.
  return key === '' ? 'interrupt' : 'abandon';
};

/**
 * The possible event in an entry that gave no certain one. Counts such as `got 5 rows` are none.
 */
const vagueEventIn = (record: LogRecord, fieldMap: FieldMap): RecordEvent | undefined => {
  const key = record[fieldMap.key ?? ''] || record[ADDED.key];
  if (key === undefined) return undefined;
  const explicit = record[ADDED.change];
  const change = changeIn(record, fieldMap.change) ?? explicit ?? record[ADDED.vagueChange];
  if (
    (change !== 'enter' && change !== 'exit') ||
    isRefused(record) ||
    (!explicit && isCount(record[ADDED.text] ?? ''))
  ) {
    return undefined;
  }
  return {
    type: `vague-${change}`,
    who: whoIn(record, fieldMap),
    key,
    time: timeOf(record, fieldMap),
  };
};

const timeOf = (record: LogRecord, { time }: FieldMap): string | undefined =>
  (time === undefined ? undefined : record[time]) ?? record[ADDED.time];

const exitTypeOf = (record: LogRecord, fieldMap: FieldMap): LogEventType => {
  if (record[ADDED.failed] !== undefined) return 'failed';
  if (isRefused(record)) return 'left';
  // A field that we add says only `exit`, so the words are in the message.
  const words = record[fieldMap.change] === 'exit' ? record[ADDED.text] : record[fieldMap.change];
  return announcesRelease(words ?? '') ? 'releasing' : 'exit';
};

const isBroken = (line: string): boolean => line.trim() !== '' && !parseObject(line);
