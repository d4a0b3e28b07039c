/**
 * A thin wrapper around the `pg` client, for the built-in locks and for the test's own queries. It
 * has one connection at a time. It connects for the first query, and again after a fault has ended
 * the connection. Each connection has a random name, by which callers can tell whether they are
 * still in the session that took a lock.
 */
import { randomBytes } from 'node:crypto';
import pLimit, { type LimitFunction } from 'p-limit';
import type { Client, ClientConfig, QueryResult } from 'pg';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';

/**
 * How long connecting may take. It is long enough for a handshake on a busy machine, and short
 * enough that the test does not take the wait for a stuck lock.
 */
const HANDSHAKE_LIMIT: Millis = 2_000;

export type Row = Readonly<Record<string, unknown>>;

/** Creates a `pg` client that is not connected yet. `name` becomes its `application_name`. */
export const newClient = async (
  { host, port, username = 'postgres', password = '' }: Endpoint,
  name: string,
  overrides: ClientConfig = {},
): Promise<Client> => {
  // The package is loaded only when a run needs it.
  const { default: pg } = await import('pg');
  const client = new pg.Client({
    host,
    port,
    user: username,
    password,
    database: 'postgres',
    ssl: false,
    application_name: name,
    connectionTimeoutMillis: HANDSHAKE_LIMIT,
    ...overrides,
  });
  client.on('error', () => {}); // every query reports its own failure
  return client;
};

/** A session ends with its connection, and so do its locks. */
interface PostgresSession {
  /** Its `application_name` on the server. */
  readonly name: string;
  readonly client: Client;
  /** `pg` accepts only one query at a time. */
  readonly oneAtATime: LimitFunction;
}

export class PostgresClient implements AsyncDisposable {
  readonly #endpoint: Endpoint;
  #session: Promise<PostgresSession> | undefined;
  #connected: PostgresSession | undefined;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
  }

  /** The name of the current session; undefined without one. */
  get session(): string | undefined {
    return this.#connected?.name;
  }

  /** The current session, or one that is being created. */
  #currentSession(): Promise<PostgresSession> {
    if (this.#session) return this.#session;
    const session = this.#connect();
    this.#session = session;
    const isCurrent = (): boolean => this.#session === session;
    session.then(
      (connected) => {
        if (isCurrent()) this.#connected = connected;
      },
      () => {
        if (isCurrent()) this.#session = undefined;
      },
    );
    return session;
  }

  async #connect(): Promise<PostgresSession> {
    const name = randomBytes(16).toString('hex');
    const client = await newClient(this.#endpoint, name);
    const session: PostgresSession = { name, client, oneAtATime: pLimit(1) };
    client.once('end', () => {
      if (this.#connected === session) this.drop();
    });
    await client.connect();
    return session;
  }

  /**
   * Runs a query without a deadline. A text with several statements accepts no values, and returns
   * the rows of the last.
   * @throws if the server refuses, or the connection fails
   */
  async query(text: string, values: readonly unknown[] = []): Promise<readonly Row[]> {
    const session = await this.#currentSession();
    const answer: Promise<QueryResult<Row> | readonly QueryResult<Row>[]> = session.oneAtATime(() =>
      session.client.query<Row>(text, [...values]),
    );
    return [await answer].flat().at(-1)?.rows ?? [];
  }

  /**
   * Closes the connection, even while it is being opened. Pending queries fail, and the next query
   * opens another.
   */
  drop(): void {
    const dropped = this.#session;
    this.#session = undefined;
    this.#connected = undefined;
    dropped?.then(({ client }) => client.end()).catch(() => {});
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.drop();
  }
}
