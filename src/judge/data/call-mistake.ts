/**
 * A programming mistake that the recorded queries of a trial prove, such as releasing a lock before
 * the commit.
 */

import type { Change, Exchange } from '../../history/traffic.ts';
import type { BreachName } from '../../model/failures.ts';
import type { DecidingPart } from '../../model/stored/breach.ts';

/** A query that a proof must show, with a comment on it. An empty comment only shows the query. */
export type Remark = readonly [query: Exchange, comment: string, decides?: DecidingPart];

export interface CallMistake {
  /** Replaces the general title of the bug. */
  readonly title?: string;
  /** Replaces the general advice. It is empty if no remedy is known to fit. */
  readonly advice?: string;
  readonly remarks: readonly Remark[];
  /** The proof shows no other queries than these. */
  readonly isWholeProof?: true;
}

/** The name of a bug in the handling of data. `BREACHES` has the usual advice for each name. */
export type DataBreach = Extract<BreachName, `data:${string}`>;

export interface Diagnosis extends Partial<CallMistake> {
  readonly name: DataBreach;
  /** What the test did, as a sentence. */
  readonly happened: string;
  /** The read that the order of the queries singles out, in a trial without a `cause`. */
  readonly staleRead?: Exchange | undefined;
  /** The expiry of the first call's lock, if that came while its query was held back. */
  readonly expiry?: Change | undefined;
}
