/**
 * The test's own connection to a MySQL database, with which it saves, restores and inspects the
 * application's data. Values arrive as text wherever a JavaScript type would lose a part of them.
 */

import type { Connection } from 'mysql2/promise';
import type { Endpoint } from '../../../model/topology.ts';
import { STATEMENT_LIMIT } from '../../store.ts';

export interface Session {
  readonly connection: Connection;
  /** Runs one statement, and returns each row as an array. */
  query(sql: string): Promise<unknown[][]>;
}

/** Runs `work` on a new connection. None is kept, as a fault may restart the server. */
export const withSession = async <T>(
  { host, port, username: user = '', password = '' }: Endpoint,
  database: string,
  work: (session: Session) => Promise<T>,
): Promise<T> => {
  // The package is loaded only when a run needs it.
  const { default: mysql } = await import('mysql2/promise');
  const connection = await mysql.createConnection({
    host,
    port,
    user,
    password,
    database,
    rowsAsArray: true,
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
  });
  connection.on('error', () => {}); // every query reports its own failure
  const query = async (sql: string): Promise<unknown[][]> =>
    (await connection.query({ sql, timeout: STATEMENT_LIMIT }))[0] as unknown[][];
  try {
    return await work({ connection, query });
  } finally {
    connection.destroy();
  }
};
