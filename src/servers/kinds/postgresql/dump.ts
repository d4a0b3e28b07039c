/**
 * Dumps a whole PostgreSQL database as plain SQL, with this machine's `pg_dump`. The test dumps the
 * result of the user's `--setup` command, so that it can load it into other fresh servers instead
 * of running the command again.
 */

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
const MAX_DUMP_BYTES = 2 ** 28;

/** The comments and settings with which a dump begins. */
const HEADER = /^(?:(?:--.*|\\restrict \w+|SET .*;|)\n)*/;
/** A command that only `psql` knows, and a setting that servers before 17 lack. */
const NOT_FOR_THE_SERVER = /^(?:\\restrict \w+|SET transaction_timeout = 0;)$/gm;
const LAST_PSQL_COMMAND = /\n\\unrestrict \w+\s*$/;

/**
 * Returns the SQL, with times in UTC.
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
    maxBuffer: MAX_DUMP_BYTES,
    timeout: 3 * STATEMENT_LIMIT,
  });
  // Only the two ends are edited, because a value in between may have the same lines.
  return stdout
    .replace(HEADER, (header) => header.replaceAll(NOT_FOR_THE_SERVER, ''))
    .replace(LAST_PSQL_COMMAND, '\n');
};
