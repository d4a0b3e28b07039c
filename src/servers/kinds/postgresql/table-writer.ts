/** Writes the saved rows of PostgreSQL tables back, in two round trips for any number of tables. */

import type { Reading } from './mirror.ts';
import type { Session } from './session.ts';
import { hashSql, isAtAny, TableReader } from './table-reader.ts';
import {
  changedRows,
  type DatabaseState,
  type RowVersion,
  rowCountOf,
  rowsOf,
  type TableState,
} from './table-state.ts';

/**
 * A changed table with at most this many saved rows is rewritten whole. That costs little, and a
 * query without ORDER BY then finds the rows in their saved order.
 */
const SMALL_TABLE = 100;

/**
 * Turns off foreign keys and triggers for the transaction. On our own server the database account
 * lacks the right to do so, and calls a function that docker-compose.yml defines.
 */
const WITHOUT_TRIGGERS = `do $$ begin
  if to_regproc('redlock_chaos_no_triggers') is null then set local session_replication_role = replica; else perform redlock_chaos_no_triggers(); end if;
end $$`;

/** The triggers and rules that fire even so, because of ENABLE ALWAYS or ENABLE REPLICA. */
const STILL_FIRING = `select from pg_trigger where tgenabled in ('A', 'R')
  union all select from pg_rewrite where ev_enabled in ('A', 'R')`;

export interface TableWrite {
  readonly table: TableState;
  readonly deletes: readonly RowVersion[] | 'all';
  readonly inserts: readonly RowVersion[];
}

/** Undefined if the table has its saved rows. An unlocked table may have changed since its read. */
export const planWrite = (
  table: TableState,
  saved: TableState | undefined,
  { isLocked }: { isLocked: boolean },
): TableWrite | undefined => {
  const { added, removed } = changedRows(saved, table);
  if (added.length === 0 && removed.length === 0) return undefined;
  if (isLocked && saved && rowCountOf(saved) > SMALL_TABLE) {
    return { table, deletes: added, inserts: removed };
  }
  return { table, deletes: 'all', inserts: saved ? rowsOf(saved) : [] };
};

const deleteSql = ({ table, deletes }: TableWrite): string =>
  `delete from only ${table.relation.id} where ${deletes === 'all' ? 'true' : isAtAny(deletes)}`;

/** The rows are a parameter, because a server may log the text of a statement that fails. */
const insertSql = ({ client }: Session, { table }: TableWrite, parameter: number): string => {
  const { id, columns } = table.relation;
  const names = columns
    .filter(({ isGenerated }) => !isGenerated)
    .map(({ name }) => client.escapeIdentifier(name))
    .join();
  return `insert into ${id} as t (${names}) overriding system value
    select ${names} from unnest($${parameter}::text[]::${id}[])`;
};

const textsOf = ({ inserts }: TableWrite): string[] => inserts.map(({ text }) => text);

/** Returns the new versions of each table. */
const insertTogether = async (
  session: Session,
  writes: readonly TableWrite[],
): Promise<Map<TableWrite, RowVersion[]>> => {
  if (writes.length === 0) return new Map();
  const inserts = writes.map(
    (write, index) => `t${index} (index, ctid, xmin, text) as
      (${insertSql(session, write, index + 1)} returning ${index}, ctid, xmin, (t.*)::text)`,
  );
  const versions = writes.map((_, index) => `table t${index}`).join(' union all ');
  const { rows } = await session.client.query<RowVersion & { index: number }>(
    `with ${inserts.join()} select *, ${hashSql('text')} as hash from (${versions}) versions`,
    writes.map(textsOf),
  );
  return new Map(writes.map((write, index) => [write, rows.filter((row) => row.index === index)]));
};

/**
 * @returns the tables of `reading` with these writes applied, or undefined if a trigger or a rule
 *   may have written something else
 */
export const writeTables = async (
  session: Session,
  reading: Reading,
  writes: readonly TableWrite[],
): Promise<DatabaseState | undefined> => {
  session.enqueue(WITHOUT_TRIGGERS, ...writes.map(deleteSql));
  const stillFiring = await session.query(STILL_FIRING);
  const inserting = writes.filter(({ inserts }) => inserts.length > 0);
  if (stillFiring.length > 0) {
    // The server allows no rule on a statement inside WITH.
    for (const write of inserting) {
      await session.client.query(insertSql(session, write, 1), [textsOf(write)]);
    }
    return undefined;
  }
  const inserted = await insertTogether(session, inserting);
  const reader = new TableReader(session, reading.catalog.serverVersion);
  const tables = new Map(reading.tables);
  for (const write of writes) {
    const { table, deletes } = write;
    const chunks = reader.edited(table.chunks, {
      removed: deletes === 'all' ? rowsOf(table) : deletes,
      added: inserted.get(write) ?? [],
    });
    tables.set(table.relation.id, { ...table, chunks });
  }
  return tables;
};
