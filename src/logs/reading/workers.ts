/** Finds out which fields of a log name the worker. */
import { ADDED, WORDS } from '../formats/log-record.ts';
import {
  changeIn,
  HOSTS,
  named,
  namesOf,
  PROCESSES,
  type Sample,
  THREADS,
  USUAL,
  WORKERS,
  whoIn,
} from './roles.ts';

/** More turns that do not fit together than this show that the field names no worker. */
const TOLERANCE = 0.05;
/** Names that each process gives anew. */
const LOCAL = /^(?:pool|(?:fork|spawn)pool|thread|main|exec|http|nio|task|scheduling|\d+$)/i;

const THREAD = /schedul|thread|pool|exec/i;

export const isThreadName = (name: string): boolean => THREAD.test(name) || name === 'MainProcess';

const PLACES: readonly string[] = [ADDED.file, ADDED.heading, ADDED.prefix, ADDED.speaker];

/** Whether different values of this field are different processes. */
export const namesProcess = (field: string): boolean =>
  PLACES.includes(field) ||
  namesOf(field).some((name) => [WORKERS, HOSTS, PROCESSES].some((names) => names.includes(name)));

export interface WorkerOptions {
  readonly change: string;
  readonly key: string | undefined;
  /** A whole process has the lock, so its threads are one worker. */
  readonly isProcess: boolean;
}

/**
 * Where no field is called `worker`, the right ones are those with which each worker enters and
 * then leaves. So candidates are tried in turn on the samples, which stand in the order of time: in
 * containers every `pid` is the same, and a lock may be released by another thread.
 */
export const whoFields = (
  samples: readonly Sample[],
  { change, key, isProcess }: WorkerOptions,
): readonly string[] => {
  const countOf = (field: string): number =>
    new Set(samples.map(({ record }) => record[field])).size;
  const isKey = (field: string): boolean =>
    key !== undefined && samples.every(({ record }) => record[field] === record[key]);
  const isFree = (field: string): boolean => field !== change && !isKey(field);
  const varies = (field: string | undefined): field is string =>
    field !== undefined && isFree(field) && countOf(field) > 1;
  const isInAll = (field: string): boolean =>
    samples.every(({ record }) => record[field] !== undefined);
  const hasPrefix =
    samples.filter(({ record }) => record[ADDED.prefix] !== undefined).length >=
    USUAL * samples.length;
  const [worker, host, process, thread] = [WORKERS, HOSTS, PROCESSES, THREADS].map((names) => {
    const fields = [
      ...named(samples, names),
      ...(names === HOSTS && hasPrefix ? [ADDED.prefix] : []),
    ].filter(isFree);
    return (names === HOSTS ? fields.find(varies) : undefined) ?? fields[0];
  });
  if (varies(worker)) return [worker];
  const inText = [...WORDS, ADDED.by, ADDED.labelled].filter(isInAll);
  const words = inText.filter(varies);
  const enters = samples.filter(({ record }) => changeIn(record, change) === 'enter').length;
  // Workers come again, and numbers of orders seldom do.
  const secondWord = words
    .slice(1)
    .find((field) => field !== ADDED.labelled && countOf(field) < enters / 2);
  const origin = [ADDED.file, ADDED.heading].filter(varies);
  const place = varies(host) ? [host] : origin;
  const speakers = [
    ...words.filter((field) =>
      samples.some(({ record }) => record[field] === record[ADDED.speaker]),
    ),
    ...[ADDED.speaker].filter((field) => isInAll(field) && varies(field)),
  ].map((field) => [field]);
  const isSharedThread = (field: string): boolean =>
    samples.every(({ record }) => THREAD.test(record[field] ?? '')) &&
    new Set(samples.map(({ record }) => whoIn(record, { who: [...place, field] }))).size >
      countOf(field);
  const isLocal = (field: string): boolean =>
    field === process ||
    field === thread ||
    isSharedThread(field) ||
    samples.every(({ record }) => LOCAL.test(record[field] ?? ''));
  const only = [ADDED.speaker, ADDED.labelled, ...inText].find(
    (field) => isInAll(field) && /\d/.test(samples[0]?.record[field] ?? ''),
  );
  const candidates = [
    ...(isProcess ? [[host].filter(varies), ...speakers, origin] : speakers),
    [ADDED.by].filter((field) => inText.includes(field)),
    [host, process, thread].filter(varies),
    [host, process].filter(varies),
    [host].filter(varies),
    words[0] !== undefined && secondWord !== undefined ? [words[0], secondWord] : [],
    ...words.map((field) => [field]),
    ...origin.toReversed().map((field) => [field]),
    origin,
    ...words.map((field) => (place.length > 0 ? [...place, field] : [])),
    [worker, host, only].flatMap((field) => field ?? []).slice(0, 1),
  ]
    .filter((fields) => fields.length > 0)
    // Two pods have threads of the same names, and their logs tell them apart.
    .map((fields) =>
      fields.every(isLocal) && !fields.includes(ADDED.speaker)
        ? [...new Set([...place, ...fields])]
        : fields,
    );
  // Async code releases on any thread. If nothing else names the worker, no name fits better than
  // that of the thread.
  if (varies(thread)) candidates.push([]);
  const rated = candidates.map((fields) => ({
    fields,
    misfits: misfits(samples, fields, change, key) / samples.length,
  }));
  const least = Math.min(...rated.map((one) => one.misfits));
  return rated.find((one) => one.misfits <= least + TOLERANCE)?.fields ?? [];
};

/** How often a worker enters twice, or leaves without having entered. */
const misfits = (
  samples: readonly Sample[],
  who: readonly string[],
  change: string,
  key: string | undefined,
): number => {
  const inside = new Set<string>();
  let count = 0;
  for (const { record } of samples) {
    const hold = `${whoIn(record, { who })}\n${key === undefined ? '' : record[key]}`;
    const did = changeIn(record, change);
    if (did === 'enter' && inside.has(hold)) count += 1;
    if (did === 'enter' || did === 'holds') {
      inside.add(hold);
    } else if (did === 'outside') {
      inside.delete(hold);
    } else if (
      did === 'exit' &&
      !inside.delete(hold) &&
      (record[ADDED.source] === undefined || record[ADDED.ifHeld] === undefined)
    ) {
      count += 1;
    }
  }
  return count;
};
