/**
 * Finds the columns whose values cannot be compared between two experiments, such as generated ids,
 * times and random tokens. Such a column has other values whenever the same calls are repeated in
 * the same order. Only whether it is null is compared.
 */

import { grouped } from '../../../model/grouped.ts';
import { type TableRow, textOfRow } from '../../../model/table-changes.ts';
import type { Millis } from '../../../model/time.ts';
import { without } from '../../../model/without.ts';
import { columnsOf, ID, type RowChange, withoutEmpty } from './row-changes.ts';

/** Stands for any value that is not null. */
export const ANY_VALUE = '\0any';
/** A time may be rounded, and the clock of a container may differ a little from ours. */
const CLOCK_MARGIN: Millis = 60_000;
const LONGEST_EXPIRY: Millis = 400 * 24 * 3_600_000;
const DATE_AND_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)[\d:.]*(?:([+-]\d\d):?(\d\d)?)?/;
/** Seconds, milliseconds, microseconds or nanoseconds since 1970. This captures the seconds. */
const UNIX_TIME = /^(\d{10})(?:\d{3}){0,3}(?:\.\d+)?$/;

/**
 * The id of a new row varies, while the same column says which old row has changed. So `part`
 * keeps those two uses apart.
 */
export interface VaryingColumn {
  readonly table: string;
  readonly column: string;
  readonly part: 'id' | 'values';
}

const nameOf = ({ table, column, part }: VaryingColumn): string => `${part} ${table} ${column}`;

const cellsOf = (changes: readonly RowChange[]) =>
  changes.flatMap(({ table, kind, id, values, before }) =>
    (['id', 'values'] as const).flatMap((part) =>
      Object.entries(part === 'id' ? id : values).map(([column, value]) => ({
        place: { table, column, part },
        kind,
        value,
        oldValue: before?.[column],
      })),
    ),
  );

/** Both ends are in milliseconds since 1970. */
interface Period {
  readonly from: number;
  readonly to: number;
}

/** A time without a zone may be in UTC or in local time, so it has two meanings. */
const momentsIn = (value: string): number[] => {
  const [, date, time, hours, minutes = '00'] = DATE_AND_TIME.exec(value) ?? [];
  if (!date) return [1_000 * Number(UNIX_TIME.exec(value)?.[1])];
  const zones = hours ? [`${hours}:${minutes}`] : ['Z', ''];
  return zones.map((zone) => Date.parse(`${date}T${time}${zone}`));
};

const isClockReading = (value: string | null, { from, to }: Period): boolean =>
  momentsIn(value ?? '').some((at) => at >= from - CLOCK_MARGIN && at <= to + CLOCK_MARGIN);

/**
 * A session's expiry, for example, is set a little later by each request. A large amount of money
 * looks like a Unix time too, so only the coming year counts.
 */
const isRefreshed = (
  value: string | null,
  oldValue: string | null | undefined,
  now: Period,
): boolean => {
  const [at = Number.NaN] = momentsIn(oldValue ?? '');
  return (
    at > now.from && at < now.to + LONGEST_EXPIRY && isClockReading(value, { from: at, to: at })
  );
};

/**
 * The columns into which the present time was written, or a time that moves with it. Two repeats
 * may fall into the same second, so they alone would not show all of these.
 * @param now the time in which the changes were made
 */
export const clockColumnsIn = (changes: readonly RowChange[], now: Period): VaryingColumn[] =>
  cellsOf(changes.filter(({ kind }) => kind !== 'removed'))
    .filter(({ place }) => place.part === 'values')
    .filter(
      ({ value, oldValue }) => isClockReading(value, now) || isRefreshed(value, oldValue, now),
    )
    .map(({ place }) => place);

/**
 * Compares two experiments with the same calls in the same order. A column varies if each has a
 * value that the other lacks. A mere extra row, as from a background job, makes no column vary.
 */
export const varyingColumnsIn = (
  one: readonly RowChange[],
  other: readonly RowChange[],
): VaryingColumn[] => {
  const byColumn = (changes: readonly RowChange[]) =>
    grouped(cellsOf(changes), ({ place, kind }) => `${kind} ${nameOf(place)}`);
  const otherColumns = byColumn(other);
  const textOf = ({ value }: { readonly value: string | null }): string => JSON.stringify(value);
  return [...byColumn(one)].flatMap(([name, cells]) => {
    const otherCells = otherColumns.get(name) ?? [];
    const varies =
      without(cells, otherCells, textOf).length > 0 &&
      without(otherCells, cells, textOf).length > 0;
    return varies ? cells[0].place : [];
  });
};

/**
 * The columns that refer to a new row in every experiment. On fresh servers a counter gives the
 * same ids in each repeat, so they do not vary there. Yet two calls at once may draw them in any
 * order.
 */
export const referenceColumnsIn = (
  experiments: readonly (readonly RowChange[])[],
): VaryingColumn[] => {
  const cells = experiments.flatMap((changes) => {
    const newIds = new Set(changes.map(({ idColumn, values }) => idColumn && values[idColumn]));
    const withoutOwnIds = changes.map((change) => ({
      ...change,
      values: columnsOf(change.values, (column) => column !== change.idColumn),
    }));
    return cellsOf(withoutOwnIds.filter(({ kind }) => kind !== 'removed'))
      .filter(({ place, value }) => place.part === 'values' && ID.test(place.column) && value)
      .map(({ place, value }) => ({ place, isNew: newIds.has(value) }));
  });
  return [...grouped(cells, ({ place }) => nameOf(place)).values()].flatMap((alike) =>
    alike.every(({ isNew }) => isNew) ? alike[0].place : [],
  );
};

/** Returns a function that leaves of each row change only what can be compared. */
export const maskOf = (
  columns: readonly VaryingColumn[],
): ((changes: readonly RowChange[]) => RowChange[]) => {
  const names = new Set(columns.map(nameOf));
  const masked = (row: TableRow, table: string, part: VaryingColumn['part']): TableRow =>
    Object.fromEntries(
      Object.entries(row).map(([column, value]) => [
        column,
        value !== null && names.has(nameOf({ table, column, part })) ? ANY_VALUE : value,
      ]),
    );
  const maskedChange = (change: RowChange): RowChange => {
    const { table, id, before = {}, idColumn } = change;
    const values = {
      ...masked(change.values, table, 'values'),
      ...(idColumn && { [idColumn]: ANY_VALUE }),
    };
    const oldValues = masked(before, table, 'values');
    return {
      ...change,
      id: masked(id, table, 'id'),
      values: columnsOf(values, (column) => values[column] !== oldValues[column]),
    };
  };
  const textOf = ({ table, values }: RowChange): string => `${table} ${textOfRow(values)}`;
  return (changes) => {
    const all = withoutEmpty(changes.map(maskedChange));
    const ofKind = (wanted: RowChange['kind']) => all.filter(({ kind }) => kind === wanted);
    // A row that was replaced by one with another id or time has not changed.
    return [
      ...ofKind('changed'),
      ...without(ofKind('new'), ofKind('removed'), textOf),
      ...without(ofKind('removed'), ofKind('new'), textOf),
    ];
  };
};
