/**
 * Works out how each log is to be read, before it is read in full. From samples of every log, it
 * infers the format, the sources that wrote it, and its field map.
 */

import { UsageError } from '../../model/errors.ts';
import type { Nanos } from '../../model/time.ts';
import type { LogFile } from '../files/log-files.ts';
import { ADDED, isAdded, type LogRecord } from '../formats/log-record.ts';
import type { LogLayout } from '../formats/record-reader.ts';
import { KNOWN_SOURCES } from '../sources/known-sources.ts';
import type { LogSource } from '../sources/log-source.ts';
import { type Epoch, type LogTime, LogTimes } from '../time/log-times.ts';
import { ASKED_CHANGES, type AskedOptions } from './asked-options.ts';
import { changeField, changeIn, explicitChanges, lockChangeIn } from './change-field.ts';
import { type ChosenWording, chooseSources } from './choose-sources.ts';
import { withoutCopies } from './copied-lines.ts';
import type { Wording } from './entries.ts';
import { type FieldMap, sharedPrefix, whoIn } from './field-map.ts';
import type { Sample } from './field-names.ts';
import {
  isVaguelyNamed,
  keyField,
  lockNamesIn,
  possibleKeyField,
  stemOf,
  wholeKeyCertainty,
} from './lock-names.ts';
import { type Format, type SampledLog, sample, wordingOf } from './sampling.ts';
import { timeField } from './time-field.ts';
import { datesIn, looksPasted } from './unread-order.ts';
import { whoFields } from './workers.ts';

export interface ReadingOptions extends AskedOptions {
  /** The time zone for calendar periods, and for timestamps that name none. */
  readonly zone?: string;
  /** The user's own sources, which are tried before the known ones. */
  readonly sources?: readonly LogSource[];
  /** The name of the only source to judge. */
  readonly source?: string;
}

/** How to read one log. Plain data, so that another thread can do it. */
export interface LogReading {
  readonly format: Format;
  readonly layout: LogLayout;
  /** What people call the format. */
  readonly formatName: string;
  /**
   * The field map of each program in this log. Empty if no line was recognised, and for formats
   * that need none.
   */
  readonly fieldMaps: readonly FieldMap[];
  /** Whether some logs copy the lines of others. */
  readonly hasCopies: boolean;
  readonly wording: ChosenWording;
  readonly zone?: string;
  /** The first line that is not empty. */
  readonly firstLine: string;
  /** Names of the fields in the samples. */
  readonly fields: readonly string[];
  /** The stems of the lock names in the samples of all logs, such as `orders` for `orders:4711`. */
  readonly lockStems: readonly string[];
  readonly firstTime?: LogTime;
  /** What its times count from. Absent if it has no times. */
  readonly epoch?: Epoch;
  /** The coarsest resolution of its times. */
  readonly precision: Nanos;
  /** Dates in the samples, if only the time of day could be read. */
  readonly unreadDates: readonly string[];
  /** Whether it has no times, and seems to be several logs pasted into one file. */
  readonly isPasted: boolean;
}

/**
 * Drops each vague entry, such as `acquired orders`, unless an entry that is clearly about a lock
 * names the same lock.
 */
const withoutNoise = (logs: readonly SampledLog[]): readonly SampledLog[] => {
  const explicit = new Set(
    logs.flatMap(({ records }) => records.filter((record) => wordingOf(record) !== 'vague')),
  );
  const locks = new Set([...explicit].flatMap(lockNamesIn));
  const isKept = (record: LogRecord): boolean =>
    explicit.has(record) || lockNamesIn(record).some((name) => locks.has(name));
  return logs.map((log) => ({ ...log, records: log.records.filter(isKept) }));
};

/**
 * The sources to look for. One of the user's replaces a built-in source of the same name.
 * @throws UsageError if `--source` names none of them
 */
const sourcesFor = ({ sources = [], source }: ReadingOptions): readonly LogSource[] => {
  const all = [
    ...sources,
    ...KNOWN_SOURCES.filter(({ name }) => !sources.some((own) => own.name === name)),
  ];
  if (source === undefined) return all;
  const found = all.filter(({ name }) => name.toLowerCase() === source.toLowerCase());
  if (found.length === 0) {
    throw new UsageError(`--source ${source}: there is no such source`, {
      hint: `One of: ${all.map(({ name }) => name).join(', ')}.`,
    });
  }
  return found;
};

/**
 * Decides how to read each log. Logs of one format are looked at together, since often only all of
 * them show which field names the worker.
 * @param countsStarts Set for `--once-per`, which asks how often work began.
 * @throws UsageError if an option does not fit the logs
 */
export const readingsOf = async (
  files: readonly LogFile[],
  options: ReadingOptions,
  countsStarts = false,
): Promise<LogReading[]> => {
  const { zone } = options;
  const asked: AskedOptions = Object.fromEntries(
    [...ASKED_CHANGES, 'who' as const, 'key' as const].flatMap((name) =>
      options[name] === undefined ? [] : [[name, options[name]]],
    ),
  );
  const sampleAll = async (wording: Wording): Promise<SampledLog[]> => {
    const sampled: SampledLog[] = [];
    for (const file of files) sampled.push(await sample(file, wording, zone));
    return sampled;
  };
  const withAllSources = { asked, sources: sourcesFor(options) };
  const firstSamples = await sampleAll(withAllSources);
  const wording = chooseSources(firstSamples, withAllSources, options.source !== undefined);
  const hasSources =
    options.source !== undefined || firstSamples.some(({ sources }) => sources.size > 0);
  // The choice of sources changes what the lines mean, so the logs are sampled again.
  const logs = withoutNoise(hasSources ? await sampleAll(wording) : firstSamples);
  requireAskedNames(asked, logs);
  const context = {
    countsStarts,
    hasWhoOption: asked.who !== undefined,
    isLeader: wording.sources.some(({ kind, enter }) => kind === 'leader' && enter),
  };
  // Undefined unless one log copies the lines of another, as a combined log of all workers does.
  const logsWithoutCopies = withoutCopies(logs);
  const commonFieldMaps = fieldMapsOf(logsWithoutCopies ?? logs, context);
  const isOneFormat = logs.every(
    (log) => log.format !== 'records' || canShareFieldMaps(log, commonFieldMaps, context),
  );
  const lockStems = [
    ...new Set(logs.flatMap(({ records }) => records.flatMap(lockNamesIn).map(stemOf))),
  ];
  return logs.map((log): LogReading => {
    // A log gets the common field maps that occur in it. If the logs differ in format, each gets
    // its own.
    const shared = commonFieldMaps.filter(({ change }) =>
      log.records.some((record) => record[change] !== undefined),
    );
    const fieldMaps = isOneFormat && shared.length > 0 ? shared : fieldMapsOf([log], context);
    const time = firstTimeOf(log, fieldMaps[0]);
    return {
      format: log.format,
      layout: log.layout,
      formatName: formatNameOf(log),
      // If nothing in the lines names a worker, each file is taken for one worker's log.
      fieldMaps: fieldMaps.map((fieldMap) =>
        fieldMap.who.length === 0 && files.length > 1 && !logsWithoutCopies
          ? { ...fieldMap, who: [ADDED.file] }
          : fieldMap,
      ),
      hasCopies: logsWithoutCopies !== undefined,
      wording,
      ...(zone !== undefined && { zone }),
      firstLine: log.firstLine,
      fields: [...new Set(log.records.flatMap((record) => Object.keys(record)))].filter(
        (name) => !isAdded(name),
      ),
      lockStems,
      ...(time && { firstTime: time, epoch: time.epoch }),
      precision: Math.max(
        time?.precision ?? 1,
        ...fieldMaps.flatMap((fieldMap) => coarsePrecisions(log, fieldMap)),
      ),
      unreadDates: time?.epoch === 'daytime' ? datesIn(log.records) : [],
      isPasted: !time && fieldMaps.some((fieldMap) => looksPasted(log.records, fieldMap)),
    };
  });
};

/** What the options and the sources say, for inferring the field map. */
interface Context {
  readonly countsStarts: boolean;
  /** A known source says that a whole process has the lock. */
  readonly isLeader: boolean;
  readonly hasWhoOption: boolean;
}

/**
 * Whether a log can be read with the field maps that were found for all logs together. It can if it
 * has their fields, or has no other fields for the same purposes.
 */
const canShareFieldMaps = (
  log: SampledLog,
  shared: readonly FieldMap[],
  context: Context,
): boolean => {
  const has = (field: string | undefined): boolean =>
    field !== undefined && log.records.some((record) => record[field] !== undefined);
  if (shared.some(({ change, key, time }) => [change, key, time].every(has))) return true;
  const own = fieldMapOf([log], context);
  return (
    !own ||
    shared.some(
      (fieldMap) =>
        has(fieldMap.change) &&
        (['key', 'time'] as const).every(
          (purpose) => own[purpose] === undefined || has(fieldMap[purpose]),
        ),
    )
  );
};

/** @throws UsageError if no lock event has the field that names the worker or the lock */
const requireAskedNames = (asked: AskedOptions, logs: readonly SampledLog[]): void => {
  const records = logs.flatMap((log) => log.records);
  for (const name of ['who', 'key'] as const) {
    if (
      asked[name] !== undefined &&
      records.length > 0 &&
      records.every((record) => record[ADDED.asked[name]] === undefined)
    ) {
      throw new UsageError(`--${name} ${asked[name]}: found in no lock event`, {
        hint: `Name a field of the log, or give a pattern for its text, such as --${name} '${name === 'who' ? 'worker=(\\S+)' : 'order (\\d+)'}'.`,
      });
    }
  }
};

/**
 * Finds one field map, or two if two programs write to the logs, each in its own way. If both field
 * maps find the same worker, one program logs each event twice, and only the first map is kept.
 */
const fieldMapsOf = (logs: readonly SampledLog[], context: Context): FieldMap[] => {
  const first = fieldMapOf(logs, context);
  if (!first) return [];
  const rest = logs.map((log) => ({
    ...log,
    records: log.records.filter((record) => changeIn(record, first.change) === undefined),
  }));
  const second = fieldMapOf(rest, context);
  // The remaining entries count as a second program only if they name both a lock and a worker.
  if (
    !second ||
    second.key === undefined ||
    second.who.length === 0 ||
    second.change === first.change
  ) {
    return [first];
  }
  const workersIn = (all: readonly SampledLog[], fieldMap: FieldMap): Set<string> =>
    new Set(
      all.flatMap(({ records }) =>
        records.flatMap((record) =>
          changeIn(record, fieldMap.change) ? whoIn(record, fieldMap) : [],
        ),
      ),
    );
  const known = workersIn(logs, first);
  return [...workersIn(rest, second)].some((name) => known.has(name)) ? [first] : [first, second];
};

type TimedSample = Sample & { readonly times: LogTimes };

const hasField = (samples: readonly Sample[], field: string): boolean =>
  samples.some(({ record }) => record[field] !== undefined);

/** The field that says what happened. The user's options come first, and then a known source. */
const chooseChangeField = (samples: readonly Sample[]): string | undefined => {
  if (hasField(samples, ADDED.asked.change)) return ADDED.asked.change;
  return hasField(samples, ADDED.source) ? ADDED.change : changeField(samples);
};

const sortedByTime = (samples: readonly TimedSample[], field = ''): Sample[] =>
  samples
    .map((event, index) => ({
      event,
      place: index,
      at: event.times.read(event.record[field] ?? '')?.millis ?? 0,
    }))
    .toSorted((one, other) => one.at - other.at || one.place - other.place)
    .map(({ event }) => event);

/** The first two values of a field in `enter` lines, to show to the user. */
const exampleValues = (samples: readonly Sample[], change: string, field: string): string[] => {
  const values = samples.flatMap(({ record }) =>
    changeIn(record, change) === 'enter' ? (record[field] ?? []) : [],
  );
  return [...new Set(values)].slice(0, 2);
};

/** Undefined if no field of the samples says what happened. */
const fieldMapOf = (
  logs: readonly SampledLog[],
  { countsStarts, isLeader, hasWhoOption }: Context,
): FieldMap | undefined => {
  const all = logs.flatMap(({ records, times }, log) =>
    records.map((record): TimedSample => ({ log, record, times })),
  );
  const { asked } = ADDED;
  const isKnownProgram = hasField(all, ADDED.source);
  const change = chooseChangeField(all);
  if (change === undefined) return undefined;
  const explicit = explicitChanges(all, change);
  // Entries without a change are left out, and so are renewals (`inside`). A renewal may come from
  // a watchdog's thread, and so says little about names.
  const events = all.filter(
    ({ record }) => (lockChangeIn(record, { change, explicit }) ?? 'inside') !== 'inside',
  );
  const time = hasField(all, asked.time) ? asked.time : timeField(events);
  const inOrder = sortedByTime(events, time);
  const provisionalKey = hasField(all, asked.key) ? asked.key : keyField(inOrder, change);
  // A leader is a whole process, whichever thread logs. A `holds` line, such as `I am the leader`,
  // suggests the same.
  const isProcess = isLeader || events.some(({ record }) => record[change] === 'holds');
  // A `{who}` in only some of the messages is not used, since it would give one worker two names.
  const hasWho =
    hasField(all, asked.who) &&
    (hasWhoOption || events.every(({ record }) => record[asked.who] !== undefined));
  const who = hasWho ? [asked.who] : whoFields(inOrder, { change, key: provisionalKey, isProcess });
  // In `lock for order 4711`, the name may be `order` or the whole of `order 4711`. If that is not
  // certain, the short name is used, and the user is asked.
  const certainty = wholeKeyCertainty(inOrder, change, who, provisionalKey);
  const key = certainty === 'certain' ? ADDED.wholeKey : provisionalKey;
  const whoPrefix = sharedPrefix(inOrder.map(({ record }) => whoIn(record, { who })));
  // If the log does not clearly name its locks, some other field may tell them apart.
  const otherCandidate =
    !isKnownProgram && isVaguelyNamed(inOrder, key)
      ? possibleKeyField(inOrder, { change, who, countsStarts })
      : undefined;
  const possibleKey = certainty === 'possible' ? ADDED.wholeKey : otherCandidate;
  return {
    change,
    explicit,
    ...(key !== undefined && { key }),
    ...(possibleKey !== undefined && {
      possibleKey: { field: possibleKey, values: exampleValues(inOrder, change, possibleKey) },
    }),
    who,
    ...(whoPrefix !== '' && { whoPrefix }),
    ...(time !== undefined && { time }),
  };
};

/** The field with the time, for formats that need no field map. */
const FIXED_TIME_FIELDS: Readonly<Partial<Record<Format, string>>> = {
  monitor: ADDED.time,
  operations: 'Call',
};

/** The first time in the samples, with the finest precision of all of them. */
const firstTimeOf = (
  { format, records, times }: SampledLog,
  fieldMap: FieldMap | undefined,
): LogTime | undefined => {
  const field = FIXED_TIME_FIELDS[format] ?? fieldMap?.time;
  const read = records.map((record) =>
    field === undefined ? undefined : times.read(record[field] ?? ''),
  );
  const known = read.filter((time) => time !== undefined);
  const [first] = known;
  return first && { ...first, precision: Math.min(...known.map(({ precision }) => precision)) };
};

const SECOND: Nanos = 1e9;

/**
 * The precisions of the workers that write whole seconds, which may share a log with others that
 * write fractions. A single such time proves nothing, since it may have lost its trailing zeros.
 */
const coarsePrecisions = ({ records }: SampledLog, fieldMap: FieldMap): Nanos[] => {
  const byWorker = new Map<string, Nanos[]>();
  for (const record of records) {
    const time = new LogTimes().read(record[fieldMap.time ?? ''] ?? '');
    const who = whoIn(record, fieldMap);
    if (time) byWorker.getOrInsert(who, []).push(time.precision);
  }
  return [...byWorker.values()].flatMap((own) =>
    own.length > 1 && Math.min(...own) >= SECOND ? Math.min(...own) : [],
  );
};

/** Logging libraries, recognised by their default fields. */
const LIBRARIES: readonly (readonly [name: string, fields: readonly string[]])[] = [
  ['the short format', ['who', 'type', 'key']],
  ['Bunyan', ['v', 'name', 'hostname', 'pid', 'level', 'msg']],
  ['pino', ['level', 'time', 'pid', 'hostname']],
  ['CloudWatch', ['@timestamp', '@logStream']],
  ['a Docker log', ['log', 'stream', 'time']],
  ['winston', ['level', 'message', 'timestamp']],
  ['winston', ['level', 'message']],
  ['zap', ['level', 'ts', 'caller', 'msg']],
  ['logrus or slog', ['level', 'msg', 'time']],
];

const formatNameOf = ({ format, layout, records, firstLine }: SampledLog): string => {
  if (format === 'monitor') return 'MONITOR of Redis';
  if (format === 'jepsen') return 'a Jepsen history';
  if (format === 'operations') return 'operations of Porcupine';
  const [record] = records;
  const has = (name: string): boolean =>
    record !== undefined &&
    Object.keys(record).some((field) => field === name || field.startsWith(`${name}.`));
  const library =
    firstLine.includes('{') || layout !== 'lines'
      ? LIBRARIES.find(([, fields]) => fields.every(has))
      : undefined;
  return (
    library?.[0] ??
    {
      lines: firstLine.startsWith('{') ? 'lines of JSON' : 'text',
      table: 'a table',
      objects: 'JSON',
    }[layout]
  );
};
