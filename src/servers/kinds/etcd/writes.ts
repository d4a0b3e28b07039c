/**
 * Tracks the writes and leases that clients have sent to etcd, so that each change of a key can be
 * recorded with the query that caused it. etcd's watch does not name that query.
 *
 * A reply that confirms the write and has the change's revision is proof. The leases tell whether a
 * removal may have been an expiry instead.
 */
import type { Millis } from '../../../model/time.ts';
import {
  Attribution,
  type Involvement,
  type ReportedChange,
  type SentQuery,
  type Suspect,
} from '../../links/proxy/attribution.ts';
import { type EtcdCall, type EtcdWrite, isInRange } from './calls.ts';
import type { Fields } from './fields.ts';

export interface EtcdChange extends ReportedChange {
  readonly key: string;
  readonly isRemoval: boolean;
  readonly revision: bigint;
  /** The key's lease after a put, or before a removal. 0 without one. */
  readonly lease: bigint;
}

/** A reply, the status code of an error, or the end of a call that the client has given up. */
export type CallOutcome = Fields | number | 'abandoned';

/**
 * gRPC's codes for a query that was certainly not applied: InvalidArgument, NotFound (as for a
 * lease that is gone), PermissionDenied, FailedPrecondition, OutOfRange and Unauthenticated. After
 * any other error, the query may have been applied.
 */
const REFUSAL_CODES = [3, 5, 7, 9, 11, 16];
const SECOND: Millis = 1_000;
const MAX_LEASES = 10_000;

interface Lease {
  readonly ttl: Millis | undefined;
  /** The earliest time at which it can expire. */
  readonly lastsUntil: Millis;
}

class EtcdSuspect implements Suspect<EtcdChange> {
  readonly query: SentQuery;
  readonly #call: EtcdCall;
  /**
   * The revision in the reply, which is etcd's number for its latest change. Undefined without a
   * reply.
   */
  position: bigint | undefined;
  reply: Fields | undefined;
  /** The call has failed, or the client has given it up. */
  isAbandoned = false;

  constructor(call: EtcdCall, query: SentQuery) {
    this.#call = call;
    this.query = query;
  }

  involvement(change: EtcdChange): Involvement {
    // Revoking a lease removes its keys, but the reply does not say which.
    if (this.#call.name === 'LeaseRevoke') {
      return change.isRemoval && change.lease === this.#call.lease ? 'may' : 'did-not';
    }
    const involvements = (this.#call.writes ?? [])
      .filter((write) => isInRange(write, change.key))
      .map((write) => this.#involvementOf(write, change));
    return (
      involvements.find((involvement) => involvement === 'did') ??
      involvements.find((involvement) => involvement === 'may') ??
      'did-not'
    );
  }

  /** Whether the query made the change through this one write. */
  #involvementOf(write: EtcdWrite, { isRemoval, revision, lease }: EtcdChange): Involvement {
    // For `Lock` and `Campaign`, the server creates the caller's key in a queue. It removes that
    // key again only if the call is abandoned.
    if (write.kind === 'enqueue') return isRemoval && !this.isAbandoned ? 'did-not' : 'may';
    const isOtherKind = isRemoval !== (write.kind === 'delete');
    // `write.lease` is undefined for a put that keeps the key's present lease, so any lease fits
    // it.
    const hasOtherLease = write.kind === 'put' && (write.lease ?? lease) !== lease;
    if (isOtherKind || hasOtherLease) return 'did-not';
    if (!this.reply) return 'may';
    if (this.position !== revision) return 'did-not';
    // The revision alone is no proof: a query that writes nothing is answered with the revision of
    // another's change. `isDoneBy` reads from the reply whether the write happened, for calls whose
    // reply tells.
    if (!write.isDoneBy) return 'may';
    return write.isDoneBy(this.reply) ? 'did' : 'did-not';
  }
}

export class EtcdWrites {
  readonly attribution = new Attribution<EtcdChange>();
  readonly #leases = new Map<bigint, Lease>();

  /** The time to live with which the lease was granted. */
  ttlOf(lease: bigint): Millis | undefined {
    return this.#leases.get(lease)?.ttl;
  }

  /** False for 0, which is no lease. True for a lease whose grant or renewal was not seen. */
  mayHaveExpired(lease: bigint, at: Millis): boolean {
    return lease !== 0n && at >= (this.#leases.get(lease)?.lastsUntil ?? at);
  }

  /**
   * Begins to track a query that a client has sent.
   * @returns the function that must be given the query's outcome
   */
  follow(call: EtcdCall, query: SentQuery): (outcome: CallOutcome) => void {
    const suspect = new EtcdSuspect(call, query);
    const mayWrite = call.name === 'LeaseRevoke' || (call.writes ?? []).length > 0;
    if (mayWrite) this.attribution.add(suspect);
    return (outcome) => {
      const isReply = typeof outcome === 'object';
      if (isReply) this.#noteLease(call, query, outcome);
      if (!mayWrite) return;
      if (isReply) {
        suspect.reply = outcome;
        suspect.position = outcome.messages('header', 1)[0]?.integer('revision', 3) || undefined;
      } else {
        suspect.isAbandoned = true;
      }
      // A `Lock` or `Campaign` never counts as refused, because it may have created and removed its
      // key before it failed.
      const isRefused =
        typeof outcome === 'number' &&
        REFUSAL_CODES.includes(outcome) &&
        call.writes?.[0]?.kind !== 'enqueue';
      // A refused query is no longer a suspect. Both `clear` and `review` decide the changes that
      // were waiting for this outcome.
      if (isRefused) this.attribution.clear(suspect);
      else this.attribution.review();
    };
  }

  /**
   * Remembers how long a lease lasts at least, counted from when the proxy passed its grant or
   * renewal on to etcd (`passedAt`).
   */
  #noteLease({ name, lease }: EtcdCall, { passedAt }: SentQuery, reply: Fields): void {
    if (lease === undefined || passedAt === undefined || name === 'LeaseTimeToLive') return;
    // Only successful calls get here. etcd refuses to revoke an expired lease, so this one's keys
    // cannot have been removed by an expiry.
    if (name === 'LeaseRevoke') {
      this.#remember(lease, { ttl: this.ttlOf(lease), lastsUntil: Number.POSITIVE_INFINITY });
    } else {
      const ttl = SECOND * Number(reply.integer('TTL', 3));
      if (ttl > 0) this.#remember(reply.integer('ID', 2), { ttl, lastsUntil: passedAt + ttl });
    }
  }

  /** Stores a lease as the newest, and forgets the oldest beyond the limit. */
  #remember(id: bigint, lease: Lease): void {
    this.#leases.delete(id);
    this.#leases.set(id, lease);
    const [oldest = id] = this.#leases.keys();
    if (this.#leases.size > MAX_LEASES) this.#leases.delete(oldest);
  }
}
