/**
 * Interprets a row of the user's table as a lock: who holds it, and whether it is free. The schema
 * is unknown, so this goes by the names and types of the columns. For example,
 * `{ name: 'orders', owner: 'c1', expires: ... }` is held by c1. It is free if `owner` is null, or
 * if a column such as `locked` is false. Other columns may be business data, so only their hash is
 * kept.
 */
import { createHash } from 'node:crypto';
import {
  decodeLock,
  namesOwner,
  type StoredFields,
  timeTextsIn,
} from '../../../history/stored-lock.ts';
import { clockFrom } from '../../../model/time.ts';
import type { Table } from './tables.ts';

export interface LockRow {
  /**
   * What the history records: the row's name and owner as JSON, with a hash of the other fields.
   * The times and counters that a renewal changes are left out.
   */
  readonly value: string;
  /** The fields that name its holder, as JSON. It equals `value` if no column is known to do so. */
  readonly holder: string;
  /**
   * True if it has no holder. A release may clear the owner or a flag, and leave the time as it is.
   */
  readonly isFree: boolean;
}

/** Names of columns that identify a holder, such as `worker_id`, if none is named like an owner. */
const PROCESS_COLUMN =
  /^(?:lock(?:ed)?_?)?(?:worker|instance|node|client|process|session|host|locker|runner|pid|(?:acquired|owned|taken|leased)_?by)_?(?:id|name)?$/i;
/** Names of columns that say whether the lock is held, such as `is_locked`. */
const FLAG_COLUMN = /^(?:is_?)?(?:locked|held|taken|acquired|busy|in_?use)$/i;
/** Names of columns with a state, and the values of such a column that mean "free". */
const STATE_COLUMN = /^(?:lock_?)?(?:state|status)$/i;
const FREE_STATE = /^(?:free|unlocked|released|available)$/i;
const TIME = /^\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)?$/;

type Field = readonly [name: string, value: unknown];

const digestOf = (value: unknown): string =>
  `#${createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12)}`;

/**
 * Replaces values by hashes, since a lease may share its row with business data. A hash still shows
 * each rewrite. A time within a value stays readable, since it may be the end of the lease.
 */
const concealed = (fields: readonly Field[]): Field[] => {
  const now = clockFrom('0').wall();
  const dated = fields.filter(([, value]) => timeTextsIn(value, now).length > 0);
  const undated = fields.filter((field) => !dated.includes(field));
  return [
    ...dated.map(
      ([name, value]): Field => [name, [digestOf(value), ...timeTextsIn(value, now)].join(' ')],
    ),
    ...(undated.length > 0 ? [['other columns', digestOf(undated)] as const] : []),
  ];
};

/**
 * `hasEnd` says that a column has the end of a lease. Without one, a held row must have some text
 * and some time, if it has columns for them. `knownBy` lists the columns of the row's unique key.
 */
export const readLockRow = (
  fields: StoredFields,
  { types, known_by: knownBy }: Table,
  hasEnd: boolean,
): LockRow => {
  const all = Object.entries(fields);
  // The columns that may tell the holder or state. A numeric token only counts the grants.
  const candidates = all.filter(
    ([name, field]) =>
      !knownBy.includes(name) && !(typeof field === 'number' && /token/i.test(name)),
  );
  const named = candidates.filter(([name]) => namesOwner(name));
  const owners =
    named.length > 0 ? named : candidates.filter(([name]) => PROCESS_COLUMN.test(name));
  /** Times and numbers may change with each renewal, so they do not identify a holder. */
  const isChanging = ([name, field]: (typeof all)[number]): boolean =>
    /^(?:timestamp|interval|smallint|integer|bigint|numeric|real|double)/.test(types[name] ?? '') ||
    TIME.test(String(field));
  const stable = all.filter((field) => owners.includes(field) || !isChanging(field));
  const shown = stable.filter((field) => owners.includes(field) || knownBy.includes(field[0]));
  const value = JSON.stringify(
    Object.fromEntries([...shown, ...concealed(stable.filter((field) => !shown.includes(field)))]),
  );
  const isMarkedFree = candidates.some(
    ([name, field]) =>
      (FLAG_COLUMN.test(name) && (field === false || field === 0)) ||
      (STATE_COLUMN.test(name) && FREE_STATE.test(String(field))),
  );
  const areEmpty = (group: typeof all): boolean =>
    group.length > 0 && group.every(([, field]) => (field ?? '') === '');
  /** Whether all columns of such a type are empty, in a row without the end of a lease. */
  const lacks = (type: RegExp): boolean =>
    !hasEnd && areEmpty(candidates.filter(([name]) => type.test(types[name] ?? '')));
  const hasNoOwner = (): boolean => {
    if (owners.length > 0) return areEmpty(owners);
    return lacks(/^(?:text|character|uuid)/) || decodeLock(fields, 0).isFree;
  };
  const isCleared = lacks(/^timestamp/) || hasNoOwner();
  return {
    value,
    holder: owners.length > 0 ? JSON.stringify(owners) : value,
    isFree: isMarkedFree || isCleared,
  };
};
