/**
 * A programming mistake that the recorded requests of a trial prove, such as releasing a lock
 * before the commit. The other files of this folder each recognise some of them.
 */

import type { Change, Exchange } from '../../history/traffic.ts';
import type { BreachName } from '../../model/failures.ts';

export interface CallMistake {
  /** Replaces the general title of the bug. */
  readonly title?: string;
  /** Replaces the general advice. */
  readonly advice?: string;
  /** The requests that prove it, each with a remark. An empty remark only shows the request. */
  readonly remarks: readonly (readonly [Exchange, string])[];
}

/** The name of a bug in the handling of data. `BREACHES` has the usual advice for each name. */
export type DataBreach = Extract<BreachName, `data:${string}`>;

export interface Diagnosis extends Partial<CallMistake> {
  readonly name: DataBreach;
  /** What the test did, as a sentence. */
  readonly happened: string;
  /** The expiry of the first call's lock, if that came while its request was held back. */
  readonly expiry?: Change | undefined;
}
