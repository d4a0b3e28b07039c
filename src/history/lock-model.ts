/**
 * Interprets the `begin` line of a history: how the lock under test ends, and how much the history
 * can show of it. That line has many optional fields, so the judge reads this summary instead.
 */

import { certainLeaseOf } from '../model/application.ts';
import type { RunSubject } from '../model/run-subject.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import { type Millis, millisToNanos, type Nanos } from '../model/time.ts';
import { BACKOFF, leastRemaining, nearlyAll } from '../model/tolerances.ts';
import { arrangementOf } from '../model/topology.ts';
import { isRedis } from './quorum.ts';

/**
 * What the history records about the lock.
 * - `grants`: the attempts are recorded, and the servers show the lock.
 * - `unseen`: the attempts are recorded, but no server shows the holder, because its protocol is
 *   unknown or the key has several holders.
 * - `self-driven`: programs take their locks by themselves, and record only `enter` and `exit`.
 */
export type HoldSource = 'grants' | 'unseen' | 'self-driven';

/** The fields of `Begin` that `LockModel` replaces. */
export type LockFlag = 'unseen' | 'unwatched' | 'renewed' | 'askedTtl';

export interface LockModel {
  readonly evidence: HoldSource;
  /** No server shows who has the lock. Unlike `evidence`, this covers self-driven programs too. */
  readonly isHolderUnseen: boolean;
  /** No key on the servers is named after the program's holds, so the holds have no readings. */
  readonly isUnwatched: boolean;
  /** The length of a lease; undefined if grants do not expire. */
  readonly lease: Nanos | undefined;
  /**
   * How long a session lasts without a sign of its owner. It may be an estimate (see
   * `mayBeEstimate`). For an application, it is the measured lease.
   */
  readonly session: Nanos | undefined;
  /**
   * The lock cannot have expired before this age. If a session was measured by timing the next
   * holder's takeover, the real one may be half as long.
   */
  readonly earliestExpiry: Nanos;
  /** The lease or the session; undefined if a silent holder keeps the lock. */
  readonly timeout: Millis | undefined;
  /** False for a lock that the servers keep until its connection ends, or for ever. */
  readonly expiresOnServers: boolean;
  /**
   * The longest time that the servers take to expire a lock after its owner has vanished. It is 0
   * unless `expiresOnServers`, so that it can be added to any deadline.
   */
  readonly outlivesOwner: Nanos;
  /** Like `outlivesOwner`, but a hidden lease counts if the servers do not expire the lock. */
  readonly orphanLifetime: Nanos;
  /** The lease that a lock keeps in the value of its key, where the server does not enforce it. */
  readonly hiddenLease: Nanos | undefined;
  /** `timeout`, or else the hidden lease; undefined if the lock does not expire in any way. */
  readonly expiresAfter: Millis | undefined;
  /** The lock has neither a lease nor a session, and its servers can tie a lock to a connection. */
  readonly mayEndWithConnection: boolean;
  /**
   * How long a waiter may take to get a lock that nobody holds. A failed attempt may leave a key
   * behind, which must first expire. Then the waiter may still be asleep for `BACKOFF`.
   */
  readonly longestWait: Nanos;
  /** The preflight saw a holder renew the lock. */
  readonly renews: boolean;
}

/**
 * Whether `begin.session` may be an estimate, made by timing the next holder's takeover. It is
 * certain only for a lock that is not a plain mutex, on servers whose protocol we know.
 */
const mayBeEstimate = ({ topology, contract }: Begin): boolean => {
  const isProtocolUnknown = topology === 'other';
  const isPlainMutex = !contract;
  return isProtocolUnknown || isPlainMutex;
};

const outlivesOwner = (begin: Begin): Millis => {
  const { ttl, session, unseen, lockDelay, topology } = begin;
  if (session === undefined) return ttl ?? 0;
  // If no server shows the lock (`unseen`), `session` may just be how long the lock was seen to
  // outlive a killed holder. On Redis, which has no sessions, it always is. That time already
  // includes every delay of the servers.
  const isObservedLifetime = unseen && (mayBeEstimate(begin) || isRedis(begin));
  if (isObservedLifetime) return ttl ?? session;
  // A real session counts at least twice, because Consul honours it for twice its length, and a new
  // leader of ZooKeeper starts it again. `begin.lockDelay` is the whole time for which the servers
  // may keep the lock after `session` has passed. If it is absent, assume a second session plus the
  // default delay of this kind of server.
  const afterSession = lockDelay ?? session + (arrangementOf(topology)?.lockDelay ?? 0);
  return session + Math.max(session, afterSession);
};

const inNanos = (length: Millis | undefined): Nanos | undefined =>
  length === undefined ? undefined : millisToNanos(length);

const earliestExpiryOf = (begin: Begin, subject: RunSubject): Nanos => {
  // The lease of an application was measured, and includes a rival's wait for its next attempt.
  // `certainLeaseOf` takes that off.
  if (subject.kind === 'measured-application') return millisToNanos(certainLeaseOf(subject.timing));
  const timeout = millisToNanos(begin.ttl ?? begin.session ?? Number.POSITIVE_INFINITY);
  // Half of an estimate, or 90 % of a known timeout, which allows for clock drift.
  return mayBeEstimate(begin) ? leastRemaining(timeout) : nearlyAll(timeout);
};

const evidenceOf = ({ unseen }: Begin, { isSelfDriven }: RunSubject): HoldSource => {
  if (isSelfDriven) return 'self-driven';
  return unseen ? 'unseen' : 'grants';
};

const expiresOnServers = (begin: Begin): boolean => outlivesOwner(begin) !== 0;

const orphanLifetimeOf = (begin: Begin): Millis =>
  expiresOnServers(begin) ? outlivesOwner(begin) : (begin.askedTtl ?? 0);

export const lockModelOf = (begin: Begin, subject: RunSubject): LockModel => ({
  evidence: evidenceOf(begin, subject),
  isHolderUnseen: begin.unseen === true,
  isUnwatched: begin.unwatched === true,
  lease: inNanos(begin.ttl),
  session: inNanos(begin.session),
  earliestExpiry: earliestExpiryOf(begin, subject),
  timeout: begin.ttl ?? begin.session,
  expiresOnServers: expiresOnServers(begin),
  outlivesOwner: millisToNanos(outlivesOwner(begin)),
  orphanLifetime: millisToNanos(orphanLifetimeOf(begin)),
  hiddenLease: inNanos(begin.askedTtl),
  expiresAfter: begin.ttl ?? begin.session ?? begin.askedTtl,
  mayEndWithConnection: (begin.ttl ?? begin.session) === undefined && !isRedis(begin),
  longestWait: millisToNanos(orphanLifetimeOf(begin)) + BACKOFF,
  renews: begin.renewed === true,
});
