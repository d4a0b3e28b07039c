/**
 * The test's own connection to a MySQL database, with which it saves, restores and inspects the
 * application's data. Values arrive as text wherever a JavaScript type would lose a part of them.
 */

import type { Socket } from 'node:net';
import type { Connection } from 'mysql2/promise';
import type { Endpoint } from '../../../model/topology.ts';
import { KeptConnection } from '../../kept-connection.ts';
import { closeWhenSilent, STATEMENT_LIMIT } from '../../store.ts';

export interface Session {
  readonly connection: Connection;
  /** Runs one statement, and returns each row as an array. */
  query(sql: string): Promise<unknown[][]>;
}

export const SYSTEM_DATABASES = "('information_schema', 'performance_schema', 'mysql', 'sys')";

/** The setting is a number in MySQL, and a word since MariaDB 12. */
export const IS_WRITABLE = "select concat(@@read_only) in ('0', 'OFF')";

/** If nothing says which database the application uses, it is the one with the most tables. */
const LARGEST_DATABASE = `select table_schema from information_schema.tables
  where table_schema not in ${SYSTEM_DATABASES}
  group by table_schema order by count(*) desc, table_schema limit 1`;

/**
 * The errors with which a server refuses a login without TLS. An account that requires TLS gets the
 * same one as a wrong password.
 */
const MAY_NEED_TLS = [3159, 1045];

/** The server is one that the test has started, so its key and its certificate need no check. */
export const logIn = async (
  { host, port, username: user = '', password = '' }: Endpoint,
  database?: string,
): Promise<Connection> => {
  // The package is loaded only when a run needs it.
  const { default: mysql } = await import('mysql2/promise');
  const options = {
    host,
    port,
    user,
    password,
    ...(database !== undefined && { database }),
    allowPublicKeyRetrieval: true,
    rowsAsArray: true,
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
  };
  return mysql.createConnection(options).catch((refusal: { errno?: number }) => {
    if (!MAY_NEED_TLS.includes(refusal.errno ?? 0)) throw refusal;
    return mysql
      .createConnection({ ...options, ssl: { rejectUnauthorized: false } })
      .catch(() => Promise.reject(refusal));
  });
};

const openSession = async (endpoint: Endpoint, database: string | undefined): Promise<Session> => {
  const connection = await logIn(endpoint, database);
  connection.on('error', () => {}); // every query reports its own failure
  // The package's types leave out its socket.
  closeWhenSilent((connection as unknown as { connection: { stream: Socket } }).connection.stream);
  const query = async (sql: string): Promise<unknown[][]> =>
    (await connection.query({ sql, timeout: STATEMENT_LIMIT }))[0] as unknown[][];
  if (database === undefined) {
    const [largest] = (await query(LARGEST_DATABASE)).flat();
    if (largest !== undefined) await query(`use ${connection.escapeId(String(largest))}`);
  }
  return { connection, query };
};

/** Runs `work` on a new connection. */
export const withSession = async <T>(
  endpoint: Endpoint,
  database: string | undefined,
  work: (session: Session) => Promise<T>,
): Promise<T> => {
  const session = await openSession(endpoint, database);
  try {
    return await work(session);
  } finally {
    session.connection.destroy();
  }
};

export const keptSession = (
  endpoint: Endpoint,
  database: string | undefined,
): KeptConnection<Session> =>
  new KeptConnection({
    open: () => openSession(endpoint, database),
    async check({ query }) {
      // A demoted server keeps its connections, while a new one would reach its successor.
      const [isWritable] = (await query(IS_WRITABLE)).flat();
      if (!isWritable) throw new Error('another server is the primary');
    },
    close: ({ connection }) => connection.destroy(),
  });
