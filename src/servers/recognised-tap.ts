/**
 * The tap on a server of an unknown kind, in a test of the data. The first bytes of each connection
 * show whether it is Redis, PostgreSQL or MySQL.
 */

import { isMysqlGreeting, mysqlProtocol } from './kinds/mysql/tap.ts';
import { openPostgresTap } from './kinds/postgresql/tap/postgres-tap.ts';
import { openRedisTap } from './kinds/redis/tap/redis-tap.ts';
import { bursts } from './links/tap/bursts.ts';
import type { OpenKindTap, Protocol } from './links/tap/protocol.ts';

/** The major numbers of a start-up message, and of a request for encryption. */
const POSTGRES_VERSIONS = [3, 1234];

const isPostgresStart = (chunk: Buffer): boolean =>
  chunk.length >= 8 &&
  chunk.readUInt32BE() === chunk.length &&
  POSTGRES_VERSIONS.includes(chunk.readUInt16BE(4));
const isRedisCommand = (chunk: Buffer): boolean =>
  /^\*\d+\r\n/.test(chunk.toString('latin1', 0, 16));

export const openRecognisedTap: OpenKindTap = (context) => {
  if (!context.keys.recordsAll) return {};
  const redis = openRedisTap(context);
  const postgres = openPostgresTap(context);
  return {
    protocol(connection) {
      let chosen: Protocol | undefined;
      return {
        fromClient(chunk) {
          const kind = chosen
            ? undefined
            : isRedisCommand(chunk)
              ? redis
              : isPostgresStart(chunk)
                ? postgres
                : undefined;
          chosen ??= kind?.protocol?.(connection) ?? bursts(connection, context.clock);
          chosen.fromClient(chunk);
        },
        fromServer(chunk) {
          chosen ??= (isMysqlGreeting(chunk) ? mysqlProtocol : bursts)(connection, context.clock);
          chosen.fromServer(chunk);
        },
        unread: (side) => chosen?.unread(side) ?? Buffer.alloc(0),
        onPassed: (request) => chosen?.onPassed?.(request),
        onClosed: () => chosen?.onClosed?.(),
      };
    },
  };
};
