/**
 * Builds, for unit tests, the events that the proxy would record: each query, its reply, and the
 * changes of keys that it caused.
 *
 * For example: `new ProxyLines().takes('c1', 'order:7').wait(100).releases('c1',
 * 'order:7').events`.
 */

import type { Body, HistoryEvent } from '../../../model/event.ts';
import type { ChangeLine } from '../../../model/stored/conversation.ts';
import { type Millis, millisToNanos } from '../../../model/time.ts';

type Effect = Pick<ChangeLine, 'what'> & Partial<ChangeLine>;

export class ProxyLines {
  readonly events: HistoryEvent[] = [];
  #now = 0;
  #id = 0;
  #node = 'redis-1';

  /** Sets the server that the following events are about. */
  on(node: string): this {
    this.#node = node;
    return this;
  }

  wait(duration: Millis): this {
    this.#now += millisToNanos(duration);
    return this;
  }

  line(body: Body): this {
    this.#now += 1_000;
    this.events.push({
      writer: 'tap',
      incarnation: 1,
      seq: this.events.length + 1,
      at: this.#now,
      ...body,
    });
    return this;
  }

  /** A query and its changes, without its reply. */
  sends(by: string, shape: string, key: string, ...effects: readonly Effect[]): this {
    this.#id += 1;
    this.line({
      type: 'request',
      by,
      node: this.#node,
      connection: 1,
      id: this.#id,
      topic: 'lock',
      shape,
      text: `${shape} ${key}`,
      keys: [key],
    });
    for (const effect of effects) {
      this.line({ type: 'change', node: this.#node, key, by, request: this.#id, ...effect });
    }
    return this;
  }

  /** The reply to the last query. */
  answers(by: string): this {
    return this.line({
      type: 'reply',
      by,
      node: this.#node,
      connection: 1,
      request: this.#id,
      text: 'OK',
    });
  }

  /** A query with its changes and its reply. */
  calls(by: string, shape: string, key: string, ...effects: readonly Effect[]): this {
    return this.sends(by, shape, key, ...effects).answers(by);
  }

  takes(by: string, key: string): this {
    return this.calls(by, 'SET NX', key, { what: 'created', ttl: 1_000 });
  }

  releases(by: string, key: string): this {
    return this.calls(by, 'script abc123', key, { what: 'deleted' });
  }

  expires(key: string): this {
    return this.line({ type: 'change', node: this.#node, key, what: 'expired' });
  }
}
