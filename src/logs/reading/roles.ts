/**
 * The roles of a log say which of its fields tell who did what to which lock, and when. This file
 * defines them, picks the field that says what happened (the change: `enter` for an acquire, `exit`
 * for a release), and reads the change and the worker from an entry.
 *
 * An entry is given as a record, a flat map of its own fields plus those that we add (`ADDED`).
 * Words are explicit if they are clearly about a lock, and vague if they may be about anything, as
 * `got request` is.
 */

import { ADDED, isAdded, type LogRecord } from '../formats/log-record.ts';
import { changeInMessage, isVague } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';

/** Plain data, so that another thread can read the rest of the log. */
export interface Roles {
  /** The field that says `acquired` or `released`. */
  readonly change: string;
  /**
   * The changes that this log states explicitly. Vague words for them, such as `got request`, are
   * about something else.
   */
  readonly explicit: readonly LoggedChange[];
  /** The field that names the lock. Undefined if the log is about one lock. */
  readonly key?: string;
  /** The fields that together name a worker. Empty if nothing in the log does. */
  readonly who: readonly string[];
  /**
   * A prefix that the names of all workers share, such as the path of a log stream. It is left out.
   */
  readonly whoPrefix?: string;
  readonly time?: string;
  /**
   * If no field is known to name the lock: one that may, since it tells some of the holds apart.
   */
  readonly possibleKey?: { readonly field: string; readonly values: readonly string[] };
}

/** One of the first entries of a log that say that a lock was acquired or released. */
export interface Sample {
  /** The index of its log. */
  readonly log: number;
  readonly record: LogRecord;
}

/**
 * The short names by which a field is recognised: `kubernetes.pod.name` gives `name` and `podname`.
 */
export const namesOf = (field: string): readonly string[] => {
  const parts = field.split('.').map((part) => part.replaceAll(/[^A-Za-z]/g, '').toLowerCase());
  return [parts.at(-1) ?? '', parts.slice(-2).join('')];
};
/** The position of a field's name in a list of usual names, or -1 if it is not listed. */
const rankIn = (names: readonly string[], field: string): number => {
  if (isAdded(field)) return -1;
  const ranks = namesOf(field).flatMap((name) => (names.includes(name) ? names.indexOf(name) : []));
  return ranks.length === 0 ? -1 : Math.min(...ranks);
};

const words = (text: string): readonly string[] => text.split(' ');

/** The usual names of fields for a worker, a host, a process and a thread, the likeliest first. */
export const WORKERS = words(
  'worker workerid workername who owner holder holderidentity client clientid consumer instance instanceid replica node nodeid nodename',
);
export const HOSTS = words(
  'pod podname hostname host container containername containerid server machine machinename computer logstream logstreamname',
);
export const PROCESSES = words('pid processid process procid');
export const THREADS = words('tid thread threadname threadid goroutine');
/** The usual names of a field that says whether an operation succeeded. */
export const OUTCOME_FIELDS = words(
  'ok success succeeded acquired obtained locked granted result outcome status',
);

const REFUSED = /^(?:false|0|no|fail|failed|failure|denied|refused|rejected|timeout|busy|error)$/i;

export const namesWorker = (field: string): boolean =>
  rankIn([...WORKERS, ...HOSTS, ...PROCESSES, ...THREADS], field) !== -1;

/** A name with a space is that of a field that we add, and never an outcome. */
export const isOutcome = (field: string): boolean =>
  !field.includes(' ') && rankIn(OUTCOME_FIELDS, field) !== -1;

/**
 * Whether another field says that nothing has changed: `"event":"acquire","ok":false`.
 * `ADDED.ifHeld` counts too. It marks an exit that a worker without the lock may also log, such as
 * a failed release.
 */
export const isRefused = (record: LogRecord): boolean =>
  record[ADDED.ifHeld] !== undefined ||
  Object.keys(record).some((field) => REFUSED.test(record[field] ?? '') && isOutcome(field));

/**
 * The share of samples that must have a field for it to count. Some lines are broken, or lack it.
 */
export const USUAL_SHARE = 0.7;

/** How often a field says `enter` and `exit`, and the length of its longest such value. */
type ChangeCounts = Record<'enter' | 'exit' | 'length', number>;

// Three fields that we add have a change as their value: `ADDED.change` for a sentence such as
// `acquired lock orders`, `ADDED.vagueChange` for a bare verb as in `acquired orders`, and
// `ADDED.asked.change` for a match of the user's `--enter` or `--exit`.

const changeCountsByField = (samples: readonly Sample[]): Map<string, ChangeCounts> => {
  const counts = new Map<string, ChangeCounts>();
  for (const { record } of samples) {
    for (const [name, value] of Object.entries(record)) {
      const mayStateChange = !isAdded(name) || name === ADDED.change || name === ADDED.vagueChange;
      const change = mayStateChange ? changeIn(record, name) : undefined;
      if (change !== 'enter' && change !== 'exit') continue;
      const count = counts.get(name) ?? { enter: 0, exit: 0, length: 0 };
      count[change] += 1;
      count.length = Math.max(count.length, value.length);
      counts.set(name, count);
    }
  }
  return counts;
};

/**
 * The field that says most often both that a lock was acquired and that it was released. Among
 * equals, a field of the log beats a sentence, and shorter values beat longer ones. A verb without
 * a word for a lock comes last.
 */
export const changeField = (samples: readonly Sample[]): string | undefined => {
  const counts = changeCountsByField(samples);
  // A field that has only one of the two changes scores far below one that has both.
  const rawScore = ({ enter, exit }: ChangeCounts): number =>
    Math.min(enter, exit) || (enter + exit) / 1_000;
  const topScore = Math.max(...[...counts.values()].map(rawScore));
  // Scores near the top count as equal, so that a few broken lines do not decide.
  const score = (count: ChangeCounts): number =>
    rawScore(count) >= USUAL_SHARE * topScore ? topScore : rawScore(count);
  const isVerbOnly = (name: string): number => Number(name === ADDED.vagueChange);
  const isSentence = (name: string): number => Number(name === ADDED.change);
  const [best] = [...counts].toSorted(
    ([name, count], [otherName, otherCount]) =>
      isVerbOnly(name) - isVerbOnly(otherName) ||
      score(otherCount) - score(count) ||
      isSentence(name) - isSentence(otherName) ||
      count.length - otherCount.length,
  );
  return best?.[0];
};

/**
 * The change that this field of an entry states, if any. Our own fields have it ready, and in any
 * other field the words are read.
 */
export const changeIn = (record: LogRecord, field: string): LoggedChange | undefined => {
  const value = record[field];
  if (value === undefined) return undefined;
  if (field === ADDED.change || field === ADDED.vagueChange || field === ADDED.asked.change) {
    return value as LoggedChange;
  }
  return changeInMessage(value);
};

/**
 * The change that an entry states. Vague words are ignored if the log has explicit words for the
 * same change.
 */
export const lockChangeIn = (
  record: LogRecord,
  roles: Pick<Roles, 'change' | 'explicit'>,
): LoggedChange | undefined => {
  const change = changeIn(record, roles.change);
  if (!change || isAdded(roles.change)) return change;
  const isAboutSomethingElse =
    roles.explicit.includes(change) && isVague(record[roles.change] ?? '');
  return isAboutSomethingElse ? undefined : change;
};

/** The changes that this field states explicitly in at least one sample. */
export const explicitChanges = (samples: readonly Sample[], field: string): LoggedChange[] => [
  ...new Set(
    samples.flatMap(({ record }) =>
      isVague(record[field] ?? '') ? [] : (changeIn(record, field) ?? []),
    ),
  ),
];

interface NamedOptions {
  readonly isValid?: (value: string) => boolean;
  /** The share of samples that have it. */
  readonly share?: number;
}

/**
 * The fields that have one of these usual names and a valid value in enough samples, in the order
 * of the names.
 */
export const fieldsNamed = (
  samples: readonly Sample[],
  names: readonly string[],
  { isValid = () => true, share = USUAL_SHARE }: NamedOptions = {},
): readonly string[] => {
  const countOf = (field: string): number =>
    samples.filter(({ record }) => record[field] && isValid(record[field])).length;
  return [...new Set(samples.flatMap(({ record }) => Object.keys(record)))]
    .filter(
      (field) =>
        rankIn(names, field) !== -1 && countOf(field) >= Math.max(1, share * samples.length),
    )
    .toSorted((one, other) => rankIn(names, one) - rankIn(names, other));
};

/** Stands for the worker of a line that lacks its field. */
export const NO_NAME = '?';

/** The name of an entry's worker. The values of several fields are joined with slashes. */
export const whoIn = (
  record: LogRecord,
  { who, whoPrefix = '' }: Pick<Roles, 'who' | 'whoPrefix'>,
): string => {
  const name =
    who.length === 1
      ? (record[who[0] ?? ''] ?? NO_NAME)
      : who.map((field) => record[field] ?? NO_NAME).join('/');
  return name.startsWith(whoPrefix) ? name.slice(whoPrefix.length) : name;
};

/** The leading folders that all names share: `prod/web/` for `prod/web/a` and `prod/web/b`. */
export const sharedPrefix = (names: readonly string[]): string => {
  const [first = '', ...others] = new Set(names);
  const folders = first.slice(0, first.lastIndexOf('/') + 1).split(/(?<=\/)/);
  const isShared = (length: number): boolean =>
    others.every((name) => name.startsWith(folders.slice(0, length).join('')));
  return others.length === 0
    ? ''
    : folders.slice(0, folders.findLastIndex((_, index) => isShared(index + 1)) + 1).join('');
};
