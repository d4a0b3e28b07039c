/**
 * Interprets a row of the user's table as a lock: who holds it, and whether it is free. The schema
 * is unknown, so this goes by the names and types of the columns. For example,
 * `{ name: 'orders', owner: 'c1', expires: ... }` is held by c1. It is free if `owner` is null, or
 * if a column such as `locked` is false. Other columns may be business data, so only their hash is
 * kept.
 */
import { hash } from 'node:crypto';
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
   * What the history records: the row's key and owner as JSON, with a hash of the other fields. The
   * times and counters that a renewal changes are left out.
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
const TIME_OR_NUMBER_TYPE = /^(?:timestamp|interval|smallint|integer|bigint|numeric|real|double)/;

type Field = readonly [name: string, value: unknown];

const digestOf = (value: unknown): string =>
  `#${hash('sha256', JSON.stringify(value)).slice(0, 12)}`;

/**
 * Replaces values by hashes, since a lease may share its row with business data. A hash still shows
 * when a value changes. A time within a value, as in a JSON column, stays readable beside the hash,
 * since it may be the end of the lease. `timeTextsIn` finds such times if they are close to the
 * present.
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
 * The fields that name the holder. Columns such as `owner`, `holder_id` or `locked_by`, which
 * `namesOwner` recognises, come first. Only without those do columns such as `worker_id` count.
 */
const ownerFieldsAmong = (fields: readonly Field[]): Field[] => {
  const namedLikeOwner = fields.filter(([name]) => namesOwner(name));
  return namedLikeOwner.length > 0
    ? namedLikeOwner
    : fields.filter(([name]) => PROCESS_COLUMN.test(name));
};

const recordedValueOf = (
  fields: readonly Field[],
  ownerFields: readonly Field[],
  { types, known_by: keyColumns }: Table,
): string => {
  // Times and numbers may change with each renewal, so they do not identify a holder.
  const mayChangeOnRenewal = ([name, value]: Field): boolean =>
    TIME_OR_NUMBER_TYPE.test(types[name] ?? '') || TIME.test(String(value));
  const isOwnerOrKey = (field: Field): boolean =>
    ownerFields.includes(field) || keyColumns.includes(field[0]);
  const recorded = fields.filter(
    (field) => ownerFields.includes(field) || !mayChangeOnRenewal(field),
  );
  return JSON.stringify(
    Object.fromEntries([
      ...recorded.filter(isOwnerOrKey),
      ...concealed(recorded.filter((field) => !isOwnerOrKey(field))),
    ]),
  );
};

/** Whether the field says that the lock is free, as `locked = false` or `state = 'released'` do. */
const saysFree = ([name, value]: Field): boolean =>
  (FLAG_COLUMN.test(name) && (value === false || value === 0)) ||
  (STATE_COLUMN.test(name) && FREE_STATE.test(String(value)));

const areCleared = (fields: readonly Field[]): boolean =>
  fields.length > 0 && fields.every(([, value]) => (value ?? '') === '');

export const readLockRow = (
  fields: StoredFields,
  table: Table,
  hasLeaseEndColumn: boolean,
): LockRow => {
  const { types, known_by: keyColumns } = table;
  const allFields = Object.entries(fields);
  // The fields that may tell the holder or the state. The unique key only names the lock, and a
  // numeric token only counts the grants.
  const stateFields = allFields.filter(
    ([name, value]) =>
      !keyColumns.includes(name) && !(typeof value === 'number' && /token/i.test(name)),
  );
  const ownerFields = ownerFieldsAmong(stateFields);
  const fieldsOfType = (type: RegExp): Field[] =>
    stateFields.filter(([name]) => type.test(types[name] ?? ''));

  const isFree = (): boolean => {
    if (stateFields.some(saysFree)) return true;
    // If no column has the end of a lease, a held row is expected to have some other time, such as
    // `locked_at`. So the lock is free if all its timestamps are null.
    if (!hasLeaseEndColumn && areCleared(fieldsOfType(/^timestamp/))) return true;
    if (ownerFields.length > 0) return areCleared(ownerFields);
    // No column is named like an owner, so any text column may be the one that names the holder,
    // and all must be empty.
    if (!hasLeaseEndColumn && areCleared(fieldsOfType(/^(?:text|character|uuid)/))) return true;
    // Fall back on the rule for all kinds of server: the lock is free if a field such as
    // `expires_at` is empty or 0. That does not depend on the present time, so we pass 0 for it.
    return decodeLock(fields, 0).isFree;
  };

  const value = recordedValueOf(allFields, ownerFields, table);
  return {
    value,
    holder: ownerFields.length > 0 ? JSON.stringify(ownerFields) : value,
    isFree: isFree(),
  };
};
