/**
 * Asks PostgreSQL which statements are waiting for a lock of another session. With that, a test of
 * the application's data can tell a blocked query from one that is only slow.
 */

import type { Client } from 'pg';
import { describeStatement } from './proxy/statement.ts';

/**
 * `pg_blocking_pids` covers rows, tables and advisory locks. The state is null if our account may
 * not see the session, and `disabled` if the server does not track statements.
 */
const BLOCKED = `select query, coalesce(state <> 'disabled', false) as "isShown" from pg_stat_activity
  where cardinality(pg_blocking_pids(pid)) > 0 and application_name <> current_setting('application_name')`;

/** The statements without their values. Undefined if the server hides the text of one. */
export const blockedStatements = async (client: Client): Promise<string[] | undefined> => {
  const { rows } = await client.query<{ query: string; isShown: boolean }>(BLOCKED);
  if (rows.some(({ isShown }) => !isShown)) return undefined;
  return rows.map(({ query }) => describeStatement(query).sql);
};
