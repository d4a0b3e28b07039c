/** Finds locks that custom locks hold on PostgreSQL: advisory locks, rows locked by a transaction, and rows with the end of a lease. */

import { decodeLock, fieldsOf } from '../../../history/stored-lock.ts';
import { FOR_EVER, type ObservedKey } from '../../../model/event.ts';
import type { Row } from './client.ts';
import { quoted, SESSION } from './schema.ts';

type Query = (text: string) => Promise<readonly Row[]>;
type ForeignLock = Extract<ObservedKey, { readonly value: string }>;

const ADVISORY = 'advisory lock ';
const ROW = 'row of ';

/** Whether this is the name of a foreign lock. */
export const isForeignLock = (key: string): boolean => key.startsWith(ADVISORY) || key.startsWith(ROW);

/** The key of an advisory lock is one 64-bit number, or two of 32 bits. */
const ADVISORY_LOCKS = `select '${ADVISORY}' || case objsubid when 1 then (classid::bigint << 32 | objid::bigint)::text
  else classid::int || ', ' || objid::int end as key, ${SESSION} as value, ${FOR_EVER} as pttl
from pg_locks join pg_stat_activity using (pid) where locktype = 'advisory' and granted and mode = 'ExclusiveLock'`;

/**
 * All user tables with the columns of their primary or unique key, and their time columns with and without time zone. Tables that cannot be read
 * are left out: a standby has no unlogged rows, and readers wait for a lock on a whole table, even for one that is not granted yet.
 */
const TABLES = `select c.oid::regclass::text as name,
  array(select quote_ident(attname) from pg_attribute where attrelid = c.oid and attnum = any (
    (select indkey from pg_index where indrelid = c.oid and indisunique order by indisprimary desc limit 1)::int2[]) order by attnum) as known_by,
  array(select attname::text from pg_attribute where attrelid = c.oid and atttypid = 'timestamptz'::regtype and not attisdropped) as times,
  array(select attname::text from pg_attribute where attrelid = c.oid and atttypid = 'timestamp'::regtype and not attisdropped) as local_times
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind = 'r' and nspname !~ '^(pg_|information_schema$|redlock_chaos$)'
and (relpersistence = 'p' or not pg_is_in_recovery()) and has_table_privilege(c.oid, 'select') and has_schema_privilege(n.oid, 'usage')
and not exists (select from pg_locks where locktype = 'relation' and relation = c.oid and mode = 'AccessExclusiveLock')`;

interface Table {
  readonly name: string;
  readonly known_by: readonly string[];
  readonly times: readonly string[];
  readonly local_times: readonly string[];
}

const keysBeginWith = ({ name }: Table): string => `${ROW}${name} (`;

/** Time zones differ by multiples of 15 minutes. A time without zone that is further off is probably in another time zone. */
const ELSEWHERE = "interval '15 minutes'";

const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** The session of each transaction, including nested ones. */
const TRANSACTIONS = `(select transactionid as its_number, ${SESSION} as its_session from pg_locks join pg_stat_activity using (pid)
  where locktype = 'transactionid' and mode = 'ExclusiveLock' and granted) as its_transaction`;

/** The id of the locking transaction is in the row's `xmax`. If a row has several times, each may be the end of a lease. */
const rowsOf = (table: Table): string => {
  const { name, known_by: knownBy, times, local_times: localTimes } = table;
  const key = `${quoted(keysBeginWith(table))} || concat_ws(', ', ${knownBy.map((column) => `its_row.${column}`).join() || "''"}) || ')'`;
  // A renewal changes times and numbers. All other columns identify the owner.
  const owner = `(select jsonb_object_agg(k, v) from jsonb_each(to_jsonb(its_row) - array[${[...times, ...localTimes].map(quoted).join()}]::text[])
    as its_column (k, v) where jsonb_typeof(v) <> 'number')::text`;
  const locked = `select ${key} as key, its_session as value, ${FOR_EVER} as pttl from ${name} as its_row join ${TRANSACTIONS} on its_row.xmax = its_number`;
  const leased = (time: string, most: string): string => {
    const until = `its_row.${identifier(time)}::timestamptz`;
    return `select ${key} || ${quoted(` ${time}`)}, coalesce(${owner}, ''),
  case when isfinite(${until}) then greatest(0, floor(1000 * extract(epoch from ${until} - clock_timestamp()))) else ${FOR_EVER} end
from ${name} as its_row where ${until} > clock_timestamp()${most}`;
  };
  const here = (time: string): string => {
    const at = `its_row.${identifier(time)}`;
    return ` and (not isfinite(${at}) or ${at} < localtimestamp + ${ELSEWHERE})`;
  };
  return [locked, ...times.map((time) => leased(time, '')), ...localTimes.map((time) => leased(time, here(time)))].join('\nunion all ');
};

/** Far below `deadlock_timeout`, so that PostgreSQL never cancels a user's migration because of our query. */
const LOCK_TIMEOUT = "set local lock_timeout = '50ms';";

/** PostgreSQL has refused the statement itself. The SQLSTATE classes 08 and 57 are about the connection and the server. */
const isRefusal = (error: unknown): boolean => {
  const { severity, code = '' } = ((error as Error).cause ?? {}) as { readonly severity?: string; readonly code?: string };
  return severity !== undefined && !/^(08|57)/.test(code);
};

/** A table may have been dropped, changed or locked since it was listed, or have a value that JSON cannot hold. Halving finds it, and leaves it out. */
const readAll = async (ask: Query, selects: readonly string[]): Promise<readonly Row[]> => {
  try {
    return await ask(`${LOCK_TIMEOUT} select * from (${selects.join('\nunion all ')}) as its_lock (key, value, pttl)`);
  } catch (error) {
    if (!isRefusal(error) || (selects.length === 1 && selects[0] === ADVISORY_LOCKS)) throw error;
    if (selects.length === 1) return [];
    const half = Math.ceil(selects.length / 2);
    return [...(await readAll(ask, selects.slice(0, half))), ...(await readAll(ask, selects.slice(half)))];
  }
};

/** The locks that are held now. `key`: find only this one. */
export const findForeignLocks = async (ask: Query, key?: string): Promise<ReadonlyMap<string, ForeignLock>> => {
  const isAdvisory = key?.startsWith(ADVISORY);
  const tables = isAdvisory ? [] : ((await ask(TABLES)) as readonly Row[] as readonly (Row & Table)[]);
  const wanted = tables.filter((table) => key === undefined || key.startsWith(keysBeginWith(table)));
  const found = await readAll(ask, [ADVISORY_LOCKS, ...wanted.map(rowsOf)]);
  // A release may clear the owner, and leave the time as it is.
  const held = found.filter((row) => !decodeLock(fieldsOf(String(row['value'])), 0).isFree);
  return new Map(held.map((row) => [String(row['key']), { value: String(row['value']), pttl: Number(row['pttl']) }]));
};
