/**
 * What a query is about.
 * - `lock`: it names the lock's key, a key or channel that is named after it, or the lock's
 *   session. A transaction's MULTI, EXEC and WAIT count too.
 * - `heartbeat`: it keeps a connection or a session alive.
 * - `other`: anything else, such as the set-up of a connection, or another key. Its text is only
 *   the command's name.
 * - `burst`: bytes of a protocol that the proxy does not read.
 */
export const TOPICS = ['lock', 'heartbeat', 'other', 'burst'] as const;
export type Topic = (typeof TOPICS)[number];
