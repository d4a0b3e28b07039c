/**
 * A built-in lock on PostgreSQL that uses a session-level advisory lock. It has no lease, and ends
 * with its connection. A sequence gives the fencing token. The broken variant does not notice when
 * its client has reconnected, and so believes that it still has the lock.
 */

import type { Lock, LockContext, LockDefinition } from '../../../model/lock.ts';
import { ADVISORY_NUMBER, IS_HELD, SESSION } from '../../../servers/kinds/postgresql/schema.ts';
import { withMistake } from '../with-mistake.ts';
import {
  outcomeOfChange,
  POSTGRES_OPTIONS,
  POSTGRES_TOPOLOGIES,
  PostgresNode,
  unansweredOutcome,
} from './postgres-node.ts';

/**
 * `ADVISORY_NUMBER` hashes the key ($1) to the number of an advisory lock. `fencing` is null if
 * another session has the lock. `session` identifies the server's session, and becomes the token.
 */
const ACQUIRE = `select case when pg_try_advisory_lock(${ADVISORY_NUMBER}) then nextval('redlock_chaos.fence') end as fencing, ${SESSION} as session
from pg_stat_activity where pid = pg_backend_pid()`;
const IS_STILL_HELD = `select 1 from pg_locks where pid = pg_backend_pid() and ${IS_HELD}`;
const RELEASE = `select 1 where pg_advisory_unlock(${ADVISORY_NUMBER})`;

const connectWith = async (
  context: LockContext,
  { detectsReconnect }: { readonly detectsReconnect: boolean },
): Promise<Lock> => {
  const node = await PostgresNode.connect(context);
  /**
   * The current grant. `connection` is `node.session`, which despite its name identifies our own
   * connection, and changes when we reconnect. `token` identifies the session on the server, which
   * a pool may share among several connections.
   */
  let held: { readonly connection: string; readonly token: string } | undefined;
  const isHeld = (token: string): boolean =>
    held?.token === token && held.connection === node.session;
  const lockEndedRefusal = () =>
    ({ outcome: 'refused', reason: 'its session has ended', answers: [node.said('0')] }) as const;
  return {
    async acquire(key) {
      const reply = await node.ask(ACQUIRE, key);
      if (reply.rows === undefined) {
        node.endSession(); // it may hold the lock all the same
        return unansweredOutcome(reply);
      }
      const fencing = reply.rows[0]?.['fencing'] ?? undefined;
      const connection = node.session;
      if (fencing === undefined) {
        return { outcome: 'refused', reason: 'held by another', answers: [node.said('refused')] };
      }
      // The connection closed right after the answer, and the lock ended with it.
      if (connection === undefined) return { ...lockEndedRefusal(), answers: [node.said('error')] };
      const token = String(reply.rows[0]?.['session']);
      held = { connection, token };
      return {
        outcome: 'granted',
        token,
        fencing: String(fencing),
        answers: [node.said('granted')],
      };
    },

    async release(key, token) {
      if (!isHeld(token)) return lockEndedRefusal();
      const reply = await node.ask(RELEASE, key);
      if (reply.rows === undefined) node.endSession();
      return outcomeOfChange(node, reply);
    },

    /** There is no lease. It only checks that the lock is still held. */
    async extend(key, token) {
      if (!detectsReconnect) return outcomeOfChange(node, await node.ask('select 1'));
      const reply = isHeld(token) ? await node.ask(IS_STILL_HELD, key) : undefined;
      // `ask` reconnects if necessary, so the connection is compared again afterwards.
      return reply === undefined || !isHeld(token)
        ? lockEndedRefusal()
        : outcomeOfChange(node, reply);
    },

    [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
  };
};

export const postgresSession: LockDefinition = {
  name: 'postgres-session',
  sentence:
    'The advisory lock of a session on PostgreSQL, which ends with its connection; a sequence gives the fencing token.',
  topologies: POSTGRES_TOPOLOGIES,
  lease: false,
  fenced: true,
  options: POSTGRES_OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: (context) => connectWith(context, { detectsReconnect: true }),
};

/**
 * What happens with a client that reconnects automatically: the next statement succeeds, and the
 * lock seems to be held.
 */
export const postgresSessionReconnected = withMistake(
  postgresSession,
  'The lock of a session on PostgreSQL',
)(
  'postgres-session-reconnected',
  'after a lost connection it goes on with another, which has no lock',
  (context) => connectWith(context, { detectsReconnect: false }),
);
