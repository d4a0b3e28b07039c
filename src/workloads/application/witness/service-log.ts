/**
 * Turns a line of an application's output into a message about its lock, such as "thread 3 entered
 * order-7, 5 ms ago". The test uses this to see from outside who has the lock.
 *
 * It reuses the log reader of the command `check` (src/logs). `recogniseLog` finds the format and
 * the wording from sample lines, and `messageReader` then reads one line at a time.
 */

import { ADDED } from '../../../logs/formats/log-record.ts';
import { entryReader } from '../../../logs/reading/entries.ts';
import { eventIn } from '../../../logs/reading/log-events.ts';
import { type LogReading, readingsOf } from '../../../logs/reading/log-reading.ts';
import { LogTimes } from '../../../logs/time/log-times.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import { type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';

export interface LockMessage {
  /**
   * - `enter`: the application has got the lock.
   * - `releasing` is written before the release, and `released` after it. `finished` may be either.
   * - `holds`: a leader says that it still leads.
   * - `outside`: an instance says that it does not lead.
   */
  readonly type: 'enter' | 'releasing' | 'released' | 'finished' | 'holds' | 'outside';
  readonly key: string;
  /** The thread or task that the line names, or an empty string. */
  readonly who: string;
  /**
   * How long before it was read the line was logged. Undefined if it has no time, or only whole
   * seconds.
   */
  readonly age: Millis | undefined;
}

export const isEnd = (type: LockMessage['type']): boolean =>
  type === 'releasing' || type === 'released' || type === 'finished';

/**
 * `wall` is the Unix time at which the line was read. The result is undefined if the line is not
 * about the lock.
 */
export type LogLineReader = (line: string, wall: Millis) => LockMessage | undefined;

/** The key that is used if a log does not name its lock. */
export const UNNAMED_LOCK = 'lock';

/** Times in a log that are less precise than this are ignored. */
const COARSEST_TIME: Nanos = millisToNanos(10);
/**
 * All time zones differ by a multiple of this, so the age of a line follows without its zone and
 * date.
 */
const ZONE_STEP: Millis = 15 * 60_000;

/**
 * Maps the event types of the log reader to ours. Among the reader's types, `failed` is the end of
 * a failed job, and `left` is a release that was refused. `abandon` and `interrupt` say that the
 * worker does not have the named lock, or any lock.
 */
const TYPES: Readonly<Record<string, LockMessage['type']>> = {
  enter: 'enter',
  releasing: 'releasing',
  exit: 'finished',
  failed: 'finished',
  left: 'released',
  holds: 'holds',
  abandon: 'outside',
  interrupt: 'outside',
};

/** Presents lines in memory as the file that the log reader expects. */
const fileOf = (lines: readonly string[]) => {
  const bytes = Buffer.from(`${lines.join('\n')}\n`);
  return {
    name: 'its output',
    bytes: bytes.length,
    async *open() {
      yield bytes;
    },
  };
};

/**
 * Recognises the format and the wording. `enter` and `exit` are the user's own patterns for those
 * messages. Undefined if the lines say nothing about a lock.
 * @throws UsageError for a pattern that cannot be read
 */
export const recogniseLog = async (
  lines: readonly string[],
  { enter, exit }: ServiceOptions,
): Promise<LogReading | undefined> => {
  const [reading] = await readingsOf([fileOf(lines)], {
    ...(enter && { enter }),
    ...(exit && { exit }),
  });
  // `records` is the format of ordinary logs. There is no field map if no line about a lock was
  // recognised.
  return reading?.format === 'records' && reading.fieldMaps.length > 0 ? reading : undefined;
};

/**
 * Takes the nearest multiple of `ZONE_STEP` for a difference of time zones. For example, a line
 * with the time 12:00:00.000 that is read at 14:00:00.005 is 5 ms old.
 */
const ageOf = (loggedAt: Millis, wall: Millis): Millis => {
  const difference = wall - loggedAt;
  return Math.max(0, difference - Math.round(difference / ZONE_STEP) * ZONE_STEP);
};

/** A reader has state, so each instance's output needs its own. */
export const messageReader = ({
  wording,
  fieldMaps: [fieldMap],
  precision,
  epoch,
}: LogReading): LogLineReader => {
  const times = new LogTimes();
  // `epoch` is what the log's times count from, such as midnight or 1970.
  const hasTimes = epoch !== undefined && epoch !== 'unknown' && precision <= COARSEST_TIME;
  // The log reader reports each record through a callback, which leaves it in this variable.
  let event: ReturnType<typeof eventIn>;
  const reader = entryReader(fileOf([]), { layout: 'lines', times, wording }, (record) => {
    const isBrokenJson = record[ADDED.broken] !== undefined;
    event = fieldMap && !isBrokenJson ? eventIn(record, fieldMap) : undefined;
  });
  const eventOf = (line: string): typeof event => {
    const bytes = Buffer.from(line);
    event = undefined;
    // This runs the callback at once. `whole` says that the line is complete.
    reader.see(bytes, 0, bytes.length, 'whole');
    return event;
  };
  return (line, wall) => {
    const { type = '', key = '', who = '', time = '' } = eventOf(line) ?? {};
    // The reader calls both "job done" and "lock released" an `exit`. Only the wording tells which.
    const mentionsRelease = type === 'exit' && /releas|unlock/i.test(line);
    const meaning = mentionsRelease ? 'released' : TYPES[type];
    if (!meaning) return undefined;
    const loggedAt = hasTimes ? times.read(time)?.millis : undefined;
    return {
      type: meaning,
      key: key || UNNAMED_LOCK,
      who,
      age: loggedAt === undefined ? undefined : ageOf(loggedAt, wall),
    };
  };
};
