/**
 * Reads the logs of other programs, and collects the facts on which the verdict of `check` rests.
 * It recognises how to read each log, merges their lock events in order, and feeds them to two
 * finders: one for overlaps, and one for repeats.
 *
 * It also says if the lines cannot be put in order. `verdict/log-verdict.ts` turns the result into
 * a verdict.
 */

import { UsageError } from '../../model/errors.ts';
import { EVER, type Period } from '../../model/period.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { mergeEvents, type SeeEvent } from '../events/merge.ts';
import { LATE } from '../events/time-order.ts';
import type { LogFile } from '../files/log-files.ts';
import {
  LogEvents,
  type LogStream,
  type LogSummary,
  type ReadOptions,
} from '../reading/log-events.ts';
import { type LogReading, type ReadingOptions, readingsOf } from '../reading/log-reading.ts';
import { ThreadedLog } from '../reading/threaded-log.ts';
import { isContested, type LogSource } from '../sources/log-source.ts';
import { Calendar } from '../time/calendar.ts';
import { Chronology, type LogLine, type TimedLog } from '../time/chronology.ts';
import type { Epoch } from '../time/log-times.ts';
import { AnonymousRuns } from './anonymous-runs.ts';
import { LoggedContenders } from './contenders.ts';
import { Deliveries } from './deliveries.ts';
import { OverlapFinder } from './overlap-finder.ts';
import { RepeatFinder } from './repeat-finder.ts';

/** Clocks synchronized by NTP differ by less than this. */
export const NTP_ERROR: Nanos = millisToNanos(50);

export interface JudgeLogsOptions extends ReadingOptions {
  /**
   * By how much the clocks behind the logs may differ. Default: 50 ms, and none for a history that
   * one clock has timed.
   */
  readonly clockError?: Nanos;
  /** The calendar period, such as a day, in which each job may run only once. */
  readonly oncePer?: Period;
  /** How many workers may hold one lock at once. Default: 1. */
  readonly permits?: number;
  /** How long a lease lasts. */
  readonly ttl?: Nanos;
}

/** The first names in alphabetical order, and how many names there are. */
export interface SomeNames {
  readonly first: readonly string[];
  readonly count: number;
  /** Whether there are more names than `count`, since the counting stops at a limit. */
  readonly isCut: boolean;
}

/** Why nothing can be said of the order of the lines of these logs. */
export type Disorder =
  | { readonly why: 'untimed-logs'; readonly logs: readonly string[] }
  | {
      readonly why: 'incomparable-logs';
      readonly logs: readonly string[];
      readonly epochs: readonly Epoch[];
    }
  /** The times are in different zones, and the offset of some is not known. */
  | { readonly why: 'unresolved-zones'; readonly zones: readonly string[] }
  /** The lines have different dates, but only their times of day could be parsed. */
  | { readonly why: 'unread-dates'; readonly dates: readonly string[] }
  /** One file without times seems to consist of several logs. */
  | { readonly why: 'pasted' }
  | { readonly why: 'untimed-line'; readonly lines: readonly [untimed: LogLine, timed: LogLine] }
  /** The times count from an unknown origin, and do not agree with the order of the lines. */
  | {
      readonly why: 'backwards';
      readonly lines: readonly [older: LogLine, newer: LogLine];
      readonly by: Nanos;
    };

export interface JudgedLogs {
  readonly logs: readonly (LogSummary & { readonly name: string; readonly reading: LogReading })[];
  readonly finder: OverlapFinder;
  /** Absent unless jobs are checked for running twice. */
  readonly repeats?: RepeatFinder;
  readonly chronology: Chronology;
  readonly calendar: Calendar;
  /** Set if the lines cannot be put in order, so that no overlap is certain. */
  readonly disorder?: Disorder;
  /** How many workers may hold one lock at once. */
  readonly permits: number;
  /**
   * Signs that a whole worker was overlooked. For each log, the first line that looks like a lock
   * event but was not understood, and whose worker appears in no event.
   */
  readonly missed: readonly LogLine[];
  /** The first and the last lock event. */
  readonly span?: readonly [LogLine, LogLine];
  readonly workers: SomeNames;
  /** The names of the locks. */
  readonly keys: SomeNames;
  /**
   * Whether two workers wanted the same lock. It is known only for the lock or election of a known
   * program, whose losers log too.
   */
  readonly haveRivals?: boolean;
  /** Two deliveries of one job, with no failure to explain the second. */
  readonly redelivery?: readonly LogLine[];
}

/** Formats whose times all come from one clock. */
const ONE_CLOCK_FORMATS = ['monitor', 'jepsen', 'operations'];

/**
 * Whether events are ordered by their times (`at`) or by their lines. Lines decide for a single log
 * that has no dates, or that one server or test wrote in order.
 */
const orderOf = (readings: readonly LogReading[]): 'line' | 'at' => {
  const [reading] = readings;
  if (!reading || readings.length > 1) return 'at';
  // Porcupine has one entry for both the call and the reply of an operation, so its lines cannot
  // give the order.
  if (reading.format === 'operations') return 'at';
  if (reading.format !== 'records') return 'line';
  const hasClockTimes = reading.epoch !== undefined && reading.epoch !== 'unknown';
  return hasClockTimes ? 'at' : 'line';
};

/** The first reason why the lines of these logs cannot be put in order, if there is one. */
const disorderOf = (allLogs: JudgedLogs['logs']): Disorder | undefined => {
  const logsWithEvents = allLogs.filter(({ matched }) => matched > 0);
  const logs = logsWithEvents.map(({ name }) => name);
  if (
    logsWithEvents.length > 1 &&
    logsWithEvents.some(({ reading }) => reading.epoch === undefined)
  ) {
    return { why: 'untimed-logs', logs };
  }
  if (logsWithEvents.some(({ reading }) => reading.isPasted)) return { why: 'pasted' };
  // Times in a zone of unknown offset, such as CST, can be compared only with times in that same
  // zone. '' stands for all other times. `otherZone` and `otherEpoch` are set if later lines of a
  // log differ from its first.
  const zones = new Set(
    logsWithEvents.flatMap(({ reading, otherZone }) =>
      [reading.firstTime?.unresolvedZone ?? ''].concat(otherZone ?? []),
    ),
  );
  if (zones.size > 1) {
    return { why: 'unresolved-zones', zones: [...zones].filter((zone) => zone !== '') };
  }
  const isOneClock =
    logsWithEvents.length === 1 ||
    logsWithEvents.every(({ reading }) => reading.format === 'operations');
  const epochs = [
    ...new Set(
      logsWithEvents.flatMap(({ reading, otherEpoch }) =>
        [reading.epoch, otherEpoch].flatMap((epoch) => epoch ?? []),
      ),
    ),
  ];
  // Plain numbers, such as uptimes, can be compared only if they come from one clock.
  if (epochs.length > 1 || (epochs.includes('unknown') && !isOneClock)) {
    return { why: 'incomparable-logs', logs, epochs };
  }
  const dates = [...new Set(logsWithEvents.flatMap(({ reading }) => reading.unreadDates))];
  return dates.length > 1 ? { why: 'unread-dates', dates } : untimedLineDisorderOf(allLogs);
};

/**
 * @throws UsageError if the logs lack the dates that `--once-per` needs to tell its periods apart
 */
const requireDatesForPeriod = (
  files: readonly LogFile[],
  readings: readonly LogReading[],
  { words }: Period,
): void => {
  const yearless = readings.findIndex(({ epoch }) => epoch === 'yearless');
  if (words === 'week' && yearless !== -1) {
    throw new UsageError(
      `--once-per 1w: the dates of ${files[yearless]?.name} have no year, and so no weekday`,
      { hint: 'Try 1d.' },
    );
  }
  // A log has no field map if none of its lines was recognised.
  const undated = readings.findIndex(
    ({ fieldMaps, epoch }) => fieldMaps.length > 0 && (epoch === undefined || epoch === 'unknown'),
  );
  if (undated !== -1) {
    throw new UsageError(`--once-per: the lines of ${files[undated]?.name} have no date`, {
      hint: 'Add the time to each line, such as "at":"2026-12-24T03:14:07Z".',
    });
  }
};

/** @throws UsageError if an option does not fit, or if a log is too long to be put in order */
export const judgeLogs = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
): Promise<JudgedLogs> => {
  const countsJobStarts = options.oncePer !== undefined;
  const readings = await readingsOf(files, options, countsJobStarts);
  if (options.oncePer) requireDatesForPeriod(files, readings, options.oncePer);
  const judged = await judgeInOrder(orderOf(readings), files, readings, options);
  const disorder =
    judged.disorder ??
    (await backwardsDisorderOf(judged, () => judgeInOrder('at', files, readings, options)));
  return { ...judged, ...(disorder && { disorder }) };
};

/**
 * Checks a log that was judged by its lines, because its times are numbers such as uptimes. If
 * those numbers go backwards, the file may be two machines' logs put together. That is reported if
 * the jump is large, or if two workers overlap only when the lines are ordered by time.
 */
const backwardsDisorderOf = async (
  judged: JudgedLogs,
  judgeByTime: () => Promise<JudgedLogs>,
): Promise<Disorder | undefined> => {
  // Lines decide only if there is a single log.
  const [{ backwards, reading } = {}] = judged.logs;
  if (
    judged.chronology.by === 'at' ||
    reading?.format !== 'records' ||
    reading.epoch !== 'unknown' ||
    !backwards
  ) {
    return undefined;
  }
  const lines = [backwards.line, backwards.predecessor].map(
    (line): LogLine => ({ log: 0, line, at: 0 }),
  ) as [LogLine, LogLine];
  if (backwards.by >= LATE) return { why: 'backwards', lines, by: backwards.by };
  if (judged.finder.overlapCount > 0) return undefined;
  const { finder } = await judgeByTime();
  const overlapOnlyByTime = finder.overlapCount > 0 || finder.doubts.length > 0;
  return overlapOnlyByTime ? { why: 'backwards', lines, by: backwards.by } : undefined;
};

/** Reads all logs once, in the order of their lines or times. */
const judgeInOrder = async (
  by: 'line' | 'at',
  files: readonly LogFile[],
  readings: readonly LogReading[],
  options: JudgeLogsOptions,
): Promise<JudgedLogs> => {
  const isOneClock = readings.every(({ format }) => ONE_CLOCK_FORMATS.includes(format));
  const firstTimes = readings.flatMap(({ firstTime }) => firstTime?.millis ?? []);
  // The times of all events count from the earliest first time of any log.
  const zero = firstTimes.length === 0 ? 0 : Math.min(...firstTimes);
  // The `facts` of a stream grow while it is read, so the objects below get functions that look
  // them up.
  const streams = streamsOf(files, readings, { by, zero });
  const { clockError = isOneClock ? 0 : NTP_ERROR, zone, permits = 1, ttl } = options;
  const timed = readings.map(
    ({ precision, firstTime }, log): TimedLog => ({
      precision,
      finestPrecision: firstTime?.precision ?? precision,
      get isInOrder() {
        return streams[log]?.facts.summary.isInOrder ?? true;
      },
    }),
  );
  const chronology = new Chronology({ by, clockError, logs: timed, zero });
  const calendar = new Calendar({
    zero,
    ...(zone !== undefined && { zone }),
    hasYears: readings.every(({ epoch }) => epoch !== 'yearless' && epoch !== 'daytime'),
    offsetsOf: (log) => streams[log]?.facts.offsets ?? [],
  });
  const finder = new OverlapFinder({
    chronology,
    hasNames: readings.some(({ fieldMaps }) => fieldMaps.some(({ key }) => key !== undefined)),
    contractOf: (key) => ({
      permits: Math.max(permits, ...streams.map((log) => log.facts.permits.get(key) ?? 1)),
    }),
    ...(ttl !== undefined && { ttl }),
  });
  // All logs are read with the same known programs (`sources`), so the first log stands for all.
  const programs = readings[0]?.wording.sources ?? [];
  const analysis = new EventAnalysis(finder, programs, options, calendar, clockError);
  await mergeEvents(
    streams.map((log) => log.batches()),
    analysis.see,
  );
  finder.end();
  const { repeats, deliveries, contenders, workers, keys, firstLine, lastLine } = analysis;
  const logs = streams.map(({ facts: { summary } }, log) => ({
    ...summary,
    name: files[log]?.name ?? '',
    reading: readings[log] as LogReading,
  }));
  const disorder = disorderOf(logs);
  const redelivery = deliveries?.repeated;
  return {
    logs,
    finder,
    ...(repeats && { repeats }),
    chronology,
    calendar,
    ...(disorder && { disorder }),
    permits: Math.max(permits, ...streams.flatMap(({ facts }) => [...facts.permits.values()])),
    ...(firstLine && lastLine && { span: [firstLine, lastLine] }),
    missed: logs.flatMap(({ missed }, log) => {
      const [, line] = [...missed].find(([who]) => who === undefined || !workers.has(who)) ?? [];
      return line === undefined ? [] : { log, line, at: 0 };
    }),
    workers: workers.names,
    keys: keys.names,
    ...(redelivery && { redelivery }),
    ...(contenders && { haveRivals: contenders.haveRivals }),
  };
};

/** Passes each merged event to the finders that apply, and collects the names in the events. */
class EventAnalysis {
  readonly workers = new NameList();
  readonly keys = new NameList();
  readonly repeats: RepeatFinder | undefined;
  readonly deliveries: Deliveries | undefined;
  readonly contenders: LoggedContenders | undefined;
  firstLine: LogLine | undefined;
  lastLine: LogLine | undefined;
  readonly #finder: OverlapFinder;
  readonly #anonymousRuns: AnonymousRuns | undefined;
  /** Whether the program logs the success of each job, as an `enter`, and not the work itself. */
  readonly #logsResults: boolean;

  constructor(
    finder: OverlapFinder,
    programs: readonly LogSource[],
    { key, who, oncePer }: JudgeLogsOptions,
    calendar: Calendar,
    clockError: Nanos,
  ) {
    this.#finder = finder;
    this.#logsResults = programs.some(({ logsResults }) => logsResults);
    // A program that logs only results gives each job an ID of its own, so a job may succeed only
    // once ever. With both `--key` and `--once-per`, the user's period applies instead.
    const period = this.#logsResults && (key === undefined || !oncePer) ? EVER : oncePer;
    this.repeats = period && new RepeatFinder(period, calendar, clockError);
    this.deliveries = period === EVER && key === undefined ? new Deliveries() : undefined;
    this.#anonymousRuns = who === '' ? new AnonymousRuns() : undefined;
    this.contenders = programs.some(isContested) ? new LoggedContenders() : undefined;
  }

  readonly see: SeeEvent = (statedType, worker, key, line, until) => {
    const shared = statedType === 'enter-shared';
    const type = shared ? 'enter' : statedType;
    this.deliveries?.see(type, worker, key, line);
    const who = this.#anonymousRuns ? this.#anonymousRuns.nameOf(type, key) : worker;
    // A second line about the end of an anonymous run.
    if (who === undefined) return;
    // A line such as `took orders` may not be about a lock, so its names are not collected.
    if (type === 'vague-enter' || type === 'vague-exit') {
      this.#finder.seeVague(type, who, key, line);
      return;
    }
    this.workers.add(who);
    this.contenders?.see(who, key);
    // An empty key normally stands for a lock without a name. But `interrupt` and `left`, which end
    // a worker's time with a lock, often just omit the name.
    if (key !== '' || (type !== 'interrupt' && type !== 'left')) this.keys.add(key);
    this.firstLine ??= line;
    this.lastLine = line;
    if (this.#logsResults && type !== 'enter') return;
    this.#finder.see(type, who, key, line, until, shared);
    this.repeats?.see(type, who, key, line);
  };
}

/** A smaller log is read in less time than a thread takes to start. */
const THREAD_THRESHOLD_BYTES = 32 << 20;

/**
 * Opens the logs. If there are two or more large ones, each of those is read in a thread of its
 * own.
 */
const streamsOf = (
  files: readonly LogFile[],
  readings: readonly LogReading[],
  options: ReadOptions,
): LogStream[] => {
  const usesThreads = files.filter(({ bytes }) => bytes > THREAD_THRESHOLD_BYTES).length > 1;
  return files.map((file, log) => {
    const reading = readings[log] as LogReading;
    const { path, name, bytes } = file;
    return usesThreads && path !== undefined && bytes > THREAD_THRESHOLD_BYTES
      ? new ThreadedLog({ path, name, reading, options }, file.onRead)
      : new LogEvents(file, reading, options);
  });
};

/** Finds a log in which some lock events have a time and others have none. */
const untimedLineDisorderOf = (logs: JudgedLogs['logs']): Disorder | undefined => {
  for (const [log, { untimed, timed }] of logs.entries()) {
    if (untimed !== undefined && timed !== undefined) {
      return {
        why: 'untimed-line',
        lines: [
          { log, line: untimed, at: 0 },
          { log, line: timed, at: 0 },
        ],
      };
    }
  }
  return undefined;
};

const MOST_NAMES_COUNTED = 10_000;

class NameList {
  readonly #names = new Set<string>();
  #latest: string | undefined;

  add(name: string): void {
    if (name === this.#latest || this.#names.size > MOST_NAMES_COUNTED) return;
    this.#latest = name;
    this.#names.add(name);
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  get names(): SomeNames {
    const sorted = [...this.#names].toSorted((one, other) =>
      one.localeCompare(other, 'en', { numeric: true }),
    );
    return {
      first: sorted.slice(0, 100),
      count: Math.min(sorted.length, MOST_NAMES_COUNTED),
      isCut: sorted.length > MOST_NAMES_COUNTED,
    };
  }
}
