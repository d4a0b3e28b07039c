/**
 * The classic lock on one Redis primary. It is taken with `SET key token NX PX ttl`, and released
 * or extended by a script that first compares the token. The built-in locks `single`, `sentinel`
 * and `cluster` share this code, and differ in how they find the primary.
 */

import { randomBytes } from 'node:crypto';
import type {
  Granted,
  Lock,
  LockContext,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../model/lock.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import type { RedisNode } from './redis-node.ts';

/**
 * Checks a grant before it is reported.
 * @returns a reason to release the lock again, if there is one
 */
export type GrantValidator = () => Promise<string | undefined>;

/**
 * The outcome of a release or an extension that did not succeed. The answer `0` means that the key
 * no longer had the token.
 */
export const failedOutcome = (answer: NodeAnswer): ReleaseOrExtension => {
  const answers = [answer];
  if (answer.said === '0') return { outcome: 'refused', reason: 'no longer held', answers };
  if (answer.said === 'refused' || answer.said === 'unsent') {
    return { outcome: 'refused', reason: answer.detail ?? answer.said, answers };
  }
  return { outcome: 'unknown', reason: answer.detail ?? answer.said, answers };
};

const outcomeOf = (answer: NodeAnswer): ReleaseOrExtension =>
  answer.said === '1' ? { outcome: 'done', answers: [answer] } : failedOutcome(answer);

/** Asks for the key, and for some locks a fencing token in the same step. */
export type AcquireQuery = (
  key: string,
  token: string,
) => Promise<{ readonly answer: NodeAnswer; readonly fencing?: string }>;

interface PrimaryLockOptions {
  readonly checkGrant?: GrantValidator | undefined;
  /** Replaces the plain SET NX PX. */
  readonly ask?: AcquireQuery;
}

export const onePrimaryLock = async (
  node: RedisNode,
  { ttl, clock }: LockContext,
  { checkGrant, ask }: PrimaryLockOptions = {},
): Promise<Lock> => {
  const acquireQuery: AcquireQuery =
    ask ?? (async (key, token) => ({ answer: await node.set(key, token, ttl) }));
  await node.connected().catch((error: unknown) => {
    node.close(); // or it would keep trying to connect
    throw error;
  });
  return {
    async acquire(key): Promise<Granted | Refused | Unanswered> {
      const token = randomBytes(16).toString('hex');
      const start = clock.now();
      const { answer, fencing } = await acquireQuery(key, token);
      const answers = [answer];
      if (answer.said === 'refused') {
        return { outcome: 'refused', reason: answer.detail ?? 'held by another', answers };
      }
      if (answer.said === 'unsent') return { outcome: 'refused', reason: 'no connection', answers };
      if (answer.said === 'granted') {
        const objection = await checkGrant?.();
        if (objection === undefined) {
          return {
            outcome: 'granted',
            token,
            start,
            ...(fencing !== undefined && { fencing }),
            answers,
          };
        }
        await node.compareAndDelete(key, token);
        return { outcome: 'refused', reason: objection, answers };
      }
      // The SET got no answer, so it may have been applied. Without this release, all contenders
      // would have to wait for the ttl.
      await node.compareAndDelete(key, token);
      return { outcome: 'unknown', reason: answer.detail ?? answer.said, answers };
    },

    async release(key, token) {
      return outcomeOf(await node.compareAndDelete(key, token));
    },

    async extend(key, token) {
      return outcomeOf(await node.compareAndExpire(key, token, ttl));
    },

    async [Symbol.asyncDispose]() {
      node.close();
    },
  };
};
