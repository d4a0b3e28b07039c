/**
 * The client session of the built-in ZooKeeper locks. Their znodes exist only while the session
 * does. This class keeps the session alive in the background, over any server that answers. It also
 * tracks until when the session is certainly valid, so that a holder can stop its work before the
 * lock may pass to somebody else.
 */

import { abortedAfter, pause, until as pollUntil, within } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { LockContext } from '../../../model/lock.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import {
  type Session,
  SessionOverError,
  text,
  ZookeeperConnection,
  type ZookeeperMessage,
} from '../../../servers/kinds/zookeeper/wire-client.ts';

const CONNECT_LIMIT: Millis = 10_000;
const RETRY_DELAY: Millis = 20;
/** How many keep-alive queries are sent within one session timeout. */
const PINGS_PER_TIMEOUT = 6;
/**
 * Only the leader can answer these queries, so an answer proves that the session is valid. A server
 * that has lost its leader goes on answering other queries, even pings, for seconds.
 */
const LEADER_QUERIES: readonly ZookeeperQuery[0][] = ['create', 'delete', 'sync'];
/** After this part of the session timeout without an answer, another server is tried. */
const SILENCE_SHARE = 1 / 3;

/** The query was not sent, since there is no connection. */
export class UnsentError extends Error {}

/** The name of the operation, followed by its encoded fields. */
type ZookeeperQuery = Parameters<ZookeeperConnection['ask']>;

export class ZookeeperSession implements AsyncDisposable {
  readonly #context: LockContext;
  readonly #queryLimit: Millis;
  readonly #stop = new AbortController();
  /**
   * Selects the current server. It grows with each reconnect, and wraps around the list of servers.
   */
  #serverIndex = 0;
  #connection: ZookeeperConnection | undefined;
  #session: Session | undefined;
  /**
   * The latest transaction id that this client has seen. A server that has not got that far refuses
   * the connection.
   */
  #lastSeenTransaction = 0n;
  #alive = new AbortController();
  /** Aborts `#alive` at `until`, unless the session is confirmed again before. */
  #expiryTimer: NodeJS.Timeout | undefined;
  readonly #maintenance: Promise<void>;

  /** When we sent the latest query that the leader has answered. */
  confirmedAt: Nanos = 0;

  private constructor(context: LockContext, limit: Millis) {
    this.#context = context;
    this.#queryLimit = limit;
    this.#maintenance = this.#maintainConnection();
  }

  /**
   * Resolves when there is a session. Its timeout is `context.ttl`, and `limit` is the time limit
   * for each query.
   * @throws UsageError or TooLateError
   */
  static async begin(context: LockContext, limit: Millis): Promise<ZookeeperSession> {
    if (context.servers.nodes.length === 0) throw new UsageError('this lock needs a ZooKeeper');
    const session = new ZookeeperSession(context, limit);
    try {
      await pollUntil(CONNECT_LIMIT, 'a session with ZooKeeper', async () => session.#connection);
      return session;
    } catch (error) {
      await session[Symbol.asyncDispose]();
      throw error;
    }
  }

  /**
   * Until when the session is certainly valid. A server reports active sessions to the leader with
   * a delay, and may die before it does. So we subtract the time between two keep-alive queries.
   */
  get until(): Nanos {
    const { timeout = 0 } = this.#session ?? {};
    return this.confirmedAt + millisToNanos(timeout - timeout / PINGS_PER_TIMEOUT);
  }

  /** The session's id, in the form that ZooKeeper prints. */
  get id(): string {
    return `0x${this.#session?.id.toString(16)}`;
  }

  /** Aborts when the session may have expired. */
  get alive(): AbortSignal {
    return this.#alive.signal;
  }

  /** An answer of the current server, as the history of the run records it. */
  said(said: NodeAnswer['said'], detail?: string): NodeAnswer {
    return {
      node: this.#server.name,
      said,
      at: this.#context.clock.now(),
      ...(detail !== undefined && { detail }),
    };
  }

  get #server(): LockContext['servers']['nodes'][number] {
    const { nodes } = this.#context.servers;
    return nodes[this.#serverIndex % nodes.length] as (typeof nodes)[number];
  }

  /** Connects, and reconnects whenever the connection is lost or silent. */
  async #maintainConnection(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const connection = await this.#connect().catch(() => undefined);
      if (connection) await this.#keepAlive(connection);
      if (signal.aborted) return;
      this.#serverIndex += 1;
      await pause(RETRY_DELAY, signal).catch(() => {});
    }
  }

  async #connect(): Promise<ZookeeperConnection> {
    const { clock, ttl } = this.#context;
    // Do not resume a session that may have expired. The last seen transaction is forgotten too,
    // because a server that has lost its data refuses clients that have seen later ones.
    if (this.#alive.signal.aborted) this.#forgetSession();
    const sentAt = clock.now();
    const signal = abortedAfter(Math.min(ttl * SILENCE_SHARE, this.#queryLimit), this.#stop.signal);
    try {
      const sessionOptions = {
        session: this.#session,
        timeout: ttl,
        seen: this.#lastSeenTransaction,
      };
      const connection = await ZookeeperConnection.open(
        this.#server.address,
        sessionOptions,
        signal,
      );
      this.#session = connection.session;
      this.#connection = connection;
      this.#confirm(sentAt);
      return connection;
    } catch (error) {
      if (error instanceof SessionOverError) this.#alive.abort();
      throw error;
    }
  }

  /** Sends queries until the connection ends, or is silent. */
  async #keepAlive(connection: ZookeeperConnection): Promise<void> {
    const { timeout } = connection.session;
    const closed = AbortSignal.any([this.#stop.signal, connection.ended]);
    while (!closed.aborted) {
      await pause(timeout / PINGS_PER_TIMEOUT, closed).catch(() => {});
      if (!closed.aborted) {
        await this.#ask(connection, timeout * SILENCE_SHARE, ['sync', text('/')]).catch(() =>
          connection.end(),
        );
      }
    }
    this.#lastSeenTransaction = connection.seen;
    this.#connection = undefined;
  }

  async #ask(
    connection: ZookeeperConnection,
    limit: Millis,
    operation: ZookeeperQuery,
  ): Promise<ZookeeperMessage> {
    const sentAt = this.#context.clock.now();
    const answer = await within(limit, this.#server.name, connection.ask(...operation));
    if (LEADER_QUERIES.includes(operation[0])) this.#confirm(sentAt);
    return answer;
  }

  /**
   * Records that the session was valid at `sentAt`, and moves the time at which `alive` aborts. If
   * it has aborted already, later holders get a new signal.
   */
  #confirm(sentAt: Nanos): void {
    this.confirmedAt = Math.max(this.confirmedAt, sentAt);
    if (this.#alive.signal.aborted) this.#alive = new AbortController();
    clearTimeout(this.#expiryTimer);
    this.#expiryTimer = setTimeout(
      () => this.#alive.abort(),
      nanosToMillis(this.until - this.#context.clock.now()),
    );
  }

  #forgetSession(): void {
    this.#session = undefined;
    this.#lastSeenTransaction = 0n;
  }

  /**
   * Sends a query, after waiting for a connection if necessary.
   * @throws UnsentError or ZookeeperRefusal if it was not applied. After any other error it may
   *   have been.
   */
  async ask(...operation: ZookeeperQuery): Promise<ZookeeperMessage> {
    const currentConnection = async (): Promise<ZookeeperConnection | undefined> =>
      this.#connection;
    const connection = await pollUntil(
      this.#queryLimit,
      'a connection',
      currentConnection,
      this.#stop.signal,
    ).catch(() => {
      throw new UnsentError('no connection');
    });
    return this.#ask(connection, this.#queryLimit, operation);
  }

  /** Resolves when the znode is deleted, the connection ends, or after `limit`. */
  async waitUntilGone(path: string, limit: Millis): Promise<void> {
    await within(
      Math.max(1, limit),
      path,
      this.#connection?.waitUntilGone(path) ?? pause(RETRY_DELAY),
    ).catch(() => {});
  }

  /** Closes the session, which deletes its znodes, if a server is reachable. */
  async [Symbol.asyncDispose](): Promise<void> {
    const connection = this.#connection;
    if (connection) {
      await within(this.#queryLimit, 'the end of the session', connection.ask('close')).catch(
        () => {},
      );
    }
    this.#stop.abort();
    clearTimeout(this.#expiryTimer);
    connection?.end();
    await this.#maintenance;
  }
}
