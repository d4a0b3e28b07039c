/**
 * A read-write lock on Redis: a sorted set of leases, in which the name of each holder begins with
 * its mode.
 */
import type { LockDefinition } from '../../../../model/lock.ts';
import { withMistake } from '../../with-mistake.ts';
import { type LockScripts, ON_ONE_PRIMARY, scriptedLock } from './scripted-lock.ts';
import { DROP_EXPIRED, leaseFor } from './semaphore.ts';

const START = `${DROP_EXPIRED}local member, first = (setting == 1 and 'r' or 'w') .. token, redis.call('zrange', key, 0, 0)[1]\n`;
const IS_WRITTEN = `first and first:sub(1, 1) == 'w'`;

const connectWith = (isBlocked: string): LockDefinition['connect'] => {
  const scripts: LockScripts = {
    acquire: `${START}if ${isBlocked} then return 0 end ${leaseFor('member')}`,
    release: `${START}return redis.call('zrem', key, member)`,
    extend: `${START}if not redis.call('zscore', key, member) then return 0 end ${leaseFor('member')}`,
  };
  return (context) => scriptedLock(context, scripts, Number(context.shared === true));
};

export const readWrite: LockDefinition = {
  ...ON_ONE_PRIMARY,
  name: 'read-write',
  sentence:
    'A read-write lock on Redis: a sorted set with the lease of each reader, or of one writer.',
  contract: { readWrite: true },
  connect: connectWith(`(${IS_WRITTEN}) or (first and setting == 0)`),
};

export const readWriteBlindWriter = withMistake(readWrite, 'A read-write lock')(
  'read-write-blind-writer',
  'a writer looks for other writers, and not for readers',
  connectWith(`table.concat(redis.call('zrange', key, 0, -1)):find('w')`),
);
