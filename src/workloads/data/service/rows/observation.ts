/**
 * What the serial check compares: how some calls of the user's service have ended, and which rows
 * they have changed. It observes that after two calls at once, and after each call of a serial
 * order.
 */

import type { FollowUp, Pair, Side } from '../../../../model/app-request.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { KeyChange, TableChanges } from '../../../../model/table-changes.ts';
import type { Millis } from '../../../../model/time.ts';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';
import type { CallReply } from '../clients/reply.ts';

export interface PlannedCall {
  readonly side: Side;
  readonly instance: string;
}

/** A write that has taken effect. */
export interface ObservedWrite {
  readonly shape: string;
  /** Undefined if the test cannot tell which tables it has changed. */
  readonly table: string | undefined;
  /** The instance that has sent it. */
  readonly by?: string;
  /** It came after the reply, or from another instance. */
  readonly isOfJob?: boolean;
  /** It came after the call had released its lock. */
  readonly isAfterLock?: boolean;
  /** It came after a read had missed a cache, and before the call filled that. */
  readonly isOnCacheMiss?: boolean;
  /** It is known to be this call's own, and to have done what it does in a successful call. */
  readonly isCertain?: boolean;
}

export interface ObservedCall extends PlannedCall, Omit<CallReply, 'inFull'> {
  /** They may include another call's writes, if both calls were in one instance. */
  readonly writes: readonly ObservedWrite[];
  /** Its writes to a Redis that is not the only store. The samples show which of those are data. */
  readonly writesBesideData?: readonly (ObservedWrite & { readonly keys: readonly string[] })[];
  /** The keys from which it has read a value, and which it has then overwritten. */
  readonly overwrittenKeys?: readonly string[];
  /** It was not accepted, but has made the writes of a successful call. */
  readonly hasCommitted?: true;
  /** The shapes of its writes that have failed, or have changed nothing. */
  readonly vainWrites?: readonly string[];
  /**
   * It has left out a write and redirected as usual, so the next page may tell the user of a
   * refusal.
   */
  readonly mayHideRefusal?: true;
  /** The tables on whose rows its queries depend, which leaves out a plain INSERT. */
  readonly reads: readonly string[];
  /** The patterns of the keys with which it has taken a lock. */
  readonly lockKeys?: readonly string[];
  /** The tables that it has read with `SKIP LOCKED`, to take whichever row is free. */
  readonly skipped?: readonly string[];
  /** The keys that it has counted up or down, each with its command, such as `INCR`. */
  readonly increments?: readonly { readonly key: string; readonly verb: string }[];
}

export interface Observation {
  readonly calls: readonly ObservedCall[];
  /** What has changed since both sides prepared. */
  readonly changes: readonly TableChanges[];
  /** Undefined if Redis was not read. */
  readonly keys?: readonly KeyChange[] | undefined;
  /** What the preparations had changed. */
  readonly prepared?: readonly TableChanges[];
  /** The calls that have arrived at the work address in that time. */
  readonly workCalls?: readonly WorkCall[];
}

export interface SerialOrder {
  readonly pair: Pair;
  readonly calls: readonly PlannedCall[];
  /** What a side sends after its first call. */
  readonly followUp?: FollowUp | undefined;
  /**
   * The calls are commands that begin together, and only their HTTP requests run one after the
   * other. This has the position in `calls` of the sender of each request.
   */
  readonly turns?: readonly number[];
  /** The job of the first of two calls waits at this query, its first, until the second is over. */
  readonly lateJob?: CallQuery;
  /**
   * The instances get no request for this long after the first call, or at all if there is none.
   */
  readonly idleFor?: Millis;
  /**
   * The time of `idleFor` comes after the last call, and the data is observed before and after it.
   */
  readonly isIdleAtEnd?: true;
  /** The first call begins this much later. */
  readonly delay?: Millis;
  /** Its clients prepare, although the state of an earlier preparation would do. */
  readonly isPreparedAnew?: true;
  /** The keys of this family are deleted just before the last call. */
  readonly evicted?: string;
}

export interface Sample {
  readonly observation: Observation;
  readonly order: SerialOrder;
  /** Equal for samples that should have the same result. */
  readonly kind: string;
  /** In milliseconds since 1970. */
  readonly endedAt: number;
  /** The keys to which the last call has given another value than the one before it. */
  readonly movedKeys?: readonly string[] | undefined;
  /** It is a copy of another sample, with the two sides swapped. */
  readonly isMirrored?: true;
}

/**
 * Plays an order on the data of `--setup`. It observes after each call, or else once at the end.
 */
export type PlayOrder = (order: SerialOrder) => Promise<Observation[]>;
