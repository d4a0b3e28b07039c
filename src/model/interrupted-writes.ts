/** What the trials that aim a failover at one write store in a history. */

import type { Millis, Nanos } from './time.ts';

/** A connection breaks, or the primary dies, just before a write arrives or before its reply. */
export const INTERRUPTED_WRITE = 'interrupted-write';

/**
 * - `repeated`: one request has stored its work more than once.
 * - `missing`: the service has confirmed the request after the fault, and has not done its work.
 * - `blocked`: the key of a lock was left without an expiry, and keeps later requests out.
 */
export const INTERRUPTION_HARMS = ['repeated', 'missing', 'blocked'] as const;

export interface Interruption {
  /** When the replica had taken over. Absent if the test has only closed the connection. */
  readonly promotedAt?: Nanos;
  /** Absent if the trial has passed, or only an invariant has failed. */
  readonly harm?: (typeof INTERRUPTION_HARMS)[number];
  /** The tables with repeated or missing work, or the keys that block. */
  readonly names?: readonly string[];
  /** It was the client's retry that repeated the work, or that was confirmed without it. */
  readonly isByRetry?: true;
  /** For how long the work stayed missing, or the lock stayed blocked. */
  readonly waited?: Millis;
  /** When the test deleted the keys that block, after which a request got through. */
  readonly unblockedAt?: Nanos;
}

/** A lock that no request takes, but a background loop or a scheduled task. */
export interface BackgroundLock {
  /** The server and the shape of the query that asks for it. */
  readonly node: string;
  readonly shape: string;
  /** The family of its key. Absent for an advisory lock of SQL. */
  readonly key?: string;
  /** The time to live of that key. */
  readonly lease?: Millis;
  /** The loop releases it after each round. Otherwise an instance keeps it as long as it can. */
  readonly isPerRound?: true;
}

/** The loop under this lock does the work of a request, so soon that the test waits for it. */
export interface LeaderLock extends BackgroundLock {
  /** The position of the first write that is made under it, among the places of the request. */
  readonly write: number;
}

/** What a failover has done to a `LeaderLock`. */
export interface LeaderChange {
  readonly promotedAt: Nanos;
  /** The `id` of the query with which an instance got the lock from the new primary, if one did. */
  readonly grant?: number;
  /** The `id` of the write that a second instance sent while the same write of the first was held. */
  readonly twin?: number;
}
