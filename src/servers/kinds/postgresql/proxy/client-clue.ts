/** Reads what a message reveals about the client library. A name that the user chose is left out. */

import { type ClientClue, JDBC_DRIVER } from '../../../../model/recovery-advice.ts';

/** Bytes. Longer messages carry data, and are not worth a search. */
const LONGEST_GREETING = 1_000;

/** Some versions of the driver name themselves in the startup message, and others with SET. */
export const clientClueIn = (message: Buffer): ClientClue | undefined =>
  message.length <= LONGEST_GREETING &&
  message.includes(JDBC_DRIVER) &&
  message.includes('application_name')
    ? { library: JDBC_DRIVER }
    : undefined;
