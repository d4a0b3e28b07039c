/**
 * Dumps a whole MySQL database as a list of statements, and loads such a dump. The test dumps the
 * result of the user's `--setup` command, so that it can load it into other fresh servers instead
 * of running the command again.
 */

import { UnrestorableData } from '../../store.ts';
import { listDatabases } from './other-databases.ts';
import { type Session, SYSTEM_DATABASES } from './session.ts';
import { quotedName, readTable } from './table-rows.ts';
import { checkRowCount, EXACT_ROWS, insertsOf, tablesOf } from './tables.ts';

/** Names what a dump would miss: triggers, routines, events, views and other databases' tables. */
const BEYOND_A_DUMP = `select 'trigger', trigger_name from information_schema.triggers
    where trigger_schema = database()
  union select 'routine', routine_name from information_schema.routines
    where routine_schema not in ${SYSTEM_DATABASES}
  union select 'event', event_name from information_schema.events
    where event_schema not in ${SYSTEM_DATABASES}
  union select 'second database', table_schema from information_schema.tables
    where table_schema not in ${SYSTEM_DATABASES} and table_schema <> database()
  union select if(table_type = 'VIEW', 'view', 'table'), table_name from information_schema.tables
    where table_schema = database() and table_type not in ('BASE TABLE', 'SEQUENCE')`;

/**
 * A table's definition includes its AUTO_INCREMENT value, and MariaDB treats a sequence as a table
 * whose one row is its state.
 * @throws UnrestorableData if the database is too large, or the statements would miss a part of it
 */
export const dumpDatabase = async (session: Session): Promise<string[]> => {
  const { query } = session;
  const [missed] = await query(BEYOND_A_DUMP);
  if (missed) throw new UnrestorableData(`the ${missed.join(' ')}`);
  await checkRowCount(session);
  await query(EXACT_ROWS);
  const tables = await tablesOf(session);
  const definitions: string[] = [];
  for (const { name } of tables) {
    definitions.push(String((await query(`show create table ${quotedName(name)}`))[0]?.[1]));
  }
  const inserts: string[] = [];
  for (const { name } of tables) inserts.push(...insertsOf(name, await readTable(session, name)));
  // The other databases have no tables, or BEYOND_A_DUMP would have found them. They come last,
  // because a failed load does not drop them.
  const databases: string[] = [];
  for (const name of (await listDatabases(session)).others) {
    const [row] = await query(`show create database if not exists ${quotedName(name)}`);
    databases.push(String(row?.[1]));
  }
  return [...definitions, ...inserts, ...databases];
};

export const loadDump = async (
  { query }: Session,
  statements: readonly string[],
): Promise<void> => {
  for (const statement of [EXACT_ROWS, ...statements]) await query(statement);
};

/**
 * Cleans up after a load that has failed halfway. MySQL cannot roll back the creation of a table.
 */
export const dropTables = async (session: Session): Promise<void> => {
  await session.query(EXACT_ROWS);
  for (const { name } of (await tablesOf(session)).toReversed()) {
    await session.query(`drop table ${quotedName(name)}`);
  }
};
