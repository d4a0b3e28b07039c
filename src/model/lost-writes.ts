/**
 * The stored types of the trial `lost-write`. Replication is asynchronous, so a primary confirms a
 * write before its replica has it. If the primary dies just then, that write is *forgotten*.
 */

import type { FaultSpec } from './fault-kinds.ts';
import type { Millis, Nanos } from './time.ts';

export const LOST_WRITE = 'lost-write';

/**
 * What the forgotten writes have done to the data.
 * - `missing`: confirmed work is not there, such as a job that never runs.
 * - `repeated`: the client's retry has made a write or a call again that should be made once.
 * - `number`: the retry has got the same number as the first request.
 */
export const LOST_WRITE_HARMS = ['missing', 'repeated', 'number'] as const;
export type LostWriteHarm = (typeof LOST_WRITE_HARMS)[number];

/** What such a trial has seen. */
export interface LostWrites {
  /** The ids of the writes that the old primary has confirmed while the replication was cut. */
  readonly writes: readonly number[];
  /** The one among them whose loss alone does the harm, if that is known. */
  readonly deciding?: number;
  /** The first request was accepted. */
  readonly isConfirmed: boolean;
  readonly promotedAt: Nanos;
  /** Absent if the data is right, or is wrong in another way. */
  readonly harm?: LostWriteHarm;
  /** How long the test has waited for the missing work. */
  readonly waited?: Millis;
}

/** @param laggingReplica default: all replicas lag */
export const replicationCutOf = (laggingReplica: string | undefined): FaultSpec => ({
  kind: 'cut-replication',
  ...(laggingReplica !== undefined && { to: [laggingReplica] }),
});

/** Two reasons for which the trial is not played. Reports recognise them. */
export const NOTHING_REPLICATED = 'no request stores anything on a server with a replica';
export const STANDBY_ON_REQUEST =
  'most hosted standbys are synchronous; if yours is not, add --only failover/lagging-standby';

/** Why the trials that take a lock away have no result, if their control has failed. */
export const NO_LOCK_TO_BLAME = 'the failover does the same harm without any overlap of requests';
