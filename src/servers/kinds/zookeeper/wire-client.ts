/**
 * A minimal ZooKeeper client: one connection with its session, and the part of the binary protocol
 * that locks need. It never reconnects or sends heartbeats by itself, so its callers control the
 * session.
 *
 * Each message is its length, followed by big-endian fields. A query begins with its xid and the
 * code of its operation, and a reply with that xid, a zxid and an error code.
 */
import { addAbortListener } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';

const OPERATION_CODES = {
  delete: 2,
  exists: 3,
  children: 8,
  sync: 9,
  ping: 11,
  create: 15,
  addWatch: 106,
  close: -11,
} as const;
type Operation = keyof typeof OPERATION_CODES;

/** The fixed xids of pings and of notifications. Those of other queries count up. */
const PING_XID = -2;
export const NOTIFICATION_XID = -1;
const PASSWORD_SIZE = 16;
const PROTOCOL_VERSION = 0;
/** The mode of a watch that covers a whole subtree, and stays after it has fired. */
const PERSISTENT_RECURSIVE = 1;

export const NO_NODE = -101;
export const NODE_EXISTS = -110;

export class ZookeeperRefusal extends Error {
  readonly code: number;

  constructor(code: number) {
    super(`ZooKeeper answered with error ${code}`);
    this.code = code;
  }
}

/** The session has expired, and its ephemeral znodes are deleted. */
export class SessionOverError extends Error {}

export interface Session {
  readonly id: bigint;
  readonly password: Buffer;
  /** The session expires after so long without a query. */
  readonly timeout: Millis;
}

// The encoders for the fields of a query.
export const int = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};
const long = (value: bigint): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
};
const sized = (content: Buffer): Buffer => Buffer.concat([int(content.length), content]);
export const text = (value: string): Buffer => sized(Buffer.from(value));
export const flag = (value: boolean): Buffer => Buffer.of(Number(value));

/** A cursor over a message: each method reads its next field. */
export class ZookeeperMessage {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  #take(size: number): Buffer {
    this.#at += size;
    return this.#bytes.subarray(this.#at - size, this.#at);
  }

  int = (): number => this.#take(4).readInt32BE();
  long = (): bigint => this.#take(8).readBigInt64BE();
  flag = (): boolean => this.#take(1).readUInt8() !== 0;
  /** The length -1 stands for null. */
  buffer = (): Buffer => this.#take(Math.max(0, this.int()));
  text = (): string => this.buffer().toString();
}

/** Splits the bytes of a socket into messages, by the four bytes of length before each. */
const frames = async function* (socket: Socket): AsyncGenerator<ZookeeperMessage, undefined> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket) {
    bytes = Buffer.concat([bytes, chunk as Buffer]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE()) {
      const end = 4 + bytes.readInt32BE();
      yield new ZookeeperMessage(bytes.subarray(4, end));
      bytes = bytes.subarray(end);
    }
  }
};

interface PendingQuery {
  resolve(answer: ZookeeperMessage): void;
  reject(reason: Error): void;
}

export interface SessionOptions {
  /** The session to resume. Default: a new one. */
  readonly session?: Session | undefined;
  /** The requested timeout. The server may choose another. */
  readonly timeout: Millis;
  /**
   * The last transaction that this client has seen. A server that is behind refuses the connection.
   */
  readonly seen: bigint;
}

export class ZookeeperConnection {
  readonly session: Session;
  /** The id of the last transaction that this client has seen. */
  seen: bigint;
  readonly #socket: Socket;
  readonly #pending = new Map<number, PendingQuery>();
  /** For each path, the callback that waits for its deletion. */
  readonly #watches = new Map<string, () => void>();
  readonly #ended = new AbortController();
  #queryCount = 0;
  #onEvent: ((type: number, path: string) => void) | undefined;

  private constructor(socket: Socket, session: Session, seen: bigint) {
    this.#socket = socket;
    this.session = session;
    this.seen = seen;
  }

  /**
   * Connects, and creates or resumes a session. `signal` aborts the attempt.
   * @throws SessionOverError, or an error of the connection
   */
  static async open(
    { host, port }: Address,
    { session, timeout, seen }: SessionOptions,
    signal: AbortSignal,
  ): Promise<ZookeeperConnection> {
    const socket = connect({ host, port, noDelay: true });
    using _ = addAbortListener(signal, () =>
      socket.destroy(new Error('no answer to the handshake')),
    );
    try {
      // The id 0 with a password of zeros asks for a new session.
      const { id = 0n, password = Buffer.alloc(PASSWORD_SIZE) } = session ?? {};
      const acceptsReadOnlyServer = flag(false);
      socket.write(
        sized(
          Buffer.concat([
            int(PROTOCOL_VERSION),
            long(seen),
            int(timeout),
            long(id),
            sized(password),
            acceptsReadOnlyServer,
          ]),
        ),
      );
      const incoming = frames(socket);
      const { value: answer } = await incoming.next();
      if (!answer) throw new Error('it closed the connection');
      answer.int(); // the version of the protocol
      const granted = {
        timeout: answer.int(),
        id: answer.long(),
        password: Buffer.from(answer.buffer()),
      };
      // The server grants no time to a session that has expired.
      if (granted.timeout <= 0) throw new SessionOverError('the session is over');
      const connection = new ZookeeperConnection(socket, granted, seen);
      void connection.#listen(incoming);
      return connection;
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  async #listen(incoming: AsyncIterable<ZookeeperMessage>): Promise<void> {
    try {
      for await (const answer of incoming) this.#handle(answer);
    } catch {
      // end() rejects the pending queries
    }
    this.end();
  }

  #handle(answer: ZookeeperMessage): void {
    const xid = answer.int();
    const zxid = answer.long();
    const code = answer.int();
    if (xid === NOTIFICATION_XID) {
      const type = answer.int();
      answer.int(); // the state of the connection
      const path = answer.text();
      this.#onEvent?.(type, path);
      this.#watches.get(path)?.();
      return;
    }
    if (zxid > this.seen) this.seen = zxid;
    const waiting = this.#pending.get(xid);
    this.#pending.delete(xid);
    if (code === 0) waiting?.resolve(answer);
    else waiting?.reject(new ZookeeperRefusal(code));
  }

  /**
   * Sends a query without a deadline. `body` has its encoded fields.
   * @throws ZookeeperRefusal, or an error if the connection has ended
   */
  ask(operation: Operation, ...body: readonly Buffer[]): Promise<ZookeeperMessage> {
    return new Promise((resolve, reject) => this.send(operation, body, { resolve, reject }));
  }

  /** As `ask`, but `pending` is called before any later notification is handled. */
  send(operation: Operation, body: readonly Buffer[], pending: PendingQuery): void {
    this.#queryCount += 1;
    const xid = operation === 'ping' ? PING_XID : this.#queryCount;
    if (this.ended.aborted) {
      pending.reject(new Error('the connection has ended'));
    } else {
      this.#pending.set(xid, pending);
      this.#socket.write(
        sized(Buffer.concat([int(xid), int(OPERATION_CODES[operation]), ...body])),
      );
    }
  }

  /** Resolves when the znode is deleted, or the connection ends. */
  async waitUntilGone(path: string): Promise<void> {
    const notified = new Promise<void>((resolve) => this.#watches.set(path, resolve));
    const withWatch = flag(true);
    await this.ask('exists', text(path), withWatch).then(
      () => notified,
      () => {}, // the znode is gone already, or the connection has ended
    );
    this.#watches.delete(path);
  }

  /**
   * Reports every change of a znode until the connection ends.
   * @throws as `ask` does
   */
  async watchAll(onEvent: (type: number, path: string) => void): Promise<void> {
    this.#onEvent = onEvent;
    await this.ask('addWatch', text('/'), int(PERSISTENT_RECURSIVE));
  }

  /** Closes this connection. The session stays until it times out. */
  end(): void {
    this.#ended.abort();
    this.#socket.destroy();
    for (const { reject } of this.#pending.values()) reject(new Error('the connection was lost'));
    this.#pending.clear();
    for (const notify of this.#watches.values()) notify();
  }
}
