/**
 * The stored types of the situation `recovery`, which asks whether each instance works again after
 * a failover. Each kind of failover has a run of its own.
 */

import type { RequestOutcome } from './app-request.ts';
import type { FailoverCase, FailoverName } from './failovers.ts';
import type { Harm } from './harm.ts';
import type { HealthWhileStuck } from './health-check.ts';
import type { RouteLeftOut } from './recording.ts';
import type { RecoveryActivity } from './recovery-activity.ts';
import type { RecoveryAdvice } from './recovery-advice.ts';
import type { Millis, Nanos } from './time.ts';
import type { Product } from './topology.ts';
import type { FalseInvariant, WorkCount } from './work-count.ts';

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
export type RecoveryOutcome = (typeof RECOVERY_OUTCOMES)[number];

export interface InstanceRecovery {
  readonly name: string;
  /** When it worked again, after the new primary was ready. Absent if it did not. */
  readonly afterMillis?: Millis;
  /** It had reconnected, but had nothing to do until the test stopped the other instance. */
  readonly isStandby?: true;
  /** Absent unless it is a web service. */
  readonly failedRequests?: number;
  /** The parts of its work that did not come back, such as `ZRANGEBYSCORE schedule:*`. */
  readonly stoppedParts?: readonly string[];
  /** The one that matters most to its users, as in `all requests to POST /orders fail with 500`. */
  readonly stoppedWork?: string;
  /** Set if it is stuck, but still does some of its work. */
  readonly harm?: Extract<Harm, 'partly-stuck' | 'hanging'>;
  /** Absent if it has recovered, or if the test knows no health check of it. */
  readonly health?: HealthWhileStuck;
  /** How often it exited after the fault. */
  readonly crashes: number;
  /** The last error that it printed before its first crash. */
  readonly crashError?: string;
  /** The last error that it printed after the fault. */
  readonly lastError?: string;
}

export const OVERLAP_VERDICTS = ['bug', 'cause-unknown', 'precaution', 'limit'] as const;

/** Two holders were at work at once in a run of `recovery`. */
export interface RecoveryOverlap {
  readonly class: (typeof OVERLAP_VERDICTS)[number];
  /** A clause, such as `c1 and c2 worked on orders at once, for 200 ms`. */
  readonly text: string;
  readonly advice?: string;
}

/** Something that the check mark of a failover does not cover. */
export interface Remark {
  /** Remarks of one kind, such as `crash`, differ only in their figures and their instances. */
  readonly kind: string;
  /** A clause. */
  readonly text: string;
}

export interface RecoveryResult extends FailoverCase {
  /** The kind of server that has failed. Absent for any other kind. */
  readonly product?: Product;
  /** The value of `--recover-within`. */
  readonly limitMillis?: Millis;
  /** No fault was injected, because the work of the instances does not use this server. */
  readonly isUnused?: true;
  readonly outcome: RecoveryOutcome;
  readonly isSlow?: true;
  /** How long the test has waited in vain for an instance. */
  readonly waitedMillis?: Millis;
  /** An instance works, but still uses a connection to the former primary on which it has written. */
  readonly usesFormerPrimary?: true;
  /** Each instance works, but some work still hung, or a refusal could not be checked. */
  readonly isProvisional?: true;
  /** `holder` is the instance that took the lock, if the history shows that. */
  readonly leftLocks?: readonly (LeftLock & { readonly holder?: string })[];
  /** The outcome as a clause, such as `works again after 400 ms; 31 requests failed`. */
  readonly text: string;
  /** The clauses of `text` that are no figures. Present if each instance has recovered. */
  readonly remarks?: readonly Remark[];
  readonly instances: readonly InstanceRecovery[];
  /** Absent if the run has ended before its count. */
  readonly work?: WorkCount;
  /** The user's invariants were checked after the failover, and held. */
  readonly keepsInvariants?: true;
  readonly falseInvariant?: Pick<FalseInvariant, 'invariant' | 'output' | 'source'> & {
    /** How many requests had been sent by then. */
    readonly requests: number;
    /** It proves no bug. The facts of the test say why. */
    readonly isUnconfirmed?: true;
  };
  readonly overlap?: RecoveryOverlap;
  readonly activity?: RecoveryActivity;
  /** Absent unless an instance had the kind of trouble that a client's settings are about. */
  readonly clientAdvice?: readonly RecoveryAdvice[];
}

/** A failover has gone wrong after other ones on the same processes, and not when played alone. */
export interface TroubleInChain {
  readonly failover: FailoverName;
  /** A clause, such as `an invariant was false`. */
  readonly text: string;
  /** An instance had not recovered in the short wait of a chain, which proves no harm. */
  readonly isOnlySlow?: true;
  readonly folder?: string;
}

/** Which requests of a recorded client the runs repeat. */
export interface StreamedRoutes {
  readonly routes: readonly string[];
  /** The other routes that have changed data. */
  readonly leftOut: readonly Pick<RouteLeftOut, 'route' | 'why'>[];
}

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

/** A failover that was not planned, or was left out later. */
export interface UntriedFailover {
  readonly failover: FailoverName;
  /** A clause. */
  readonly why: string;
  readonly reason: UntriedReason;
}

export interface UnconfirmedFailover {
  readonly failover: FailoverName;
  /** A clause. */
  readonly why: string;
  readonly isOutOfTime?: true;
}

/** What `test` knows about the recovery beside its runs. */
export interface RecoveryFacts {
  /** The failovers that this command was to play. Those without a run are unfinished. */
  readonly planned: readonly FailoverName[];
  /** Only under `--shard`: the failovers that all parts together were to play. */
  readonly ofAllParts?: readonly FailoverName[];
  /** The kinds that let the host of a server vanish, whether or not they are played. */
  readonly vanishing?: readonly FailoverName[];
  /** The failovers after which an invariant was false without proving a bug, each with the reason. */
  readonly unconfirmed?: readonly UnconfirmedFailover[];
  readonly troubleInChains?: readonly TroubleInChain[];
  readonly recorded?: StreamedRoutes;
  readonly untried: readonly UntriedFailover[];
}
