/**
 * A built-in leader election on Redis, modelled on Kubernetes leases, and two broken variants. One
 * hash stores the leader and the end of its lease. A candidate takes it over when that end has
 * passed, and no leader ever deletes it.
 */

import { randomUUID } from 'node:crypto';
import type { LockDefinition } from '../../../../model/lock.ts';
import { withMistake } from '../../with-mistake.ts';
import { type LockScripts, ON_ONE_PRIMARY, scriptedLock } from './scripted-lock.ts';

const READ_RECORD = `local leader, ends = unpack(redis.call('hmget', key, 'leader', 'ends'))\nends = tonumber(ends or 0)\n`;
const BECOME_LEADER = `redis.call('hset', key, 'leader', token, 'ends', now + ttl) return 1`;

const SCRIPTS: LockScripts = {
  acquire: `${READ_RECORD}if ends > now and leader ~= token then return 0 end ${BECOME_LEADER}`,
  // A release changes nothing, and only reports whether the caller is the recorded leader.
  release: `${READ_RECORD}return leader == token and 1 or 0`,
  extend: `${READ_RECORD}if leader ~= token or ends <= now then return 0 end ${BECOME_LEADER}`,
};

/**
 * Other locks use a new token for each attempt. A candidate always uses the same one, its identity,
 * so it may lead again before its own lease has ended.
 */
const connectWith =
  (scripts: LockScripts): LockDefinition['connect'] =>
  async (context) => {
    const lock = await scriptedLock(context, scripts);
    const identity = randomUUID();
    return { ...lock, acquire: (key) => lock.acquireAs(key, identity) };
  };

export const election: LockDefinition = {
  ...ON_ONE_PRIMARY,
  name: 'election',
  topologies: ['single'],
  sentence:
    'An election on one Redis: a record that stays, and that a candidate takes over when its lease has ended.',
  contract: { leader: true },
  connect: connectWith(SCRIPTS),
};

const broken = withMistake(election, 'An election');

export const BROKEN_ELECTIONS: readonly LockDefinition[] = [
  broken(
    'election-in-seconds',
    'it adds the lease in seconds to a time in milliseconds',
    connectWith({
      ...SCRIPTS,
      acquire: SCRIPTS.acquire.replace('now + ttl', 'now + math.floor(ttl / 1000)'),
    }),
  ),
  broken(
    'election-for-life',
    'a candidate takes over only an empty record',
    connectWith({
      ...SCRIPTS,
      acquire: `${READ_RECORD}if leader and leader ~= token then return 0 end ${BECOME_LEADER}`,
    }),
  ),
];
