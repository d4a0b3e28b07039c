/**
 * The test's own connection to a MySQL database, with which it saves, restores and inspects the
 * application's data. Values arrive as text wherever a JavaScript type would lose a part of them.
 */

import type { Connection } from 'mysql2/promise';
import type { Endpoint } from '../../../model/topology.ts';
import { KeptConnection } from '../../kept-connection.ts';
import { STATEMENT_LIMIT } from '../../store.ts';

export interface Session {
  readonly connection: Connection;
  /** Runs one statement, and returns each row as an array. */
  query(sql: string): Promise<unknown[][]>;
}

const openSession = async (
  { host, port, username: user = '', password = '' }: Endpoint,
  database: string,
): Promise<Session> => {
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
  return { connection, query };
};

/** Runs `work` on a new connection. */
export const withSession = async <T>(
  endpoint: Endpoint,
  database: string,
  work: (session: Session) => Promise<T>,
): Promise<T> => {
  const session = await openSession(endpoint, database);
  try {
    return await work(session);
  } finally {
    session.connection.destroy();
  }
};

export const keptSession = (endpoint: Endpoint, database: string): KeptConnection<Session> =>
  new KeptConnection({
    open: () => openSession(endpoint, database),
    check: ({ connection }) => connection.ping(),
    close: ({ connection }) => connection.destroy(),
  });
