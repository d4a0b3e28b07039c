/**
 * The broken locks on one Redis. Each is the sound `single` lock (SET NX PX, and
 * compare-and-delete) with one change.
 */

import { randomBytes } from 'node:crypto';
import { pause } from '../../../model/deadline.ts';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../model/lock.ts';
import { withMistake } from '../with-mistake.ts';
import { failedOutcome, onePrimaryLock } from './one-primary.ts';
import type { RedisNode } from './redis-node.ts';
import { connectSingle, single } from './single.ts';

const defineVariant = withMistake(single, 'A lock on one Redis');

/** Defines a lock in which `differences` replaces some operations of the sound one. */
const withOperations = (
  name: string,
  mistake: string,
  differences: (node: RedisNode, lock: Lock, context: LockContext) => Partial<Lock>,
): LockDefinition =>
  defineVariant(name, mistake, async (context) => {
    const node = connectSingle(context);
    const lock = await onePrimaryLock(node, context);
    return {
      ...lock,
      [Symbol.asyncDispose]: lock[Symbol.asyncDispose],
      ...differences(node, lock, context),
    };
  });

/** Deletes the key even if another contender holds it now (redis/redis-py #416). */
const plainDel = withOperations(
  'single-plain-del',
  "a release deletes the key, even if it is another contender's",
  (node) => ({
    async release(key): Promise<ReleaseOrExtension> {
      const answer = await node.delete(key);
      return answer.said === '1' ? { outcome: 'done', answers: [answer] } : failedOutcome(answer);
    },
  }),
);

const MILLIS_BEFORE_PEXPIRE = 20;

/**
 * If the process dies between the two commands, the lock is never free again (redis/redis-py #818).
 */
const setnxThenPexpire = withOperations(
  'single-setnx-pexpire',
  'the key is set first, and its time to live only then',
  (node, _, { ttl, clock }) => ({
    async acquire(key): Promise<Granted | Refused | Unanswered> {
      const token = randomBytes(16).toString('hex');
      const start = clock.now();
      const answer = await node.setForever(key, token);
      if (answer.said === 'timeout' || answer.said === 'error') {
        return { outcome: 'unknown', reason: answer.detail ?? answer.said, answers: [answer] };
      }
      if (answer.said !== 'granted') {
        return {
          outcome: 'refused',
          reason: answer.detail ?? 'held by another',
          answers: [answer],
        };
      }
      await pause(MILLIS_BEFORE_PEXPIRE);
      await node.expire(key, ttl);
      return { outcome: 'granted', token, start, answers: [answer] };
    },
  }),
);

/** The resource cannot reject a late holder, since all tokens are equal. */
const sameToken: LockDefinition = {
  ...withOperations(
    'single-same-token',
    'every grant comes with the same fencing token',
    (_, lock) => ({
      async acquire(key, signal) {
        const outcome = await lock.acquire(key, signal);
        return outcome.outcome === 'granted' ? { ...outcome, fencing: '1' } : outcome;
      },
    }),
  ),
  fenced: true,
};

/**
 * A holder that works longer than its lease loses the lock (ShedLock's lockAtMostFor, redis-py's
 * timeout).
 */
const unrenewed = withOperations('single-unrenewed', 'nothing renews its lease', () => ({
  extend: async () => ({ outcome: 'refused', reason: 'it does not renew its lease', answers: [] }),
}));

/** After a restart the server answers NOSCRIPT (leandromoreira/redlock-rb #148). */
const cachedScript = defineVariant(
  'single-cached-script',
  'its script is loaded once, at the start',
  async (context) => {
    const node = connectSingle(context);
    await node.connected();
    const script = await node.loadSet();
    return onePrimaryLock(node, context, {
      // Replaces the SET of an acquire with EVALSHA.
      ask: async (key, token) => ({
        answer: await node.setByScript(script, key, token, context.ttl),
      }),
    });
  },
);

/** A `retryStrategy` that returns null keeps ioredis from reconnecting. */
const oneConnection = defineVariant(
  'single-one-connection',
  'a connection that has ended is not made again',
  (context) => onePrimaryLock(connectSingle(context, { retryStrategy: () => null }), context),
);

export const BROKEN_SINGLES: readonly LockDefinition[] = [
  plainDel,
  setnxThenPexpire,
  sameToken,
  unrenewed,
  cachedScript,
  oneConnection,
];
