/** A trial of an application's data, as scenarios and the `run.json` of a replay store it. */

import { z } from 'zod';
import { FOLLOW_UPS } from '../app-request.ts';
import { DATA_FAULT_NAMES } from '../data.ts';
import { callQuery } from './call-query.ts';
import { backgroundLock } from './interrupted-writes.ts';
import { count, elapsed, flag, type Stored, texts } from './stored.ts';

/**
 * The kinds of query with which a race can open, so that the rival does harm if it runs after that
 * query.
 * - `stale-read`: a read whose answer the rival changes.
 * - `old-snapshot`: the first read of a transaction, which hides the rival's writes from later
 *   ones.
 * - `exposure`: any other query, such as the release of a lock, or a write that shows too early.
 */
export const CAUSE_KINDS = ['stale-read', 'old-snapshot', 'exposure'] as const;

/**
 * The queries of the held call between which the rival does harm. They are found by letting the
 * rival run just before a query, and just after it. In a trial, the numbers are positions in that
 * call's profile. In a history, they are the ids of queries.
 */
export interface RaceCause extends Stored<typeof raceCauseSchema> {}
export const raceCauseSchema = z.strictObject({
  kind: z.enum(CAUSE_KINDS),
  /** The rival does harm just after this query, and none just before it. */
  opensWith: count,
  /** The rival does harm just before this query, and none just after it. */
  closesWith: count.optional(),
  /** Among parallel branches: the queries around all stops with the harm. They give the alias. */
  window: z.strictObject({ opensWith: count.optional(), closesWith: count.optional() }).optional(),
  /**
   * For `old-snapshot`: the later read whose answer the snapshot has changed, if there is only one.
   */
  read: count.optional(),
  /** The write that depends on the opening read. */
  write: count.optional(),
  /** A digest of what the write changes. It tells this mistake from others on the same tables. */
  subject: z.string().optional(),
  /** The same request of this pair has a clearer mistake, with a finding of its own. */
  isFurther: flag,
});

const side = z.literal([1, 2]);

/** The part of a trial that is about the data. */
export interface DataTrial extends Stored<typeof dataTrialSchema> {}
export const dataTrialSchema = z.strictObject({
  /** `learn`: no fault. The calls are made one after the other, to see which queries they send. */
  fault: z.enum([...DATA_FAULT_NAMES, 'learn']),
  /**
   * The query to hold back. Without it, the two calls of a `race` simply begin at once, and any
   * other fault comes between two calls, which shows whether it destroys data by itself.
   */
  at: callQuery.exactOptional(),
  /** The rival is held back at this write, until the first call has gone on as far as it can. */
  rivalAt: callQuery.exactOptional(),
  /** The statement `at` runs, and only its commit is held back. */
  beforeCommit: flag,
  /** The query `at` arrives, and the fault comes while its reply is held back. */
  beforeReply: flag,
  /** Both calls go to the same instance. */
  oneInstance: flag,
  /** How long a rival that is kept out goes on trying. */
  patience: elapsed.exactOptional(),
  /**
   * After its `patience`, the rival tries for this long while an invariant is false, since a late
   * retry may mend the data.
   */
  repairTime: elapsed.exactOptional(),
  /** The query is held back for this long, even if nothing keeps the rival out. */
  holdsFor: elapsed.exactOptional(),
  /**
   * The fault hits a worker, and there is no rival. The trial waits up to this long for the job to
   * be done again.
   */
  jobDeadline: elapsed.exactOptional(),
  /** Only this replica lags, and it is the one that takes over. Default: all replicas lag. */
  laggingReplica: z.string().exactOptional(),
  // Stored trials may have it. It is not read, since `recovery.server` of their story says the same.
  replicatedServer: z.string().exactOptional(),
  /** In a trial `lost-write`, the primary dies after the request's job, and not while that waits. */
  afterJob: flag,
  /** A trial `failover` takes away the lock of a leader or a task, and has no rival request. */
  ofLeader: flag,
  /** That lock. `at` is then the first query of each round. */
  taskLock: backgroundLock.exactOptional(),
  /** Read it through `followUpOf`, which knows the default of each fault. */
  followUp: z.enum(FOLLOW_UPS).exactOptional(),
  /** The trial is played this often, or until an invariant fails. Default: once. */
  rounds: z.number().int().min(1).exactOptional(),
  /** The trial is a control: these instances each make a call, one after the other. */
  inTurn: texts.exactOptional(),
  /** The side of each call in `inTurn`. Default: 1 for `c1`, and 2 for `c2`. */
  sides: z.array(side).exactOptional(),
  /** The two `--request`s that meet. Default: the first one meets itself. */
  pair: z.tuple([count, count]).exactOptional(),
  /** The side whose call begins, and is held back. Default: 1. */
  heldSide: side.exactOptional(),
  /**
   * The pair has a confirmed race, and this trial only looks for its cause. It proves nothing, so
   * its checks look for no innocent reason for a failure.
   */
  isProbe: flag,
  /** What other trials have shown about the failure that this one proves. */
  cause: raceCauseSchema.exactOptional(),
});
