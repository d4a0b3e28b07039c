/**
 * Sends a store's statements to PostgreSQL in few round trips. Statements that are issued together,
 * as under one `Promise.all`, travel in one message. So the code can treat each table by itself,
 * and twenty tables take as many round trips as one.
 */

import { hash } from 'node:crypto';
import type { Client, QueryResult } from 'pg';

/** A statement that takes longer to plan than to run. */
export interface Prepared {
  readonly name: string;
  readonly sql: string;
}

export const prepared = (sql: string): Prepared => ({
  name: `redlock_chaos_${hash('sha256', sql).slice(0, 32)}`,
  sql,
});

export class Session {
  /** For a statement with parameters. It would overtake the statements that are not yet sent. */
  readonly client: Client & { readonly processID?: number };
  readonly #preparedNames = new Set<string>();
  readonly #unsent: string[] = [];
  #nextResults: Promise<QueryResult[]> | undefined;

  constructor(client: Client) {
    this.client = client;
  }

  /** These statements are sent ahead of the next query, which fails if one of them does. */
  enqueue(...statements: readonly string[]): void {
    this.#unsent.push(...statements);
  }

  /** Runs a single statement. All statements of a message fail together. */
  async query<Row>(statement: string): Promise<Row[]> {
    const index = this.#unsent.push(statement) - 1;
    this.#nextResults ??= this.#send();
    return (await this.#nextResults)[index]?.rows ?? [];
  }

  /** Prepares the statement if need be, and runs it. `argument` is the SQL for its `$1`. */
  async execute<Row>({ name, sql }: Prepared, argument?: string): Promise<Row[]> {
    const literal = (text: string): string => this.client.escapeLiteral(text);
    const statement = argument ? `execute ${name} (${argument})` : `execute ${name}`;
    if (this.#preparedNames.has(name)) return this.query(statement);
    const block = `begin
      if not exists (select from pg_prepared_statements where name = '${name}')
      then execute ${literal(`prepare ${name} as ${sql}`)}; end if; end`;
    this.enqueue(`do ${literal(block)}`);
    const [rows, [backend]] = await Promise.all([
      this.query<Row>(statement),
      this.query<{ pid: number }>('select pg_backend_pid() as pid'),
    ]);
    // Behind a pooler such as PgBouncer, the next transaction may reach a process that lacks the
    // statement. A pooler shows in that it makes up the process id that it announces at the login.
    if (backend?.pid === this.client.processID) this.#preparedNames.add(name);
    return rows;
  }

  async #send(): Promise<QueryResult[]> {
    await new Promise((resolve) => process.nextTick(resolve));
    this.#nextResults = undefined;
    // The client gives a list of results only if there are several.
    return [await this.client.query(this.#unsent.splice(0).join(';\n'))].flat();
  }
}
