/**
 * Collects the names of the keys that change on one Redis. The server announces them to clients
 * that cache keys (CLIENT TRACKING, since Redis 6), whether a command, a script, an expiry or an
 * eviction is the cause. Unlike keyspace notifications, that depends on no setting of the server.
 */

import type { Redis } from 'ioredis';
import { within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';

/** Keys are arbitrary bytes, and this encoding turns them into strings without loss. */
export const KEY_ENCODING = 'latin1';

const ANSWER_LIMIT: Millis = 2_000;
/** Limits the memory of a tracker that nobody asks any more. */
const MOST_NAMES = 200_000;

export class KeyTracker implements Disposable {
  readonly #client: Redis;
  /** Undefined while changes may go unnoticed. */
  #names: Set<string> | undefined;

  /** Takes over `client`, which must not reconnect. */
  constructor(client: Redis) {
    this.#client = client;
    // FLUSHDB and FLUSHALL announce null.
    client.on('messageBuffer', (_: Buffer, keys: unknown) => {
      if (!Array.isArray(keys) || Number(this.#names?.size) > MOST_NAMES) this[Symbol.dispose]();
      else for (const key of keys) this.#names?.add(key.toString(KEY_ENCODING));
    });
  }

  /** It never throws. If the server refuses, `take` has no answer. */
  async start(): Promise<void> {
    const client = this.#client;
    this.#names = new Set();
    try {
      await client.call('CLIENT', 'TRACKING', 'ON', 'BCAST', 'REDIRECT', await client.client('ID'));
      await client.subscribe('__redis__:invalidate');
    } catch {
      this[Symbol.dispose]();
    }
  }

  /**
   * The names that have changed since the previous call, in any database, or undefined if any key
   * may have. Redis announces a change before it replies to the writer, so the announcements of all
   * finished writes arrive before the reply to our PING.
   */
  async take(): Promise<ReadonlySet<string> | undefined> {
    if (!this.#names) return undefined;
    await within(ANSWER_LIMIT, 'PING', this.#client.ping()).catch(() => this[Symbol.dispose]());
    const names = this.#names;
    this.#names &&= new Set();
    return names;
  }

  [Symbol.dispose](): void {
    this.#names = undefined;
    // For a connection that has ended, ioredis would start a timer that keeps this process alive.
    if (this.#client.status !== 'end') this.#client.disconnect();
  }
}
