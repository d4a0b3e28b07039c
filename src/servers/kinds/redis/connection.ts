/**
 * The test's own connection to a Redis or a sentinel, with which it inspects the server or checks a
 * network fault. It wraps ioredis so that each command has a deadline and is never sent again:
 * faults kill servers all the time, and a late answer would describe the wrong moment.
 */

import { once } from 'node:events';
import { Redis } from 'ioredis';
import { namedWithin, pause, ScopedAbort, succeeds, within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import type { Connection } from '../../server.ts';
import { PROBE_TIMEOUT, untilAnswered } from '../../until-answered.ts';
import { PLAIN_HANDSHAKE } from './plain-handshake.ts';

const CALL_LIMIT: Millis = 2_000;
const RECONNECT_DELAY: Millis = 20;
/**
 * ioredis waits for a socket to close even if it is closed already, and its timer keeps this
 * process alive.
 */
const CLOSE_LIMIT: Millis = 50;

/** When a lost connection is opened again. `always` takes much CPU time while a server is down. */
type Reconnects = 'for each command' | 'always';

export class RedisConnection implements Connection {
  readonly #redis: Redis;
  readonly #name: string;
  #closeCount = 0;
  #isDisposed = false;

  constructor(name: string, address: Endpoint, reconnects: Reconnects = 'for each command') {
    this.#name = name;
    this.#redis = new Redis({
      ...address,
      retryStrategy: () => (reconnects === 'always' ? RECONNECT_DELAY : null),
      // A command must not wait until the server is back, because it would come too late. So it is
      // queued only in the mode in which ioredis gives up after one attempt to connect.
      enableOfflineQueue: reconnects !== 'always',
      autoResendUnfulfilledCommands: false,
      enableReadyCheck: false,
      ...PLAIN_HANDSHAKE,
      maxRetriesPerRequest: 0,
      disconnectTimeout: CLOSE_LIMIT,
    });
    this.#redis.on('error', () => {}); // every call reports its own failure
    this.#redis.on('close', () => {
      this.#closeCount += 1;
    });
  }

  /** The number of the current connection, counted from 0. Undefined while there is none. */
  get connection(): number | undefined {
    return this.#redis.status === 'ready' ? this.#closeCount : undefined;
  }

  /** @throws InfrastructureError that names the server and the command, after 2 s at the latest */
  async call(command: string, ...words: (string | number)[]): Promise<unknown> {
    return namedWithin(CALL_LIMIT, `${this.#name} ${command}`, this.#send(command, words));
  }

  /** Commands of one tick share a packet, so that the server and Toxiproxy wake up once. */
  #send(command: string, words: readonly (string | number)[]): Promise<unknown> {
    const { status, stream } = this.#redis;
    // A failure to connect can be ignored here, because the command then fails too.
    if (status === 'end' && !this.#isDisposed) this.#redis.connect().catch(() => {});
    if (status === 'ready' && stream.writableCorked === 0) {
      stream.cork();
      process.nextTick(() => stream.uncork());
    }
    return this.#redis.call(command, ...words);
  }

  async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    return succeeds(within(limit, `${this.#name} PING`, this.#send('PING', []), signal));
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered(this.#name, this, limit, signal, (stop) => this.#waitForConnection(stop));
  }

  /**
   * Waits for the next connection, but only briefly: Docker accepts connections to a published port
   * even if no server listens.
   */
  async #waitForConnection(signal: AbortSignal): Promise<void> {
    using stop = new ScopedAbort();
    const ready = once(this.#redis, 'ready', { signal: stop.signal });
    ready.catch(() => {});
    await Promise.race([ready, pause(RECONNECT_DELAY, signal)]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    this.#redis.disconnect();
  }
}
