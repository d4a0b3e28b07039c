/**
 * The test's own connection to PostgreSQL, with which it inspects the server or checks a network
 * fault. It adds a deadline to each query, since faults make servers hang, and numbers its
 * connections, so that a caller can tell whether a fault has closed one.
 */

import { namedWithin, succeeds, within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import type { Connection } from '../../server.ts';
import { PROBE_TIMEOUT, untilAnswered } from '../../until-answered.ts';
import { PostgresClient, type Row } from './client.ts';

const CALL_LIMIT: Millis = 2_000;

const QUOTED_LENGTH = 60;

/**
 * Shortens a query for an error message. A long message is cut off when it is shown, and would lose
 * PostgreSQL's own error, which comes last.
 */
const beginningOf = (sql: string): string =>
  sql.length > QUOTED_LENGTH ? `${sql.slice(0, QUOTED_LENGTH).replace(/\s+/g, ' ')}…` : sql;

export class PostgresConnection implements Connection {
  readonly #name: string;
  readonly #client: PostgresClient;
  /** The names of the sessions seen so far. */
  readonly #sessions: string[] = [];

  constructor(name: string, endpoint: Endpoint) {
    this.#name = name;
    this.#client = new PostgresClient(endpoint);
  }

  get connection(): number | undefined {
    const { session } = this.#client;
    if (session === undefined) return undefined;
    if (this.#sessions.at(-1) !== session) this.#sessions.push(session);
    return this.#sessions.length;
  }

  /** @throws InfrastructureError that names the server and the query, after 2 s at the latest */
  async call(text: string, ...values: readonly unknown[]): Promise<readonly Row[]> {
    return namedWithin(
      CALL_LIMIT,
      `${this.#name} ${beginningOf(text)}`,
      this.#client.query(text, values),
    );
  }

  /** Runs a query, and returns the first column of its first row. */
  async value(text: string, ...values: readonly unknown[]): Promise<unknown> {
    return Object.values((await this.call(text, ...values))[0] ?? {})[0];
  }

  async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    return succeeds(
      within(limit, `${this.#name} select 1`, this.#client.query('select 1'), signal),
    );
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered(this.#name, this, limit, signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client[Symbol.asyncDispose]();
  }
}
