/**
 * Creates a Redis ACL user that may access only one key. Before the user's lock may run on the
 * user's own Redis (`--own-redis`), a first run tries it on one of ours, logged in as this user.
 * Redis then refuses and logs any access to other keys, which shows whether the lock keeps to the
 * one key that it was given.
 */
import type { Credentials } from '../../../model/topology.ts';
import type { RedisServer } from './server.ts';

const NAME = 'confined';
export const CONFINED: Credentials = { username: NAME, password: NAME };

/** The ACL rules: all commands that name their keys, and those that clients send on connecting. */
const RIGHTS = [
  'reset',
  'on',
  `>${NAME}`,
  '+@all',
  '-@dangerous',
  '-scan',
  '-randomkey',
  '+info',
  '+role',
  '+client',
  '+config|get',
  // All users share scripts, so they may be added, but not removed.
  '-script',
  '+script|load',
  '+script|exists',
];

/** Creates the user, with access to `key` only. */
export const confineTo = async (redis: RedisServer, key: string): Promise<void> => {
  await redis.call('ACL', 'SETUSER', NAME, ...RIGHTS, `~${key}`);
  // This rule is unknown before Redis 6.2, where all users have all channels anyway.
  await redis.call('ACL', 'SETUSER', NAME, 'allchannels').catch(() => {});
  await redis.call('ACL', 'SETUSER', NAME, '-function').catch(() => {}); // fails before Redis 7
};

/** The keys and commands that Redis refused to the user. */
export const refusedTo = async (redis: RedisServer): Promise<readonly string[]> => {
  const entries = (await redis.call('ACL', 'LOG')) as readonly (readonly unknown[])[];
  return entries.flatMap((entry) => {
    // An entry is a flat list in which each name is followed by its value.
    const field = (name: string): string => String(entry[entry.indexOf(name) + 1]);
    if (field('reason') === 'key') return [`the key ${field('object')}`];
    return field('reason') === 'command' ? [`the command ${field('object').toUpperCase()}`] : [];
  });
};
