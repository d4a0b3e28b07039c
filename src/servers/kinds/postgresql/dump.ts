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
import type { Session } from './session.ts';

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

/**
 * One block for each setting that `ALTER ROLE` or `ALTER DATABASE` has stored. `FROM CURRENT` takes
 * a list such as `search_path` as it is, while a literal would become its only item. A server that
 * has the setting already is left alone. The test's own one, from stack-pair.ts, is left out.
 */
const STORED_SETTINGS = `select format('do %L', format(
    'declare usual text := current_setting(%1$L, true); begin
      if not exists (select from pg_db_role_setting where %3$L = any(setconfig)
        and setrole = %4$s and setdatabase = %5$s) then
        perform set_config(%1$L, %2$L, true);
        alter role %6$s %7$s set %1$I from current;
        perform set_config(%1$L, usual, true);
      end if;
    end',
    name, substr(setting, length(name) + 2), setting,
    case when setrole = 0 then '0' else format('%L::regrole', setrole::regrole) end,
    case when setdatabase = 0 then '0'
      else '(select oid from pg_database where datname = current_database())' end,
    case when setrole = 0 then 'all' else setrole::regrole::text end,
    case when setdatabase <> 0 then format('in database %I', datname) end)) as statement
  from pg_db_role_setting left join pg_database on pg_database.oid = setdatabase,
    unnest(setconfig) setting, split_part(setting, '=', 1) name
  where coalesce(datname, current_database()) = current_database()
    and (setdatabase, setrole, setting) <> (0, 0, 'synchronous_commit=on')`;

/** `pg_dump` leaves these out, although migrations store some, such as the time zone of a role. */
export const storedSettingsOf = async (session: Session): Promise<string[]> =>
  (await session.query<{ statement: string }>(STORED_SETTINGS)).map(({ statement }) => statement);
