/** Finds the primary key and the foreign keys of a MySQL table. */

import type { Session } from './session.ts';

export interface TableKeys {
  /** The columns of the primary key. */
  readonly key: readonly string[];
  /** The foreign keys of a single column, with their targets. */
  readonly references: readonly {
    readonly column: string;
    readonly database: string;
    readonly table: string;
  }[];
}

/** One query finds both kinds of key, because `information_schema` is slow. */
export const keysOf = async ({ query, connection }: Session, name: string): Promise<TableKeys> => {
  const rows = await query(`select constraint_name, column_name, referenced_table_schema,
    referenced_table_name from information_schema.key_column_usage
    where table_schema = database() and table_name = ${connection.escape(name)}
    order by ordinal_position, constraint_name`);
  const foreign = rows.filter(([, , , table]) => table !== null);
  return {
    key: rows
      .filter(([constraint]) => constraint === 'PRIMARY')
      .map(([, column]) => String(column)),
    references: foreign
      .filter(([constraint]) => foreign.filter(([other]) => other === constraint).length === 1)
      .map(([, column, database, table]) => ({
        column: String(column),
        database: String(database),
        table: String(table),
      })),
  };
};
