/**
 * The traps of one run. A trap waits for a matching query of one contender, and holds back that
 * query, its reply or its commit. For example: "hold the reply to c1's second `SET NX`".
 *
 * A trap that holds the query springs as soon as it has caught it. One that holds the reply or the
 * commit first waits until the server has run the query. Once it has sprung, the fault ends it with
 * `lift` (forward everything) or `fail` (reply with an error), and may `close` its connections
 * first.
 *
 * A trap's `scope` says what else waits once it has caught its query:
 * - `connection`: only what follows on that connection, in the same direction.
 * - `contender`: all traffic between the contender and the trap's servers (`nodes`).
 * - `machine`: all traffic of the contender, to any server.
 */
import { sessionOf } from '../../../model/conversation.ts';
import type { Millis } from '../../../model/time.ts';
import {
  keyFamilyOf,
  type ServerError,
  type TrappedQuery,
  type TrapSpec,
} from '../../../model/trap.ts';
import type { HeldCommit } from './held-commit.ts';
import type { Chunk } from './lane.ts';
import type { Query, Reply } from './protocol.ts';
import type { ConnectionTraps, ProxiedConnection } from './proxied-connection.ts';
import { bounded, boundedKeys } from './proxy-log.ts';

/**
 * A trap that holds a reply or a commit springs after this time even without a reply, because a
 * query may block in the server, or get no reply at all.
 */
const REPLY_LIMIT: Millis = 300;
/**
 * Replaces REPLY_LIMIT for an SQL COMMIT. A slow one is usually waiting for the disk, and a fault
 * at its reply is meant to strike only once the transaction is durable.
 */
const COMMIT_LIMIT: Millis = 2_000;

interface CaughtQuery {
  readonly connection: ProxiedConnection;
  readonly chunk: Chunk<Query>;
  readonly query: TrappedQuery;
  /**
   * The chunks that may still go to the server: those before the query, and the query itself unless
   * the trap holds it.
   */
  readonly passing: Set<Chunk<unknown>>;
  /** Set if the query runs, and the trap holds its commit. */
  readonly commit: HeldCommit | undefined;
}

interface ActiveTrap {
  readonly spec: TrapSpec;
  readonly onSprung: (query: TrappedQuery) => void;
  matchCount: number;
  /**
   * A trap with `spec.followedBy`, such as `COMMIT`, lets its matching query pass, and catches the
   * next query of that shape in the same session. This field is set at the match.
   */
  matchedSession?: number | string;
  caught?: CaughtQuery;
  /** The reply that the trap holds back. */
  reply?: Chunk<Reply>;
  /** Runs while the trap waits for the server. */
  timer?: NodeJS.Timeout | undefined;
  /** The fault has closed the connections in the trap's scope. */
  isClosed?: true;
}

/** Whether the trap applies to connections from this contender to this server. */
const covers = (
  { contender, nodes }: TrapSpec,
  { by, node }: Pick<ProxiedConnection['name'], 'by' | 'node'>,
): boolean => by === contender && (nodes?.includes(node) ?? true);

/**
 * Counts a query if it matches the trap's shape.
 * @returns whether it is the query that the trap waits for
 */
const countAndMatch = (trap: ActiveTrap, connection: ProxiedConnection, query: Query): boolean => {
  const { spec, matchedSession } = trap;
  const session = sessionOf({ ...connection.name, ...query });
  // The spec has its shapes and keys from the history, where long texts are cut, so these are cut
  // too.
  const shape = bounded(query.shape);
  if (matchedSession !== undefined) return matchedSession === session && shape === spec.followedBy;
  // `notOn` excludes families of keys, in which `worker:*:alive` stands for `worker:17:alive`.
  if (spec.notOn?.includes(keyFamilyOf({ keys: boundedKeys(query.keys) }))) return false;
  if (spec.shape !== undefined && spec.shape !== shape) return false;
  trap.matchCount += 1;
  if (trap.matchCount < spec.count) return false;
  if (spec.followedBy === undefined) return true;
  trap.matchedSession = session;
  return false;
};

export class Traps implements ConnectionTraps {
  readonly #traps = new Map<number, ActiveTrap>();
  readonly #connections: ReadonlySet<ProxiedConnection>;

  constructor(connections: ReadonlySet<ProxiedConnection>) {
    this.#connections = connections;
  }

  set(id: number, spec: TrapSpec, onSprung: ActiveTrap['onSprung']): void {
    this.#traps.set(id, { spec, onSprung, matchCount: 0 });
  }

  onQuery(connection: ProxiedConnection, chunk: Chunk<Query>, query: Query): void {
    for (const trap of this.#traps.values()) {
      const { spec } = trap;
      // A trap catches only one query.
      if (trap.caught || !covers(spec, connection.name) || !spec.topics.includes(query.topic)) {
        continue;
      }
      if (countAndMatch(trap, connection, query)) this.#catch(trap, connection, chunk, query);
    }
  }

  #catch(trap: ActiveTrap, connection: ProxiedConnection, chunk: Chunk<Query>, query: Query): void {
    const commit = trap.spec.holds === 'commit' ? connection.holdCommit(chunk) : undefined;
    // If the commit cannot be held, as inside a transaction, the query itself is held instead.
    const reachesServer = trap.spec.holds === 'reply' || commit !== undefined;
    const comments = connection.commentsOf(query);
    const trapped: TrappedQuery = {
      id: query.id,
      node: connection.name.node,
      text: bounded(query.text),
      keys: boundedKeys(query.keys),
      // An error can replace only a query that has not reached the server.
      errors: reachesServer ? [] : connection.errorsFor(query),
      ...(commit && { hasRun: true }),
      ...(comments && { comments }),
    };
    const passing = new Set(
      connection.waitingQueries.filter((waiting) => reachesServer || waiting !== chunk),
    );
    trap.caught = { connection, chunk, query: trapped, passing, commit };
    const limit = query.shape === 'COMMIT' ? COMMIT_LIMIT : REPLY_LIMIT;
    if (reachesServer) trap.timer = setTimeout(() => this.#spring(trap), limit);
    else this.#spring(trap);
  }

  /** A trap that holds a reply lets the server have the rest of the query, up to its commit. */
  onContinuation(connection: ProxiedConnection, chunk: Chunk<Query>): void {
    for (const { spec, caught } of this.#traps.values()) {
      if (spec.holds !== 'reply' || caught?.connection !== connection) continue;
      if (connection.awaitsCommit(caught.chunk.message)) caught.passing.add(chunk);
    }
  }

  onReply(_: ProxiedConnection, chunk: Chunk<Reply>, reply: Reply): void {
    for (const trap of this.#traps.values()) {
      const awaitsReply = trap.spec.holds === 'reply' && !trap.reply;
      if (!awaitsReply || !trap.caught || trap.caught.query.id !== reply.request) continue;
      trap.reply = chunk;
    }
  }

  onProgress(connection: ProxiedConnection): void {
    for (const trap of this.#traps.values()) {
      const { caught, reply, timer } = trap;
      // Without a timer, the trap has sprung already.
      if (!timer || caught?.connection !== connection) continue;
      const isAnswered = reply !== undefined && !connection.awaitsCommit(caught.chunk.message);
      if (isAnswered || caught.commit?.hasRun) this.#spring(trap);
    }
  }

  #spring(trap: ActiveTrap): void {
    clearTimeout(trap.timer);
    trap.timer = undefined;
    if (trap.caught) trap.onSprung(trap.caught.query);
  }

  holds(connection: ProxiedConnection, chunk: Chunk<unknown>): boolean {
    for (const { spec, caught, reply } of this.#traps.values()) {
      if (!caught || caught.passing.has(chunk)) continue;
      if (spec.scope === 'machine' && connection.name.by === spec.contender) return true;
      // For a single connection it is enough to hold one chunk, since all later ones queue behind
      // it. If the trap holds the reply, `passing` has let the query through above.
      const isInScope =
        spec.scope === 'contender'
          ? covers(spec, connection.name)
          : chunk === caught.chunk || chunk === reply;
      if (isInScope) return true;
    }
    return false;
  }

  /** Whether a trap closes the new connections of this contender to this node. */
  closes(name: Pick<ProxiedConnection['name'], 'by' | 'node'>): boolean {
    return [...this.#traps.values()].some(
      ({ spec, isClosed }) => isClosed && spec.scope === 'contender' && covers(spec, name),
    );
  }

  /**
   * Closes the connections in the trap's scope, except that `machine` spares the one with the
   * caught query. The trap stays until it is lifted.
   */
  close(id: number): void {
    const trap = this.#traps.get(id);
    if (!trap) return;
    trap.isClosed = true;
    const { spec, caught } = trap;
    const isInScope = (connection: ProxiedConnection): boolean =>
      spec.scope === 'machine'
        ? connection.name.by === spec.contender && connection !== caught?.connection
        : covers(spec, connection.name);
    if (spec.scope === 'connection') {
      caught?.connection.close();
    } else {
      for (const connection of this.#connections) {
        if (isInScope(connection)) connection.close();
      }
    }
  }

  /**
   * Answers the held query with an error, and lifts the trap so that the error is delivered.
   * @throws if the trap holds no query that can get this error
   */
  fail(id: number, error: ServerError): void {
    const caught = this.#traps.get(id)?.caught;
    if (!caught?.query.errors.includes(error)) {
      throw new Error(`the trap holds no request that can get the error ${error}`);
    }
    caught.connection.fail(caught.chunk, error);
    this.lift(id);
  }

  /**
   * Answers the held query with an error that has this message, and lifts the trap. A trap that
   * holds a reply or a commit is only lifted.
   */
  reject(id: number, message: string): void {
    const { spec, caught } = this.#traps.get(id) ?? {};
    if (spec?.holds === 'request') caught?.connection.reject(caught.chunk, message);
    this.lift(id);
  }

  lift(id: number): void {
    const trap = this.#traps.get(id);
    clearTimeout(trap?.timer);
    this.#traps.delete(id);
    if (trap?.caught?.commit) trap.caught.connection.releaseCommit();
    trap?.caught?.connection.pass();
    for (const connection of this.#connections) connection.pass();
  }

  liftAll(): void {
    for (const id of this.#traps.keys()) this.lift(id);
  }
}
