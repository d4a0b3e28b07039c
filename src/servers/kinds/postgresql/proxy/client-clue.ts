/** Reads what a message reveals about the client library. A name that the user chose is left out. */

import { JDBC_DRIVER } from '../../../../model/clients/drivers.ts';
import type { ClientClue } from '../../../../model/stored/conversation.ts';

/** Bytes. Longer messages carry data, and are not worth a search. */
const LONGEST_GREETING = 1_000;
/** The beginning of a Parse message: its type, its length, and the name of its statement. */
const PARSE = /^P.{4}(?:(?<asyncpg>__asyncpg_)|stmtcache_)/s;
const PARSE_BYTES = 16;

export const clientClueIn = (message: Buffer): ClientClue | undefined => {
  const parse = PARSE.exec(message.toString('latin1', 0, PARSE_BYTES));
  if (parse) return { statements: parse.groups?.['asyncpg'] ? 'asyncpg' : 'pgx' };
  // Some versions of the driver name themselves in the startup message, and others with SET.
  const isOfJdbc =
    message.length <= LONGEST_GREETING &&
    message.includes(JDBC_DRIVER) &&
    message.includes('application_name');
  return isOfJdbc ? { library: JDBC_DRIVER } : undefined;
};
