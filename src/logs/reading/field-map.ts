/**
 * The field map of a log says which of its fields tell who did what to which lock, and when. For a
 * pino log, they may be `hostname`, `msg`, `lock` and `time`. For plain text they are added fields,
 * such as `the 1st word`.
 */

import type { LogRecord } from '../formats/log-record.ts';
import type { LoggedChange } from '../wording/statement.ts';

/** Plain data, so that another thread can read the rest of the log. */
export interface FieldMap {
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
   * Set if no field is known to name the lock, but this one may, since it tells some of the holds
   * apart.
   */
  readonly possibleKey?: { readonly field: string; readonly values: readonly string[] };
}

/** Stands for the worker of a line that lacks its field. */
export const NO_NAME = '?';

/** The name of an entry's worker. The values of several fields are joined with slashes. */
export const whoIn = (
  record: LogRecord,
  { who, whoPrefix = '' }: Pick<FieldMap, 'who' | 'whoPrefix'>,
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
