import type { RedisOptions } from 'ioredis';

/**
 * Keeps ioredis from sending HELLO and CLIENT when it connects. Old servers and some proxies refuse
 * those commands, and a fault may close the connection in the middle of one.
 */
export const PLAIN_HANDSHAKE = {
  protocol: 2,
  disableClientInfo: true,
} as const satisfies RedisOptions;
