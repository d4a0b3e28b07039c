/** Connects a test to our MariaDB, as an application would. */

import mysql from 'mysql2/promise';
import type { Address } from '../../../model/topology.ts';

export const connectToMysql = async ({ host, port }: Address) => {
  const options = { user: 'app', database: 'app', multipleStatements: true, rowsAsArray: true };
  const connection = await mysql.createConnection({ host, port, ...options });
  return {
    query: async (sql: string) => (await connection.query(sql))[0] as unknown[][],
    [Symbol.asyncDispose]: async () => connection.destroy(),
  };
};
