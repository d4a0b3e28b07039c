/**
 * The stored types of the trial `lost-write`. Replication is asynchronous, so a primary confirms a
 * write before its replica has it. If the primary dies just then, that write is *forgotten*.
 */

import type { FollowUp } from './app-request.ts';
import type { FaultSpec } from './fault-kinds.ts';
import type { Millis, Nanos } from './time.ts';
import type { Witness } from './witness.ts';

export const LOST_WRITE = 'lost-write';

/**
 * What the forgotten writes have done to the data.
 * - `missing`: confirmed work is not there, such as a job that never runs.
 * - `late`: the same, but a row of the request is stored, from which the work may yet be done.
 * - `repeated`: the follow-up has made a write or a call again that should be made once.
 * - `number`: the follow-up has got the same number as the first request.
 */
export const LOST_WRITE_HARMS = ['missing', 'late', 'repeated', 'number'] as const;
export type LostWriteHarm = (typeof LOST_WRITE_HARMS)[number];

export const isShortfall = (harm: LostWriteHarm | undefined): harm is 'missing' | 'late' =>
  harm === 'missing' || harm === 'late';

/** What shows that a trial could have failed. `query` is the id of the query that shows it best. */
export interface LossWitness {
  readonly kind: Witness;
  readonly query?: number;
}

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
  /** The tables that have this harm, if they are known. */
  readonly tables?: readonly string[];
  readonly followUp?: FollowUp;
  /** How long the test has waited for the missing work. */
  readonly waited?: Millis;
  /** When the try of the follow-up began that was judged. The test has undone any earlier one. */
  readonly followedUpAt?: Nanos;
  /** Without one, correct data proves nothing. */
  readonly witness?: LossWitness;
}

/** @param laggingReplica default: all replicas lag */
export const replicationCutOf = (laggingReplica: string | undefined): FaultSpec => ({
  kind: 'cut-replication',
  ...(laggingReplica !== undefined && { to: [laggingReplica] }),
});

/** Reasons for which the trial is not played. */
export const NOTHING_REPLICATED = 'no request stores anything on a server with a replica';
export const NOTHING_ON_STANDBY = 'no request writes to a database with a standby';
export const STANDBY_ON_REQUEST =
  'most hosted standbys are synchronous; if yours is not, add --only failover/lagging-standby';

/** Why the trials that take a lock away have no result, if their control has failed. */
export const NO_LOCK_TO_BLAME = 'the failover does the same harm without any overlap of requests';
