/**
 * A built-in lock on PostgreSQL that locks a row with SELECT … FOR UPDATE. The row is also the
 * protected data, which the holder reads and writes in the same transaction. COMMIT stores the
 * change and releases the lock in one step. The token is the ID of the database session, since the
 * lock ends with that session.
 */

import type {
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  Stored,
  Unanswered,
} from '../../../model/lock.ts';
import { makeRow, quoted } from '../../../servers/kinds/postgresql/schema.ts';
import { withMistake } from '../with-mistake.ts';
import {
  POSTGRES_OPTIONS,
  POSTGRES_TOPOLOGIES,
  PostgresNode,
  unansweredOutcome,
} from './postgres-node.ts';

/**
 * The statements of an acquire, in one message to save round trips. The row is first created in a
 * separate transaction.
 */
const acquireSql = (key: string, begin: string): string =>
  `begin; ${makeRow(key)}; commit; ${begin} select 1 from redlock_chaos.resource where name = ${quoted(key)} for update skip locked`;
const READ = 'select value from redlock_chaos.resource where name = $1';
/**
 * Returns the value that it has overwritten, even if another transaction has just changed it. The
 * column `replaced` carries that value, since RETURNING gives the updated row.
 */
const WRITE =
  'update redlock_chaos.resource set value = $2, replaced = value where name = $1 returning replaced as value';

/**
 * `begin` is empty for the broken variant. It runs in autocommit mode, where each statement is its
 * own transaction.
 */
const connectWith =
  (begin: 'begin;' | '') =>
  async (context: LockContext): Promise<Lock> => {
    const node = await PostgresNode.connect(context);
    /** The session whose transaction has locked the row. */
    let lockingSession: string | undefined;
    const lockEndedRefusal = (): Refused => ({
      outcome: 'refused',
      reason: 'its transaction has ended',
      answers: [node.said('0')],
    });
    const isHeldBy = (token: string): boolean => lockingSession === token && node.session === token;

    /**
     * Queries only within the transaction that has locked the row: a new connection would not have
     * the lock.
     */
    const askInTransaction = async (
      token: string,
      text: string,
      ...values: readonly unknown[]
    ): Promise<Stored | Refused | Unanswered> => {
      if (!isHeldBy(token)) return lockEndedRefusal();
      const reply = await node.ask(text, ...values);
      if (reply.rows === undefined) {
        node.endSession();
        // In a transaction, the end of the session undoes the query, whether it arrived or not. In
        // autocommit mode, it may have been stored.
        return begin
          ? { ...unansweredOutcome(reply), outcome: 'refused' }
          : unansweredOutcome(reply);
      }
      const [row] = reply.rows;
      return row ? { outcome: 'done', value: String(row['value']) } : lockEndedRefusal();
    };

    return {
      async acquire(key) {
        const reply = await node.ask(acquireSql(key, begin));
        if (reply.rows === undefined) {
          node.endSession(); // it may have locked the row all the same
          return unansweredOutcome(reply);
        }
        const token = node.session;
        // SKIP LOCKED returns no row if another transaction has locked it.
        if (reply.rows.length === 0) {
          const answers = [node.said('refused')];
          if ((await node.ask('rollback')).rows === undefined) node.endSession();
          return { outcome: 'refused', reason: 'held by another', answers };
        }
        // The connection closed right after the answer, and the lock ended with it.
        if (token === undefined) return { ...lockEndedRefusal(), answers: [node.said('error')] };
        lockingSession = token;
        return { outcome: 'granted', token, answers: [node.said('granted')] };
      },

      async release(_, token) {
        if (!isHeldBy(token)) return lockEndedRefusal();
        lockingSession = undefined;
        const reply = await node.ask('commit');
        if (reply.rows !== undefined) return { outcome: 'done', answers: [node.said('1')] };
        node.endSession();
        return unansweredOutcome(reply);
      },

      /** There is no lease. It only checks that the transaction still exists. */
      async extend(_, token) {
        const reply = isHeldBy(token) ? await node.ask('select 1') : undefined;
        // `ask` reconnects if necessary, so the session is compared again afterwards.
        if (reply === undefined || node.session !== token) return lockEndedRefusal();
        return reply.rows === undefined
          ? unansweredOutcome(reply)
          : { outcome: 'done', answers: [node.said('1')] };
      },

      resource: {
        read: (key, token) => askInTransaction(token, READ, key),
        write: (key, token, value) => askInTransaction(token, WRITE, key, value),
      },

      [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
    };
  };

export const postgresRow: LockDefinition = {
  name: 'postgres-row',
  sentence:
    'A row on PostgreSQL that is locked (SELECT … FOR UPDATE) and changed in one transaction; COMMIT stores and releases at once.',
  topologies: POSTGRES_TOPOLOGIES,
  lease: false,
  // The holder's writes count as stored only when the release has committed them.
  stores: 'commit',
  options: POSTGRES_OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: connectWith('begin;'),
};

/** What happens with an ORM or a pool that commits each statement. */
export const postgresRowAutocommit = withMistake(postgresRow, 'A locked row on PostgreSQL')(
  'postgres-row-autocommit',
  'without BEGIN the row is free again as soon as SELECT … FOR UPDATE has answered',
  connectWith(''),
);
