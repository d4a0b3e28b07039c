/**
 * A built-in reentrant lock on Redis, and a broken variant. The key is a hash from the holder's
 * token to the number of times that it has taken the lock. To exercise that, each acquire takes the
 * lock twice and releases it once, after which it must still be held.
 */

import type { LockDefinition } from '../../../../model/lock.ts';
import { withMistake } from '../../with-mistake.ts';
import { type LockScripts, ON_ONE_PRIMARY, scriptedLock } from './scripted-lock.ts';

const IS_OWN = `redis.call('hexists', key, token) == 1`;

const SCRIPTS: LockScripts = {
  acquire: `if redis.call('exists', key) == 1 and not (${IS_OWN}) then return 0 end
redis.call('hincrby', key, token, 1) return redis.call('pexpire', key, ttl)`,
  release: `if not (${IS_OWN}) then return 0 end
if redis.call('hincrby', key, token, -1) == 0 then redis.call('del', key) end return 1`,
  extend: `return ${IS_OWN} and redis.call('pexpire', key, ttl) or 0`,
};

const connectWith =
  (scripts: LockScripts): LockDefinition['connect'] =>
  async (context) => {
    const lock = await scriptedLock(context, scripts);
    const acquire: typeof lock.acquire = async (key, signal) => {
      const outer = await lock.acquire(key, signal);
      if (outer.outcome !== 'granted') return outer;
      const inner = await lock.acquireAs(key, outer.token);
      // This ends the inner hold. If the inner acquire has failed, it gives up the outer hold
      // instead.
      await lock.release(key, outer.token);
      return inner.outcome === 'granted' ? outer : inner;
    };
    return { ...lock, acquire };
  };

export const reentrant: LockDefinition = {
  ...ON_ONE_PRIMARY,
  name: 'reentrant',
  sentence: 'A reentrant lock on Redis: a hash that counts how often its holder has taken it.',
  contract: { reentrant: true },
  connect: connectWith(SCRIPTS),
};

export const reentrantInnerRelease = withMistake(reentrant, 'A reentrant lock')(
  'reentrant-inner-release',
  'the inner release frees it',
  connectWith({ ...SCRIPTS, release: `return ${IS_OWN} and redis.call('del', key) or 0` }),
);
