/**
 * What a query to a database, a command of Redis, or a call of etcd, ZooKeeper or Consul does. The
 * proxy records this with each query, so that nothing later has to parse a text. The traits have
 * names of tables and functions, and never a value.
 */

import { z } from 'zod';
import { flag, type Stored, texts } from './stored.ts';

/**
 * - `chatter`: it sets up, tests or resets a connection, or manages or reads the schema.
 * - `control`: it begins a transaction, sets a savepoint, or rolls back.
 * - `lock`: it joins the queue of a lock, releases a lock or ends a session, and touches no data.
 * - `unknown`: its verb does not tell whether it reads or writes, as with a script or a CALL.
 */
export const QUERY_USES = [
  'chatter',
  'control',
  'commit',
  'read',
  'write',
  'lock',
  'unknown',
] as const;
export type QueryUse = (typeof QUERY_USES)[number];

/**
 * The ways in which a query asks for a lock.
 * - `session`, `transaction`: an advisory lock of SQL, which ends with that.
 * - `key`: it sets a key of Redis unless that exists.
 * - `ephemeral`: it takes a key of etcd, ZooKeeper or Consul until its lease or session ends.
 * - `queue`: it adds such a key to a queue, whose oldest entry holds the lock. So its success does
 *   not mean that the lock is granted.
 */
export const LOCKING_METHODS = ['session', 'transaction', 'key', 'ephemeral', 'queue'] as const;

export interface QueryTraits extends Stored<typeof queryTraits> {}
export const queryTraits = z.object({
  use: z.enum(QUERY_USES),
  /** Its first word, such as `SELECT` or `HSET`. A script of Redis has `script` or `function`. */
  verb: z.string(),
  /**
   * What an SQL statement is mainly about: the function of an advisory lock, or else its first
   * table, or else its first function. Names are in lower case, and without schema and quotes.
   */
  target: z.string().exactOptional(),
  /**
   * The tables that it names besides `writes`. Every SQL statement that does work has both `reads`
   * and `writes`.
   */
  reads: texts.exactOptional(),
  /** The tables that an INSERT, UPDATE, DELETE, MERGE or REPLACE changes. */
  writes: texts.exactOptional(),
  /** The columns that an UPDATE sets. Absent if they are not known, or are very many. */
  sets: texts.exactOptional(),
  /**
   * It may read and write any table, whatever its use and its lists say. For example,
   * `SELECT pay(id) FROM orders` is a read of `orders` with unknown effects.
   */
  hasUnknownEffects: flag,
  /** It locks the rows that it reads, as with `FOR UPDATE` or `FOR SHARE`. */
  rowLock: z.enum(['update', 'share']).exactOptional(),
  /** It has `SKIP LOCKED`. */
  skipsLocked: flag,
  takesLock: z.enum(LOCKING_METHODS).exactOptional(),
  /** It releases an advisory lock or the lock of its key, or it ends a session with its locks. */
  releasesLock: flag,
  /**
   * It goes to etcd, ZooKeeper or Consul. Their keys are paths, and a query may cover the paths
   * below the one that it names.
   */
  isOnPaths: flag,
  /** It deletes the paths that it names. */
  deletesPaths: flag,
  /** It begins a transaction, or rolls a whole one back. */
  transaction: z.enum(['begin', 'rollback']).exactOptional(),
  /** It has `count`, `sum`, `max` or `exists`, whose result no row lock can protect. */
  aggregates: flag,
  hasSubquery: flag,
  /** It is an upsert: it changes an existing row if it meets one, and otherwise inserts one. */
  updatesOnConflict: flag,
  /**
   * Its tables are collections, and its rows are documents. Its verb is that of SQL, except that a
   * read has `FIND`. Only such a query has the traits below.
   */
  isOnDocuments: flag,
  /** It is an update that builds on a stored value, as an increment does. */
  isRelative: flag,
  /** The columns with an array to which it adds a member unless that is there, as to a set. */
  addsToSets: texts.exactOptional(),
  /** The database that it writes to, if the test can neither compare nor restore that one. */
  unreadDatabase: z.string().exactOptional(),
  /** It is a write that also returns its row. */
  returnsRows: flag,
});
