/**
 * A Redis user that may access one key only. Redis refuses, and logs, any other command of its
 * lock.
 */
import type { Credentials } from '../../../model/topology.ts';
import type { RedisServer } from './server.ts';

const NAME = 'confined';
export const CONFINED: Credentials = { username: NAME, password: NAME };

/** All commands that name their keys, and those that clients send when they connect. */
const RIGHTS = [
  ...[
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
  ],
  // All users share scripts, so they may be added, but not removed.
  ...['-script', '+script|load', '+script|exists'],
];

export const confineTo = async (redis: RedisServer, key: string): Promise<void> => {
  await redis.call('ACL', 'SETUSER', NAME, ...RIGHTS, `~${key}`);
  // not known before 6.2, where all users have all channels
  await redis.call('ACL', 'SETUSER', NAME, 'allchannels').catch(() => {});
  await redis.call('ACL', 'SETUSER', NAME, '-function').catch(() => {}); // not known before 7
};

/** The keys and commands that Redis refused to the user. */
export const refusedTo = async (redis: RedisServer): Promise<readonly string[]> => {
  const entries = (await redis.call('ACL', 'LOG')) as readonly (readonly unknown[])[];
  return entries.flatMap((entry) => {
    const fact = (name: string): string => String(entry[entry.indexOf(name) + 1]);
    if (fact('reason') === 'key') return [`the key ${fact('object')}`];
    return fact('reason') === 'command' ? [`the command ${fact('object').toUpperCase()}`] : [];
  });
};
