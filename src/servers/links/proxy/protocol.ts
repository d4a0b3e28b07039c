/**
 * The interfaces that a kind of server implements for the proxy.
 *
 * A `Protocol` splits the bytes of one connection into queries and replies. A `KeyWatch` connects
 * to the servers itself, and reports how the lock's keys change. Without a protocol, the proxy
 * records only bursts.
 */
import type { Socket } from 'node:net';
import type {
  ChangeLine,
  QueryLine,
  ReplyLine,
  WatchLine,
} from '../../../model/stored/conversation.ts';
import type { Clock } from '../../../model/time.ts';
import type { Address, Endpoint, NodeRole } from '../../../model/topology.ts';
import type { ServerError } from '../../../model/trap.ts';
import type { Answers } from './answers.ts';
import type { CommandSign } from './command-sign.ts';
import type { LockKeys } from './lock-keys.ts';

/** The fields that the proxy adds to each message of a connection. */
type Envelope = 'type' | 'by' | 'node' | 'connection';

/** A query as a protocol describes it. The proxy shortens its texts if they are long. */
export type Query = Omit<QueryLine, Envelope>;

/**
 * A reply as a protocol describes it. `request` may be the id of any earlier query of the
 * connection, so replies may come in any order.
 */
export type Reply = Omit<ReplyLine, Envelope>;

/**
 * Hands the next bytes of one direction to the proxy, which forwards them. Bytes without a message,
 * such as a frame of flow control, are not recorded and trigger no trap.
 */
export type Emit<Message> = (bytes: Buffer, message?: Message) => void;

/** The two sockets of a connection, by the side to which each leads. */
export type Sockets<Kind extends Socket = Socket> = Readonly<Record<'client' | 'server', Kind>>;

/**
 * Wraps the sockets of a connection in others, such as those of TLS. `link` leads to the server.
 * @returns undefined to keep them as they are
 */
export type WrapSockets = (sockets: Sockets, link: Address) => Promise<Sockets | undefined>;

/** What the proxy gives to the protocol of one connection. */
export interface ConnectionContext {
  /** The contender's name. */
  readonly by: string;
  readonly node: string;
  /** The connection's number, which is unique in the run. */
  readonly connection: number;
  /** The proxy's address to which the client has connected. */
  readonly address?: Address;
  /** The id for the next query. */
  newId(): number;
  /** Numbers the contents of replies. Defined only in a test of the application's data. */
  readonly answers?: Answers | undefined;
  /** A trap holds back the bytes of a query, and all that follow. */
  readonly toServer: Emit<Query>;
  readonly toClient: Emit<Reply>;
  /** The protocol must call this when its `awaitsWatch` turns false again. */
  resume?(): void;
  /**
   * Reads and forwards nothing until `wrap` has resolved, and then goes on with its sockets.
   * @param unread bytes of the client that must be read again
   */
  replaceSockets?(unread: Buffer, wrap: WrapSockets): void;
}

/** An SQL statement outside a transaction, separated from its implicit commit. */
export interface SplitStatement {
  /** What the server gets in place of the query. It runs the statement, and does not commit. */
  readonly statement: Buffer;
  /** What the server gets afterwards to commit. */
  readonly commit: Buffer;
  /**
   * Takes the server's bytes in place of the protocol, and keeps them.
   * @throws if they are unreadable
   */
  fromServer(chunk: Buffer): void;
  /** The statement has ended in the server, with or without success. */
  readonly hasRun: boolean;
  /** The server owes no answer to `commit` any more. */
  readonly hasEnded: boolean;
  /** The bytes that the server would have sent for the original query, and any that followed. */
  takeReply(): Buffer;
  /** The bytes that the client gets if the server closes the connection before the commit. */
  takeFatalError(): Buffer;
}

/**
 * Reads one connection. It must emit all bytes in their order, and may keep an incomplete message
 * until the rest has come.
 */
export interface Protocol {
  /**
   * Parses the next chunk from the client.
   * @throws if the data is unreadable. The proxy then forwards what `unread` returns, and records
   *   only bursts on this connection.
   */
  fromClient(chunk: Buffer): void;
  /** @throws as `fromClient` does */
  fromServer(chunk: Buffer): void;
  /**
   * Hands over the bytes from that side that it has not emitted, including those of a chunk at
   * which it threw.
   */
  unread(side: 'client' | 'server'): Buffer;
  /**
   * Called when the query leaves the proxy for the server. A trap may delay that, or prevent it.
   */
  onPassed?(query: Query): void;
  onClosed?(): void;
  /**
   * Whether the server has yet to answer a query that the protocol itself has inserted, such as an
   * ECHO that identifies a Redis connection. The client must not get that reply.
   */
  awaitsOwnReply?(): boolean;
  /**
   * Whether further queries must wait, because the `KeyWatch` has yet to see what an earlier one
   * did. A watch that polls, as that of PostgreSQL does, would otherwise miss a lock that is held
   * briefly.
   */
  awaitsWatch?(): boolean;
  /** The errors that the server could give to this query, which has not been passed on. */
  errorsFor?(query: Query): readonly ServerError[];
  /**
   * Makes a held query fail. The protocol emits the error after the replies to earlier queries.
   * @returns the bytes that the server gets in place of `bytes`
   */
  fail?(query: Query, bytes: Buffer, error: ServerError): Buffer;
  /** The comments in the SQL of a query that awaits its reply, even if it was prepared earlier. */
  commentsOf?(query: Query): readonly string[] | undefined;
  /** Like `fail`, with an error that has this message. It returns `bytes` if that is impossible. */
  reject?(query: Query, bytes: Buffer, message: string): Buffer;
  /**
   * Separates the query that was just emitted from its implicit commit. Undefined if it has none,
   * or if the server has yet to answer earlier queries.
   */
  split?(query: Query, bytes: Buffer): SplitStatement | undefined;
  /**
   * Whether the query's implicit commit is still to come. PostgreSQL may answer an Execute before
   * the Sync that commits it has even been sent.
   */
  awaitsCommit?(query: Query): boolean;
}

/**
 * Reports the changes of the lock's keys through `KindContext.write`, and attaches itself again
 * when it loses a server.
 */
export interface KeyWatch {
  /** Restarts the watch with these keys added. Only for a watch that must know its keys by name. */
  add?(keys: readonly string[]): Promise<void>;
  /**
   * Resolves when the first attempt to attach has ended, with or without success. Contenders
   * connect after that.
   */
  readonly attached: Promise<void>;
  /** Resolves when the changes so far have been written. The proxy waits only for a moment. */
  caughtUp?(): Promise<void>;
  close(): void;
}

export interface ProxiedServer {
  readonly name: string;
  readonly role: NodeRole;
  /**
   * Its direct address, for the watch. Undefined for a server of the user, which the proxy must
   * neither watch nor change.
   */
  readonly admin?: Endpoint;
  /**
   * True if the server would never answer a client that begins with a TLS handshake. The proxy then
   * closes that connection, so that the client does not hang.
   */
  readonly ignoresHandshakes?: boolean;
  /** It is a service of the user's compose file, whose own name leads a client to the proxy. */
  readonly isInStack?: boolean;
}

export interface KindContext {
  /** The servers of this kind that store keys. */
  readonly servers: readonly ProxiedServer[];
  readonly keys: LockKeys;
  readonly clock: Clock;
  /** Appends a line to the history. The proxy shortens long texts. */
  write(line: ChangeLine | WatchLine): void;
  readonly onCommandSign?: ((sign: CommandSign) => void) | undefined;
}

/**
 * One run's proxy on one kind of server. Its protocols and its watch may share state, such as the
 * recent queries that explain a change.
 */
export interface KindProxy {
  /** Creates the parser for a new connection. If this is missing, the proxy records only bursts. */
  protocol?(connection: ConnectionContext): Protocol;
  readonly watch?: KeyWatch;
}

/** Sets up one kind of server for a run. It is called in the proxy's thread. */
export type OpenKindProxy = (context: KindContext) => KindProxy;
