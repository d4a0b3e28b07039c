/**
 * Builds the statements that advance another server's id generators to the values that they have
 * here. A generator is a sequence, or a table in which an ORM keeps its next id (`ID_TABLE`).
 */

import type { Client } from 'pg';
import { ID_TABLE } from '../../store.ts';
import { USERS_RELATIONS } from './relations.ts';

/**
 * Returns one `setval` statement for each sequence. If the other server lacks that sequence,
 * `to_regclass` gives null, and `setval` does nothing.
 */
const SEQUENCE_STATEMENTS = `select format(
    'select setval(to_regclass(%1$L), greatest(%2$s, pg_sequence_last_value(to_regclass(%1$L))))',
    format('%I.%I', schemaname, sequencename), last_value) as statement
  from pg_sequences where last_value is not null and increment_by > 0 and schemaname <> 'redlock_chaos'`;

const ID_TABLES = `select format('%I.%I', nspname, relname) as id from ${USERS_RELATIONS}
  where relkind = 'r' and relname ~* '${ID_TABLE.name}'
    and exists (select from pg_attribute where attrelid = c.oid and attname = '${ID_TABLE.column}')`;

export const generatorStatements = async (client: Client): Promise<string[]> => {
  const { column } = ID_TABLE;
  const sequences = await client.query<{ statement: string }>(SEQUENCE_STATEMENTS);
  const statements = sequences.rows.map(({ statement }) => statement);
  for (const { id } of (await client.query<{ id: string }>(ID_TABLES)).rows) {
    const { rows } = await client.query(`select coalesce(max(${column}), 0) as value from ${id}`);
    statements.push(`update ${id} set ${column} = greatest(${column}, ${rows[0].value})`);
  }
  return statements;
};
