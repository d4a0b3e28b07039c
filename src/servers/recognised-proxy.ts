/**
 * Chooses how the proxy reads a server of unknown kind, such as one from `--server` or `--data`. In
 * a test of the application's data, the first bytes of each connection show whether it speaks
 * Redis, PostgreSQL or MySQL. For any other protocol, and in tests of a lock, the proxy records
 * only bursts.
 */

import { mysqlProtocol } from './kinds/mysql/proxy.ts';
import { MysqlTls } from './kinds/mysql/proxy-tls.ts';
import { openPostgresProxy } from './kinds/postgresql/proxy/postgres-proxy.ts';
import { openRedisProxy } from './kinds/redis/proxy/redis-proxy.ts';
import { isMysqlGreeting } from './links/mysql-greeting.ts';
import { bursts } from './links/proxy/bursts.ts';
import type { KindProxy, OpenKindProxy, Protocol } from './links/proxy/protocol.ts';

/**
 * The major version numbers in PostgreSQL's start-up message (3), and in its request for encryption
 * (1234).
 */
const POSTGRES_VERSIONS = [3, 1234];

/** PostgreSQL's first message begins with its own length, followed by the version. */
const isPostgresStart = (chunk: Buffer): boolean =>
  chunk.length >= 8 &&
  chunk.readUInt32BE() === chunk.length &&
  POSTGRES_VERSIONS.includes(chunk.readUInt16BE(4));
/** A Redis command begins with the number of its words, such as `*3`. */
const isRedisCommand = (chunk: Buffer): boolean =>
  /^\*\d+\r\n/.test(chunk.toString('latin1', 0, 16));

export const openRecognisedProxy: OpenKindProxy = (context) => {
  const isDataTest = context.keys.recordsAll;
  if (!isDataTest) return {}; // without a protocol, the proxy records bursts
  const redis = openRedisProxy(context);
  const postgres = openPostgresProxy(context);
  const mysqlTls = new MysqlTls();
  const recognise = (firstChunk: Buffer): KindProxy | undefined => {
    if (isRedisCommand(firstChunk)) return redis;
    return isPostgresStart(firstChunk) ? postgres : undefined;
  };
  return {
    // Only a Redis of the user's stack has a watch, which records the changes of its keys.
    ...(redis.watch && { watch: redis.watch }),
    protocol(connection) {
      // The first chunk, from either side, chooses the parser for the whole connection.
      let chosen: Protocol | undefined;
      return {
        fromClient(chunk) {
          chosen ??= recognise(chunk)?.protocol?.(connection) ?? bursts(connection, context.clock);
          chosen.fromClient(chunk);
        },
        fromServer(chunk) {
          // Of the three protocols, only in MySQL's does the server speak first.
          chosen ??= isMysqlGreeting(chunk)
            ? mysqlProtocol(connection, context.clock, mysqlTls)
            : bursts(connection, context.clock);
          chosen.fromServer(chunk);
        },
        unread: (side) => chosen?.unread(side) ?? Buffer.alloc(0),
        onPassed: (query) => chosen?.onPassed?.(query),
        commentsOf: (query) => chosen?.commentsOf?.(query),
        reject: (query, bytes, message) => chosen?.reject?.(query, bytes, message) ?? bytes,
        split: (query, bytes) => chosen?.split?.(query, bytes),
        awaitsCommit: (query) => chosen?.awaitsCommit?.(query) === true,
        awaitsOwnReply: () => chosen?.awaitsOwnReply?.() === true,
        onClosed: () => chosen?.onClosed?.(),
      };
    },
  };
};
