/**
 * The stored types of the situation `recovery`, which asks whether each instance works again after
 * a failover. Each kind of failover has a run of its own.
 */

import type { RequestOutcome } from './app-request.ts';
import type { Millis, Nanos } from './time.ts';

/** Reports name such a run with this prefix and the name of its failover. */
export const RECOVERY_PREFIX = 'recovery/';

/** One request of the steady stream to a web service has ended. */
export interface LoadLine {
  readonly type: 'load';
  readonly instance: string;
  /** Counts the requests to this instance, in the order in which they were sent. */
  readonly number: number;
  /** The name of its `--request` or `--load`, or its recorded route. */
  readonly request: string;
  readonly from: Nanos;
  readonly outcome: RequestOutcome;
  /** Such as `500` or `no reply`. */
  readonly reply: string;
  /** The command sent no HTTP request. It may have enqueued a job without the instance's help. */
  readonly isIndirect?: true;
  /** The run ended while it was waiting, so it might still have succeeded. */
  readonly isCutOff?: true;
}

/**
 * What a run with the same requests and without a fault has shown about a refusal.
 * - `same`: they end in it too.
 * - `absent`: they do not.
 * - `unknown`: there was no such run, or it did not get far enough.
 */
export const CONTROL_RESULTS = ['same', 'absent', 'unknown'] as const;

export interface ControlResult {
  readonly result: (typeof CONTROL_RESULTS)[number];
  /** The server that fails in this run has had a part in each of those refusals. */
  readonly needsServer?: true;
}

export type RefusalControl = Pick<LoadLine, 'request' | 'reply'> & ControlResult;

/** A lock that has kept the requests out for the whole wait after a failover. */
export interface LeftLock {
  readonly key: string;
  /** The rest of its lease at the end of that wait. Absent if it never expires. */
  readonly millisLeft?: Millis;
}

/**
 * - `recovered`: each instance works again, although it may have been slow or have crashed.
 * - `stuck`: an instance has work to do, and does not do it. That is a bug.
 * - `unprepared`: the same, but nothing has closed its connection, or a lock that nobody uses has kept
 *   it out. That is a missing precaution.
 * - `late`: an instance has missed the limit of `--recover-within`, and is not proved to be stuck.
 * - `open`: the run shows none of these.
 */
export const RECOVERY_OUTCOMES = ['recovered', 'stuck', 'unprepared', 'late', 'open'] as const;

/**
 * Why a failover was not played. Only the last two leave a question open.
 * - `left-out`: the user has left it out, or has not asked for it.
 * - `impossible`: these servers fail over, but never in this way.
 * - `unsupported`: the test cannot play it on this kind of server, or it does not apply to the work.
 * - `failed`: the test has tried in vain to prepare it.
 */
export const UNTRIED_REASONS = [
  'left-out',
  'impossible',
  'unsupported',
  'failed',
  'out-of-time',
] as const;
export type UntriedReason = (typeof UNTRIED_REASONS)[number];
