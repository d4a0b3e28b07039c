/**
 * Parses one MySQL connection for the proxy. It records each statement without its values, and the
 * outcome of each response. On a compressed connection, or one whose TLS it cannot terminate
 * (`proxy-tls.ts`), it records only bursts.
 *
 * A command is a packet with the sequence number 0, whose body begins with the command's code. Its
 * reply is recorded with the last packet of the response, so a fault that holds the reply back
 * always hides the statement's completion.
 */

import QuickLRU from 'quick-lru';
import type { Clock } from '../../../model/time.ts';
import {
  COMPRESS,
  capabilitiesIn,
  DEPRECATE_EOF,
  isMysqlGreeting,
  QUERY_ATTRIBUTES,
  SSL,
} from '../../links/mysql-greeting.ts';
import { bursts } from '../../links/proxy/bursts.ts';
import type {
  ConnectionContext,
  Protocol,
  Query,
  Reply,
  SplitStatement,
} from '../../links/proxy/protocol.ts';
import {
  describeStatement,
  protocolStep,
  recordOf,
  type SqlStatement,
  withComments,
} from '../postgresql/proxy/statement.ts';
import { MessageBuffer } from '../postgresql/proxy/wire.ts';
import { clientClueIn } from './client-clue.ts';
import { CertificateProof } from './proxy-certificate-proof.ts';
import { Outcome } from './proxy-outcome.ts';
import {
  AUTOCOMMIT,
  type Dialect,
  HEADER,
  IN_TRANSACTION,
  isFull,
  OK,
  packetsIn,
  queryPacket,
  Response,
  type ResponseForm,
  SEND_FILE,
  statusIn,
} from './proxy-packets.ts';
import { splitCommand } from './proxy-split.ts';
import type { MysqlTls } from './proxy-tls.ts';

// The codes of commands.
const QUERY = 0x03;
const FIELD_LIST = 0x04;
const PING = 0x0e;
const PREPARE = 0x16;
const EXECUTE = 0x17;
const SEND_DATA = 0x18;
const CLOSE = 0x19;
const FETCH = 0x1c;
/** MariaDB's EXECUTE with many sets of parameters. */
const BULK_EXECUTE = 0xfa;
/** Any other command is answered with one packet. */
const RESPONSE_FORMS: Readonly<Record<number, ResponseForm>> = {
  [QUERY]: 'results',
  [EXECUTE]: 'results',
  [BULK_EXECUTE]: 'results',
  [PREPARE]: 'prepared',
  [FIELD_LIST]: 'rows',
  [FETCH]: 'rows',
};
/** On MariaDB, this id stands for the statement that was prepared last. */
const LAST_PREPARED = 0xff_ff_ff_ff;
/** The flags of an EXECUTE that ask for a cursor. */
const CURSOR_TYPES = 0b111;
const STATEMENTS_REMEMBERED = 5_000;
/**
 * Matches a name in backticks, a comment, or a string. Unlike in PostgreSQL, double quotes make a
 * string, a backslash always escapes, and `#` begins a comment.
 */
const QUOTED =
  /`((?:[^`]|``)*)`|(\/\*.*?(?:\*\/|$)|(?:#|-- )[^\n]*)|'(?:[^'\\]|\\.?|'')*'?|"(?:[^"\\]|\\.?|"")*"?/gs;

/**
 * Many clients put every name in backticks. A name stays quoted only if it has special characters.
 */
const standardName = (name: string): string =>
  /^[\p{L}_][\p{L}\w$]*$/u.test(name)
    ? name
    : `"${name.replaceAll('``', '`').replaceAll('"', '""')}"`;

/** Removes MySQL's own quoting, and then reuses the SQL parser of the PostgreSQL proxy. */
export const describeMysql = (sql: string): SqlStatement =>
  describeStatement(
    sql.replace(QUOTED, (_, name?: string, comment?: string) => {
      if (name !== undefined) return standardName(name);
      return comment ? ' ' : '?';
    }),
    'mysql',
  );

/** Every statement but a ping or the setup of a session may be a part of the lock. */
const topicOf = (kind: SqlStatement['kind']): Query['topic'] => {
  if (kind === 'ping') return 'heartbeat';
  return kind === 'setup' ? 'other' : 'lock';
};

/**
 * The SQL of a query or a PREPARE. MySQL 8 may put two bytes before it, of which the first is 0 for
 * "no query attributes".
 */
const sqlIn = (packet: Buffer): string =>
  packet.toString('utf8', HEADER + (packet[HEADER + 1] === 0 ? 3 : 1));

/** A query that awaits the end of its response. */
interface Pending {
  readonly id: number;
  readonly statement: SqlStatement;
  readonly response: Response;
  readonly outcome: Outcome;
  /** For a PREPARE: its statement, until the server has given it an id. */
  preparing: SqlStatement | undefined;
}

class MysqlProtocol implements Protocol {
  readonly #context: ConnectionContext;
  readonly #burstRecorder: Protocol;
  readonly #tls: MysqlTls;
  readonly #input = { client: new MessageBuffer(), server: new MessageBuffer() };
  /** The server's packets that are read, but not emitted yet. */
  readonly #output: Buffer[] = [];
  readonly #prepared = new QuickLRU<number, SqlStatement>({ maxSize: STATEMENTS_REMEMBERED });
  /** What the server has yet to answer, in order. Some clients do not wait for each response. */
  readonly #queue: Pending[] = [];
  /** The capabilities that neither side has ruled out so far. */
  #capabilities = ~0;
  /**
   * False if the connection is compressed, or has TLS that the proxy cannot terminate. Undefined
   * until the client's first packet has decided that.
   */
  #isReadable: boolean | undefined;
  #greeting: Buffer = Buffer.alloc(0);
  /** Defined if the proxy terminates the client's TLS. */
  #certificateProof: CertificateProof | undefined;
  /** The server's latest status flags. */
  #status = 0;
  /**
   * If true, no statement is split: the BEGIN that `split` adds would release the locks of a LOCK
   * TABLES.
   */
  #mayHaveTableLocks = false;
  /**
   * Set if the client's next packet is no new query, but continues a huge command or the file of a
   * LOAD DATA LOCAL.
   */
  #unfinished: 'command' | 'file' | undefined;

  constructor(context: ConnectionContext, clock: Clock, tls: MysqlTls) {
    this.#context = context;
    this.#tls = tls;
    this.#burstRecorder = bursts(context, clock);
  }

  get #dialect(): Dialect {
    return {
      hasEof: (this.#capabilities & DEPRECATE_EOF) === 0,
      hasAttributes: (this.#capabilities & QUERY_ATTRIBUTES) !== 0,
    };
  }

  fromClient(chunk: Buffer): void {
    const input = this.#input.client;
    input.add(chunk);
    if (this.#isReadable === undefined) this.#readFirstPacket();
    if (this.#isReadable) {
      for (const packet of packetsIn(input)) this.#readClientPacket(packet);
    } else if (this.#isReadable === false) {
      this.#burstRecorder.fromClient(this.unread('client'));
    }
  }

  /** The first packet is either the login, or asks for TLS, after which the login follows. */
  #readFirstPacket(): void {
    const [packet] = packetsIn(this.#input.client);
    if (!packet) return;
    const flags = packet.readInt32LE(HEADER);
    this.#capabilities &= flags;
    if ((flags & (COMPRESS | SSL)) === SSL) this.#terminateTls(packet);
    else this.#isReadable = (flags & COMPRESS) === 0;
  }

  #terminateTls(sslPacket: Buffer): void {
    const { node, toServer } = this.#context;
    // A client begins its TLS handshake without waiting for an answer, so part of it may be here
    // already.
    const handshake = this.unread('client').subarray(sslPacket.length);
    this.#context.replaceSockets?.(handshake, async (sockets, link) => {
      const decrypted = await this.#tls.decrypt(node, link, sockets, sslPacket);
      this.#isReadable = decrypted !== undefined;
      if (!decrypted) {
        this.#burstRecorder.fromClient(sslPacket);
        return undefined;
      }
      this.#certificateProof = new CertificateProof({
        greeting: this.#greeting,
        dialect: this.#dialect,
        serversCertificate: () => decrypted.sockets.server.getPeerCertificate(),
        ownCertificate: decrypted.certificate,
        toServer,
      });
      return decrypted.sockets;
    });
  }

  #readClientPacket(packet: Buffer): void {
    const unfinished = this.#unfinished;
    // A file ends with an empty packet.
    if (unfinished !== 'file' || packet.length === HEADER) {
      this.#unfinished = isFull(packet) ? 'command' : undefined;
    }
    const sequenceNumber = packet[3];
    const command = sequenceNumber === 0 && !unfinished ? packet[HEADER] : undefined;
    const getsNoResponse =
      this.#unfinished === 'file' ||
      unfinished === 'command' ||
      command === CLOSE ||
      command === SEND_DATA;
    if (getsNoResponse) this.#context.toServer(packet);
    else this.#beginQuery(packet, command);
  }

  /** A packet that is no command is taken as part of the login. */
  #beginQuery(packet: Buffer, command: number | undefined): void {
    const statement = this.#statementIn(packet, command);
    const preparing = command === PREPARE ? withComments(describeMysql, sqlIn(packet)) : undefined;
    if (preparing) this.#prepared.set(LAST_PREPARED, preparing);
    if (/(?:^|; ?)(?:lock|flush) tables?\b/i.test(statement.sql)) this.#mayHaveTableLocks = true;
    else if (/^unlock tables?$/i.test(statement.sql)) this.#mayHaveTableLocks = false;
    const id = this.#context.newId();
    const form = RESPONSE_FORMS[command ?? 0] ?? 'packet';
    const response = new Response(form, this.#dialect.hasEof);
    const content = form === 'results' ? this.#context.answers?.begin() : undefined;
    const outcome = new Outcome(statement, command !== QUERY, content);
    this.#queue.push({ id, statement, response, outcome, preparing });
    const client = command === undefined ? clientClueIn(packet) : undefined;
    this.#context.toServer(packet, {
      id,
      topic: topicOf(statement.kind),
      ...recordOf(statement),
      ...(client && { client }),
    });
  }

  /** A packet that runs no SQL is recorded only by a name, such as `prepare`. */
  #statementIn(packet: Buffer, command: number | undefined): SqlStatement {
    if (command === QUERY) return withComments(describeMysql, sqlIn(packet));
    if (command === EXECUTE || command === BULK_EXECUTE) {
      return this.#prepared.get(packet.readUInt32LE(HEADER + 1)) ?? describeMysql('execute');
    }
    // The empty statement counts as a ping.
    if (command === PING) return describeMysql('');
    return protocolStep(command === PREPARE ? 'prepare' : 'connect');
  }

  fromServer(chunk: Buffer): void {
    if (this.#isReadable === false) {
      this.#burstRecorder.fromServer(chunk);
      return;
    }
    this.#input.server.add(chunk);
    for (const received of packetsIn(this.#input.server)) {
      const packet = this.#certificateProof ? this.#certificateProof.filter(received) : received;
      if (!packet) continue;
      const reply = this.#readReply(packet);
      this.#output.push(packet);
      if (reply) this.#context.toClient(Buffer.concat(this.#output.splice(0)), reply);
    }
    if (this.#output.length > 0) this.#context.toClient(Buffer.concat(this.#output.splice(0)));
  }

  /** @returns the reply that this packet completes, if any */
  #readReply(packet: Buffer): Reply | undefined {
    const [pending] = this.#queue;
    if (!pending) {
      // The server sends its greeting unasked, and with some plugins also the OK of the login.
      if (isMysqlGreeting(packet)) {
        this.#greeting = packet;
        this.#capabilities &= capabilitiesIn(packet);
      } else if (packet[HEADER] === OK) {
        this.#status = statusIn(packet);
      }
      return undefined;
    }
    const { id, response, outcome, preparing } = pending;
    if (preparing && packet[HEADER] === OK) {
      this.#prepared.set(packet.readUInt32LE(HEADER + 1), preparing);
    }
    pending.preparing = undefined;
    const packetKind = response.read(packet);
    if (packetKind === 'status') this.#status = statusIn(packet);
    outcome.add(packet, packetKind, response.columns);
    if (!response.isComplete) return undefined;
    this.#queue.shift();
    if (packet[HEADER] !== SEND_FILE) return { request: id, ...outcome.finish() };
    this.#unfinished = 'file';
    return { request: id, text: 'send the file' };
  }

  split({ id }: Query, bytes: Buffer): SplitStatement | undefined {
    const [pending] = this.#queue;
    // While earlier queries are under way, the state in which this one will run is unknown.
    if (pending?.id !== id || isFull(bytes) || this.#mayHaveTableLocks) return undefined;
    const commitsByItself = (this.#status & (AUTOCOMMIT | IN_TRANSACTION)) === AUTOCOMMIT;
    // The commit cannot be held back for a query with several statements, since each has its own.
    // Nor can it for a query that opens a cursor, which our COMMIT would close.
    const { sql, fitsTransaction } = pending.statement;
    const isSingle = !sql.includes(';');
    const opensCursor =
      bytes[HEADER] === EXECUTE && ((bytes[HEADER + 5] ?? 0) & CURSOR_TYPES) !== 0;
    const canSplit = commitsByItself && fitsTransaction && isSingle && !opensCursor;
    return canSplit ? splitCommand(bytes, this.#dialect) : undefined;
  }

  commentsOf({ id }: Query): readonly string[] | undefined {
    return this.#queue.find((pending) => pending.id === id)?.statement.comments;
  }

  /**
   * Replaces the statement by a SIGNAL. The server itself then raises the error, so it comes after
   * the responses to earlier commands.
   */
  reject(_: Query, bytes: Buffer, message: string): Buffer {
    const isStatement = RESPONSE_FORMS[bytes[HEADER] ?? 0] === 'results';
    if (!this.#isReadable || !isStatement || isFull(bytes)) return bytes;
    return queryPacket(`signal sqlstate '45000' set message_text = '${message}'`, this.#dialect);
  }

  unread(side: 'client' | 'server'): Buffer {
    const read = side === 'server' ? this.#output.splice(0) : [];
    return Buffer.concat([...read, ...this.#input[side].takeAll()]);
  }
}

export const mysqlProtocol = (context: ConnectionContext, clock: Clock, tls: MysqlTls): Protocol =>
  new MysqlProtocol(context, clock, tls);
