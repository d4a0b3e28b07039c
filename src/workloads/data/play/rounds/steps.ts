/** The steps of which the script of a trial consists. */

import type { FollowUp, Side } from '../../../../model/app-request.ts';
import type { DataFault } from '../../../../model/data.ts';
import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TrapSpec } from '../../../../model/trap.ts';
import type { Trial } from '../../../../model/trial.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';

/** A trial as a run stores it: `data` describes it, and `fault` is what it injects, if anything. */
export type StoredTrial = Trial & { readonly data: DataTrial & { readonly fault: DataFault } };

/**
 * Where a call is held back. `holds` says whether that is before the query, its commit or its
 * reply.
 */
export interface Hold extends Pick<TrapSpec, 'holds' | 'scope'> {
  readonly at: CallQuery;
}

/**
 * An instance by its name, or by its part in the trial. If work goes on after the reply, as with a
 * queue, either instance may send the query that is held. So `held` is the instance that has sent
 * it, and `other` is the other instance. If a worker has sent it, `held` is the web instance that
 * got the call.
 */
export type InstanceName = 'held' | 'other' | (string & {});

export type RoundStep =
  /**
   * Begins a call from one of the two clients. With `hold`, it waits until the query has come, or
   * else ends the script.
   */
  | { readonly do: 'start'; readonly on: InstanceName; readonly side: Side; readonly hold?: Hold }
  /** Begins these calls at the same moment. `turns` is as in a `SerialOrder`. */
  | {
      readonly do: 'start-together';
      readonly calls: readonly PlannedCall[];
      readonly turns?: readonly number[];
    }
  /** Waits until the latest call is done, or is seen to be kept out. */
  | { readonly do: 'await' }
  /** Waits for the latest call's reply. If that call waits for the held job, the script ends. */
  | { readonly do: 'await-reply' }
  /** Repeats the latest call for as long as it is kept out, but no longer than `for`. */
  | { readonly do: 'retry'; readonly for: Millis }
  /** Repeats the latest call for as long as an invariant is false, but no longer than `for`. */
  | { readonly do: 'repair'; readonly for: Millis }
  /** Repeats the latest call a few times, if no call has written anything yet. */
  | { readonly do: 'insist' }
  | { readonly do: 'wait'; readonly for: Millis }
  /**
   * Waits until the job of the first call is done, if the servers still have it. With `isNeeded`,
   * the data cannot be judged before that.
   */
  | { readonly do: 'await-job'; readonly for: Millis; readonly isNeeded: boolean }
  /** A fault that names an instance hits the held one. */
  | { readonly do: 'inject'; readonly name: string; readonly fault: FaultSpec }
  | { readonly do: 'heal'; readonly name: string }
  /** Closes the held instance's other connections to the server that kept the latest call out. */
  | { readonly do: 'disconnect' }
  /** Closes the connection of the held query, so that it or its reply never arrives. */
  | { readonly do: 'drop' }
  /** Lets the held query go on. */
  | { readonly do: 'release' }
  /** Holds back this query of the calls that begin later. A wait for such a call ends there. */
  | { readonly do: 'hold-rival'; readonly at: CallQuery }
  /** Waits until the first call is done or kept out, and then lets that query go on. */
  | { readonly do: 'release-rival' }
  /** Waits until all calls are over. */
  | { readonly do: 'finish' }
  /** Deletes the keys of this family from Redis. */
  | { readonly do: 'evict'; readonly family: string }
  /** Notes the replies so far, and the rows that have changed. */
  | { readonly do: 'observe' }
  | { readonly do: 'check'; readonly after: 'trial' | 'control' };

/** The steps around a failover, which need to remember what the earlier ones have seen. */
export type FailoverStep =
  /** Notes from now on which locks a request leaves behind. */
  | { readonly do: 'watch-locks' }
  /** Default: all replicas lag. */
  | { readonly do: 'cut-replication'; readonly replica?: string | undefined }
  /** Keeps the workers from fetching a job until the failover is over. */
  | { readonly do: 'hold-jobs' }
  /** Waits for the reply and for the job to be enqueued, or done. Notes what the replica lacks. */
  | { readonly do: 'await-confirmation'; readonly job: 'held' | 'done' | undefined }
  /** Closes the connection of the held query, so that it or its reply never arrives. */
  | { readonly do: 'break-connection' }
  /** Default for `of`: the server of the forgotten writes, or of the held query. */
  | { readonly do: 'fail-over'; readonly of?: string; readonly isLossless: boolean }
  /** They come back as replicas, without which a request that sends WAIT cannot succeed. */
  | { readonly do: 'restart-primaries' }
  /** Waits for the latest reply and for the work that is owed, and keeps the account of that. */
  | { readonly do: 'await-work' }
  /** Lets the client send again, unless the trial has its answer already. */
  | { readonly do: 'follow-up'; readonly as: FollowUp }
  /** Sends a new request if a lock is still taken, since a retry may not have needed it. */
  | { readonly do: 'try-locks' }
  /** Waits until a round of a scheduled task has begun with this query, and is over. */
  | { readonly do: 'await-task'; readonly at: CallQuery }
  /** Holds back this query of a task in whichever instance sends it. A request gives it its work. */
  | { readonly do: 'hold-task'; readonly hold: Hold; readonly needsWork: boolean }
  /** Like `hold-task`, and deletes the lock's key just before another instance asks for it. */
  | { readonly do: 'forget-lock'; readonly lock: BackgroundLock; readonly hold: Hold }
  /** Waits until an instance has got the lock from the new primary. */
  | { readonly do: 'await-election'; readonly lock: BackgroundLock }
  /** Gives another instance a round, which begins with `at`. Then lets the held one finish its own. */
  | {
      readonly do: 'await-twin';
      readonly at: CallQuery;
      readonly period: Millis;
      readonly length: Millis;
    };

export type ScriptStep = RoundStep | FailoverStep;
export type Script = readonly ScriptStep[];
