/**
 * The queue of a lock on ZooKeeper: the lock is a node, and each contender has a sequential child
 * node.
 */

const DIGITS = 10;

/** Escapes the key, since a node's name must not contain a slash. */
export const queuePathOf = (key: string): string => `/${encodeURIComponent(key)}`;

/** Custom locks have paths, our own locks have other keys. */
export const pathOfLock = (key: string): string => (key.startsWith('/') ? key : queuePathOf(key));

export const isSequential = (path: string): boolean => /\d{10}$/.test(path);

/** The path with which a sequential node was requested. */
export const withoutNumber = (path: string): string => path.slice(0, -DIGITS);

const numberOf = (node: string): string => node.slice(-DIGITS);

/**
 * Sorts by the sequence number at the end. The first has the lock. The prefix says nothing about
 * the order.
 */
export const byNumber = (one: string, other: string): number =>
  numberOf(one).localeCompare(numberOf(other));
