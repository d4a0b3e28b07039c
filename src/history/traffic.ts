/**
 * Indexes the traffic in a history by process and time, so that the judge can look up what a
 * process sent to the servers. Each query is joined with its reply, and entries.ts adds the changes
 * that it made to the lock's keys.
 */

import { isBlockingRead } from '../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../model/event.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { QueryTraits } from '../model/stored/query-traits.ts';
import type { Nanos } from '../model/time.ts';
import { loneServerFor } from '../model/topology.ts';
import { createTraitsReader } from './queries/classify-other.ts';
import { SpanIndex } from './span-index.ts';
import { NEVER, type TimeSpan } from './time-span.ts';

export type Purpose = 'ask' | 'renew' | 'release' | 'clean-up';

export interface Meaning {
  readonly purpose: Purpose;
  readonly key: string;
  /** `unknown` after an error or without a reply, since the sender cannot tell what happened. */
  readonly outcome: 'done' | 'refused' | 'unknown';
}

/**
 * `from` and `to` are both the time at which the query was sent, so that a `SpanIndex` can find it.
 */
export interface Exchange extends EventOf<'request'>, TimeSpan {
  readonly line: number;
  readonly traits: QueryTraits;
  /**
   * A counter of its connection, which goes up after each BEGIN, COMMIT and ROLLBACK. So a write
   * and its commit have the same number. It is 0 for a query with a `transactionId`.
   */
  readonly segment?: number;
  /** What its `node` is called in a run without replicas, if that differs. See `serverOf`. */
  readonly loneServer?: string | undefined;
  reply?: EventOf<'reply'>;
  readonly changes: Change[];
  /** What it was for, if it is about the lock. It is known only after the last line. */
  meaning?: Meaning;
}

/**
 * The server by which two queries are compared. All members of etcd, ZooKeeper or Consul count as
 * one, whereas `node` says which of them has got the query. The first primary of a named server has
 * that server's name, as it has in the runs without a replica.
 */
export const serverOf = ({ node, loneServer }: Pick<Exchange, 'node' | 'loneServer'>): string =>
  loneServer ?? node;

/** A change of a lock's key on a server. */
export interface Change extends EventOf<'change'> {
  readonly line: number;
  /** The query that made the change, if it is known. */
  readonly exchange: Exchange | undefined;
  /** The earliest time at which it can have happened. `at` is the latest. */
  readonly earliestAt: Nanos;
}

/** The shapes of the queries that made these changes. */
export const shapesOf = (
  changes: readonly (Change | undefined)[],
  except: readonly string[] = [],
): ReadonlySet<string> =>
  new Set(
    changes
      .flatMap((change) => change?.exchange?.shape ?? [])
      .filter((shape) => !except.includes(shape)),
  );

const UNSUBSCRIBES = /unsubscribe|unlisten/i;

type Connection = EventOf<'connection'> & TimeSpan;

/** A message that a server has sent by itself. */
type Notification = EventOf<'reply'> & TimeSpan;

type RunServers = Pick<Begin, 'topology' | 'nodes' | 'failingServer'>;

export class Traffic {
  readonly #byId = new Map<number | undefined, Exchange>();
  readonly #exchanges = new SpanIndex<Exchange>();
  readonly #connections = new SpanIndex<Connection>();
  readonly #notifications = new SpanIndex<Notification>();
  /** The current segment of each connection that has had a transaction. */
  readonly #segments = new Map<number, number>();
  readonly #traitsOf = createTraitsReader();
  readonly #servers: RunServers;

  /** By default, each node counts as a server of its own. */
  constructor(servers: RunServers = { topology: '', nodes: [] }) {
    this.#servers = servers;
  }

  #segmentOf(query: EventOf<'request'>, { transaction }: QueryTraits): number {
    const { connection, commits, transactionId } = query;
    if (transactionId !== undefined) return 0;
    const segment = this.#segments.get(connection) ?? 0;
    const beginsOrEndsTransaction = commits || transaction;
    if (beginsOrEndsTransaction) this.#segments.set(connection, segment + 1);
    return segment;
  }

  see(event: HistoryEvent, line: number): void {
    const { at } = event;
    if (event.type === 'connection') {
      this.#connections.add(event.by, { ...event, from: at, to: at });
    } else if (event.type === 'request') {
      const traits = this.#traitsOf(event);
      const segment = this.#segmentOf(event, traits);
      const { topology, nodes, failingServer } = this.#servers;
      const ofPrimary = event.node === nodes[0] ? failingServer : undefined;
      const loneServer = ofPrimary ?? loneServerFor(topology, event.node);
      // A spread with further fields would take longer than parsing the line.
      const facts = { line, traits, segment, loneServer, from: at, to: at, changes: [] };
      const exchange: Exchange = Object.assign(facts, event);
      this.#byId.set(event.id, exchange);
      this.#exchanges.add(event.by, exchange);
    } else if (event.type === 'reply') {
      const { request: queryId } = event;
      const exchange = this.#byId.get(queryId);
      if (exchange) exchange.reply ??= event;
      if (queryId === undefined) this.#notifications.add(event.by, { ...event, from: at, to: at });
    }
  }

  /**
   * Forgets the traffic that has begun and ended within this time.
   * @param isNeeded is asked about each such query, and keeps it if it returns true
   */
  forget({ from, to }: TimeSpan, isNeeded: (query: Exchange) => boolean): void {
    const isWithin = (span: TimeSpan): boolean => from <= span.from && span.from < to;
    // The end of its connection is what shows that a query without a reply is over.
    const neededConnections = new Set<number>();
    this.#exchanges.remove((query) => {
      const { reply } = query;
      const isOver = isWithin(query) && (reply ? reply.at < to : !this.staysConnected(query, to));
      if (isOver && !isNeeded(query)) return this.#byId.delete(query.id);
      if (!reply) neededConnections.add(query.connection);
      return false;
    });
    this.#connections.remove((line) => {
      if (line.state === 'closed') this.#segments.delete(line.connection);
      return isWithin(line) && !neededConnections.has(line.connection);
    });
    this.#notifications.remove(isWithin);
  }

  exchange(id: number | undefined): Exchange | undefined {
    return this.#byId.get(id);
  }

  get all(): Exchange[] {
    return [...this.#byId.values()];
  }

  /**
   * The Redis servers with an open connection that has subscribed. An UNSUBSCRIBE does not count,
   * since a client uses the same connection for its next channel.
   */
  get subscribedNodes(): string[] {
    const subscriptions = this.all.filter(
      ({ shape, reply }) => /^[PS]?SUBSCRIBE$/.test(shape) && !reply?.error,
    );
    const open = subscriptions.filter((query) => this.staysConnected(query, NEVER));
    return [...new Set(open.map(({ node }) => node))];
  }

  /** Whether the connection that has carried this query is still open at `until`. */
  staysConnected({ by, at, connection }: Exchange, until: Nanos): boolean {
    return !this.connectionsOf(by, at, until).some(
      (line) => line.connection === connection && line.state === 'closed',
    );
  }

  sentBy(process: string, from: Nanos, to: Nanos): Exchange[] {
    return this.#exchanges.touching(process, from, to);
  }

  lockQueriesOf(process: string, from: Nanos, to: Nanos): Exchange[] {
    return this.sentBy(process, from, to).filter(({ topic }) => topic === 'lock');
  }

  notificationsTo(process: string, from: Nanos, to: Nanos): Notification[] {
    return this.#notifications.touching(process, from, to);
  }

  /**
   * The last query with which the process has asked to be notified, if that still holds at `at`.
   */
  subscriptionOf(process: string, at: Nanos): Exchange | undefined {
    const last = this.sentBy(process, 0, at).findLast(
      ({ listens, shape }) => listens || UNSUBSCRIBES.test(shape),
    );
    if (!last || UNSUBSCRIBES.test(last.shape) || last.reply?.error) return undefined;
    const isAnsweredBlockingRead =
      last.reply !== undefined && last.reply.at <= at && isBlockingRead(last);
    const isClosed = this.connectionsOf(process, last.at, at).some(
      ({ connection, state }) => connection === last.connection && state === 'closed',
    );
    return isAnsweredBlockingRead || isClosed ? undefined : last;
  }

  /** The lines about connections of the process that opened or closed in this time. */
  connectionsOf(process: string, from: Nanos, to: Nanos): Connection[] {
    return this.#connections.touching(process, from, to);
  }

  /** When connections of the process ended in this time. */
  disconnectsOf(process: string, from: Nanos, to: Nanos): Nanos[] {
    return this.connectionsOf(process, from, to).flatMap(({ state, at }) =>
      state === 'closed' ? at : [],
    );
  }
}
