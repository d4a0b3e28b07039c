/**
 * What a kind of server gives the tap: a protocol that splits connections into messages, and a
 * watch of the lock's keys.
 */
import type { ChangeLine, ReplyLine, RequestLine, WatchLine } from '../../../model/conversation.ts';
import type { Clock } from '../../../model/time.ts';
import type { Endpoint, NodeRole } from '../../../model/topology.ts';
import type { ServerError } from '../../../model/trap.ts';
import type { LockKeys } from './lock-keys.ts';

/** The fields that the tap adds to each message of a connection. */
type Envelope = 'type' | 'by' | 'node' | 'connection';

/** The tap bounds `text`, `shape` and `keys`. */
export type Request = Omit<RequestLine, Envelope>;

/**
 * `request` may be the id of any earlier request of the connection, so replies may come in any
 * order.
 */
export type Reply = Omit<ReplyLine, Envelope>;

/**
 * Takes the next bytes of one direction. Bytes without a message, such as a frame of flow control,
 * get no line and spring no trap.
 */
export type Emit<Message> = (bytes: Buffer, message?: Message) => void;

export interface ConnectionContext {
  /** The contender. */
  readonly by: string;
  readonly node: string;
  readonly connection: number;
  /** The id for the next request. */
  newId(): number;
  /** A trap holds back the bytes of a request, and all that follow. */
  readonly toServer: Emit<Request>;
  readonly toClient: Emit<Reply>;
  /** Must be called when `awaitsWatch` has ended. */
  resume?(): void;
}

/**
 * Reads one connection. It must emit all bytes in their order, and may keep an incomplete message
 * until the rest has come.
 */
export interface Protocol {
  /**
   * @throws if the data is unreadable. The tap then passes on `unread`, and counts bursts on this
   *   connection.
   */
  fromClient(chunk: Buffer): void;
  /** @throws as `fromClient` does */
  fromServer(chunk: Buffer): void;
  /**
   * Hands over the bytes from that side that it has not emitted, including those of a chunk at
   * which it threw.
   */
  unread(side: 'client' | 'server'): Buffer;
  /** The request leaves the tap now. A trap may delay that, or prevent it. */
  onPassed?(request: Request): void;
  onClosed?(): void;
  /** Whether the server has yet to answer a request that the protocol has inserted. */
  awaitsOwnReply?(): boolean;
  /**
   * Whether further requests must wait, because the watch has yet to see what an earlier one did.
   */
  awaitsWatch?(): boolean;
  /** The errors that the server could give to this request, which has not been passed on. */
  errorsFor?(request: Request): readonly ServerError[];
  /**
   * Emits the error when its turn has come.
   * @returns the bytes that the server gets in place of `bytes`
   */
  fail?(request: Request, bytes: Buffer, error: ServerError): Buffer;
}

/**
 * Reports the changes of the lock's keys through `KindContext.write`, and attaches itself again
 * when it loses a server.
 */
export interface KeyWatch {
  /** For a watch that follows only keys that it knows by name: begins anew, with these too. */
  add?(keys: readonly string[]): Promise<void>;
  /**
   * Resolves when the first attempt to attach has ended, with or without success. Contenders
   * connect after that.
   */
  readonly attached: Promise<void>;
  /** Resolves when the changes so far have been written. The tap waits only for a moment. */
  caughtUp?(): Promise<void>;
  close(): void;
}

export interface TappedServer {
  readonly name: string;
  readonly role: NodeRole;
  /**
   * Its address without a link. Absent for a server of the user, which the tap must neither watch
   * nor change.
   */
  readonly admin?: Endpoint;
}

export interface KindContext {
  /** The servers of this kind that store keys. */
  readonly servers: readonly TappedServer[];
  readonly keys: LockKeys;
  readonly clock: Clock;
  /** The tap bounds the texts. */
  write(line: ChangeLine | WatchLine): void;
}

/**
 * One run's tap on one kind of server. Its protocols and its watch may share state, such as the
 * recent requests that explain a change.
 */
export interface KindTap {
  /** Absent: bursts. */
  protocol?(connection: ConnectionContext): Protocol;
  readonly watch?: KeyWatch;
}

/** Runs in the tap's thread. */
export type OpenKindTap = (context: KindContext) => KindTap;
