/** Finds out which fields of a log say who did what to which lock, and when. */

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
  /** Undefined if the log is about one lock. */
  readonly key?: string;
  /** Together they name a worker. Empty if nothing in the log does. */
  readonly who: readonly string[];
  /** Begins the names of all workers, such as the path of a log stream, and is left out. */
  readonly whoPrefix?: string;
  readonly time?: string;
  /**
   * If no field is known to name the lock: one that may, since it tells some of the holds apart.
   */
  readonly possibleKey?: { readonly field: string; readonly values: readonly string[] };
}

/** An entry that says that a lock was acquired or released. */
export interface Sample {
  readonly log: number;
  readonly record: LogRecord;
}

/** `kubernetes.pod.name` is called `name` and `podname`. */
export const namesOf = (field: string): readonly string[] => {
  const parts = field.split('.').map((part) => part.replaceAll(/[^A-Za-z]/g, '').toLowerCase());
  return [parts.at(-1) ?? '', parts.slice(-2).join('')];
};
const rankIn = (names: readonly string[], field: string): number => {
  if (isAdded(field)) return -1;
  const ranks = namesOf(field).flatMap((name) => (names.includes(name) ? names.indexOf(name) : []));
  return ranks.length === 0 ? -1 : Math.min(...ranks);
};

const words = (text: string): readonly string[] => text.split(' ');

export const WORKERS = words(
  'worker workerid workername who owner holder holderidentity client clientid consumer instance instanceid replica node nodeid nodename',
);
export const HOSTS = words(
  'pod podname hostname host container containername containerid server machine machinename computer logstream logstreamname',
);
export const PROCESSES = words('pid processid process procid');
export const THREADS = words('tid thread threadname threadid goroutine');
export const OUTCOME_FIELDS = words(
  'ok success succeeded acquired obtained locked granted result outcome status',
);

const REFUSED = /^(?:false|0|no|fail|failed|failure|denied|refused|rejected|timeout|busy|error)$/i;

export const namesWorker = (field: string): boolean =>
  rankIn([...WORKERS, ...HOSTS, ...PROCESSES, ...THREADS], field) !== -1;

export const isOutcome = (field: string): boolean =>
  !field.includes(' ') && rankIn(OUTCOME_FIELDS, field) !== -1;

/** Whether another field says that nothing has changed: `"event":"acquire","ok":false`. */
export const isRefused = (record: LogRecord): boolean =>
  record[ADDED.ifHeld] !== undefined ||
  Object.keys(record).some((field) => REFUSED.test(record[field] ?? '') && isOutcome(field));

/** The share of samples that must have a field. Some lines are broken, or lack it. */
export const USUAL = 0.7;

/** The field that says most often both that a lock was acquired and that it was released. */
export const changeField = (samples: readonly Sample[]): string | undefined => {
  const counts = new Map<string, Record<'enter' | 'exit' | 'length', number>>();
  for (const { record } of samples) {
    for (const [name, value] of Object.entries(record)) {
      const change =
        !isAdded(name) || name === ADDED.change || name === ADDED.vagueChange
          ? changeIn(record, name)
          : undefined;
      if (change !== 'enter' && change !== 'exit') continue;
      const count = counts.get(name) ?? { enter: 0, exit: 0, length: 0 };
      count[change] += 1;
      count.length = Math.max(count.length, value.length);
      counts.set(name, count);
    }
  }
  const worthOf = ({ enter, exit }: { enter: number; exit: number }): number =>
    Math.min(enter, exit) || (enter + exit) / 1_000;
  const most = Math.max(...[...counts.values()].map(worthOf));
  // A few broken lines do not make a sentence better than a field.
  const worth = (count: { enter: number; exit: number }): number =>
    worthOf(count) >= USUAL * most ? most : worthOf(count);
  const isVerbOnly = (name: string): number => Number(name === ADDED.vagueChange);
  const isSentence = (name: string): number => Number(name === ADDED.change);
  const [best] = [...counts].toSorted(
    ([one, its], [other, others]) =>
      isVerbOnly(one) - isVerbOnly(other) ||
      worth(others) - worth(its) ||
      isSentence(one) - isSentence(other) ||
      its.length - others.length,
  );
  return best?.[0];
};

export const changeIn = (record: LogRecord, field: string): LoggedChange | undefined => {
  const value = record[field];
  if (value === undefined) return undefined;
  if (field === ADDED.change || field === ADDED.vagueChange || field === ADDED.asked.change) {
    return value as LoggedChange;
  }
  return changeInMessage(value);
};

/**
 * The change that an entry states, unless its words are vaguer than those with which this log
 * states it.
 */
export const lockChangeIn = (
  record: LogRecord,
  roles: Pick<Roles, 'change' | 'explicit'>,
): LoggedChange | undefined => {
  const change = changeIn(record, roles.change);
  return change &&
    !isAdded(roles.change) &&
    roles.explicit.includes(change) &&
    isVague(record[roles.change] ?? '')
    ? undefined
    : change;
};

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

/** The fields with these names, in the order of the names. */
export const named = (
  samples: readonly Sample[],
  names: readonly string[],
  { isValid = () => true, share = USUAL }: NamedOptions = {},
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

/** The folders that all names share. */
export const sharedPrefix = (names: readonly string[]): string => {
  const [first = '', ...others] = new Set(names);
  const folders = first.slice(0, first.lastIndexOf('/') + 1).split(/(?<=\/)/);
  const isShared = (length: number): boolean =>
    others.every((name) => name.startsWith(folders.slice(0, length).join('')));
  return others.length === 0
    ? ''
    : folders.slice(0, folders.findLastIndex((_, index) => isShared(index + 1)) + 1).join('');
};
