/**
 * The interface for injecting a fault at one exact query. A trap describes that query, such as "the
 * second lock query of c1". When that query comes, the trap springs: the proxy holds back the query
 * or its reply. The test then closes the connection, answers with an error, or lifts the trap to
 * let the traffic go on.
 */

import type { Topic } from './topic.ts';
import type { Address } from './topology.ts';

export interface TrapSpec {
  readonly contender: string;
  /** Only queries to these servers count. Default: all that store keys. */
  readonly nodes?: readonly string[];
  /** Only queries about these things count, such as the `lock` or a `heartbeat`. */
  readonly topics: readonly Topic[];
  /** Only queries of this shape count. */
  readonly shape?: string;
  /** Queries on these key families (see `keyFamilyOf`) do not count. */
  readonly notOn?: readonly string[];
  /** It springs at the `count`-th such query from now on. */
  readonly count: number;
  /**
   * If set, the `count`-th query passes. The trap springs at the next query of its session that
   * has this shape, such as `COMMIT`.
   */
  readonly followedBy?: string;
  /**
   * - `request`: the query is held back, and the trap springs at once.
   * - `reply`: the query goes on, and its reply is held back. The trap springs when the reply has
   *   come, or after a moment without one. On PostgreSQL and MySQL, a reply counts as come only
   *   once its statement's commit is done.
   * - `commit`: for an SQL statement outside a transaction. The statement runs, but its implicit
   *   commit and its reply wait until the trap is lifted. The trap springs when the statement has
   *   run, or after a moment if it blocks. Where the commit cannot be held, such as inside a
   *   transaction or on Redis, this acts like `request`. `TrappedQuery.hasRun` tells which.
   */
  readonly holds: 'request' | 'reply' | 'commit';
  /**
   * What else the trap holds back once it has sprung.
   * - `connection`: it holds back only what follows on the query's connection, in the same
   *   direction.
   * - `contender`: it holds back all further traffic between the contender and `nodes`, in both
   *   directions and on new connections too.
   * - `machine`: like `contender`, but for all servers. `Trap.close` then leaves the connection of
   *   the caught query open.
   */
  readonly scope: 'connection' | 'contender' | 'machine';
}

/**
 * A query's first key, with `*` in place of its numbers and ids: `worker:17:alive` gives
 * `worker:*:alive`. A part of eight or more characters with a digit counts as an id. Empty if the
 * query has no key.
 *
 * It is coarser than `patternOfKey`, which names keys for the user. It must stay as it is, since it
 * goes into the ids of bugs, and stored runs aim their traps with it.
 */
export const keyFamilyOf = ({ keys }: { readonly keys?: readonly string[] | undefined }): string =>
  (keys?.[0] ?? '').replaceAll(/[^:]+/g, (part) =>
    part.length >= 8 && /\d/.test(part) ? '*' : part.replaceAll(/\d+/g, '*'),
  );

/** The query that has sprung a trap, with the `id` and `text` that the run's history has for it. */
export interface TrappedQuery {
  readonly id: number;
  readonly node: string;
  readonly text: string;
  readonly keys: readonly string[];
  /**
   * The errors that the real server could give to this query here. Only PostgreSQL has any, and
   * Redis outside a transaction.
   */
  readonly errors: readonly ServerError[];
  /**
   * Only for a trap that holds a `commit`: the statement has gone to the server, and its commit
   * waits. If this is absent, the trap holds the query itself.
   */
  readonly hasRun?: true;
  /** The comments in its SQL. They may have values, and are never recorded. */
  readonly comments?: readonly string[];
}

/**
 * The errors that a trap can give in place of Redis, each only where Redis could. `READONLY` needs
 * a query that is known to write, `OOM` one whose first write takes memory, and `NOSCRIPT` an
 * EVALSHA.
 */
const REDIS_ERRORS = ['NOSCRIPT', 'READONLY', 'LOADING', 'OOM'] as const;

export const POSTGRES_ERRORS = [
  'terminated-backend',
  'statement-timeout',
  'serialization-failure',
  'read-only',
  'deadlock',
  'lock-timeout',
] as const;
export type PostgresError = (typeof POSTGRES_ERRORS)[number];
export type RedisError = (typeof REDIS_ERRORS)[number];

export const SERVER_ERRORS = [...REDIS_ERRORS, ...POSTGRES_ERRORS] as const;
export type ServerError = (typeof SERVER_ERRORS)[number];

export interface Trap {
  /** Resolves with undefined if the trap is lifted first. */
  readonly sprung: Promise<TrappedQuery | undefined>;
  /**
   * Closes the connections in its scope, and drops what it holds. With the scope `contender`, new
   * connections are closed too until it is lifted.
   */
  close(): Promise<void>;
  /**
   * Answers the held query with this error in the server's place, and lifts the trap. The query
   * never arrives. Only `NOSCRIPT` is not imitated: the server is made to forget its scripts, and
   * the query goes on.
   */
  fail(error: ServerError): Promise<void>;
  /**
   * Like `fail`, but with this message, in an error that no client treats as temporary. A query
   * that cannot fail, such as one inside MULTI, goes on instead.
   * @param message at most 128 characters, without quotes or line breaks
   */
  reject(message: string): Promise<void>;
  /**
   * Passes on what it holds, in order, and ends the trap. It may be called at any time, and more
   * than once.
   */
  lift(): Promise<void>;
}

/**
 * What the proxy does with the connections to a server.
 * - `closed`: it closes them, and refuses new ones.
 * - `silent`: it ends them for the server, and leaves the clients waiting. New ones work.
 * - `vanished`: it silences them, and drops every packet on them and on new ones.
 * - `open`: it accepts connections again, and closes the silent ones.
 */
export type ConnectionState = 'closed' | 'silent' | 'vanished' | 'open';

export interface ConnectionChange {
  /** How many connections were closed or silenced. */
  readonly count: number;
  /** The contenders' addresses for these servers. Empty if they are not behind the proxy. */
  readonly addresses: readonly Address[];
}

/** An instance that looks for jobs without a blocking read. */
export interface Poller {
  readonly instance: string;
  /**
   * The shapes of its polls. A connection goes silent when it sends one, so that the instance can
   * still enqueue on another. If none is known, all its open connections go silent.
   */
  readonly polls: readonly string[];
}

export interface ProxyControl {
  switchConnections(nodes: readonly string[], state: ConnectionState): Promise<ConnectionChange>;
  /**
   * Silences only the connections on which a worker fetches jobs: those whose last or next query
   * is a blocking read, and those of the `pollers`. The state `open` closes them.
   * @returns how many it has silenced at once
   */
  silenceJobFetches(nodes: readonly string[], pollers: readonly Poller[]): Promise<number>;
  /** Resolves when the trap is set. */
  setTrap(spec: TrapSpec): Promise<Trap>;
}
