/**
 * One connection of a contender through the tap: it records the messages, and passes them to the
 * link and back.
 */
import { Socket } from 'node:net';
import type { Clock } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ServerError } from '../../../model/trap.ts';
import { bursts } from './bursts.ts';
import { type Chunk, Lane } from './lane.ts';
import type { ConnectionContext, KindTap, Protocol, Reply, Request } from './protocol.ts';
import type { TapLog } from './tap-log.ts';

type Side = 'client' | 'server';
type ConnectionName = Pick<ConnectionContext, 'by' | 'node' | 'connection'>;

const NO_BYTES = Buffer.alloc(0);
/**
 * Toxiproxy cannot change a toxic while its data is not read. So the tap reads so many bytes for a
 * contender that is paused.
 */
const READ_AHEAD = 64 * 1_024 * 1_024;

/** What a connection asks and tells the traps. */
export interface ConnectionTraps {
  onRequest(connection: TappedConnection, piece: Chunk<Request>, request: Request): void;
  onReply(connection: TappedConnection, piece: Chunk<Reply>, reply: Reply): void;
  holds(connection: TappedConnection, piece: Chunk<unknown>): boolean;
}

export interface TappedConnectionOptions {
  readonly name: ConnectionName;
  readonly client: Socket;
  readonly link: Address;
  readonly protocol: KindTap['protocol'];
  readonly newId: () => number;
  readonly log: TapLog;
  readonly traps: ConnectionTraps;
  readonly clock: Clock;
  /** Called when both sockets have closed. */
  readonly onGone: () => void;
}

export class TappedConnection {
  readonly name: ConnectionName;
  readonly #log: TapLog;
  readonly #sockets: Readonly<Record<Side, Socket>>;
  /** By the side that sends. */
  readonly #lanes: { readonly client: Lane<Request>; readonly server: Lane<Reply> };
  readonly #protocol: Protocol;
  readonly #bursts: Protocol;
  /** The sides whose bytes the protocol still reads. */
  readonly #reads = { client: true, server: true };
  readonly #link: Address;
  #isOpen = true;
  #isConnected = false;

  constructor({
    name,
    client,
    link,
    protocol,
    newId,
    log,
    traps,
    clock,
    onGone,
  }: TappedConnectionOptions) {
    this.name = name;
    this.#log = log;
    this.#link = link;
    const server = new Socket({ allowHalfOpen: true }).setNoDelay();
    this.#sockets = { client, server };
    const shared = {
      isHeld: (piece: Chunk<unknown>) => !this.#isConnected || traps.holds(this, piece),
      beforeSend: () => log.flush(),
    };
    this.#lanes = {
      client: new Lane<Request>({
        ...shared,
        isHeld: (piece) => shared.isHeld(piece) || this.#protocol.awaitsWatch?.() === true,
        from: client,
        to: server,
        onPass: (piece) => this.#passRequest(piece),
      }),
      server: new Lane<Reply>({
        ...shared,
        from: server,
        to: client,
        readAhead: READ_AHEAD,
        onPass: (piece) => this.#passReply(piece),
      }),
    };
    const context: ConnectionContext = {
      ...name,
      newId,
      resume: () => this.pass(),
      toServer: (bytes, message) => {
        const piece = { bytes, message };
        this.#lanes.client.add(piece);
        if (!message) return;
        log.add({ type: 'request', ...name, ...message });
        traps.onRequest(this, piece, message);
      },
      toClient: (bytes, message) => {
        const piece = { bytes, message };
        this.#lanes.server.add(piece);
        if (message) traps.onReply(this, piece, message);
      },
    };
    this.#bursts = bursts(context, clock);
    this.#protocol = protocol?.(context) ?? this.#bursts;
    log.add({ type: 'connection', ...name, state: 'open' });
    let openSockets = 2;
    for (const side of ['client', 'server'] as const) {
      this.#sockets[side]
        .on('data', (chunk: Buffer) => this.#read(side, chunk))
        .on('end', () => this.#end(side, 'close'))
        .on('error', () => this.#end(side, 'reset'))
        .on('close', () => {
          openSockets -= 1;
          if (openSockets > 0) return;
          this.#protocol.onClosed?.();
          onGone();
        });
    }
  }

  /** Nothing passes until this is called. */
  connect(): void {
    if (!this.#isOpen) return;
    this.#isConnected = true;
    this.#sockets.server.connect(this.#link.port, this.#link.host);
    this.pass();
  }

  #read(side: Side, chunk: Buffer): void {
    const reader = this.#reads[side] ? this.#protocol : this.#bursts;
    try {
      if (side === 'client') reader.fromClient(chunk);
      else reader.fromServer(chunk);
    } catch {
      if (this.#reads.client) this.#log.add({ type: 'unreadable', ...this.name });
      this.#stopReading(side);
      this.#stopReading('client');
    }
    if (!this.#reads.client && !this.#protocol.awaitsOwnReply?.()) this.#stopReading('server');
    this.pass();
  }

  #stopReading(side: Side): void {
    if (!this.#reads[side]) return;
    this.#reads[side] = false;
    const bytes = this.#protocol.unread(side);
    if (bytes.length === 0) return;
    if (side === 'client') this.#bursts.fromClient(bytes);
    else this.#bursts.fromServer(bytes);
  }

  #end(side: Side, end: 'close' | 'reset'): void {
    // The requests of a client that gave up before it was connected never reach the server.
    if (!this.#isConnected) {
      this.close();
      return;
    }
    const bytes = this.#reads[side] ? this.#protocol.unread(side) : NO_BYTES;
    // Toxiproxy passes a reset on as a close anyway. After a close, the tap still reads the replies
    // that are on their way.
    this.#lanes[side].add({ bytes, message: undefined, end: side === 'client' ? 'close' : end });
    if (side === 'client') this.#recordClosed();
    this.pass();
  }

  #passRequest({ message }: Chunk<Request>): void {
    if (message && message.topic !== 'burst') this.#protocol.onPassed?.(message);
  }

  #passReply({ message, end }: Chunk<Reply>): void {
    if (message) this.#log.add({ type: 'reply', ...this.name, ...message });
    if (end) this.#recordClosed();
  }

  /** The connection is closed once the contender has closed it, or can see its end. */
  #recordClosed(): void {
    if (this.#isOpen) this.#log.add({ type: 'connection', ...this.name, state: 'closed' });
    this.#isOpen = false;
  }

  /**
   * The contender's side is certainly open. A socket that is not being read would not show its end.
   */
  get hasClient(): boolean {
    return this.#isOpen && !this.#sockets.client.isPaused();
  }

  /** The bytes from the contender. */
  get sent(): number {
    return this.#sockets.client.bytesRead;
  }

  get waitingRequests(): readonly Chunk<Request>[] {
    return this.#lanes.client.waiting;
  }

  /** Passes on what no trap holds. */
  pass(): void {
    this.#lanes.client.pass();
    this.#lanes.server.pass();
  }

  errorsFor(request: Request): readonly ServerError[] {
    return (this.#reads.client && this.#protocol.errorsFor?.(request)) || [];
  }

  /** `piece` must be held back, and `error` must be one of `errorsFor`. */
  fail(piece: Chunk<Request>, error: ServerError): void {
    if (piece.message) {
      piece.bytes = this.#protocol.fail?.(piece.message, piece.bytes, error) ?? piece.bytes;
    }
  }

  /** Drops what is held back. */
  close(): void {
    this.#recordClosed();
    this.#log.flush();
    this.#sockets.client.destroy();
    this.#sockets.server.destroy();
  }
}
