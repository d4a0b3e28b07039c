/**
 * Parses one MySQL connection for the tap, the relay that records clients' requests. It records
 * each statement without its values, and the status of each reply. Rows pass unread. On a
 * compressed or encrypted connection, it records only bursts: when bytes were sent, and how many.
 *
 * A packet has a length of three bytes, a sequence number, and a body. A command has the sequence
 * number 0, and its body begins with the command's code.
 */

import type { Clock } from '../../../model/time.ts';
import { bursts } from '../../links/tap/bursts.ts';
import type { ConnectionContext, Protocol, Reply, Request } from '../../links/tap/protocol.ts';
import { RecentMap } from '../../links/tap/recent-map.ts';
import {
  describeStatement,
  protocolStep,
  type SqlStatement,
  shortenedSql,
} from '../postgresql/tap/statement.ts';

const HEADER = 4;
// The codes of commands.
const QUERY = 0x03;
const PING = 0x0e;
const PREPARE = 0x16;
const EXECUTE = 0x17;
const SEND_DATA = 0x18;
const CLOSE = 0x19;
// The first byte of a reply.
const OK = 0x00;
const ERROR = 0xff;
// Capability flags in the client's first packet.
const COMPRESS = 0x20;
const SSL = 0x800;
/** The bytes of a reply that we read: enough for an OK packet up to its status flags. */
const REPLY_START = HEADER + 21;
const STATEMENTS_REMEMBERED = 5_000;
/**
 * Matches a name in backticks, a comment, or a string. Unlike in PostgreSQL, double quotes make a
 * string, a backslash always escapes, and `#` begins a comment.
 */
const QUOTED =
  /`([^`]*)`|(\/\*.*?(?:\*\/|$)|(?:#|-- )[^\n]*)|'(?:[^'\\]|\\.?|'')*'?|"(?:[^"\\]|\\.?|"")*"?/gs;

/** Removes MySQL's own quoting, and then describes the statement as one of PostgreSQL. */
export const describeMysql = (sql: string): SqlStatement =>
  describeStatement(
    sql.replace(QUOTED, (_, name?: string, comment?: string) => name ?? (comment ? ' ' : '?')),
  );

const isCommand = (packet: Buffer): boolean => packet[3] === 0;

const sizeOf = (packet: Buffer): number => HEADER + packet.readUIntLE(0, 3);

/** How many more bytes a length-encoded integer has, by its first byte. */
const NUMBER_SIZES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };

/**
 * Reads the transaction flag of an OK packet. The status flags follow two length-encoded integers.
 */
const isInTransaction = (packet: Buffer): boolean => {
  const after = (at: number): number => at + 1 + (NUMBER_SIZES[packet.readUInt8(at)] ?? 0);
  return (packet.readUInt8(after(after(HEADER + 1))) & 1) === 1;
};

/** Whether this is a MySQL server's first packet, which begins with the protocol version 10. */
export const isMysqlGreeting = (chunk: Buffer): boolean =>
  chunk.length > HEADER && sizeOf(chunk) === chunk.length && chunk.readUInt16BE(3) === 10;

/** Classifies a statement for the history. Any real work may be a part of the lock. */
const topicOf = (kind: SqlStatement['kind']): Request['topic'] => {
  if (kind === 'ping') return 'heartbeat';
  return kind === 'setup' ? 'other' : 'lock';
};

export const mysqlProtocol = (context: ConnectionContext, clock: Clock): Protocol => {
  const prepared = new RecentMap<number, SqlStatement>(STATEMENTS_REMEMBERED);
  /** The statement that awaits its reply. */
  let running: SqlStatement | undefined;
  /** The statement whose PREPARE awaits the id that the server gives it. */
  let preparing: SqlStatement | undefined;
  /** False on a compressed or encrypted connection. Undefined until the client's first packet. */
  let isReadable: boolean | undefined;

  /**
   * Describes a client's packet. One that runs no SQL becomes a `protocolStep`, which has only a
   * name.
   */
  const statementIn = (packet: Buffer): SqlStatement => {
    // A packet that is not a command is taken as part of the login.
    if (!isCommand(packet)) return protocolStep('connect');
    // MySQL 8 puts the number of query attributes before the text.
    const text = (): string =>
      packet.toString('utf8', HEADER + (packet[HEADER + 1] === 0 ? 3 : 1), sizeOf(packet));
    const command = packet[HEADER];
    if (command === QUERY) return describeMysql(text());
    if (command === EXECUTE) {
      return prepared.get(packet.readUInt32LE(HEADER + 1)) ?? describeMysql('execute');
    }
    if (command === PREPARE) preparing = describeMysql(text());
    // The empty statement counts as a ping.
    return command === PING
      ? describeMysql('')
      : protocolStep(command === PREPARE ? 'prepare' : 'connect');
  };

  /** The request's line in the history. `shape` is what all repetitions of a statement share. */
  const requestOf = ({ sql, shape, kind, tables, commits }: SqlStatement): Omit<Request, 'id'> => ({
    topic: topicOf(kind),
    text: shortenedSql(sql) || shape,
    shape,
    ...(tables.length > 1 && { tables }),
    ...(commits && { commits }),
  });

  const replyIn = (packet: Buffer): Reply => {
    const [status, affectedRows] = packet.subarray(HEADER);
    if (status === OK && preparing) prepared.set(packet.readUInt32LE(HEADER + 1), preparing);
    preparing = undefined;
    if (status === ERROR) return { text: `error ${packet.readUInt16LE(HEADER + 1)}`, error: true };
    if (status === OK && affectedRows === 0 && running?.writes) {
      return { text: 'no row changed', refused: true };
    }
    const awaitsCommit = status === OK && running?.writes && isInTransaction(packet);
    return { text: 'OK', ...(awaitsCommit && { deferred: true }) };
  };

  const fallback = bursts(context, clock);
  /** The id of the request that the server's next chunk answers. */
  let awaitedId: number | undefined;
  /** The client's bytes that do not make up a whole packet yet. */
  let partial: Buffer = Buffer.alloc(0);
  const send = (packet: Buffer): void => {
    // These two commands get no reply, so they are not recorded as requests.
    if (isCommand(packet) && (packet[HEADER] === CLOSE || packet[HEADER] === SEND_DATA)) {
      context.toServer(packet);
      return;
    }
    running = statementIn(packet);
    awaitedId = context.newId();
    context.toServer(packet, { id: awaitedId, ...requestOf(running) });
  };
  return {
    fromClient(chunk) {
      // The client's first packet says whether it will compress or encrypt.
      isReadable ??=
        chunk.length > HEADER + 1 && (chunk.readUInt16LE(HEADER) & (COMPRESS | SSL)) === 0;
      if (!isReadable) return fallback.fromClient(chunk);
      partial = Buffer.concat([partial, chunk]);
      while (partial.length >= HEADER && partial.length >= sizeOf(partial)) {
        send(partial.subarray(0, sizeOf(partial)));
        partial = partial.subarray(sizeOf(partial));
      }
    },
    fromServer(chunk) {
      if (isReadable === false) return fallback.fromServer(chunk);
      const request = awaitedId;
      awaitedId = undefined;
      // The chunk is cut or padded to a fixed size, so that an incomplete packet can be read too.
      context.toClient(
        chunk,
        request === undefined
          ? undefined
          : { request, ...replyIn(Buffer.concat([chunk], REPLY_START)) },
      );
    },
    /** Hands over the bytes that were not forwarded yet. The server's bytes are never kept. */
    unread(side) {
      const bytes = side === 'client' ? partial : Buffer.alloc(0);
      partial = partial.subarray(bytes.length);
      return bytes;
    },
  };
};
