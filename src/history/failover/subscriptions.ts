/** Follows on which connections the instances can receive messages. */

import type { EventOf, HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import type { SilencedConnections } from './silenced-connections.ts';

/** Redis Cluster refuses or cancels a sharded subscription on a node that does not serve its slot. */
export const endsSubscription = ({
  error,
  text,
}: Pick<EventOf<'reply'>, 'error' | 'text'>): boolean =>
  error === true || text.startsWith('sunsubscribe');

/** The commands of Redis, and PostgreSQL's LISTEN. */
export const SUBSCRIBES = /^(?:[PS]?SUBSCRIBE$|LISTEN\b)/;
export const UNSUBSCRIBES = /^(?:[PS]?UNSUBSCRIBE$|UNLISTEN\b)/;

export class Subscriptions {
  /** By connection: its first SUBSCRIBE. */
  readonly #open = new Map<number, EventOf<'request'>>();
  /** The instances that also unsubscribe, and so may rightly be without a subscription. */
  readonly #occasional = new Set<string>();
  readonly #frozenNodes = new Set<string>();
  readonly #nodes: readonly string[];
  readonly #silenced: SilencedConnections;

  /** @param nodes the failing servers. A subscription to a sentinel is the client's own business. */
  constructor(nodes: readonly string[], silenced: SilencedConnections) {
    this.#silenced = silenced;
    this.#nodes = nodes;
  }

  see(event: HistoryEvent): void {
    if (event.type === 'request' && this.#nodes.includes(event.node)) this.#seeCommand(event);
    if (event.type === 'connection' && event.state === 'closed')
      this.#open.delete(event.connection);
    if (event.type === 'reply') this.#seeReply(event);
    if (event.type !== 'fault' || event.fault !== 'pause') return;
    for (const node of event.targets) {
      if (event.phase === 'inject') this.#frozenNodes.add(node);
      if (event.phase === 'healed') this.#frozenNodes.delete(node);
    }
  }

  /** The instances that have been subscribed since this time or longer, and never unsubscribe. */
  steadySince(since: Nanos): string[] {
    return this.#working.flatMap(({ by, at }) =>
      at <= since && !this.#occasional.has(by) ? by : [],
    );
  }

  has(instance: string): boolean {
    return this.#working.some(({ by }) => by === instance);
  }

  get #working(): EventOf<'request'>[] {
    return [...this.#open.values()].filter(
      ({ node, connection }) => !this.#frozenNodes.has(node) && !this.#silenced.has(connection),
    );
  }

  #seeReply(reply: EventOf<'reply'>): void {
    const { connection, request } = reply;
    const isAboutIt = request === undefined || request === this.#open.get(connection)?.id;
    if (isAboutIt && endsSubscription(reply)) this.#open.delete(connection);
  }

  #seeCommand(command: EventOf<'request'>): void {
    const { shape, connection, by } = command;
    if (UNSUBSCRIBES.test(shape) && this.#open.has(connection)) this.#occasional.add(by);
    if (SUBSCRIBES.test(shape) && !this.#open.has(connection)) this.#open.set(connection, command);
  }
}
