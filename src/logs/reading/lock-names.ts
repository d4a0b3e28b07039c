/**
 * Finds out what names the lock in a log. Two locks that are taken for one look like an overlap,
 * and one that is taken for two hides it.
 */

import { ADDED, isAdded, type LogRecord, WORDS, WORDS_AFTER } from '../formats/log-record.ts';
import { changeInField, mentionsLock } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';
import { changeIn, named, namesOf, namesWorker, type Sample, USUAL, whoIn } from './roles.ts';
import { isThreadName } from './workers.ts';

const KEYS =
  'lock lockkey lockname key mutex mutexname resource resourcename resources semaphore leasename lockid resourceid lease'.split(
    ' ',
  );

/** The values of an entry that may name a lock. */
export const lockNamesIn = (record: LogRecord): string[] =>
  Object.entries(record).flatMap(([field, value]) =>
    field === ADDED.key || (!isAdded(field) && namesOf(field).some((name) => KEYS.includes(name)))
      ? value
      : [],
  );

/**
 * What the names of one kind of lock share: `orders` for `orders:4711`. Empty for numbers and
 * hashes.
 */
export const stemOf = (name: string): string => /^(?![a-f]*\d)\W*[a-z]+/i.exec(name)?.[0] ?? '';

/**
 * Which field names the lock: one of its own, or the sentence. A token that is new for each hold is
 * no name.
 */
export const keyField = (samples: readonly Sample[], change: string): string | undefined => {
  // Some programs do not say which lock they release.
  const enters = samples.filter(({ record }) => changeIn(record, change) === 'enter');
  const withName = enters.filter(({ record }) => record[ADDED.leading] === undefined);
  const usual = [withName, enters, samples].find(({ length }) => length > 0) ?? [];
  const fields = named(usual, KEYS, {
    isValid: (value) => changeInField(value) === undefined || value.length > 20,
  });
  const inSentence = [ADDED.key, ADDED.otherKey].filter(
    (field) =>
      usual.filter(({ record }) => record[field] !== undefined).length >= USUAL * usual.length,
  );
  const candidates = [...fields.filter((field) => field !== change), ...inSentence];
  const isShared = (field: string): boolean =>
    new Set(usual.map(({ record }) => record[field])).size < usual.length;
  return candidates.find(isShared) ?? candidates[0];
};

/**
 * A name may go on after its first word: `lock for order 4711`. It does if two workers have had a
 * lock of the same whole name. Otherwise the rest may be a token, or the number of a turn.
 */
export const wholeKey = (
  samples: readonly Sample[],
  change: string,
  who: readonly string[],
  key: string | undefined,
): 'is one' | 'may be one' | undefined => {
  const enters = samples.filter(
    ({ record }) => changeIn(record, change) === 'enter' && record[ADDED.wholeKey] !== undefined,
  );
  const workers = new Map<string, Set<string>>();
  for (const { record } of enters) {
    const name = record[ADDED.wholeKey] ?? '';
    workers.set(name, (workers.get(name) ?? new Set()).add(whoIn(record, { who })));
  }
  const isLonger =
    key === ADDED.key && workers.size > new Set(enters.map(({ record }) => record[key])).size;
  // One hold of each worker does not tell whether the rest belongs to the lock or to the worker.
  const hasReturned =
    enters.length > new Set(enters.map(({ record }) => whoIn(record, { who }))).size;
  const exitsHaveNames = samples.some(
    ({ record }) => changeIn(record, change) === 'exit' && record[ADDED.key] !== undefined,
  );
  if (
    !isLonger ||
    (exitsHaveNames && !isPaired(samples, ADDED.wholeKey, change)) ||
    (hasReturned && isOfWorker(enters, ADDED.wholeKey, who))
  ) {
    return undefined;
  }
  return [...workers.values()].some(({ size }) => size > 1) && !isCounted(enters, who)
    ? 'is one'
    : 'may be one';
};

/** Each worker counts its own turns: `lock for run 1`, `lock for run 2`. */
const isCounted = (enters: readonly Sample[], who: readonly string[]): boolean => {
  const counts = new Map<string, number[]>();
  for (const { record } of enters) {
    const name = whoIn(record, { who });
    counts.set(name, [
      ...(counts.get(name) ?? []),
      Number(/\d+$/.exec(record[ADDED.wholeKey] ?? '')?.[0]),
    ]);
  }
  const all = [...counts.values()];
  return (
    all.some(({ length }) => length > 1) &&
    all.every((own) => own.every((count, turn) => turn === 0 || count === (own[turn - 1] ?? 0) + 1))
  );
};

/** Whether most of the values in `enter` lines recur in `exit` lines. */
const isPaired = (samples: readonly Sample[], field: string, change: string): boolean => {
  const valuesOf = (type: LoggedChange): Set<string | undefined> =>
    new Set(
      samples.flatMap(({ record }) => (changeIn(record, change) === type ? [record[field]] : [])),
    );
  const entered = valuesOf('enter');
  const left = valuesOf('exit');
  const pairs = [...entered].filter((value) => value !== undefined && left.has(value)).length;
  return pairs > 0 && pairs >= USUAL * entered.size;
};

/** Whether the log names one lock at most, and does so in passing: `acquired shipping lock`. */
export const isVaguelyNamed = (samples: readonly Sample[], key: string | undefined): boolean =>
  key === undefined ||
  (key === ADDED.key &&
    samples.every(
      ({ record }) => record[ADDED.change] === undefined || record[ADDED.kind] !== undefined,
    ) &&
    new Set(samples.map(({ record }) => record[key])).size === 1);

/** They tell requests apart, and not locks. */
const OF_REQUESTS =
  /trace|span|request|correlation|transaction|session|token|uuid|duration|took|elapsed|ms$|time$|timestamp|^(?:id|msg|message|text|level|severity|seq|sequence|offset|line|lineno|caller|file|filename|date|ts|v)$/;

const IN_SENTENCE: readonly string[] = [ADDED.before, ...WORDS_AFTER, ...WORDS];
const OF_WORKERS =
  /work|node|pod|host|web|app|serv|instance|replica|sched|thread|pool|exec|main|pid|proc|client|consumer/i;
const OF_WORK = /^(?:order|job|task|user|account|item|key|resource|file|tenant|invoice|report)/i;

/** `worker-1`, `Thread 3` and `a` do. `import`, `job-1` and `Order 4711` do not. */
const looksLikeWorker = (samples: readonly Sample[], field: string): boolean =>
  samples.every(({ record }) => {
    const value = record[field] ?? '';
    if (OF_WORKERS.test(value) || value === record[ADDED.labelled] || value === record[ADDED.by]) {
      return true;
    }
    if (WORDS_AFTER.includes(field)) return value === '';
    const place = WORDS.findLastIndex((word) => record[word] === value);
    if (OF_WORK.test(value) || OF_WORK.test(record[WORDS[place - 1] ?? ''] ?? '')) return false;
    return value !== record[ADDED.before] || /\d|^.?$/.test(value);
  });

/**
 * A name without the number or ID of its copy: `mail-worker` for `mail-worker:5`, and nothing for
 * `3fa9c`.
 */
const programIn = (name: string): string =>
  /^(?:[\W_]*[a-z]{2,}(?![a-z]|\d+[a-z]))*/i.exec(name)?.[0].toLowerCase() ?? '';

const ELECTION = /\belect|master|primary|critical section/i;

/**
 * `ticker:4` and `mailer:5` are no copies of one program. Each may run its own work, unless the
 * lines speak of a lock.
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
  /** The question is how often work began, and the log need not have its ends. */
  readonly countsStarts: boolean;
}

/**
 * A field with which some holds begin and end that differ in it. Two locks that are taken for one
 * look like an overlap.
 */
export const possibleKeyField = (
  samples: readonly Sample[],
  { change, who, countsStarts }: PossibleKeyOptions,
): string | undefined => {
  // Too few entries have any one of these fields for it to be the name, and yet they speak of
  // several locks.
  const [rareKey] = named(samples, KEYS, {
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
    samples.filter(({ record }) => changeIn(record, change) === type),
  );
  const haveReturned =
    new Set(enters.map(({ record }) => whoIn(record, { who }))).size < enters.length;
  const isAboutWorker = (name: string): boolean => {
    if (!IN_SENTENCE.includes(name)) {
      return (
        who.includes(name) ||
        ((haveReturned || namesWorker(name)) && isOfWorker(samples, name, who))
      );
    }
    if (
      who.some(
        (field) =>
          IN_SENTENCE.includes(field) &&
          enters.every(({ record }) => record[field] === record[name]),
      )
    ) {
      return looksLikeWorker(enters, name) && !namesPrograms(enters, name);
    }
    // One hold of each worker does not show whether a word belongs to the lock or to the worker.
    return (haveReturned || looksLikeWorker(enters, name)) && isOfWorker(enters, name, who);
  };
  const fields = [...new Set(samples.flatMap(({ record }) => Object.keys(record)))].filter(
    (name) => name !== change && !isAdded(name) && !OF_REQUESTS.test(namesOf(name)[0] ?? ''),
  );
  const onlyStarts = countsStarts && exits.length === 0;
  return [...fields, ...IN_SENTENCE].find((name) => {
    // In a sentence, the name may stand elsewhere when the worker leaves.
    const places = IN_SENTENCE.includes(name) ? IN_SENTENCE : [name];
    const left = new Set(exits.flatMap(({ record }) => places.map((place) => record[place])));
    const values = new Set(enters.flatMap(({ record }) => record[name] ?? []));
    const count = [...values].filter((value) => onlyStarts || left.has(value)).length;
    // An exit may be missing, or leave out the name. A number after the sentence is more often a
    // token or a duration.
    const isName =
      [...values].every((value) => !/\d/.test(value)) ||
      (count === 1 && exits.length < enters.length);
    const mayBeName = values.size > 1 && isName && WORDS_AFTER.includes(name);
    return (count > 1 || mayBeName) && !(onlyStarts && namesWorker(name)) && !isAboutWorker(name);
  });
};

/** Whether each worker has a value of its own in this field. */
const isOfWorker = (samples: readonly Sample[], field: string, who: readonly string[]): boolean => {
  const values = new Map<string, string | undefined>();
  return samples.every(({ record }) => {
    const name = whoIn(record, { who });
    if (!values.has(name)) values.set(name, record[field]);
    return values.get(name) === record[field];
  });
};
