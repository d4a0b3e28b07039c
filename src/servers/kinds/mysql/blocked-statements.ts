/**
 * Asks MySQL or MariaDB which statements are waiting for a lock of another session. With that, a
 * test of the application's data can tell a blocked query from one that is only slow.
 *
 * The process list shows waits for GET_LOCK, and for metadata and table locks. Waits for rows are
 * read from InnoDB's status text. `information_schema.innodb_trx` has them too, but it is a cache
 * that is refreshed only after nobody has read it for 0.1 s, so polling would freeze it.
 */

import { describeMysql } from './proxy.ts';
import type { Session } from './session.ts';

const RUNNING = 'select id, state, info from information_schema.processlist where info is not null';
const WAITING_STATE = /^(?:User lock|Waiting for (?!query cache).* lock)$/;
/**
 * Captures the session of a transaction that waits. The report of the latest deadlock has similar
 * lines, but its transactions do not begin with dashes.
 */
const WAITING_TRANSACTION =
  /^---TRANSACTION .*\n(?:mysql tables in use .*\n)?LOCK WAIT .*\n\w+ thread id (\d+)/gm;

/**
 * The statements without their values.
 * @throws if the user lacks the PROCESS privilege
 */
export const blockedStatements = async ({ query }: Session): Promise<string[]> => {
  // The statements are read before the waits. If a session moves on in between, it is then at worst
  // listed with a statement that has ended. In the opposite order, a statement that is running
  // freely could be listed as blocked.
  const running = await query(RUNNING);
  const status = String((await query('show engine innodb status'))[0]?.[2]);
  const waitingIds = new Set([...status.matchAll(WAITING_TRANSACTION)].map(([, id]) => id));
  return running
    .filter(([id, state]) => waitingIds.has(String(id)) || WAITING_STATE.test(String(state)))
    .map(([, , sql]) => describeMysql(String(sql)).sql);
};
