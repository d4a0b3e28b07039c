/** The advice for a write to Redis that one request has sent twice, since it got no reply in time. */

import { usesRows } from '../../history/call-queries.ts';
import type { Exchange } from '../../history/traffic.ts';

/** Of the servers whose writes the proxy can read, only Redis has keys in place of rows. */
export const isToRedis = (write: Exchange): boolean =>
  write.topic !== 'burst' && !usesRows(write) && !write.traits.isOnPaths;

const MAKE_HARMLESS =
  "let one Lua script store the request's id with SET NX, and write only if that id is new. A command that can be repeated, such as SADD or HSET under that id, is safe too.";

/**
 * The proxy cannot see which code has sent the repeat. But a client library that retries does so on
 * a new connection, without asking the application.
 */
export const adviceOnResentCommand = (write: Exchange, repeat: Exchange): string => {
  const isResent = repeat.by === write.by && repeat.connection !== write.connection;
  if (!isResent) {
    return `A missing reply does not say whether the write took effect. To make a retry harmless, ${MAKE_HARMLESS}`;
  }
  return `The same instance sent its ${write.traits.verb} again on a new connection, within one request. Unless your code does that, it is your Redis client's own retry, which cannot know that the first one took effect. Turn that retry off for such writes, so that the request fails instead. Or keep it, and ${MAKE_HARMLESS}`;
};
