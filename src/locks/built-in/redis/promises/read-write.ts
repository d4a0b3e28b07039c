/**
 * A built-in read-write lock on Redis, and a broken variant. The key is a sorted set with one
 * member for each holder, scored with the end of its lease. A member is the holder's token, with
 * the prefix `r` for a reader or `w` for a writer.
 *
 * In the scripts, `setting` is 1 for a reader, and 0 for a writer.
 */

import type { LockDefinition } from '../../../../model/lock.ts';
import { withMistake } from '../../with-mistake.ts';
import { type LockScripts, ON_ONE_PRIMARY, scriptedLock } from './scripted-lock.ts';
import { DROP_EXPIRED, leaseFor } from './semaphore.ts';

/**
 * Drops the expired holders, and sets `member` to the caller's member and `first` to that of some
 * holder.
 */
const START = `${DROP_EXPIRED}local member, first = (setting == 1 and 'r' or 'w') .. token, redis.call('zrange', key, 0, 0)[1]\n`;
/** A writer is always alone in the set, so it is enough to look at the first member. */
const HAS_WRITER = `first and first:sub(1, 1) == 'w'`;

/** `isBlocked` is the Lua condition under which an acquire is refused. */
const connectWith = (isBlocked: string): LockDefinition['connect'] => {
  const scripts: LockScripts = {
    acquire: `${START}if ${isBlocked} then return 0 end ${leaseFor('member')}`,
    release: `${START}return redis.call('zrem', key, member)`,
    extend: `${START}if not redis.call('zscore', key, member) then return 0 end ${leaseFor('member')}`,
  };
  return (context) => {
    const isReader = context.shared === true;
    return scriptedLock(context, scripts, Number(isReader));
  };
};

export const readWrite: LockDefinition = {
  ...ON_ONE_PRIMARY,
  name: 'read-write',
  sentence:
    'A read-write lock on Redis: a sorted set with the lease of each reader, or of one writer.',
  contract: { readWrite: true },
  // A writer blocks everybody, and any holder blocks a writer.
  connect: connectWith(`(${HAS_WRITER}) or (first and setting == 0)`),
};

export const readWriteBlindWriter = withMistake(readWrite, 'A read-write lock')(
  'read-write-blind-writer',
  'a writer looks for other writers, and not for readers',
  // Tokens are hexadecimal, so a `w` can only be the mark of a writer.
  connectWith(`table.concat(redis.call('zrange', key, 0, -1)):find('w')`),
);
