/** What the trials that aim a failover at one write store in a history. */

import { z } from 'zod';
import { count, elapsed, flag, millis, nanos, type Stored, texts, unchecked } from './stored.ts';

/**
 * - `repeated`: one request has stored its work more than once.
 * - `missing`: the service has confirmed the request after the fault, and has not done its work.
 * - `blocked`: the key of a lock was left without an expiry, and keeps later requests out.
 */
export const INTERRUPTION_HARMS = ['repeated', 'missing', 'blocked'] as const;

export interface Interruption extends Stored<typeof interruption> {}
export const interruption = z.object({
  /** When the replica had taken over. Absent if the test has only closed the connection. */
  promotedAt: nanos.exactOptional(),
  /** Absent if the trial has passed, or only an invariant has failed. */
  harm: z.enum(INTERRUPTION_HARMS).exactOptional(),
  /** The tables with repeated or missing work, or the keys that block. */
  names: texts.exactOptional(),
  /** It was the client's retry that repeated the work, or that was confirmed without it. */
  isByRetry: unchecked<true>().exactOptional(),
  /** For how long the work stayed missing, or the lock stayed blocked. */
  waited: millis.exactOptional(),
  /** When the test deleted the keys that block, after which a request got through. */
  unblockedAt: nanos.exactOptional(),
});

/** A lock that no request takes, but a background loop or a scheduled task. */
export interface BackgroundLock extends Stored<typeof backgroundLock> {}
export const backgroundLock = z.object({
  /** The server and the shape of the query that asks for it. */
  node: z.string(),
  shape: z.string(),
  /** The family of its key. Absent for an advisory lock of SQL. */
  key: z.string().exactOptional(),
  /** The time to live of that key. */
  lease: elapsed.exactOptional(),
  /** The loop releases it after each round. Otherwise an instance keeps it as long as it can. */
  isPerRound: flag,
});

/** What a failover has done to a `BackgroundLock`. */
export interface LeaderChange extends Stored<typeof leaderChange> {}
export const leaderChange = z.object({
  promotedAt: nanos,
  /**
   * When the test deleted its key in a further round, since the holder had given its write up during
   * the failover. The other fields are then about that round.
   */
  deletedAt: nanos.exactOptional(),
  /** The `id` of the query with which an instance got the lock from the new primary, if one did. */
  grant: count.exactOptional(),
  /** The `id` of the query that a second instance sent while the same query of the first was held. */
  twin: count.exactOptional(),
  /** The `id`s of the write that has done the work twice, if that is not the held query. */
  repeats: z.array(count).readonly().exactOptional(),
  /** The request has given the task nothing to write. */
  isIdle: flag,
});
