/**
 * Tracks the writes and sessions that clients have sent to ZooKeeper, so that each change of a
 * znode can be recorded with the query that caused it. A notification does not name that query.
 *
 * ZooKeeper numbers all writes in order with a zxid (transaction id). So if a znode was deleted
 * between the zxids 40 and 42, a `delete` of it whose reply has the zxid 41 did that, and one with
 * 43 did not.
 *
 * An ephemeral znode also disappears when its session expires, so the sessions are tracked too.
 */
import type { Millis } from '../../../model/time.ts';
import {
  Attribution,
  type Involvement,
  type ReportedChange,
  type SentQuery,
  type Suspect,
} from '../../links/proxy/attribution.ts';
import {
  isRefusalCode,
  type Operation,
  type ZookeeperQuery,
  type ZookeeperResult,
} from './queries.ts';
import { isSequential, withoutNumber } from './queue-order.ts';

export type WriteName = 'create' | 'delete' | 'setData';

export interface ZnodeChange extends ReportedChange {
  readonly name: WriteName;
  readonly path: string;
  /** The session that owns the znode, or 0 if it is not ephemeral. Undefined if that is unknown. */
  readonly owner: bigint | undefined;
  /**
   * The change's zxid is above `after` (an inherited field), and at most `upTo`. `upTo` is
   * undefined until the server has answered the watch's inquiry (see znode-changes.ts). It is also
   * undefined if the same write has hit the same path twice in that range, since a zxid then proves
   * nothing.
   */
  readonly upTo: bigint | undefined;
}

const WRITES = ['create', 'delete', 'setData', 'closeSession'];
const MAX_SESSIONS = 10_000;
/** The owner that ZooKeeper reports for a znode that is not ephemeral. */
const NO_OWNER = 0n;
const SUCCESS = 0;

export class ZookeeperSuspect implements Suspect<ZnodeChange> {
  readonly query: SentQuery;
  readonly #operations: readonly Operation[];
  readonly #session: () => bigint | undefined;
  /** The zxid in the reply. Undefined until a reply has reported success. */
  position: bigint | undefined;
  /** For each operation, the path that the reply says it has created. */
  created: ZookeeperResult['created'] = [];

  constructor({ operations }: ZookeeperQuery, query: SentQuery, session: () => bigint | undefined) {
    this.#operations = operations;
    this.query = query;
    this.#session = session;
  }

  /** The operation of this query that fits the change, if any. */
  #operationFor({ name, path }: ZnodeChange): Operation | undefined {
    return this.#operations.find((operation, index) => {
      const createdPath = this.created[index];
      if (operation.name !== name) return false;
      if (createdPath !== undefined) return createdPath === path;
      // The server appends a number to a sequential path: a query for `/orders/lock-` creates
      // `/orders/lock-0000000007`.
      return operation.isSequential
        ? isSequential(path) && withoutNumber(path) === operation.path
        : operation.path === path;
    });
  }

  /**
   * The owner that the znode has if this query has created it: its session, or 0 if not ephemeral.
   */
  ownerOf(change: ZnodeChange): bigint | undefined {
    return this.#operationFor(change)?.isEphemeral ? this.#session() : NO_OWNER;
  }

  involvement(change: ZnodeChange): Involvement {
    const { name, owner, upTo } = change;
    const mayBeOwner = (session: bigint | undefined): boolean =>
      owner === undefined || session === undefined || owner === session;
    const cameAfterChange =
      this.position !== undefined && upTo !== undefined && this.position > upTo;
    if (cameAfterChange) return 'did-not';
    // Closing a session names no path, but deletes all ephemeral znodes of that session.
    if (this.#operations[0]?.name === 'closeSession') {
      return name === 'delete' && mayBeOwner(this.#session()) ? 'may' : 'did-not';
    }
    if (!this.#operationFor(change)) return 'did-not';
    // This query would have given the znode another owner.
    if (name === 'create' && !mayBeOwner(this.ownerOf(change))) return 'did-not';
    // `Attribution` has dropped the queries with a zxid up to `after`. So a known zxid lies in the
    // change's range, which has only one such change.
    return this.position !== undefined && upTo !== undefined ? 'did' : 'may';
  }
}

export interface ClientSession {
  readonly id: bigint;
  readonly timeout: Millis;
}

export class ZookeeperWrites {
  readonly attribution = new Attribution<ZnodeChange, ZookeeperSuspect>();
  /** For each session, the earliest time at which it can expire. */
  readonly #lastsUntil = new Map<bigint, Millis>();
  /** The sessions that their clients have closed, and that therefore did not expire. */
  readonly #closedSessions = new Set<bigint>();

  /**
   * Whether the session `owner` may have expired by the time `at`. Only the leader of the servers
   * expires sessions. `lag` is how long another server may answer a client without the leader
   * hearing of it, so the expiry may come that much earlier than the replies suggest.
   */
  mayHaveExpired(owner: bigint | undefined, at: Millis, lag: Millis): boolean {
    if (owner === undefined) return true;
    return (
      owner !== NO_OWNER &&
      !this.#closedSessions.has(owner) &&
      at + lag >= (this.#lastsUntil.get(owner) ?? at)
    );
  }

  /**
   * Begins to track a query that a client has sent. `session` is a function, because the reply to
   * the handshake may not have come yet.
   * @returns the function that must be given the query's reply
   */
  follow(
    parsed: ZookeeperQuery,
    query: SentQuery,
    session: () => ClientSession | undefined,
  ): (zxid: bigint, result: ZookeeperResult) => void {
    const suspect = new ZookeeperSuspect(parsed, query, () => session()?.id);
    const mayWrite = parsed.operations.some(({ name }) => WRITES.includes(name));
    if (mayWrite) this.attribution.add(suspect);
    return (zxid, { code, created }) => {
      if (code === SUCCESS)
        this.#noteSessionActivity(session(), query, parsed.name === 'closeSession');
      if (!mayWrite) return;
      if (code === SUCCESS) {
        suspect.position = zxid;
        suspect.created = created;
      }
      // A refused query has changed nothing, and is no suspect any more. Any other reply may settle
      // a change that still waits for its author.
      if (isRefusalCode(code)) this.attribution.clear(suspect);
      else this.attribution.review();
    };
  }

  /**
   * A successful query renews its session. The timeout cannot have restarted before the proxy
   * passed the query on.
   */
  #noteSessionActivity(
    session: ClientSession | undefined,
    { passedAt }: SentQuery,
    closesSession: boolean,
  ): void {
    if (!session || passedAt === undefined) return;
    this.#lastsUntil.set(session.id, passedAt + session.timeout);
    if (closesSession) this.#closedSessions.add(session.id);
    const [oldest = session.id] = this.#lastsUntil.keys();
    if (this.#lastsUntil.size <= MAX_SESSIONS) return;
    this.#lastsUntil.delete(oldest);
    this.#closedSessions.delete(oldest);
  }
}
