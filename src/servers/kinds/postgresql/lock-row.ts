/** Reads from the fields of a lock's row whose it is, and whether it is free. */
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
   * Its name and its owner as JSON, with a digest of the other fields. The times and counters that
   * a renewal changes are left out.
   */
  readonly value: string;
  /** The fields that name its holder, or `value` if none is known to. */
  readonly holder: string;
  /** A release may clear the owner or a flag, and leave the time as it is. */
  readonly isFree: boolean;
}

/** Columns that name a holder if no column is called like an owner. */
const PROCESS =
  /^(?:lock(?:ed)?_?)?(?:worker|instance|node|client|process|session|host|locker|runner|pid|(?:acquired|owned|taken|leased)_?by)_?(?:id|name)?$/i;
const FLAG = /^(?:is_?)?(?:locked|held|taken|acquired|busy|in_?use)$/i;
const STATE = /^(?:lock_?)?(?:state|status)$/i;
const FREE = /^(?:free|unlocked|released|available)$/i;
const TIME = /^\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)?$/;

type Field = readonly [name: string, value: unknown];

const digestOf = (value: unknown): string =>
  `#${createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12)}`;

/**
 * A lease may share its row with business data. A digest still shows each rewrite. A time within a
 * value stays, since it may be the end of the lease.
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
 * `hasEnd`: a column has the end of a lease. Without one, a held row must have some text and some
 * time, if it has columns for them.
 */
export const readLockRow = (
  fields: StoredFields,
  { types, known_by: knownBy }: Table,
  hasEnd: boolean,
): LockRow => {
  const all = Object.entries(fields);
  // A numeric token counts the grants.
  const candidates = all.filter(
    ([name, field]) =>
      !knownBy.includes(name) && !(typeof field === 'number' && /token/i.test(name)),
  );
  const named = candidates.filter(([name]) => namesOwner(name));
  const owners = named.length > 0 ? named : candidates.filter(([name]) => PROCESS.test(name));
  const isChanging = ([name, field]: (typeof all)[number]): boolean =>
    /^(?:timestamp|interval|smallint|integer|bigint|numeric|real|double)/.test(types[name] ?? '') ||
    TIME.test(String(field));
  const lasting = all.filter((field) => owners.includes(field) || !isChanging(field));
  const shown = lasting.filter((field) => owners.includes(field) || knownBy.includes(field[0]));
  const value = JSON.stringify(
    Object.fromEntries([...shown, ...concealed(lasting.filter((field) => !shown.includes(field)))]),
  );
  const isMarkedFree = candidates.some(
    ([name, field]) =>
      (FLAG.test(name) && (field === false || field === 0)) ||
      (STATE.test(name) && FREE.test(String(field))),
  );
  const areEmpty = (some: typeof all): boolean =>
    some.length > 0 && some.every(([, field]) => (field ?? '') === '');
  const lacks = (type: RegExp): boolean =>
    !hasEnd && areEmpty(candidates.filter(([name]) => type.test(types[name] ?? '')));
  const isCleared =
    lacks(/^timestamp/) ||
    (owners.length > 0
      ? areEmpty(owners)
      : lacks(/^(?:text|character|uuid)/) || decodeLock(fields, 0).isFree);
  return {
    value,
    holder: owners.length > 0 ? JSON.stringify(owners) : value,
    isFree: isMarkedFree || isCleared,
  };
};
