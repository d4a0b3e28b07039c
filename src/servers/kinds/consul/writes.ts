/**
 * Tracks the writes and sessions that clients have sent to Consul. The watch sees only states, and
 * asks this class two things:
 * - Which query caused a change?
 * - May a key have been acquired and lost again between two states that the watch has seen?
 */
import { jsonIn } from '../../../model/or-undefined.ts';
import type { Millis } from '../../../model/time.ts';
import {
  Attribution,
  type Involvement,
  now,
  type ReportedChange,
  type SentQuery,
  type Suspect,
} from '../../links/proxy/attribution.ts';
import type { ConsulCall, ConsulWrite } from './calls.ts';

/** The fact that a session holds a key. */
export interface Holding {
  readonly key: string;
  readonly session: string;
  /** The earliest time at which the session can have got the key. */
  readonly since: Millis;
}

export interface HolderChange extends ReportedChange, Holding {
  readonly isRemoval: boolean;
}

/** We assume that the watch reports a write within this time of its reply. */
const WATCH_LAG: Millis = 5_000;
const MAX_SESSIONS = 10_000;
/**
 * Bounds `#unseenAcquires`, which grows while the watch is off, and on an external server, which
 * has no watch.
 */
const MAX_UNSEEN = 10_000;

/**
 * The time up to which the watch has reported all writes. It is a bigint so that it compares with
 * `ConsulSuspect.position`.
 */
export const reportedUpTo = (): bigint => BigInt(Math.floor(now() - WATCH_LAG));

/** Whether a write, if it succeeds, takes the key from that session. */
const endsHolding = (write: ConsulWrite, { key, session }: Holding): boolean => {
  if (write.kind === 'delete') {
    return write.isPrefix ? key.startsWith(write.key) : key === write.key;
  }
  return (
    write.session === session &&
    (write.kind === 'destroy' || (write.kind === 'release' && write.key === key))
  );
};

export class ConsulSuspect implements Suspect<HolderChange> {
  readonly query: SentQuery;
  readonly writes: readonly ConsulWrite[];
  /**
   * When Consul answered with status 200; undefined until then. `Attribution` orders writes by this
   * field, which is usually the server's number for the write. Consul's replies have none, so the
   * time stands in for it.
   */
  position: bigint | undefined;

  constructor(writes: readonly ConsulWrite[], query: SentQuery) {
    this.writes = writes;
    this.query = query;
  }

  /** The write of this query that may have ended that holding, if there is one. */
  endOf(holding: Holding): ConsulWrite | undefined {
    const wasAnsweredBeforeHolding = this.position !== undefined && this.position < holding.since;
    // A trap may still be holding the query back.
    const isUnsent = this.query.passedAt === undefined;
    return wasAnsweredBeforeHolding || isUnsent
      ? undefined
      : this.writes.find((write) => endsHolding(write, holding));
  }

  involvement(change: HolderChange): Involvement {
    const beginsHolding = (write: ConsulWrite): boolean =>
      write.kind === 'acquire' && write.key === change.key && write.session === change.session;
    const write = change.isRemoval ? this.endOf(change) : this.writes.find(beginsHolding);
    if (!write) return 'did-not';
    // Only a confirmed acquire or release is proof. Consul also confirms the deletion of a key, or
    // the end of a session, that is gone already.
    const isConfirmed = this.position !== undefined;
    return isConfirmed && (write.kind === 'acquire' || write.kind === 'release') ? 'did' : 'may';
  }
}

interface Session {
  readonly ttl: Millis;
  /** The earliest time at which it can expire. */
  readonly lastsUntil: Millis;
}

export class ConsulWrites {
  readonly attribution = new Attribution<HolderChange, ConsulSuspect>();
  readonly #sessions = new Map<string, Session>();
  /**
   * The acquires that Consul has not refused, and whose session the watch has not seen on the key.
   */
  readonly #unseenAcquires = new Map<ConsulSuspect, Omit<Holding, 'since'>>();

  /** True also for a session whose creation was not seen, since nothing rules its expiry out. */
  mayHaveExpired(session: string, at: Millis): boolean {
    return at >= (this.#sessions.get(session)?.lastsUntil ?? at);
  }

  /**
   * Whether a key may have been acquired and lost since the previous state, without the watch
   * seeing its holder. It also forgets the acquires that are now accounted for, so use it only once
   * for each state.
   */
  mayHaveMissed(
    isWatched: (key: string) => boolean,
    holderOf: (key: string) => string | undefined,
  ): boolean {
    // If some queries could not be parsed, any of them may have been an acquire.
    let isMissed = !this.attribution.knowsAllQueries;
    for (const [suspect, { key, session }] of this.#unseenAcquires) {
      const since = suspect.query.passedAt;
      if (since === undefined) continue; // it has not reached Consul yet
      const isAccountedFor = !isWatched(key) || holderOf(key) === session;
      const mayHaveEndedUnseen =
        !isAccountedFor &&
        (this.mayHaveExpired(session, now()) ||
          this.attribution.suspects.some((candidate) => candidate.endOf({ key, session, since })));
      isMissed ||= mayHaveEndedUnseen;
      if (isAccountedFor || mayHaveEndedUnseen) this.#unseenAcquires.delete(suspect);
    }
    return isMissed;
  }

  /**
   * Begins to track a query that a client has sent.
   * @returns the function that must be given the query's reply
   */
  follow(call: ConsulCall, query: SentQuery): (status: number, body: string) => void {
    const suspect = new ConsulSuspect(call.writes, query);
    if (call.writes.length > 0) this.attribution.add(suspect);
    for (const write of call.writes) {
      if (write.kind === 'acquire') this.#unseenAcquires.set(suspect, write);
    }
    const [oldest = suspect] = this.#unseenAcquires.keys();
    if (this.#unseenAcquires.size > MAX_UNSEEN) this.#unseenAcquires.delete(oldest);
    return (status, body) => {
      if (status === 200) this.#noteSession(call, query, body);
      if (call.writes.length === 0) return;
      // Consul refuses with the body `false`, or with a client error. After a server error the
      // write may still have happened, unless the session was invalid.
      const isRefused =
        status === 200 ? body.trim() === 'false' : status < 500 || body.includes('invalid session');
      if (status === 200) suspect.position = BigInt(Math.ceil(now()));
      // A refused query has changed nothing, and is no longer a suspect. Both `review` and `clear`
      // decide the changes that were waiting for this reply.
      if (!isRefused) return this.attribution.review();
      this.#unseenAcquires.delete(suspect);
      this.attribution.clear(suspect);
    };
  }

  /** Remembers how long a session lasts at least, after its creation or renewal. */
  #noteSession(call: ConsulCall, { passedAt }: SentQuery, body: string): void {
    // Only a creation has a `ttl`, and its session's id is in the reply. A renewal keeps the TTL.
    const id =
      call.ttl === undefined
        ? call.session
        : (jsonIn(body) as { readonly ID?: string } | undefined)?.ID;
    const ttl = call.name === 'PUT session/renew' ? this.#sessions.get(id ?? '')?.ttl : call.ttl;
    if (id === undefined || ttl === undefined || passedAt === undefined) return;
    this.#sessions.delete(id); // so that it is evicted last
    this.#sessions.set(id, { ttl, lastsUntil: passedAt + ttl });
    const [oldest = id] = this.#sessions.keys();
    if (this.#sessions.size > MAX_SESSIONS) this.#sessions.delete(oldest);
  }
}
