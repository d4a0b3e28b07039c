/** The test's own connections to a MySQL that can fail over. Each statement has a deadline. */

import type { Connection as Client } from 'mysql2/promise';
import { succeeds, within } from '../../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../../model/errors.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Endpoint } from '../../../../model/topology.ts';
import { answeredWithin } from '../../../answered-within.ts';
import type { ArrivalTest, Probe } from '../../../server.ts';
import { PROBE_TIMEOUT, untilAnswered } from '../../../until-answered.ts';
import { logIn } from '../session.ts';

/** A change of roles waits for running statements, and for the threads of replication to end. */
const STATEMENT_LIMIT: Millis = 20_000;

/** It changes nothing, but goes into the binary log, and a read-only server refuses it. */
export const EMPTY_WRITE = 'drop database if exists redlock_chaos_marker';

export type Row = Readonly<Record<string, unknown>>;

/** The server's number for an error of `call`. Undefined if the server has not answered. */
export const errorNumberOf = (error: unknown): number | undefined => {
  const { errno, sqlState } = ((error as Error).cause ?? {}) as Row;
  return sqlState === undefined ? undefined : Number(errno);
};

export class MysqlConnection implements AsyncDisposable {
  protected readonly name: string;
  readonly #endpoint: Endpoint;
  #client: Promise<Client> | undefined;
  #count = 0;

  constructor(name: string, endpoint: Endpoint) {
    this.name = name;
    this.#endpoint = endpoint;
  }

  /** A number that changes with each reconnection. Undefined while there is no connection. */
  get connection(): number | undefined {
    return this.#client && this.#count;
  }

  #connected(): Promise<Client> {
    if (this.#client) return this.#client;
    this.#count += 1;
    const opening = logIn(this.#endpoint).then((client) =>
      client.on('error', () => this.#drop(opening)),
    );
    opening.catch(() => this.#drop(opening));
    this.#client = opening;
    return opening;
  }

  #drop(client: Promise<Client> | undefined): void {
    if (client === this.#client) this.#client = undefined;
    client?.then((open) => open.destroy()).catch(() => {});
  }

  /** @throws InfrastructureError, which does not quote the statement, since that may have a password */
  async call(sql: string, limit = STATEMENT_LIMIT): Promise<Row[]> {
    const client = this.#connected();
    const answer = client.then((open) => open.query({ sql, rowsAsArray: false }));
    try {
      const [rows] = await within(limit, 'its answer', answer);
      return Array.isArray(rows) ? (rows as Row[]) : [];
    } catch (cause) {
      const error = new InfrastructureError(`${this.name}: ${messageOf(cause)}`, { cause });
      if (errorNumberOf(error) === undefined) this.#drop(client);
      throw error;
    }
  }

  /** The first column of the first row. */
  async value(sql: string, limit?: Millis): Promise<unknown> {
    return Object.values((await this.call(sql, limit))[0] ?? {})[0];
  }

  /** A later statement opens a new connection. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#drop(this.#client);
  }
}

export class MysqlProbe extends MysqlConnection implements Probe {
  answers(limit: Millis = PROBE_TIMEOUT): Promise<boolean> {
    return succeeds(this.call('select 1', limit));
  }

  answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    return untilAnswered(this.name, this, limit, signal);
  }

  async prepareArrival(): Promise<ArrivalTest> {
    return async (limit) => ({ answered: await answeredWithin(limit, this.call('select 1')) });
  }

  async write(): Promise<void> {
    await this.call(EMPTY_WRITE).catch((error: unknown) => {
      const number = errorNumberOf(error);
      throw number === undefined ? error : new Error(`error ${number}`, { cause: error });
    });
  }
}
