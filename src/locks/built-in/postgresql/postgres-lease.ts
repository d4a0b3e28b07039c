/**
 * A built-in lock on PostgreSQL with a lease. A row stores the owner, and the end of the lease by
 * the server's clock. An acquire takes the row over if that end has passed. The row also counts the
 * grants, which gives the fencing token. The broken variant has no lease, so a dead holder keeps
 * the lock for ever.
 */

import { randomBytes } from 'node:crypto';
import type { Lock, LockContext, LockDefinition } from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import { withMistake } from '../with-mistake.ts';
import {
  outcomeOfChange,
  POSTGRES_OPTIONS,
  POSTGRES_TOPOLOGIES,
  PostgresNode,
  unansweredOutcome,
} from './postgres-node.ts';

/**
 * The end of a new lease. In all statements, $1 is the key, $2 the owner's token, and $3 the ttl.
 * Without a ttl the lease never ends.
 */
const UNTIL = "coalesce(clock_timestamp() + $3 * interval '1 ms', 'infinity')";
/**
 * The columns are `name`, `owner`, `until` and `token`. The last is the fencing token, whereas the
 * owner's token goes into `owner`.
 */
const ACQUIRE = `insert into redlock_chaos.lease as l values ($1, $2, ${UNTIL}, 1)
on conflict (name) do update set owner = excluded.owner, until = excluded.until, token = l.token + 1
where l.until <= clock_timestamp() returning token`;
/** The row stays, since it has the counter. */
const RELEASE =
  "update redlock_chaos.lease set until = '-infinity' where name = $1 and owner = $2 and until > clock_timestamp() returning 1";
const RENEW = `update redlock_chaos.lease set until = ${UNTIL}
where name = $1 and owner = $2 and until > clock_timestamp() returning 1`;

/** `ttl` is null for the variant without a lease. */
const connectWith = async (context: LockContext, ttl: Millis | null): Promise<Lock> => {
  const { clock } = context;
  const node = await PostgresNode.connect(context);
  return {
    async acquire(key) {
      const token = randomBytes(16).toString('hex');
      const start = clock.now();
      const reply = await node.askOrEndSession(ACQUIRE, key, token, ttl);
      if (reply.rows === undefined) {
        // The lock may have been granted. Without a release, all contenders would have to wait for
        // the ttl.
        if (reply.answer.said !== 'unsent') await node.askOrEndSession(RELEASE, key, token);
        return unansweredOutcome(reply);
      }
      const [row] = reply.rows;
      if (!row) {
        return { outcome: 'refused', reason: 'held by another', answers: [node.said('refused')] };
      }
      return {
        outcome: 'granted',
        token,
        start,
        fencing: String(row['token']),
        answers: [node.said('granted')],
      };
    },
    release: async (key, token) =>
      outcomeOfChange(node, await node.askOrEndSession(RELEASE, key, token)),
    extend: async (key, token) =>
      outcomeOfChange(node, await node.askOrEndSession(RENEW, key, token, ttl)),
    [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
  };
};

export const postgresLease: LockDefinition = {
  name: 'postgres-lease',
  sentence:
    "A row on PostgreSQL with an owner and an end by the server's clock; it counts its grants, which gives a fencing token.",
  topologies: POSTGRES_TOPOLOGIES,
  lease: true,
  fenced: true,
  options: POSTGRES_OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: (context) => connectWith(context, context.ttl),
};

export const postgresOwner = withMistake(postgresLease, 'A row on PostgreSQL')(
  'postgres-owner',
  'the row says whose the lock is, and not until when',
  (context) => connectWith(context, null),
);
