/**
 * Tracks the writes and sessions that clients have sent to ZooKeeper, so that each change of a
 * znode can be recorded with the request that caused it. A notification does not name that request.
 *
 * Each write becomes a suspect, which says whether it did, may have, or did not make a given
 * change, and `Attribution` decides among them. A suspect's `position` is the zxid (transaction id)
 * in its reply. The sessions tell whether a removal may have been an expiry instead.
 */
import type { Millis } from '../../../model/time.ts';
import {
  Attribution,
  type Involvement,
  type ReportedChange,
  type SentRequest,
  type Suspect,
} from '../../links/tap/attribution.ts';
import { isSequential, withoutNumber } from './queue-order.ts';
import {
  isRefusalCode,
  type Operation,
  type ZookeeperRequest,
  type ZookeeperResult,
} from './requests.ts';

export type WriteName = 'create' | 'delete' | 'setData';

export interface ZnodeChange extends ReportedChange {
  readonly name: WriteName;
  readonly path: string;
  /** The session that owns the znode, or 0 if it is not ephemeral. Undefined if that is unknown. */
  readonly owner: bigint | undefined;
  /**
   * A zxid that is not below the change's. It is set only if no other change of this name and path
   * lies between `after` and it.
   */
  readonly upTo: bigint | undefined;
}

const WRITES = ['create', 'delete', 'setData', 'closeSession'];
const MAX_SESSIONS = 10_000;

export class ZookeeperSuspect implements Suspect<ZnodeChange> {
  readonly request: SentRequest;
  readonly #operations: readonly Operation[];
  readonly #session: () => bigint | undefined;
  position: bigint | undefined;
  created: ZookeeperResult['created'] = [];

  constructor(
    { operations }: ZookeeperRequest,
    request: SentRequest,
    session: () => bigint | undefined,
  ) {
    this.#operations = operations;
    this.request = request;
    this.#session = session;
  }

  /** The operation of this request that fits the change, if any. */
  #operationFor({ name, path }: ZnodeChange): Operation | undefined {
    return this.#operations.find((operation, index) => {
      const named = this.created[index];
      if (operation.name !== name) return false;
      if (named !== undefined) return named === path;
      return operation.isSequential
        ? isSequential(path) && withoutNumber(path) === operation.path
        : operation.path === path;
    });
  }

  /**
   * The owner that the znode has if this request has created it: its session, or 0 if not
   * ephemeral.
   */
  ownerOf(change: ZnodeChange): bigint | undefined {
    return this.#operationFor(change)?.isEphemeral ? this.#session() : 0n;
  }

  involvement(change: ZnodeChange): Involvement {
    const { name, owner, upTo } = change;
    const isOwner = (session: bigint | undefined): boolean =>
      owner === undefined || session === undefined || owner === session;
    if (this.position !== undefined && upTo !== undefined && this.position > upTo) return 'did-not';
    if (this.#operations[0]?.name === 'closeSession') {
      return name === 'delete' && isOwner(this.#session()) ? 'may' : 'did-not';
    }
    if (!this.#operationFor(change) || (name === 'create' && !isOwner(this.ownerOf(change)))) {
      return 'did-not';
    }
    return this.position !== undefined && upTo !== undefined ? 'did' : 'may';
  }
}

export interface ClientSession {
  readonly id: bigint;
  readonly timeout: Millis;
}

export class ZookeeperWrites {
  readonly attribution = new Attribution<ZnodeChange, ZookeeperSuspect>();
  /** For each session, a time before which it has not expired. */
  readonly #lastsUntil = new Map<bigint, Millis>();
  /** The sessions that their clients have closed, and that therefore did not expire. */
  readonly #closedSessions = new Set<bigint>();

  /**
   * Whether a znode's session may have expired by then. `lag` is how long a follower may answer a
   * session without the leader hearing of it.
   */
  mayHaveExpired(owner: bigint | undefined, at: Millis, lag: Millis): boolean {
    if (owner === undefined) return true;
    return (
      owner !== 0n &&
      !this.#closedSessions.has(owner) &&
      at + lag >= (this.#lastsUntil.get(owner) ?? at)
    );
  }

  /**
   * Registers a request.
   * @returns the function to call with the request's reply
   */
  follow(
    parsed: ZookeeperRequest,
    request: SentRequest,
    session: () => ClientSession | undefined,
  ): (zxid: bigint, result: ZookeeperResult) => void {
    const suspect = new ZookeeperSuspect(parsed, request, () => session()?.id);
    const mayWrite = parsed.operations.some(({ name }) => WRITES.includes(name));
    if (mayWrite) this.attribution.add(suspect);
    return (zxid, { code, created }) => {
      if (code === 0) this.#noteAnswer(session(), request, parsed.name === 'closeSession');
      if (!mayWrite) return;
      if (code === 0) {
        suspect.position = zxid;
        suspect.created = created;
      }
      if (isRefusalCode(code)) this.attribution.clear(suspect);
      else this.attribution.review();
    };
  }

  #noteAnswer(
    session: ClientSession | undefined,
    { passedAt }: SentRequest,
    isClosed: boolean,
  ): void {
    if (!session || passedAt === undefined) return;
    this.#lastsUntil.set(session.id, passedAt + session.timeout);
    if (isClosed) this.#closedSessions.add(session.id);
    const [oldest = session.id] = this.#lastsUntil.keys();
    if (this.#lastsUntil.size <= MAX_SESSIONS) return;
    this.#lastsUntil.delete(oldest);
    this.#closedSessions.delete(oldest);
  }
}
