/**
 * What a query to a database, a command of Redis, or a call of etcd, ZooKeeper or Consul does. The
 * proxy records this with each query, so that nothing later has to parse a text. The traits have
 * names of tables and functions, and never a value.
 */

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
export type LockingMethod = (typeof LOCKING_METHODS)[number];

/**
 * The columns of an UPDATE are recorded up to this number. With more, it saves a whole row, and the
 * list would only fill the history.
 */
export const MAX_SET_COLUMNS = 8;

export interface QueryTraits {
  readonly use: QueryUse;
  /** Its first word, such as `SELECT` or `HSET`. A script of Redis has `script` or `function`. */
  readonly verb: string;
  /**
   * What an SQL statement is mainly about: the function of an advisory lock, or else its first
   * table, or else its first function. Names are in lower case, and without schema and quotes.
   */
  readonly target?: string;
  /**
   * The tables that it names besides `writes`. Every SQL statement that does work has both `reads`
   * and `writes`.
   */
  readonly reads?: readonly string[];
  /** The tables that an INSERT, UPDATE, DELETE, MERGE or REPLACE changes. */
  readonly writes?: readonly string[];
  /** The columns that an UPDATE sets. Absent if they are not known, or are very many. */
  readonly sets?: readonly string[];
  /**
   * It may read and write any table, whatever its use and its lists say. For example,
   * `SELECT pay(id) FROM orders` is a read of `orders` with unknown effects.
   */
  readonly hasUnknownEffects?: true;
  /** It locks the rows that it reads, as with `FOR UPDATE` or `FOR SHARE`. */
  readonly rowLock?: 'update' | 'share';
  /** It has `SKIP LOCKED`. */
  readonly skipsLocked?: true;
  readonly takesLock?: LockingMethod;
  /** It releases an advisory lock or the lock of its key, or it ends a session with its locks. */
  readonly releasesLock?: true;
  /**
   * It goes to etcd, ZooKeeper or Consul. Their keys are paths, and a query may cover the paths
   * below the one that it names.
   */
  readonly isOnPaths?: true;
  /** It deletes the paths that it names. */
  readonly deletesPaths?: true;
  /** It begins a transaction, or rolls a whole one back. */
  readonly transaction?: 'begin' | 'rollback';
  /** It has `count`, `sum`, `max` or `exists`, whose result no row lock can protect. */
  readonly aggregates?: true;
  readonly hasSubquery?: true;
  /** It is an upsert: it changes an existing row if it meets one, and otherwise inserts one. */
  readonly updatesOnConflict?: true;
  /**
   * Its tables are collections, and its rows are documents. Its verb is that of SQL, except that a
   * read has `FIND`. Only such a query has the traits below.
   */
  readonly isOnDocuments?: true;
  /** It is an update that builds on a stored value, as an increment does. */
  readonly isRelative?: true;
  /** The columns with an array to which it adds a member unless that is there, as to a set. */
  readonly addsToSets?: readonly string[];
  /** The database that it writes to, if the test can neither compare nor restore that one. */
  readonly unreadDatabase?: string;
  /** It is a write that also returns its row. */
  readonly returnsRows?: true;
}
