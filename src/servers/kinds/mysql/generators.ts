/**
 * Builds the statements that advance another server's id generators to the values that they have
 * here. A generator is a sequence, or a table in which an ORM keeps its next id (`ID_TABLE`). An
 * AUTO_INCREMENT needs no statement, because it follows the rows that a restore inserts.
 */

import { ID_TABLE } from '../../store.ts';
import type { Session } from './session.ts';
import { quotedName } from './table-rows.ts';
import { type Table, tablesOf, withoutIdGenerators } from './tables.ts';

const advanceStatementOf = async ({ query }: Session, { name, type }: Table): Promise<string> => {
  const table = quotedName(name);
  const column = type === 'SEQUENCE' ? 'next_not_cached_value' : ID_TABLE.column;
  const [value] = (await query(`select concat(coalesce(max(${column}), 0)) from ${table}`)).flat();
  return type === 'SEQUENCE'
    ? `do setval(${table}, ${value})`
    : `update ${table} set ${column} = greatest(${column}, ${value})`;
};

export const generatorStatements = async (session: Session): Promise<string[]> => {
  const tables = await tablesOf(session);
  const dataTables = await withoutIdGenerators(session, tables);
  const statements: string[] = [];
  for (const table of tables) {
    if (!dataTables.includes(table)) statements.push(await advanceStatementOf(session, table));
  }
  return statements;
};
