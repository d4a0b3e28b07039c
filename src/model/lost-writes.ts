/**
 * The trial `lost-write`. Replication is asynchronous, so a primary confirms a write before its
 * replica has it. If the primary dies just then, that write is *forgotten*.
 */

import type { FaultSpec } from './fault-kinds.ts';
import type { LostWriteHarm } from './stored/lost-writes.ts';

export const LOST_WRITE = 'lost-write';

export const isShortfall = (harm: LostWriteHarm | undefined): harm is 'missing' | 'late' =>
  harm === 'missing' || harm === 'late';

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
