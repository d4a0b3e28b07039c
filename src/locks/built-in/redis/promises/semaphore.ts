/**
 * A built-in semaphore on Redis, and two broken variants. The key is a sorted set of holders, each
 * scored with the end of its lease. In the scripts, `setting` is the number of permits.
 */

import type { LockDefinition } from '../../../../model/lock.ts';
import { withMistake } from '../../with-mistake.ts';
import { type LockScripts, ON_ONE_PRIMARY, scriptedLock } from './scripted-lock.ts';

const PERMITS = 3;

export const DROP_EXPIRED = `redis.call('zremrangebyscore', key, '-inf', now)\n`;

/** Adds a holder, or prolongs its lease. The key outlives every lease in it. */
export const leaseFor = (member: string): string =>
  `redis.call('zadd', key, now + ttl, ${member}) redis.call('pexpire', key, ttl) return 1`;

/** `isFull` is the Lua condition under which an acquire is refused. */
const scriptsWith = (isFull: string): LockScripts => ({
  acquire: `${DROP_EXPIRED}if ${isFull} then return 0 end ${leaseFor('token')}`,
  release: `${DROP_EXPIRED}return redis.call('zrem', key, token)`,
  extend: `${DROP_EXPIRED}if not redis.call('zscore', key, token) then return 0 end ${leaseFor('token')}`,
});

const connectWith =
  (scripts: LockScripts): LockDefinition['connect'] =>
  (context) =>
    scriptedLock(context, scripts, context.contract?.permits ?? PERMITS);

export const semaphore: LockDefinition = {
  ...ON_ONE_PRIMARY,
  name: 'semaphore',
  sentence: `A semaphore of ${PERMITS} permits on Redis: a sorted set with the lease of each holder.`,
  contract: { permits: PERMITS },
  connect: connectWith(scriptsWith(`redis.call('zcard', key) >= setting`)),
};

const broken = withMistake(semaphore, 'A semaphore');

export const BROKEN_SEMAPHORES: readonly LockDefinition[] = [
  broken(
    'semaphore-off-by-one',
    'it admits one holder too many',
    connectWith(scriptsWith(`redis.call('zcard', key) > setting`)),
  ),
  broken(
    'semaphore-counter',
    'it only counts its holders, so a dead one keeps its permit',
    connectWith({
      acquire: `if tonumber(redis.call('get', key) or 0) >= setting then return 0 end redis.call('incr', key) return 1`,
      release: `redis.call('decr', key) return 1`,
      extend: 'return 1',
    }),
  ),
];
