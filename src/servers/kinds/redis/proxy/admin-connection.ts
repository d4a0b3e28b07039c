/**
 * A minimal Redis client for the watch. Unlike a client library, it hands over replies, MONITOR's
 * lines and pub/sub messages in the exact order of their arrival. The watch needs that order to
 * match each keyspace event to the command that caused it.
 */
import { connect, type Socket } from 'node:net';
import type { Endpoint } from '../../../../model/topology.ts';
import { WATCH_CLIENT } from '../watch-client.ts';
import { MonitorReader } from './monitor-line.ts';
import { encodeCommand, RespReader, type RespValue } from './resp-reader.ts';

export interface AdminConnectionOptions {
  /**
   * Called first with everything that arrives.
   * @returns true if it has consumed the value, which is then not treated as a reply
   */
  readonly intercept?: (value: RespValue) => boolean;
  /** Called when the connection is lost, but not after `close`. */
  readonly onEnd: () => void;
}

export class AdminConnection {
  readonly #socket: Socket;
  /** One callback for each reply that is still due, oldest first. */
  readonly #awaited: ((reply: RespValue) => void)[] = [];
  #isClosed = false;

  constructor(endpoint: Endpoint, { intercept, onEnd }: AdminConnectionOptions) {
    const { host, port, username, password } = endpoint;
    // MONITOR sends its lines as status replies, which `MonitorReader` splits into words.
    const reader = new RespReader('server', { status: new MonitorReader() });
    const read = (chunk: Buffer): RespValue[] => {
      try {
        return reader.push(chunk).flatMap(({ value }) => value ?? []);
      } catch {
        this.#socket.destroy();
        return [];
      }
    };
    this.#socket = connect({ host, port, noDelay: true })
      .on('data', (chunk: Buffer) => {
        for (const value of read(chunk)) {
          if (!this.#isClosed && !intercept?.(value)) this.#awaited.shift()?.(value);
        }
      })
      .on('error', () => {}) // `close` follows
      .on('close', () => {
        if (!this.#isClosed) onEnd();
      });
    const login = [username, password].filter((word) => word !== undefined);
    if (password !== undefined) this.send([encodeCommand('AUTH', ...login)], () => {});
    // The name tells this connection from those of the clients under test.
    this.send([encodeCommand('CLIENT', 'SETNAME', WATCH_CLIENT)], () => {});
  }

  /**
   * Sends the commands in one write. Redis runs what it has read at once, so no other client's
   * command comes between them.
   */
  send(commands: readonly Buffer[], onReplies: (replies: readonly RespValue[]) => void): void {
    const replies: RespValue[] = [];
    const collect = (reply: RespValue): void => {
      if (replies.push(reply) === commands.length) onReplies(replies);
    };
    this.#awaited.push(...commands.map(() => collect));
    this.#socket.write(Buffer.concat(commands));
  }

  close(): void {
    this.#isClosed = true;
    this.#socket.destroy();
  }
}
