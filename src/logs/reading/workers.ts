/**
 * Works out which fields of a log name the worker.
 *
 * Unless a field is plainly called `worker`, several candidates are tried. With the right
 * candidate, each worker enters and leaves in turn. A misfit is a line that breaks this pattern.
 */
import { ADDED, type LogRecord, WORDS } from '../formats/log-record.ts';
import { changeIn } from './change-field.ts';
import { whoIn } from './field-map.ts';
import {
  fieldsNamed,
  HOST_FIELD_NAMES,
  namesOf,
  PROCESS_FIELD_NAMES,
  type Sample,
  THREAD_FIELD_NAMES,
  USUAL_SHARE,
  WORKER_FIELD_NAMES,
} from './field-names.ts';

/**
 * A candidate is rejected if its share of misfits exceeds that of the best candidate by more than
 * this.
 */
const MISFIT_TOLERANCE = 0.05;
/** Names that are unique only within one process, such as `pool-1` or `main`. */
const LOCAL_NAME = /^(?:pool|(?:fork|spawn)pool|thread|main|exec|http|nio|task|scheduling|\d+$)/i;

const THREAD = /schedul|thread|pool|exec/i;

export const isThreadName = (name: string): boolean => THREAD.test(name) || name === 'MainProcess';

/**
 * Added fields whose values tell processes apart. The speaker is the name that a source gives
 * itself, as in Patroni's `I am (node-1)`.
 */
const ADDED_PROCESS_FIELDS: readonly string[] = [
  ADDED.file,
  ADDED.heading,
  ADDED.prefix,
  ADDED.speaker,
];

/** Whether different values of this field are different processes. */
export const namesProcess = (field: string): boolean =>
  ADDED_PROCESS_FIELDS.includes(field) ||
  namesOf(field).some((name) =>
    [WORKER_FIELD_NAMES, HOST_FIELD_NAMES, PROCESS_FIELD_NAMES].some((names) =>
      names.includes(name),
    ),
  );

export interface WorkerOptions {
  readonly change: string;
  readonly key: string | undefined;
  /** A whole process has the lock, so its threads are one worker. */
  readonly isProcess: boolean;
}

/**
 * The fields that together name the worker, or none. The samples must be in the order of time. No
 * fixed rule would do: in containers every `pid` is the same, and a lock may be released by another
 * thread than took it.
 */
export const whoFields = (
  samples: readonly Sample[],
  { change, key, isProcess }: WorkerOptions,
): readonly string[] => {
  const distinctValuesOf = (field: string): number =>
    new Set(samples.map(({ record }) => record[field])).size;
  const isKey = (field: string): boolean =>
    key !== undefined && samples.every(({ record }) => record[field] === record[key]);
  const hasNoOtherPurpose = (field: string): boolean => field !== change && !isKey(field);
  const varies = (field: string | undefined): field is string =>
    field !== undefined && hasNoOtherPurpose(field) && distinctValuesOf(field) > 1;
  const isInAll = (field: string): boolean =>
    samples.every(({ record }) => record[field] !== undefined);
  const hasPrefix =
    samples.filter(({ record }) => record[ADDED.prefix] !== undefined).length >=
    USUAL_SHARE * samples.length;
  // The best field with a usual name, for each kind of name. Of several hosts, such as a pod and
  // its machine, the first that varies is taken.
  const [workerField, hostField, processField, threadField] = [
    WORKER_FIELD_NAMES,
    HOST_FIELD_NAMES,
    PROCESS_FIELD_NAMES,
    THREAD_FIELD_NAMES,
  ].map((names) => {
    const fields = [
      ...fieldsNamed(samples, names),
      ...(names === HOST_FIELD_NAMES && hasPrefix ? [ADDED.prefix] : []),
    ].filter(hasNoOtherPurpose);
    return (names === HOST_FIELD_NAMES ? fields.find(varies) : undefined) ?? fields[0];
  });
  if (varies(workerField)) return [workerField];
  // The words of the message that every sample has: those before the part about the lock, the name
  // in `acquired by a`, and the name in `on node 3`.
  const inText = [...WORDS, ADDED.by, ADDED.labelled].filter(isInAll);
  const varyingWordFields = inText.filter(varies);
  const enterCount = samples.filter(({ record }) => changeIn(record, change) === 'enter').length;
  // A second word may be part of the worker's name if its values recur. An ID, such as that of a
  // purchase, seldom recurs.
  const secondWord = varyingWordFields
    .slice(1)
    .find((field) => field !== ADDED.labelled && distinctValuesOf(field) < enterCount / 2);
  const fileOrHeading = [ADDED.file, ADDED.heading].filter(varies);
  // The place of a line is where it comes from: its host, or else its file or heading.
  const placeFields = varies(hostField) ? [hostField] : fileOrHeading;
  // The names that the messages of a known program give their worker.
  const speakers = [
    ...varyingWordFields.filter((field) =>
      samples.some(({ record }) => record[field] === record[ADDED.speaker]),
    ),
    ...[ADDED.speaker].filter((field) => isInAll(field) && varies(field)),
  ].map((field) => [field]);
  // Whether this word names threads, and the same name occurs in several places.
  const isSharedThread = (field: string): boolean =>
    samples.every(({ record }) => THREAD.test(record[field] ?? '')) &&
    new Set(samples.map(({ record }) => whoIn(record, { who: [...placeFields, field] }))).size >
      distinctValuesOf(field);
  const isUniqueOnlyLocally = (field: string): boolean =>
    field === processField ||
    field === threadField ||
    isSharedThread(field) ||
    samples.every(({ record }) => LOCAL_NAME.test(record[field] ?? ''));
  // The last resort is a name that is the same in all lines, as in the log of a single worker.
  const constantName = [ADDED.speaker, ADDED.labelled, ...inText].find(
    (field) => isInAll(field) && /\d/.test(samples[0]?.record[field] ?? ''),
  );
  // Each candidate is a list of fields. Earlier candidates are preferred.
  const candidates = [
    // What the program says outright. If a whole process has the lock, the host comes even before
    // that.
    ...(isProcess ? [[hostField].filter(varies), ...speakers, fileOrHeading] : speakers),
    [ADDED.by].filter((field) => inText.includes(field)),
    // Fields with usual names, from the finest division to the coarsest.
    [hostField, processField, threadField].filter(varies),
    [hostField, processField].filter(varies),
    [hostField].filter(varies),
    // Words of the message, then the place of the line, and then both together.
    varyingWordFields[0] !== undefined && secondWord !== undefined
      ? [varyingWordFields[0], secondWord]
      : [],
    ...varyingWordFields.map((field) => [field]),
    ...fileOrHeading.toReversed().map((field) => [field]),
    fileOrHeading,
    ...varyingWordFields.map((field) => (placeFields.length > 0 ? [...placeFields, field] : [])),
    [workerField, hostField, constantName].flatMap((field) => field ?? []).slice(0, 1),
  ]
    .filter((fields) => fields.length > 0)
    // Two pods have threads of the same names, so a local name is combined with the place of its
    // line.
    .map((fields) =>
      fields.every(isUniqueOnlyLocally) && !fields.includes(ADDED.speaker)
        ? [...new Set([...placeFields, ...fields])]
        : fields,
    );
  // Async code may release on any thread, so having no name at all may fit better than the
  // thread's.
  if (varies(threadField)) candidates.push([]);
  const rated = candidates.map((fields) => ({
    fields,
    misfits: misfits(samples, fields, change, key) / samples.length,
  }));
  const fewestMisfits = Math.min(...rated.map((candidate) => candidate.misfits));
  return (
    rated.find((candidate) => candidate.misfits <= fewestMisfits + MISFIT_TOLERANCE)?.fields ?? []
  );
};

/** Known programs have exits, such as `demoting self`, that a worker without the lock logs too. */
const needsNoEnter = (record: LogRecord): boolean =>
  record[ADDED.source] !== undefined && record[ADDED.ifHeld] !== undefined;

/**
 * Counts how often a worker enters twice, or leaves without having entered, if `who` names the
 * workers.
 */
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
    const loggedChange = changeIn(record, change);
    if (loggedChange === 'enter' && inside.has(hold)) count += 1;
    // `holds` and `outside` only state whether the worker has the lock now, so they always fit.
    if (loggedChange === 'enter' || loggedChange === 'holds') {
      inside.add(hold);
    } else if (loggedChange === 'outside') {
      inside.delete(hold);
    } else if (loggedChange === 'exit' && !inside.delete(hold) && !needsNoEnter(record)) {
      count += 1;
    }
  }
  return count;
};
