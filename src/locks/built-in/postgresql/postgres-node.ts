/**
 * The connection that the built-in PostgreSQL locks share. It finds the primary among the servers,
 * reconnects when needed, and gives each query a time limit. A failed query does not throw. Its
 * reply says whether it was never sent or may have been applied, which a lock must know.
 */

import { until, within } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf, UsageError } from '../../../model/errors.ts';
import type {
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../model/lock.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import type { Millis } from '../../../model/time.ts';
import { PostgresClient, type Row } from '../../../servers/kinds/postgresql/client.ts';
import { timeOption } from '../options.ts';

const CONNECT_LIMIT: Millis = 10_000;

export const POSTGRES_TOPOLOGIES: LockDefinition['topologies'] = [
  'postgresql-single',
  'postgresql',
  'postgresql-pooled',
];
export const POSTGRES_OPTIONS = {
  timeout: timeOption('timeout', 1_000, 'milliseconds to wait for an answer'),
};

/** The rows, or the reason why there is no answer. */
export type QueryReply =
  | { readonly rows: readonly Row[]; readonly answer?: never }
  | {
      readonly rows?: never;
      readonly answer: NodeAnswer & { readonly said: 'unsent' | 'timeout' | 'error' };
    };

interface DatabaseServer {
  readonly name: string;
  readonly client: PostgresClient;
}

export class PostgresNode implements AsyncDisposable {
  readonly #context: LockContext;
  readonly #servers: readonly [DatabaseServer, ...DatabaseServer[]];
  /** The server in use, until its connection ends. */
  #current: DatabaseServer;

  private constructor(
    context: LockContext,
    servers: readonly [DatabaseServer, ...DatabaseServer[]],
  ) {
    this.#context = context;
    this.#servers = servers;
    this.#current = servers[0];
  }

  /**
   * Resolves when there is a connection.
   * @throws UsageError or TooLateError
   */
  static async connect(context: LockContext): Promise<PostgresNode> {
    const [first, ...others] = context.servers.nodes.map(
      ({ name, address }): DatabaseServer => ({ name, client: new PostgresClient(address) }),
    );
    if (!first) throw new UsageError('this lock needs a PostgreSQL');
    const node = new PostgresNode(context, [first, ...others]);
    const connected = (): Promise<true | undefined> =>
      node.#ensureConnected().then(
        () => true,
        () => undefined,
      );
    await until(
      CONNECT_LIMIT,
      `connecting to ${node.#servers.map(({ name }) => name).join(' or ')}`,
      connected,
    );
    return node;
  }

  get #timeout(): Millis {
    return POSTGRES_OPTIONS.timeout.read(this.#context.options);
  }

  /**
   * Connects to the first server that is not a standby, unless there is a connection already.
   * @throws the error of the last server
   */
  async #ensureConnected(): Promise<void> {
    if (this.#current.client.session !== undefined) return;
    let failure: unknown;
    for (const server of this.#servers) {
      try {
        const [row] = await within(
          this.#timeout,
          server.name,
          server.client.query('select pg_is_in_recovery() as copies'),
        );
        const isPrimary = row?.['copies'] === false;
        if (isPrimary) {
          this.#current = server;
          return;
        }
        failure = new Error(`${server.name} is a standby`);
      } catch (error) {
        failure = error;
      }
      server.client.drop();
    }
    throw failure;
  }

  /**
   * Identifies the current session, so that a lock can notice a reconnect. Undefined without a
   * connection.
   */
  get session(): string | undefined {
    return this.#current.client.session;
  }

  /** Closes the connection. The server then ends the session, and releases its locks. */
  endSession(): void {
    this.#current.client.drop();
  }

  /** An answer of the current server, as the history records it. */
  said(said: NodeAnswer['said']): NodeAnswer {
    return { node: this.#current.name, said, at: this.#context.clock.now() };
  }

  /** Sends a query, after connecting if necessary. */
  async ask(text: string, ...values: readonly unknown[]): Promise<QueryReply> {
    const failed = (said: 'unsent' | 'timeout' | 'error', error: unknown): QueryReply => ({
      answer: {
        node: this.#current.name,
        said,
        at: this.#context.clock.now(),
        detail: messageOf(error),
      },
    });
    try {
      await this.#ensureConnected();
    } catch (error) {
      return failed('unsent', error);
    }
    try {
      return {
        rows: await within(
          this.#timeout,
          this.#current.name,
          this.#current.client.query(text, values),
        ),
      };
    } catch (error) {
      // `within` rejects with an InfrastructureError when the time is up.
      return failed(error instanceof InfrastructureError ? 'timeout' : 'error', error);
    }
  }

  /**
   * Like `ask`, but ends the session after a timeout, since later queries on its connection would
   * wait for this one.
   */
  async askOrEndSession(text: string, ...values: readonly unknown[]): Promise<QueryReply> {
    const reply = await this.ask(text, ...values);
    if (reply.answer?.said === 'timeout') this.endSession();
    return reply;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#servers.map(({ client }) => client[Symbol.asyncDispose]()));
  }
}

/** The outcome of a query without an answer: unknown, unless it was never sent. */
export const unansweredOutcome = ({
  answer,
}: Extract<QueryReply, { readonly answer: NodeAnswer }>): Refused | Unanswered => {
  const reason = answer.detail ?? answer.said;
  return { outcome: answer.said === 'unsent' ? 'refused' : 'unknown', reason, answers: [answer] };
};

/**
 * The outcome of a release or an extension, whose query returns a row if the lock was still held.
 */
export const outcomeOfChange = (node: PostgresNode, reply: QueryReply): ReleaseOrExtension => {
  if (reply.rows === undefined) return unansweredOutcome(reply);
  if (reply.rows.length > 0) return { outcome: 'done', answers: [node.said('1')] };
  return { outcome: 'refused', reason: 'no longer held', answers: [node.said('0')] };
};
