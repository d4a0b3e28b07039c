/** A query at which a trial of the data can hold a call back. */

import { z } from 'zod';
import { LOCKING_METHODS } from './query-traits.ts';
import { flag, type Stored, texts } from './stored.ts';

/**
 * What a query does in its call, which decides the trials that it gets.
 * - `commit`: it commits a transaction that has written.
 * - `statement`: an SQL statement that may write, outside a transaction. It commits itself.
 * - `write`: an SQL statement that may write, inside a transaction.
 * - `command`: it may write to another kind of server, such as Redis, and takes effect at once.
 * - `cache`: a command that stores a value with a time to live, after a read has missed that key,
 *   or one that removes such a key.
 * - `lock`: it takes a lock.
 * - `read`: it reads a table or key that the call also writes, so a second call can affect it.
 * - `other`: any other read, or the release of a lock.
 */
export const QUERY_PURPOSES = [
  'commit',
  'statement',
  'write',
  'command',
  'cache',
  'lock',
  'read',
  'other',
] as const;
export type QueryPurpose = (typeof QUERY_PURPOSES)[number];

/**
 * A query of a call, described so that it can be found again in the next call. A trap then holds it
 * back.
 */
export interface CallQuery extends Stored<typeof callQuery> {}
export const callQuery = z.strictObject({
  /** The server that gets it. The name of a lone etcd, ZooKeeper or Consul stands for any member. */
  node: z.string(),
  shape: z.string(),
  /** Which of the call's queries of this shape it is, from 1. */
  count: z.number().int().min(1),
  /**
   * Set if the query to hold back looks the same as a query of the background, as every `COMMIT`
   * does. This field then has its shape, and the other fields describe an earlier statement of the
   * call. The trap first finds that statement, and then holds back the query that follows on the
   * same connection.
   */
  followedBy: z.string().exactOptional(),
  /**
   * Patterns of keys, such as `worker:*:alive`, that the trap must ignore, because idle instances
   * send the same query on them.
   */
  notOn: texts.exactOptional(),
  /** It may change data. */
  writes: flag,
  /** Its purpose, if that is known. */
  role: z.enum(QUERY_PURPOSES).exactOptional(),
  /** Background work sends the same query, so a trap may catch that one instead. */
  isShared: flag,
  /** The call has a lock at this point, which its queries show. */
  isLocked: flag,
  /** The kind of lock that it takes, unless it does so with a script. */
  takesLock: z.enum(LOCKING_METHODS).exactOptional(),
  /** It releases a lock that the call has taken. */
  releasesLock: flag,
  /**
   * It reads from the server of the call's lock, after the call has asked for that lock and before
   * it writes its data. So it may fetch a fencing token.
   */
  mayReadToken: flag,
  /** Only the very first call of an instance sends it, so its trials need fresh instances. */
  isFirstOnly: flag,
  /** The tables and key patterns that it names. Absent if it names none. */
  touches: texts.exactOptional(),
  /** The role whose instances send it as a part of the call's job. Absent if web sends it. */
  worker: z.string().exactOptional(),
  /** It is a command with which that worker manages its queue, such as an acknowledgement. */
  isQueue: flag,
});
