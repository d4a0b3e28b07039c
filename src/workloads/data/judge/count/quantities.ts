/**
 * Reduces the changes of the data to numbers, of which a request may move some by a fixed step. For
 * example, 3 new rows in `orders` give 3 for its rows, and 3 for its rows with `billed` set.
 */

import { KEY_PREFIX, nameOfFamily } from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import { patternOfKey } from '../../../../model/key-pattern.ts';
import { sum } from '../../../../model/sum.ts';
import type {
  KeyChange,
  StoredKey,
  TableChanges,
  TableRow,
} from '../../../../model/table-changes.ts';
import { SHORT_LIFE } from '../../../../model/table-changes.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { ID } from '../../learn/facts/row-changes.ts';
import { jsonIn } from '../../service/decode.ts';

export interface Quantity {
  /** What a report calls it. It has no value of the user's data, so several may share a name. */
  readonly name: string;
  /** A `state` counts the rows in which a column is set, or has one value. */
  readonly kind: 'rows' | 'state' | 'sum' | 'calls' | 'keys' | 'key-sum';
  readonly table?: string;
  readonly column?: string;
  readonly amount: number;
}

/** By an id, which may have a value of the user's data. */
export type Quantities = ReadonlyMap<string, Quantity>;

type Part = Quantity & { readonly id: string };

const NUMBER = /^-?\d+(?:\.\d+)?$/;
/** A longer text, or one with a digit, is no state such as `paid`, but perhaps a date or a name. */
const STATE = /^\D{1,40}$/;
const YEAR_IN_SECONDS = 365 * 86_400;

/** The time of the last visit can move in even steps by chance. */
const isTime = (value: number, now: number): boolean =>
  [1, 1e3, 1e6, 1e9].some((unit) => Math.abs(value / unit - now / 1e3) < YEAR_IN_SECONDS);

/** A date, or a number that is the present time. */
export const isMoment = (text: string, now: number): boolean =>
  /^"?\d{4}-\d\d-\d\d/.test(text) || isTime(Number(text), now);

const numberIn = (text: unknown, now: number): number =>
  NUMBER.test(String(text)) && !isTime(Number(text), now) ? Number(text) : 0;

const partsOfTable = ({ table, key, added, removed }: TableChanges, now: number): Part[] => {
  if (table === WORK_NODE) {
    return added.map(({ route }) => ({
      id: `${route}`,
      name: `calls ${route}`,
      kind: 'calls',
      amount: 1,
    }));
  }
  const partsOfRow = (row: TableRow, sign: number): Part[] => [
    { id: table, name: `rows of ${table}`, kind: 'rows', table, amount: sign },
    ...Object.entries(row).flatMap(([column, value]): Part[] => {
      if (value === null || key.includes(column)) return [];
      const name = `${table}.${column}`;
      const state = { name, kind: 'state', table, column, amount: sign } as const;
      const amount = sign * numberIn(value, now);
      return [
        { ...state, id: `${name} set` },
        ...(STATE.test(value) ? [{ ...state, id: `${name} = ${value}` }] : []),
        ...(ID.test(column) ? [] : [{ ...state, id: `${name} sum`, kind: 'sum', amount } as const]),
      ];
    }),
  ];
  return [
    ...added.flatMap((row) => partsOfRow(row, 1)),
    ...removed.flatMap((row) => partsOfRow(row, -1)),
  ];
};

/** The members of a list or a set, or the values of a hash or a sorted set. */
const membersOf = ({ value }: StoredKey): unknown[] | undefined => {
  const parsed = jsonIn(value);
  return typeof parsed === 'object' && parsed !== null ? Object.values(parsed) : undefined;
};

/** A key without a colon, such as `celery-task-meta-ID`, would be named like all others. */
const nameOfKey = (key: string): string => {
  const family = keyFamilyOf({ keys: [key] });
  return family === '*' ? nameOfFamily(patternOfKey(key)) : KEY_PREFIX + family;
};

const partsOfKey = ({ key, before, after }: KeyChange, now: number): Part[] => {
  const name = nameOfKey(key);
  const partsOfVersion = (stored: StoredKey | undefined, sign: number): Part[] => {
    if (!stored || (stored.ttl ?? SHORT_LIFE) < SHORT_LIFE) return [];
    const members = membersOf(stored);
    const total = sum((members ?? [stored.value]).map((member) => numberIn(member, now)));
    const amounts = { count: 1, length: members?.length ?? 0, sum: total };
    return Object.entries(amounts).map(([what, amount]) => ({
      id: `${name} ${what}`,
      name,
      kind: what === 'sum' ? 'key-sum' : 'keys',
      amount: sign * amount,
    }));
  };
  return [...partsOfVersion(after, 1), ...partsOfVersion(before, -1)];
};

/** @param now in milliseconds since 1970 */
export const quantitiesOf = (
  tables: readonly TableChanges[],
  keys: readonly KeyChange[],
  now: number,
): Quantities => {
  const parts = [
    ...tables.flatMap((changes) => partsOfTable(changes, now)),
    ...keys.flatMap((change) => partsOfKey(change, now)),
  ];
  return new Map(
    [...grouped(parts, ({ id }) => id)].map(([id, alike]) => {
      const [{ id: _, ...part }] = alike;
      return [id, { ...part, amount: sum(alike.map(({ amount }) => amount)) }];
    }),
  );
};

export const isOfKeys = ({ kind }: Pick<Quantity, 'kind'>): boolean =>
  kind === 'keys' || kind === 'key-sum';

export const isSum = ({ kind }: Pick<Quantity, 'kind'>): boolean =>
  kind === 'sum' || kind === 'key-sum';

export const movedBetween = (id: string, earlier: Quantities, later: Quantities): number =>
  (later.get(id)?.amount ?? 0) - (earlier.get(id)?.amount ?? 0);

export const areEqual = (one: Quantities, other: Quantities): boolean =>
  [...one.keys(), ...other.keys()].every((id) => movedBetween(id, one, other) === 0);
