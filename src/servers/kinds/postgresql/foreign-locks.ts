/**
 * Finds the locks that the user's code holds in PostgreSQL, without knowing its schema. They are
 * called foreign, as opposed to the built-in locks, whose tables we know. A lock has one of four
 * forms:
 * - `advisory`: an advisory lock, from `pg_locks`.
 * - `locked-row`: a row that an open transaction has locked, as with SELECT FOR UPDATE.
 * - `lease-row`: a row with a time in the future, which may be the end of a lease.
 * - `record`: any other row, whose mere presence or content may be the lock.
 *
 * Each form has a SELECT with the columns (name, id, session, fields, pttl), and they run as one
 * UNION. `id` is the lock's number or the row's unique key, and `pttl` is the remaining time in
 * milliseconds, or FOR_EVER.
 */

import type { StoredFields } from '../../../history/stored-lock.ts';
import { FOR_EVER } from '../../../model/event.ts';
import { keyOf, type LockName } from '../../../model/postgres-lock.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import type { Row } from './client.ts';
import { readLockRow } from './lock-row.ts';
import { quoted, SESSION } from './schema.ts';
import {
  fieldsSql,
  idSql,
  NOW_SQL,
  type RunQuery,
  readTables,
  type Table,
  timeColumnOf,
} from './tables.ts';

type ForeignLock = Extract<ObservedKey, { readonly value: string }>;
/** The locks by their key, which `keyOf` builds from the form, the table and the row. */
type ForeignLocks = ReadonlyMap<string, ForeignLock>;

/** SQL for the id of an advisory lock in `pg_locks`: one 64-bit number, or two of 32 bits. */
export const ADVISORY_ID = `case objsubid when 1 then (classid::bigint << 32 | objid::bigint)::text else classid::int || ', ' || objid::int end`;
export const IS_ADVISORY = "locktype = 'advisory' and granted and mode = 'ExclusiveLock'";
/**
 * An SQL condition on `pg_locks` that finds the ids of open transactions, including nested ones,
 * since each holds a lock on its own id. A row that a transaction has locked has that id in `xmax`.
 */
export const IS_TRANSACTION = "locktype = 'transactionid' and granted and mode = 'ExclusiveLock'";

/** The parts of a lock's name that all rows of one SELECT share. */
const nameSql = (form: LockName['form'], table?: Table, column?: string): string =>
  `${quoted(JSON.stringify({ form, table: table?.name, column }))}::jsonb`;

const ADVISORY_LOCKS = `select ${nameSql('advisory')}, ${ADVISORY_ID}, ${SESSION}, null::jsonb, ${FOR_EVER}
from pg_locks join pg_stat_activity using (pid) where ${IS_ADVISORY}`;

/** The alias of the user's row. The prefix `its_` keeps our aliases apart from the user's names. */
const ROW = 'its_row';

const selectLockedRows = (table: Table): string =>
  `select ${nameSql('locked-row', table)}, ${idSql(table, ROW)}, its_session, null::jsonb, ${FOR_EVER} from ${table.name} as ${ROW}
join (select transactionid as its_number, ${SESSION} as its_session from pg_locks join pg_stat_activity using (pid) where ${IS_TRANSACTION})
as its_transaction on ${ROW}.xmax = its_number`;

/**
 * The SELECT for rows whose time in this column lies ahead, or none if the column holds no times. A
 * time more than `time.furthest` ms ahead is not taken for the end of a lease.
 */
const selectLeaseRows = (table: Table, column: string): string[] => {
  const time = timeColumnOf(table, column, ROW);
  if (!time) return [];
  const timeLeft = `${time.sql} - ${NOW_SQL}`;
  const isEndless = `${time.sql} = 'infinity'`;
  return [
    `select ${nameSql('lease-row', table, column)}, ${idSql(table, ROW)}, null, ${fieldsSql(ROW)},
case when ${isEndless} then ${FOR_EVER} else greatest(0, floor(${timeLeft})) end
from ${table.name} as ${ROW} where ${timeLeft} > 0${time.furthest ? ` and (${isEndless} or ${timeLeft} < ${time.furthest})` : ''}`,
  ];
};

/** The row of a lock that was just granted is among the latest of its table. */
const LATEST_ROWS = 'order by age(xmin) limit 3';

const selectRecords = (table: Table, clause: string): string =>
  `(select ${nameSql('record', table)}, ${idSql(table, ROW)}, null, ${fieldsSql(ROW)}, ${FOR_EVER} from ${table.name} as ${ROW} ${clause})`;

/**
 * How long our queries wait for a table lock. It is far below `deadlock_timeout`, so that
 * PostgreSQL never cancels a user's migration because of them.
 */
export const LOCK_TIMEOUT = "lock_timeout = '50ms'";

/** The SQLSTATE classes 08 and 57 are errors of the connection and of the server. */
const isStatementError = (error: unknown): boolean => {
  const { severity, code = '' } = ((error as Error).cause ?? {}) as {
    readonly severity?: string;
    readonly code?: string;
  };
  return severity !== undefined && !/^(08|57)/.test(code);
};

/**
 * Runs the SELECTs as one query. It fails if a table was dropped, changed or locked since it was
 * listed, or has a value that JSON cannot hold. Bisection then finds that SELECT, and skips it.
 */
const readAll = async (runQuery: RunQuery, selects: readonly string[]): Promise<readonly Row[]> => {
  try {
    return await runQuery(
      `set local ${LOCK_TIMEOUT}; select * from (${selects.join('\nunion all ')}) as its_lock (name, id, session, fields, pttl)`,
    );
  } catch (error) {
    // The SELECT for advisory locks reads no table of the user, so its failure is a real error.
    const isAdvisoryAlone = selects.length === 1 && selects[0] === ADVISORY_LOCKS;
    if (!isStatementError(error) || isAdvisoryAlone) throw error;
    if (selects.length === 1) return [];
    const half = Math.ceil(selects.length / 2);
    return [
      ...(await readAll(runQuery, selects.slice(0, half))),
      ...(await readAll(runQuery, selects.slice(half))),
    ];
  }
};

/**
 * Runs the SELECTs, and returns the locks that are held. The `value` of each identifies its holder:
 * the session for an advisory lock or a locked row, and otherwise the row's content.
 */
const readLocks = async (
  runQuery: RunQuery,
  tables: readonly Table[],
  selects: readonly string[],
): Promise<ForeignLocks> => {
  const locks = new Map<string, ForeignLock>();
  const rows = selects.length > 0 ? await readAll(runQuery, selects) : [];
  for (const { name, id, session, fields, pttl } of rows) {
    const lock = { ...(name as LockName), id: String(id) };
    const table = tables.find((candidate) => 'table' in lock && candidate.name === lock.table);
    // Only the forms `lease-row` and `record` have fields, which may say that the lock is free.
    const row =
      table && fields
        ? readLockRow(fields as StoredFields, table, lock.form === 'lease-row')
        : undefined;
    if (!row?.isFree) {
      locks.set(keyOf(lock), { value: row?.value ?? String(session), pttl: Number(pttl) });
    }
  }
  return locks;
};

/**
 * Finds the locks that are held now, in all forms but `record`. If a row has several times, each
 * may be the end of a lease.
 */
export const findForeignLocks = async (runQuery: RunQuery): Promise<ForeignLocks> => {
  const tables = await readTables(runQuery);
  const rows = tables.flatMap((table) => [
    selectLockedRows(table),
    ...Object.keys(table.types).flatMap((column) => selectLeaseRows(table, column)),
  ]);
  return readLocks(runQuery, tables, [ADVISORY_LOCKS, ...rows]);
};

/**
 * Finds recently written rows, which may be locks although they have no expiry time. A table needs
 * a unique index (`known_by`) to identify them.
 */
export const findRecords = async (runQuery: RunQuery): Promise<ForeignLocks> => {
  const tables = (await readTables(runQuery)).filter((table) => table.known_by.length > 0);
  return readLocks(
    runQuery,
    tables,
    tables.map((table) => selectRecords(table, LATEST_ROWS)),
  );
};

/** Reads one lock that was found earlier. Undefined if it is free. */
export const readForeignLock = async (
  runQuery: RunQuery,
  lock: LockName,
): Promise<ForeignLock | undefined> => {
  if (lock.form === 'advisory') {
    return (await readLocks(runQuery, [], [ADVISORY_LOCKS])).get(keyOf(lock));
  }
  const tables = (await readTables(runQuery)).filter(({ name }) => name === lock.table);
  const selects = tables.flatMap((table) => {
    if (lock.form === 'lease-row') return selectLeaseRows(table, lock.column);
    return lock.form === 'record'
      ? selectRecords(table, `where ${idSql(table, ROW)} = ${quoted(lock.id)}`)
      : selectLockedRows(table);
  });
  return (await readLocks(runQuery, tables, selects)).get(keyOf(lock));
};
