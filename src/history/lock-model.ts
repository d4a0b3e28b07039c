/**
 * How the lock of a run ends, and what the history can show of it. The first line says so in many
 * optional fields; this is their meaning.
 */

import { certainLeaseOf } from '../model/application.ts';
import type { Begin } from '../model/event.ts';
import { type Millis, type Nanos, nanos } from '../model/time.ts';
import { BACKOFF, leastRemaining, nearlyAll } from '../model/tolerances.ts';
import { arrangementOf, isRedis } from './quorum.ts';

/**
 * `grants`: attempts are recorded, and the servers show the lock. `unseen`: attempts are recorded,
 * but no server shows the holder: its protocol is unknown, or the key has several holders.
 * `self-driven`: programs record only their `enter` and `exit`.
 */
export type HoldSource = 'grants' | 'unseen' | 'self-driven';

export interface LockModel {
  readonly evidence: HoldSource;
  /** The length of a lease; undefined if grants do not expire. */
  readonly lease: Nanos | undefined;
  /** How long a session lasts without a sign of its owner. On unknown servers it is an estimate. */
  readonly session: Nanos | undefined;
  /**
   * The lock cannot have expired before this age. A session that was measured by its next holder
   * may be half as long.
   */
  readonly earliestExpiry: Nanos;
  /** The lease or the session; undefined if a silent holder keeps the lock. */
  readonly timeout: Millis | undefined;
  /**
   * The longest time for which the servers keep a lock after its owner has vanished. 0 for a lock
   * that ends with its connection, or never.
   */
  readonly outlivesOwner: Nanos;
  /** The lease that a lock keeps in the value of its key. */
  readonly hiddenLease: Nanos | undefined;
  /** It has neither a lease nor a session, and its servers can tie a lock to a connection. */
  readonly mayEndWithConnection: boolean;
  /**
   * How long a waiter may leave a free lock alone. A failed attempt may leave a key behind, and
   * then the waiter may back off.
   */
  readonly longestWait: Nanos;
  /** The preflight saw a holder renew the lock. */
  readonly renews: boolean;
}

/**
 * A stated session may be an estimate, from the time that the next holder took. It is certain only
 * for a shared key on servers that we know.
 */
const mayBeEstimate = ({ topology, contract }: Begin): boolean => topology === 'other' || !contract;

/** Consul honours a session for twice its length, and a new leader of ZooKeeper starts it anew. */
const outlivesOwner = (begin: Begin): Millis => {
  const { ttl, session, unseen, lockDelay, topology } = begin;
  if (session === undefined || (unseen && (mayBeEstimate(begin) || isRedis(begin)))) {
    return ttl ?? session ?? 0;
  }
  return (
    session + Math.max(session, lockDelay ?? session + (arrangementOf(topology)?.lockDelay ?? 0))
  );
};

const inNanos = (length: Millis | undefined): Nanos | undefined =>
  length === undefined ? undefined : nanos(length);

const earliestExpiryOf = (begin: Begin): Nanos =>
  begin.application
    ? nanos(certainLeaseOf({ ...begin.application, lease: begin.session }))
    : (mayBeEstimate(begin) ? leastRemaining : nearlyAll)(
        nanos(begin.ttl ?? begin.session ?? Number.POSITIVE_INFINITY),
      );

export const lockModelOf = (begin: Begin): LockModel => ({
  evidence: begin.work ? 'self-driven' : begin.unseen ? 'unseen' : 'grants',
  lease: inNanos(begin.ttl),
  session: inNanos(begin.session),
  earliestExpiry: earliestExpiryOf(begin),
  timeout: begin.ttl ?? begin.session,
  outlivesOwner: nanos(outlivesOwner(begin)),
  hiddenLease: inNanos(begin.askedTtl ?? begin.hiddenTtl),
  mayEndWithConnection: (begin.ttl ?? begin.session) === undefined && !isRedis(begin),
  longestWait: nanos(outlivesOwner(begin) || (begin.askedTtl ?? begin.hiddenTtl ?? 0)) + BACKOFF,
  renews: begin.renewed === true,
});
