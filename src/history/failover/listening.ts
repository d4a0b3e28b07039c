/** Follows on which connections the instances wait for news: subscriptions, and blocking reads. */

import { isBlockingRead } from '../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import { type Sighting, sightingOfKey } from './sightings.ts';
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

type Command = EventOf<'request'>;

/** One for each family of its channels, or one for a blocking read. */
export const channelsOf = (command: Command): Sighting[] =>
  (command.families?.length ? command.families : [0]).map((_, index) => ({
    ...sightingOfKey(command, index),
    kind: isBlockingRead(command) ? 'wait' : 'subscription',
  }));

export class Listening {
  /** By connection: its subscriptions, each with the first command for its channels. */
  readonly #subscriptions = new Map<number, Command[]>();
  /** By connection. */
  readonly #blockingReads = new Map<number, Command>();
  /** Names an instance, and a family of channels that it also leaves. */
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
    if (event.type === 'connection' && event.state === 'closed') {
      this.#subscriptions.delete(event.connection);
      this.#blockingReads.delete(event.connection);
    }
    if (event.type === 'reply') this.#seeReply(event);
    if (event.type !== 'fault' || !['pause', 'vanish'].includes(event.fault)) return;
    for (const node of event.targets) {
      if (event.phase === 'inject') this.#frozenNodes.add(node);
      if (event.phase === 'healed') this.#frozenNodes.delete(node);
    }
  }

  /** By instance: what it has waited for since this time or longer, and never gives up. */
  steadySince(since: Nanos): Map<string, Sighting[]> {
    const steady = this.#working
      .filter(({ at }) => at <= since)
      .flatMap((command) =>
        channelsOf(command)
          .filter((_, index) => !this.#occasional.has(`${command.by} ${command.families?.[index]}`))
          .map((sighting) => ({ by: command.by, sighting })),
      );
    const byInstance = [...grouped(steady, ({ by }) => by)];
    return new Map(byInstance.map(([by, own]) => [by, own.map(({ sighting }) => sighting)]));
  }

  /** What the instance waits for now, on connections that work. */
  of(instance: string): Sighting[] {
    return this.#working.filter(({ by }) => by === instance).flatMap(channelsOf);
  }

  /** The blocking reads that await their replies now, on connections that work. */
  blockingReadsOf(instance: string): Command[] {
    return this.#working.filter((command) => command.by === instance && isBlockingRead(command));
  }

  get #working(): Command[] {
    return [...[...this.#subscriptions.values()].flat(), ...this.#blockingReads.values()].filter(
      ({ node, connection }) => !this.#frozenNodes.has(node) && !this.#silenced.has(connection),
    );
  }

  #seeReply(reply: EventOf<'reply'>): void {
    const { connection, request } = reply;
    if (request === this.#blockingReads.get(connection)?.id) this.#blockingReads.delete(connection);
    const subscriptions = this.#subscriptions.get(connection);
    if (!subscriptions || !endsSubscription(reply)) return;
    const others = request === undefined ? [] : subscriptions.filter(({ id }) => id !== request);
    this.#subscriptions.set(connection, others);
  }

  #seeCommand(command: Command): void {
    const { shape, connection, by, families = [] } = command;
    const subscriptions = this.#subscriptions.get(connection) ?? [];
    if (isBlockingRead(command)) this.#blockingReads.set(connection, command);
    if (UNSUBSCRIBES.test(shape) && subscriptions.length > 0) {
      // Without a channel, it leaves all those of this connection.
      const all = subscriptions.flatMap((one): readonly unknown[] => one.families ?? [undefined]);
      const left = families.length > 0 ? families : all;
      for (const family of left) this.#occasional.add(`${by} ${family}`);
    }
    const isNew = (other: Command): boolean =>
      other.shape !== shape || (other.families ?? []).join() !== families.join();
    if (SUBSCRIBES.test(shape) && subscriptions.every(isNew)) {
      this.#subscriptions.set(connection, [...subscriptions, command]);
    }
  }
}
