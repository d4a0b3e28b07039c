/**
 * Works out which field of a log names the lock. A wrong guess matters: two locks that are taken
 * for one look like an overlap, and one lock that is taken for two hides an overlap.
 */

import { ADDED, isAdded, type LogRecord, WORDS, WORDS_AFTER } from '../formats/log-record.ts';
import { changeInField, mentionsLock } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';
import { changeIn } from './change-field.ts';
import { whoIn } from './field-map.ts';
import { fieldsNamed, namesOf, namesWorker, type Sample, USUAL_SHARE } from './field-names.ts';
import { isThreadName } from './workers.ts';

/** The usual names of a field that names a lock, the likeliest first. */
const LOCK_FIELD_NAMES =
  'lock lockkey lockname key mutex mutexname resource resourcename resources semaphore leasename lockid resourceid lease'.split(
    ' ',
  );

/** The values of an entry that may name a lock. */
export const lockNamesIn = (record: LogRecord): string[] =>
  Object.entries(record).flatMap(([field, value]) =>
    field === ADDED.key ||
    (!isAdded(field) && namesOf(field).some((name) => LOCK_FIELD_NAMES.includes(name)))
      ? value
      : [],
  );

/**
 * What the names of one kind of lock share: `orders` for `orders:4711`. Empty for numbers and
 * hashes.
 */
export const stemOf = (name: string): string => /^(?![a-f]*\d)\W*[a-z]+/i.exec(name)?.[0] ?? '';

/**
 * The field that names the lock: one of the log's own, or the name in the sentence. A field whose
 * values recur is preferred, since a token that is new for each hold is no name. Undefined if no
 * field does.
 */
export const keyField = (samples: readonly Sample[], changeField: string): string | undefined => {
  // The `enter` lines are the best evidence, since some programs do not say which lock they
  // release.
  const enters = samples.filter(({ record }) => changeIn(record, changeField) === 'enter');
  // Lines about leadership, such as `became leader`, name no lock either.
  const notAboutLeadership = enters.filter(({ record }) => record[ADDED.leading] === undefined);
  const evidence = [notAboutLeadership, enters, samples].find(({ length }) => length > 0) ?? [];
  const fields = fieldsNamed(evidence, LOCK_FIELD_NAMES, {
    // In `lock=acquired`, the value says what happened and is no name. A long value may be a name
    // that happens to have such a word.
    isValid: (value) => changeInField(value) === undefined || value.length > 20,
  });
  // A message may have two names, as `lock 7f3a acquired for orders` has. Each counts if most
  // entries have it.
  const inSentence = [ADDED.key, ADDED.otherKey].filter(
    (field) =>
      evidence.filter(({ record }) => record[field] !== undefined).length >=
      USUAL_SHARE * evidence.length,
  );
  const candidates = [...fields.filter((field) => field !== changeField), ...inSentence];
  const hasRecurringValues = (field: string): boolean =>
    new Set(evidence.map(({ record }) => record[field])).size < evidence.length;
  return candidates.find(hasRecurringValues) ?? candidates[0];
};

/**
 * Decides whether the words after a lock's name (the rest) belong to it, as `4711` may in
 * `lock for order 4711`. There `ADDED.key` is `order`, and `ADDED.wholeKey` is `order 4711`.
 * @returns `certain` if two workers have had a lock of the same whole name; `possible` if the rest
 * could also be a token or the number of a turn; undefined if the rest is no part of the name
 */
export const wholeKeyCertainty = (
  samples: readonly Sample[],
  changeField: string,
  workerFields: readonly string[],
  key: string | undefined,
): 'certain' | 'possible' | undefined => {
  const enters = samples.filter(
    ({ record }) =>
      changeIn(record, changeField) === 'enter' && record[ADDED.wholeKey] !== undefined,
  );
  const workersByWholeName = new Map<string, Set<string>>();
  for (const { record } of enters) {
    const name = record[ADDED.wholeKey] ?? '';
    workersByWholeName.set(
      name,
      (workersByWholeName.get(name) ?? new Set()).add(whoIn(record, { who: workerFields })),
    );
  }
  const restTellsLocksApart =
    key === ADDED.key &&
    workersByWholeName.size > new Set(enters.map(({ record }) => record[key])).size;
  // One hold of each worker does not tell whether the rest belongs to the lock or to the worker.
  const someEnteredTwice =
    enters.length > new Set(enters.map(({ record }) => whoIn(record, { who: workerFields }))).size;
  const exitsHaveNames = samples.some(
    ({ record }) => changeIn(record, changeField) === 'exit' && record[ADDED.key] !== undefined,
  );
  if (!restTellsLocksApart) return undefined;
  // If the rest were part of the name, the release would have it too.
  if (exitsHaveNames && !isPaired(samples, ADDED.wholeKey, changeField)) return undefined;
  // A rest that never changes for a worker describes the worker.
  if (someEnteredTwice && isFixedPerWorker(enters, ADDED.wholeKey, workerFields)) return undefined;
  const isSharedByWorkers = [...workersByWholeName.values()].some(({ size }) => size > 1);
  return isSharedByWorkers && !countsOwnTurns(enters, workerFields) ? 'certain' : 'possible';
};

/** Whether each worker numbers its own turns: `lock for run 1`, `lock for run 2`. */
const countsOwnTurns = (enters: readonly Sample[], workerFields: readonly string[]): boolean => {
  const turnNumbersByWorker = new Map<string, number[]>();
  for (const { record } of enters) {
    const name = whoIn(record, { who: workerFields });
    turnNumbersByWorker
      .getOrInsert(name, [])
      .push(Number(/\d+$/.exec(record[ADDED.wholeKey] ?? '')?.[0]));
  }
  const sequences = [...turnNumbersByWorker.values()];
  return (
    sequences.some(({ length }) => length > 1) &&
    sequences.every((own) =>
      own.every((count, turn) => turn === 0 || count === (own[turn - 1] ?? 0) + 1),
    )
  );
};

/** Whether most of the values in `enter` lines recur in `exit` lines. */
const isPaired = (samples: readonly Sample[], field: string, changeField: string): boolean => {
  const valuesOf = (type: LoggedChange): Set<string | undefined> =>
    new Set(
      samples.flatMap(({ record }) =>
        changeIn(record, changeField) === type ? [record[field]] : [],
      ),
    );
  const entered = valuesOf('enter');
  const left = valuesOf('exit');
  const pairs = [...entered].filter((value) => value !== undefined && left.has(value)).length;
  return pairs > 0 && pairs >= USUAL_SHARE * entered.size;
};

/**
 * Whether the log names one lock at most, and does so in passing. In `acquired shipping lock`, the
 * word `shipping` may be only the kind of lock, which `ADDED.kind` marks.
 */
export const isVaguelyNamed = (samples: readonly Sample[], key: string | undefined): boolean =>
  key === undefined ||
  (key === ADDED.key &&
    samples.every(
      ({ record }) => record[ADDED.change] === undefined || record[ADDED.kind] !== undefined,
    ) &&
    new Set(samples.map(({ record }) => record[key])).size === 1);

/** Fields that differ from request to request or from line to line, and name no lock. */
const REQUEST_FIELD =
  /trace|span|request|correlation|transaction|session|token|uuid|duration|took|elapsed|ms$|time$|timestamp|^(?:id|msg|message|text|level|severity|seq|sequence|offset|line|lineno|caller|file|filename|date|ts|v)$/;

const WORD_FIELDS: readonly string[] = [ADDED.before, ...WORDS_AFTER, ...WORDS];
const WORKER_WORD =
  /work|node|pod|host|web|app|serv|instance|replica|sched|thread|pool|exec|main|pid|proc|client|consumer/i;
const WORK_WORD = /^(?:order|job|task|user|account|item|key|resource|file|tenant|invoice|report)/i;

/**
 * Whether the words in this field look like names of workers. `worker-1`, `Thread 3` and `a` do.
 * `import`, `job-1` and `Order 4711` do not.
 */
const looksLikeWorker = (samples: readonly Sample[], field: string): boolean =>
  samples.every(({ record }) => {
    const value = record[field] ?? '';
    // The message itself may say so: `on node 3` sets `labelled`, and `acquired by a` sets `by`.
    if (WORKER_WORD.test(value) || value === record[ADDED.labelled] || value === record[ADDED.by]) {
      return true;
    }
    // Any other word after the sentence is not taken for a worker.
    if (WORDS_AFTER.includes(field)) return value === '';
    const place = WORDS.findLastIndex((word) => record[word] === value);
    if (WORK_WORD.test(value) || WORK_WORD.test(record[WORDS[place - 1] ?? ''] ?? '')) return false;
    // The word right before the sentence, as in `import: lock acquired`, is a worker only if it has
    // a digit or is a single character.
    return value !== record[ADDED.before] || /\d|^.?$/.test(value);
  });

/**
 * A name without the number or ID of its instance: `mail-worker` for `mail-worker:5`, and nothing
 * for `3fa9c`.
 */
const programIn = (name: string): string =>
  /^(?:[\W_]*[a-z]{2,}(?![a-z]|\d+[a-z]))*/i.exec(name)?.[0].toLowerCase() ?? '';

const ELECTION = /\belect|master|primary|critical section/i;

/**
 * Whether this field names different programs, such as `ticker:4` and `mailer:5`, and not instances
 * of one. Each program may run its own work, unless the lines speak of a lock.
 */
const namesPrograms = (samples: readonly Sample[], field: string): boolean => {
  const isOfLock = ({ record }: Sample): boolean =>
    mentionsLock(record[ADDED.text] ?? '') || ELECTION.test(record[ADDED.text] ?? '');
  const isLabelled = ({ record }: Sample): boolean =>
    [record[ADDED.labelled], record[ADDED.by]].includes(record[field]);
  if (samples.some(isOfLock) || samples.every(isLabelled)) return false;
  const programs = [
    ...new Set(samples.flatMap(({ record }) => programIn(record[field] ?? '') || [])),
  ];
  return programs.length > 1 && !programs.every((name) => name === 'main' || isThreadName(name));
};

export interface PossibleKeyOptions {
  readonly change: string;
  readonly who: readonly string[];
  /**
   * Set for `--once-per`, which asks how often work began, so that the log need not have the ends.
   */
  readonly countsStarts: boolean;
}

/**
 * For a log without a clear name of the lock: finds a field that may be that name after all, since
 * it has several values that recur between `enter` and `exit` lines and does not just name the
 * worker. The user is then asked, before an overlap is reported. Undefined if there is no such
 * field.
 */
export const possibleKeyField = (
  samples: readonly Sample[],
  { change: changeField, who: workerFields, countsStarts }: PossibleKeyOptions,
): string | undefined => {
  // A field with a usual name for a lock may be in too few entries to have been chosen, and yet
  // show that there are several locks.
  const [rareKey] = fieldsNamed(samples, LOCK_FIELD_NAMES, {
    share: 0,
    isValid: (value) => changeInField(value) === undefined,
  });
  if (
    rareKey !== undefined &&
    new Set(samples.flatMap(({ record }) => lockNamesIn(record))).size > 1
  ) {
    return rareKey;
  }
  const [enters = [], exits = []] = ['enter', 'exit'].map((type) =>
    samples.filter(({ record }) => changeIn(record, changeField) === type),
  );
  const someEnteredTwice =
    new Set(enters.map(({ record }) => whoIn(record, { who: workerFields }))).size < enters.length;
  const isAboutWorker = (name: string): boolean => {
    const isOwnFieldOfLog = !WORD_FIELDS.includes(name);
    if (isOwnFieldOfLog) {
      return (
        workerFields.includes(name) ||
        ((someEnteredTwice || namesWorker(name)) && isFixedPerWorker(samples, name, workerFields))
      );
    }
    const wasTakenForWorker = workerFields.some(
      (field) =>
        WORD_FIELDS.includes(field) && enters.every(({ record }) => record[field] === record[name]),
    );
    // Taking this word for the worker was only a guess. In `import: lock acquired`, the first word
    // may name the lock instead.
    if (wasTakenForWorker) return looksLikeWorker(enters, name) && !namesPrograms(enters, name);
    // One hold of each worker does not show whether a word belongs to the lock or to the worker.
    return (
      (someEnteredTwice || looksLikeWorker(enters, name)) &&
      isFixedPerWorker(enters, name, workerFields)
    );
  };
  const fields = [...new Set(samples.flatMap(({ record }) => Object.keys(record)))].filter(
    (name) => name !== changeField && !isAdded(name) && !REQUEST_FIELD.test(namesOf(name)[0] ?? ''),
  );
  const onlyStarts = countsStarts && exits.length === 0;
  return [...fields, ...WORD_FIELDS].find((name) => {
    // An `exit` line may have the name at another position than the `enter` line.
    const places = WORD_FIELDS.includes(name) ? WORD_FIELDS : [name];
    const exitValues = new Set(exits.flatMap(({ record }) => places.map((place) => record[place])));
    const values = new Set(enters.flatMap(({ record }) => record[name] ?? []));
    const pairedCount = [...values].filter((value) => onlyStarts || exitValues.has(value)).length;
    // Words after the sentence may be names even if they are not paired, since an exit may be
    // missing or leave out the name. Unpaired numbers there are more often tokens or durations.
    const hasNoDigits = [...values].every((value) => !/\d/.test(value));
    const mayLackExit = pairedCount === 1 && exits.length < enters.length;
    const mayBeUnpairedName =
      WORDS_AFTER.includes(name) && values.size > 1 && (hasNoDigits || mayLackExit);
    if (pairedCount <= 1 && !mayBeUnpairedName) return false;
    return !(onlyStarts && namesWorker(name)) && !isAboutWorker(name);
  });
};

/** Whether each worker always has the same value in this field. */
const isFixedPerWorker = (
  samples: readonly Sample[],
  field: string,
  workerFields: readonly string[],
): boolean => {
  const values = new Map<string, string | undefined>();
  return samples.every(({ record }) => {
    const name = whoIn(record, { who: workerFields });
    return values.getOrInsert(name, record[field]) === record[field];
  });
};
