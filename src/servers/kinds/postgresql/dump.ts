/** Writes a whole database as plain statements, with this machine's `pg_dump`. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Endpoint } from '../../../model/topology.ts';
import { findProgram } from '../../runtime/programs.ts';
import { STATEMENT_LIMIT } from '../../store.ts';

const OPTIONS = [
  '--no-password',
  '--rows-per-insert=1000',
  '--exclude-schema=redlock_chaos',
  '--encoding=UTF8',
];
const LARGEST = 2 ** 28;

/** Commands of `psql`, and a setting that servers before version 17 lack. */
const NOT_FOR_THE_SERVER = /^(?:\\(?:un)?restrict \w+|SET transaction_timeout = 0;)$/gm;

/**
 * Times are in UTC.
 * @throws if `pg_dump` is missing, or older than the server
 */
export const dumpDatabase = async (
  { host, port, username = 'postgres', password = '' }: Endpoint,
  database: string,
): Promise<string> => {
  const env = {
    PGHOST: host,
    PGPORT: String(port),
    PGUSER: username,
    PGPASSWORD: password,
    PGDATABASE: database,
    PGTZ: 'UTC',
  };
  const { stdout } = await promisify(execFile)(findProgram('pg_dump'), OPTIONS, {
    env,
    maxBuffer: LARGEST,
    timeout: 3 * STATEMENT_LIMIT,
  });
  return stdout.replaceAll(NOT_FOR_THE_SERVER, '');
};
