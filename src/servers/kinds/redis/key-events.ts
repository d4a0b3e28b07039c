/**
 * Records the keyspace notifications of one Redis, such as `set` or `expired` for a key. The
 * preflight uses them to find the lock's keys. Unlike polling, they also show keys that exist only
 * for a moment.
 */
import { Redis } from 'ioredis';
import { within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import type { KeyEvent, KeyEvents } from '../../server.ts';
import type { RedisConnection } from './connection.ts';
import { PLAIN_HANDSHAKE } from './plain-handshake.ts';

const EVENTS = '__keyevent@*__:*';
/** The channel on which `events` sends a message to itself. */
const MARKER = 'redlock-chaos:so-far';
const LIMIT: Millis = 5_000;

export class RedisKeyEvents implements KeyEvents {
  readonly #server: RedisConnection;
  readonly #subscriber: Redis;
  readonly #seen: KeyEvent[] = [];

  private constructor(server: RedisConnection, endpoint: Endpoint) {
    this.#server = server;
    this.#subscriber = new Redis({ ...endpoint, ...PLAIN_HANDSHAKE });
    this.#subscriber.on('error', () => {}); // later calls fail and report it
    this.#subscriber.on('pmessage', (_, channel: string, key: string) => {
      this.#seen.push({ key, what: channel.slice(channel.indexOf(':') + 1) });
    });
  }

  static async open(server: RedisConnection, endpoint: Endpoint): Promise<RedisKeyEvents> {
    const events = new RedisKeyEvents(server, endpoint);
    const subscribed = Promise.all([
      events.#subscriber.psubscribe(EVENTS),
      events.#subscriber.subscribe(MARKER),
    ]);
    await within(LIMIT, 'subscribing to key events', subscribed);
    // `EA` turns on key events (E) of all classes (A).
    await server.call('CONFIG', 'SET', 'notify-keyspace-events', 'EA');
    return events;
  }

  /**
   * Returns all events so far. Redis sends notifications in order. So all events before our own
   * marker have arrived when the marker has.
   */
  async events(): Promise<readonly KeyEvent[]> {
    const marked = new Promise<void>((resolve) =>
      this.#subscriber.once('message', () => resolve()),
    );
    await this.#server.call('PUBLISH', MARKER, '');
    await within(LIMIT, 'receiving key events', marked);
    return [...this.#seen];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#subscriber.disconnect();
  }
}
