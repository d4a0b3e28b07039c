/**
 * Helpers for the paths of a lock's queue on ZooKeeper. The lock is a znode, and each client that
 * wants it creates a sequential child, to whose name ZooKeeper appends ten digits:
 * `/orders/lock-0000000007`. The child with the lowest number holds the lock.
 */

const DIGITS = 10;

/**
 * The znode of a built-in lock. The key is escaped, since a znode's name must not contain a slash.
 */
export const queuePathOf = (key: string): string => `/${encodeURIComponent(key)}`;

/**
 * The znode of any lock. The key of a user's lock is a path already, that of a built-in one is not.
 */
export const pathOfLock = (key: string): string => (key.startsWith('/') ? key : queuePathOf(key));

export const isSequential = (path: string): boolean => /\d{10}$/.test(path);

/** The path with which a sequential znode was requested. */
export const withoutNumber = (path: string): string => path.slice(0, -DIGITS);

const numberOf = (znode: string): string => znode.slice(-DIGITS);

/** Compares znodes by the sequence number at their end. The prefix says nothing about the order. */
export const byNumber = (left: string, right: string): number =>
  numberOf(left).localeCompare(numberOf(right));
