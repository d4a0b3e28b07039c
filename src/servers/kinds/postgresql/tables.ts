/**
 * Lists the user's PostgreSQL tables, and builds SQL that reads a row of any table: the values that
 * identify it, its fields as JSON, and the time in a column. The test needs that to find and watch
 * locks that are stored as rows, in a schema that it does not know.
 */
import type { Row } from './client.ts';

export type RunQuery = (text: string) => Promise<readonly Row[]>;

export interface Table {
  readonly name: string;
  /** The columns of a unique index, which identify a row. Empty if the table has no such index. */
  readonly known_by: readonly string[];
  /** The type of each column. */
  readonly types: Readonly<Record<string, string>>;
}

/**
 * Lists the tables as `Table` rows. Among several unique indexes it prefers one without generated
 * ids: those change with each INSERT, so another index identifies a lock better.
 *
 * It leaves out the tables that we cannot read: those without the privilege, unlogged tables on a
 * standby, and tables with an exclusive lock. A reader waits for such a lock even if it is only
 * requested.
 */
const TABLES = `select c.oid::regclass::text as name,
  array(select attname::text from pg_attribute where attrelid = c.oid and attnum = any (
    (select indkey from pg_index where indrelid = c.oid and indisunique and indpred is null and indexprs is null
      order by (select bool_and(atthasdef or attidentity <> '' or atttypid = 'uuid'::regtype) from pg_attribute
        where attrelid = c.oid and attnum = any (indkey)), indisprimary desc, indexrelid limit 1)::int2[]) order by attnum) as known_by,
  (select coalesce(json_object_agg(attname, atttypid::regtype), '{}') from pg_attribute
    where attrelid = c.oid and attnum > 0 and not attisdropped) as types
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind = 'r' and nspname !~ '^(pg_|information_schema$|redlock_chaos$)'
and (relpersistence = 'p' or not pg_is_in_recovery()) and has_table_privilege(c.oid, 'select') and has_schema_privilege(n.oid, 'usage')
and not exists (select from pg_locks where locktype = 'relation' and relation = c.oid and mode = 'AccessExclusiveLock')`;

export const readTables = async (runQuery: RunQuery): Promise<readonly Table[]> =>
  (await runQuery(TABLES)) as readonly (Row & Table)[];

const columnOf = (row: string, name: string): string => `${row}."${name.replaceAll('"', '""')}"`;

/** SQL for the id of a row, such as `orders, 7`. Here and below, `row` is the row's alias. */
export const idSql = ({ known_by: knownBy }: Table, row: string): string =>
  `concat_ws(', ', ${knownBy.map((column) => columnOf(row, column)).join() || "''"})`;

/** SQL for the row as a JSON object, with a hash in place of each long value. */
export const fieldsSql = (row: string): string =>
  `(select jsonb_object_agg(k, case when length(v::text) > 120 then to_jsonb(md5(v::text)) else v end) from jsonb_each(to_jsonb(${row})) as its_field (k, v))`;

/** SQL for the server's time in Unix milliseconds. */
export const NOW_SQL = "(1000 * date_part('epoch', clock_timestamp()))";

const DAY = 86_400_000;
/**
 * Time zones differ by multiples of 15 minutes. A time without a zone that is further ahead than
 * this is probably local time in another zone, and not the end of a lease.
 */
const TIME_ZONE_STEP = 900_000;
const ISO_TIME = "'^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:.]{8,}(Z|[+-][0-9:]+)$'";

export interface TimeColumn {
  /** SQL for the column's time in Unix milliseconds, or null. */
  readonly sql: string;
  /** A finite time that is more milliseconds ahead than this is not the end of a lease. */
  readonly furthest?: number;
}

/** Says how to read a column as a time. Undefined if it holds no times. */
export const timeColumnOf = (
  { types }: Table,
  name: string,
  row: string,
): TimeColumn | undefined => {
  const column = columnOf(row, name);
  const type = types[name] ?? '';
  const epochOf = (time: string): string => `(1000 * date_part('epoch', ${time}))`;
  if (type === 'timestamp with time zone') return { sql: epochOf(column) };
  if (type === 'timestamp without time zone') {
    return { sql: epochOf(column), furthest: TIME_ZONE_STEP };
  }
  if (['bigint', 'numeric', 'double precision'].includes(type)) {
    // The magnitude tells the unit: nanoseconds, microseconds, milliseconds or seconds.
    // Whole seconds in a bigint get the factor 0, and so never count as the end of a lease: they
    // leave open when within that second the lock regards its lease as over.
    const toMillis = `case when ${column} > 1e17 then 1e-6 when ${column} > 1e14 then 1e-3 when ${column} > 1e11 then 1 else ${type === 'bigint' ? 0 : 1_000} end`;
    return { sql: `(${column} * ${toMillis})::float8`, furthest: DAY };
  }
  const mayBeTime =
    ['text', 'character varying'].includes(type) && /until|expir|deadline|end/i.test(name);
  return mayBeTime
    ? {
        sql: `(case when ${column} ~ ${ISO_TIME} then ${epochOf(`${column}::timestamptz`)} end)`,
        furthest: DAY,
      }
    : undefined;
};
