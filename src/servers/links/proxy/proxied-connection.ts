/**
 * One client connection through the proxy.
 *
 * Bytes from either socket go to the server's `Protocol`, which splits them into queries and
 * replies. These are written to the history and queued in a `Lane`, one for each direction. A lane
 * forwards them unless a trap holds them back. If the protocol cannot parse the data, the rest is
 * recorded only as bursts of bytes.
 *
 * While a trap holds an implicit commit, the server's bytes go to a `HeldCommit` instead, and reach
 * the protocol only when that is over.
 */

import { Socket } from 'node:net';
import { isBlockingRead } from '../../../model/conversation.ts';
import type { Clock } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ServerError } from '../../../model/trap.ts';
import { type TlsSign, TlsWatch } from '../tls-watch.ts';
import { bursts } from './bursts.ts';
import { HeldCommit } from './held-commit.ts';
import { type Chunk, Lane } from './lane.ts';
import type {
  ConnectionContext,
  KindProxy,
  Protocol,
  Query,
  Reply,
  Sockets,
  WrapSockets,
} from './protocol.ts';
import type { ProxyLog } from './proxy-log.ts';

type Side = 'client' | 'server';
type ConnectionName = Pick<ConnectionContext, 'by' | 'node' | 'connection'>;

const NO_BYTES = Buffer.alloc(0);
/**
 * How many bytes the proxy reads on behalf of a contender that is paused. Toxiproxy cannot change a
 * fault while nobody reads its data.
 */
const READ_AHEAD = 64 * 1_024 * 1_024;

/** How a connection shows its messages to the traps, and asks whether a chunk is held back. */
export interface ConnectionTraps {
  onQuery(connection: ProxiedConnection, queued: Chunk<Query>, query: Query): void;
  onReply(connection: ProxiedConnection, queued: Chunk<Reply>, reply: Reply): void;
  /** The client has sent bytes that are no query of their own, such as PostgreSQL's Sync. */
  onContinuation(connection: ProxiedConnection, queued: Chunk<Query>): void;
  /** Called after each chunk from the server has been read. */
  onProgress(connection: ProxiedConnection): void;
  holds(connection: ProxiedConnection, queued: Chunk<unknown>): boolean;
}

export interface ProxiedConnectionOptions {
  readonly name: ConnectionName;
  readonly client: Socket;
  readonly link: Address;
  readonly protocol: KindProxy['protocol'];
  readonly newId: () => number;
  readonly answers: ConnectionContext['answers'];
  readonly log: ProxyLog;
  readonly traps: ConnectionTraps;
  /** Whether the connection goes silent before this query can reach the server. */
  readonly goesSilentAt: (query: Query) => boolean;
  readonly clock: Clock;
  readonly onTlsSign: (sign: TlsSign) => void;
  /** Called when both sockets have closed. */
  readonly onGone: () => void;
}

export class ProxiedConnection {
  readonly name: ConnectionName;
  readonly #log: ProxyLog;
  readonly #tcpSockets: Sockets;
  /**
   * The sockets that are read and written. They differ from those of TCP once the proxy terminates
   * TLS.
   */
  #sockets: Sockets;
  #isReplacingSockets = false;
  /** The queues, by the side that sends. */
  readonly #lanes: { readonly client: Lane<Query>; readonly server: Lane<Reply> };
  readonly #protocol: Protocol;
  /** The fallback for bytes that the protocol cannot parse. */
  readonly #bursts: Protocol;
  /** For each side, whether the protocol still parses its bytes. */
  readonly #isParsed = { client: true, server: true };
  readonly #link: Address;
  readonly #traps: ConnectionTraps;
  readonly #tlsWatch: TlsWatch;
  #heldCommit: HeldCommit | undefined;
  #isOpen = true;
  #isConnected = false;
  #isSilent = false;
  #lastQuery: Query | undefined;

  constructor({
    name,
    client,
    link,
    protocol,
    newId,
    answers,
    log,
    traps,
    goesSilentAt,
    clock,
    onTlsSign,
    onGone,
  }: ProxiedConnectionOptions) {
    this.name = name;
    this.#log = log;
    this.#link = link;
    this.#traps = traps;
    this.#tlsWatch = new TlsWatch(onTlsSign);
    const server = new Socket({ allowHalfOpen: true }).setNoDelay();
    this.#tcpSockets = { client, server };
    this.#sockets = this.#tcpSockets;
    const shared = {
      isHeld: (queued: Chunk<unknown>) => !this.#isConnected || traps.holds(this, queued),
      // A message must be in the history before its receiver can react to it.
      beforeSend: () => log.flush(),
    };
    this.#lanes = {
      client: new Lane<Query>({
        ...shared,
        // A query also waits while our watch on the server has yet to see what the previous one did
        // to the lock.
        isHeld: (queued) =>
          shared.isHeld(queued) ||
          this.#heldCommit?.holds(queued) === true ||
          this.#protocol.awaitsWatch?.() === true,
        from: client,
        to: server,
        onPass: (queued) => this.#passQuery(queued),
      }),
      server: new Lane<Reply>({
        ...shared,
        from: server,
        to: client,
        readAhead: READ_AHEAD,
        onPass: (queued) => this.#passReply(queued),
      }),
    };
    // The protocol hands the parsed bytes back through these functions. A query is recorded as it
    // arrives, but a reply only when it is passed on (`#passReply`).
    const context: ConnectionContext = {
      ...name,
      address: { host: client.localAddress ?? '', port: client.localPort ?? 0 },
      newId,
      answers,
      resume: () => this.pass(),
      replaceSockets: (unread, wrap) => void this.#replaceSockets(unread, wrap),
      toServer: (bytes, message) => {
        const queued = { bytes, message };
        this.#lanes.client.add(queued);
        if (!message) return traps.onContinuation(this, queued);
        this.#lastQuery = message;
        if (goesSilentAt(message)) this.silence();
        log.add({ type: 'request', ...name, ...message });
        traps.onQuery(this, queued, message);
      },
      toClient: (bytes, message) => {
        const queued = { bytes, message };
        this.#lanes.server.add(queued);
        if (message) traps.onReply(this, queued, message);
      },
    };
    this.#bursts = bursts(context, clock);
    this.#protocol = protocol?.(context) ?? this.#bursts;
    log.add({ type: 'connection', ...name, state: 'open' });
    this.#listen();
    let openSockets = 2;
    for (const socket of [client, server]) {
      socket.on('close', () => {
        openSockets -= 1;
        if (openSockets > 0) return;
        this.#protocol.onClosed?.();
        onGone();
      });
    }
  }

  #listen(): void {
    const sockets = this.#sockets;
    // A TLS socket takes over the bytes that wait in its TCP socket, but the TCP socket still emits
    // them. They must not be read twice.
    const isCurrent = (): boolean => sockets === this.#sockets && !this.#isReplacingSockets;
    for (const side of ['client', 'server'] as const) {
      sockets[side]
        .on('data', (chunk: Buffer) => isCurrent() && this.#read(side, chunk))
        .on('end', () => this.#end(side, 'close'))
        .on('error', () => this.#end(side, 'reset'));
    }
  }

  async #replaceSockets(unread: Buffer, wrap: WrapSockets): Promise<void> {
    const { client, server } = this.#sockets;
    this.#isReplacingSockets = true;
    client.pause().unshift(unread);
    server.pause();
    const wrapped = await wrap(this.#sockets, this.#link).catch(() => this.close());
    this.#isReplacingSockets = false;
    if (wrapped) {
      this.#tlsWatch.onDecrypted();
      this.#sockets = wrapped;
      this.#lanes.client.reroute(wrapped.client, wrapped.server);
      this.#lanes.server.reroute(wrapped.server, wrapped.client);
      this.#listen();
    }
    this.pass();
  }

  /** Connects to the link. Nothing is forwarded until this is called. */
  connect(): void {
    if (!this.#isOpen) return;
    this.#isConnected = true;
    this.#sockets.server.connect(this.#link.port, this.#link.host);
    this.pass();
  }

  #read(side: Side, chunk: Buffer): void {
    if (side === 'client') this.#tlsWatch.fromClient(chunk);
    else this.#tlsWatch.fromServer(chunk);
    if (side === 'server' && this.#heldCommit) this.#readWhileCommitIsHeld(this.#heldCommit, chunk);
    else this.#parse(side, chunk);
    if (side === 'server') this.#traps.onProgress(this);
    this.pass();
  }

  #readWhileCommitIsHeld(held: HeldCommit, chunk: Buffer): void {
    try {
      held.fromServer(chunk);
    } catch {
      // Without reading the server's bytes, the proxy can neither end the transaction that it has
      // begun nor hide the replies to it. So the connection cannot go on.
      this.#log.add({ type: 'unreadable', ...this.name });
      this.close();
    }
    this.#advanceCommit();
  }

  /** Queues a held commit that is due, and the statement's reply once the commit is answered. */
  #advanceCommit(): void {
    const commit = this.#heldCommit?.takeCommit();
    if (commit) this.#lanes.client.addFirst(commit);
    if (this.#heldCommit?.isOver) this.#endHeldCommit();
  }

  #endHeldCommit(): void {
    const reply = this.#heldCommit?.takeReply();
    this.#heldCommit = undefined;
    if (reply?.length) this.#parse('server', reply);
  }

  #parse(side: Side, chunk: Buffer): void {
    const reader = this.#isParsed[side] ? this.#protocol : this.#bursts;
    try {
      if (side === 'client') reader.fromClient(chunk);
      else reader.fromServer(chunk);
    } catch {
      // The line is written only for the first error, which always ends the parsing of the client's
      // side.
      if (this.#isParsed.client) this.#log.add({ type: 'unreadable', ...this.name });
      this.#stopParsing(side);
      this.#stopParsing('client');
    }
    // The protocol may have inserted queries of its own, whose replies the client must not get. So
    // it goes on parsing the server's side until it has removed those replies.
    if (!this.#isParsed.client && !this.#protocol.awaitsOwnReply?.()) this.#stopParsing('server');
  }

  /**
   * Switches one side to the fallback, which also takes over the bytes that the protocol has not
   * forwarded.
   */
  #stopParsing(side: Side): void {
    if (!this.#isParsed[side]) return;
    this.#isParsed[side] = false;
    const bytes = this.#protocol.unread(side);
    if (bytes.length === 0) return;
    if (side === 'client') this.#bursts.fromClient(bytes);
    else this.#bursts.fromServer(bytes);
  }

  #end(side: Side, end: 'close' | 'reset'): void {
    if (this.#isSilent) {
      // A frozen server would not confirm the client's close either.
      if (side === 'client') this.#recordClosed();
      return;
    }
    // The queries of a client that gave up before it was connected never reach the server.
    if (!this.#isConnected) {
      this.close();
      return;
    }
    if (side === 'server') this.#endHeldCommit();
    else this.#tlsWatch.onClientEnd();
    const bytes = this.#isParsed[side] ? this.#protocol.unread(side) : NO_BYTES;
    // A client's reset is forwarded as a close, which Toxiproxy would make of it anyway. After a
    // close, the proxy still reads the replies that are on their way.
    this.#lanes[side].add({ bytes, message: undefined, end: side === 'client' ? 'close' : end });
    if (side === 'client') this.#recordClosed();
    this.pass();
  }

  #passQuery({ message }: Chunk<Query>): void {
    // A burst comes from the fallback, so the protocol does not know it.
    if (message && message.topic !== 'burst') this.#protocol.onPassed?.(message);
  }

  #passReply({ message, end }: Chunk<Reply>): void {
    if (message) this.#log.add({ type: 'reply', ...this.name, ...message });
    if (end) this.#recordClosed();
  }

  /** Records the end once: when the contender has closed the connection, or can see its end. */
  #recordClosed(): void {
    if (this.#isOpen) this.#log.add({ type: 'connection', ...this.name, state: 'closed' });
    this.#isOpen = false;
  }

  /**
   * Whether the contender's side is certainly open. A paused socket does not count, since it would
   * not show its end.
   */
  get hasClient(): boolean {
    return this.#isOpen && !this.#sockets.client.isPaused();
  }

  get bytesSent(): number {
    return this.#tcpSockets.client.bytesRead;
  }

  get waitingQueries(): readonly Chunk<Query>[] {
    return this.#lanes.client.waiting;
  }

  /** Passes on what no trap holds. */
  pass(): void {
    if (this.#isReplacingSockets) return;
    this.#lanes.client.pass();
    this.#lanes.server.pass();
  }

  errorsFor(query: Query): readonly ServerError[] {
    return (this.#isParsed.client && this.#protocol.errorsFor?.(query)) || [];
  }

  /** Makes a query fail. `queued` must be held back, and `error` must be one of `errorsFor`. */
  fail(queued: Chunk<Query>, error: ServerError): void {
    if (queued.message) {
      queued.bytes = this.#protocol.fail?.(queued.message, queued.bytes, error) ?? queued.bytes;
    }
  }

  commentsOf(query: Query): readonly string[] | undefined {
    return this.#protocol.commentsOf?.(query);
  }

  /** Makes a held query fail with this message, if its protocol can. */
  reject(queued: Chunk<Query>, message: string): void {
    if (!queued.message || !this.#isParsed.client) return;
    queued.bytes = this.#protocol.reject?.(queued.message, queued.bytes, message) ?? queued.bytes;
  }

  /**
   * Lets the query that was just queued run without its implicit commit.
   * @returns undefined if that is not possible, in which case nothing has changed
   */
  holdCommit(queued: Chunk<Query>): HeldCommit | undefined {
    if (this.#heldCommit || !queued.message) return undefined;
    const split = this.#protocol.split?.(queued.message, queued.bytes);
    if (!split) return undefined;
    queued.bytes = split.statement;
    this.#heldCommit = new HeldCommit(split, this.waitingQueries);
    return this.#heldCommit;
  }

  /** Lets the held commit go on with the next `pass`, or as soon as its statement has run. */
  releaseCommit(): void {
    this.#heldCommit?.release();
    this.#advanceCommit();
  }

  /** Whether the query's implicit commit is still to come, even if it has been answered. */
  awaitsCommit(query: Query | undefined): boolean {
    return query !== undefined && this.#protocol.awaitsCommit?.(query) === true;
  }

  /** Whether its last query is a blocking read, such as BRPOP. A subscription fetches no jobs. */
  get awaitsJobs(): boolean {
    return this.#lastQuery !== undefined && isBlockingRead(this.#lastQuery);
  }

  get isSilent(): boolean {
    return this.#isSilent;
  }

  /**
   * The client hears nothing more, and its queries are only recorded. The server's side is closed,
   * since a new primary would not have the session's transaction and locks either.
   */
  silence(): void {
    this.#isSilent = true;
    this.#sockets.server.destroy();
  }

  isOf(client: Socket): boolean {
    return client === this.#tcpSockets.client;
  }

  /** The packets of this query were dropped, so only its size is known. */
  recordLostQuery(byteCount: number): void {
    this.silence();
    this.#bursts.fromClient(Buffer.alloc(byteCount));
    this.#log.flush();
  }

  /** The client has given the connection up, and the packet that said so was dropped. */
  recordLostClose(): void {
    this.silence();
    this.#recordClosed();
    this.#log.flush();
  }

  /** Closes both sockets, and drops what is held back. */
  close(): void {
    this.#recordClosed();
    this.#log.flush();
    this.#sockets.client.destroy();
    this.#sockets.server.destroy();
  }
}
