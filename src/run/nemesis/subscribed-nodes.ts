/** Tracks on which servers the instances have subscribed to channels of Redis. */

import type { HistoryEvent } from '../../model/event.ts';

export class SubscribedNodes {
  /** The node of each open connection that has subscribed, with the oldest first. */
  readonly #nodes = new Map<number, string>();

  see(event: HistoryEvent): void {
    if (event.type === 'request' && /^[PS]?SUBSCRIBE$/.test(event.shape)) {
      this.#nodes.set(event.connection, event.node);
    }
    const isClosed = event.type === 'connection' && event.state === 'closed';
    const isRedirected = event.type === 'reply' && event.error && event.text.startsWith('MOVED');
    // An UNSUBSCRIBE does not count, since a client uses that connection for its next channel too.
    if (isClosed || isRedirected) this.#nodes.delete(event.connection);
  }

  get all(): readonly string[] {
    return [...this.#nodes.values()];
  }
}
