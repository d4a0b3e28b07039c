/**
 * Chooses how the proxy reads a server of unknown kind, such as one from `--server` or `--data`.
 * The first bytes of each connection show whether it speaks the protocol of a known product. For any
 * other protocol, and in tests of a lock, the proxy records only bursts.
 */

import type { Product } from '../model/topology.ts';
import { openMongoProxy } from './kinds/mongodb/proxy/mongo-proxy.ts';
import { mysqlProtocol } from './kinds/mysql/proxy.ts';
import { MysqlTls } from './kinds/mysql/proxy-tls.ts';
import { openPostgresProxy } from './kinds/postgresql/proxy/postgres-proxy.ts';
import { openRedisProxy } from './kinds/redis/proxy/redis-proxy.ts';
import { isMongoGreeting } from './links/mongodb-greeting.ts';
import { isMysqlGreeting } from './links/mysql-greeting.ts';
import { bursts } from './links/proxy/bursts.ts';
import { readsAllQueries } from './links/proxy/lock-keys.ts';
import type {
  ConnectionContext,
  KindProxy,
  OpenKindProxy,
  Protocol,
} from './links/proxy/protocol.ts';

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

/** No query gets the topic `lock`, since the preflight has not looked for a lock on this server. */
const labelled = (connection: ConnectionContext, product: Product): ConnectionContext => ({
  ...connection,
  toServer(bytes, query) {
    // The parser knows the query by its identity, so it must not be copied.
    if (query) Object.assign(query, { product }, query.topic === 'lock' && { topic: 'other' });
    connection.toServer(bytes, query);
  },
});

const productOfClient = (firstChunk: Buffer): Product | undefined => {
  if (isRedisCommand(firstChunk)) return 'redis';
  if (isMongoGreeting(firstChunk)) return 'mongodb';
  return isPostgresStart(firstChunk) ? 'postgresql' : undefined;
};

export const openRecognisedProxy: OpenKindProxy = (context) => {
  const { mode } = context.keys;
  const mysqlTls = new MysqlTls();
  const kinds: Readonly<Partial<Record<Product, KindProxy>>> = {
    // Its proxy has work to do even where it records only bursts.
    mongodb: openMongoProxy(context),
    ...(readsAllQueries(mode) && {
      redis: openRedisProxy(context),
      postgresql: openPostgresProxy(context),
      mysql: { protocol: (connection) => mysqlProtocol(connection, context.clock, mysqlTls) },
    }),
  };
  return {
    // Only a Redis of the user's stack has a watch, which records the changes of its keys.
    ...(kinds.redis?.watch && { watch: kinds.redis.watch }),
    protocol(connection) {
      const parserOf = (product: Product | undefined): Protocol =>
        (product &&
          kinds[product]?.protocol?.(
            mode === 'recovery' ? labelled(connection, product) : connection,
          )) ??
        bursts(connection, context.clock);
      // The first chunk, from either side, chooses the parser for the whole connection.
      let chosen: Protocol | undefined;
      return {
        fromClient(chunk) {
          chosen ??= parserOf(productOfClient(chunk));
          chosen.fromClient(chunk);
        },
        fromServer(chunk) {
          // Only in MySQL's protocol does the server speak first.
          chosen ??= parserOf(isMysqlGreeting(chunk) ? 'mysql' : undefined);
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
