/** Describes data that has too much after a follow-up, and says whether that fails the test. */

import type { FollowUp, RequestIdentity } from '../../../model/app-request.ts';
import type { Transition, Usual } from './effects.ts';
import type { KeyFamily } from './forgotten-keys.ts';

/**
 * Why a surplus proves no bug.
 * - `throttle`: a usual new request is kept from that write too, or a usual follow-up gets 429.
 * - `stopped`: something that has survived the failover kept the follow-up from the rest of its work.
 * - `expired`: the forgotten keys would have been gone by then anyway.
 * - `no-counter`: nothing shows that the equal values come from a forgotten counter.
 * - `no-new-request`: an idempotency key and a throttle look the same without one.
 * - `may-restart`: the counter expires, and may then rightly give out its numbers again.
 */
export type Doubt =
  'throttle' | 'stopped' | 'expired' | 'no-counter' | 'no-new-request' | 'may-restart';

export interface Surplus {
  readonly kind: 'repeated' | 'number';
  readonly tables: readonly string[];
  /** Undefined if it is proved. */
  readonly doubt?: Doubt | undefined;
}

/** A follow-up after forgotten writes, and all that is needed to judge it. */
export interface FollowUpEvidence extends Transition {
  readonly followUp: FollowUp;
  readonly identity: RequestIdentity | undefined;
  readonly usual: Usual;
  /** The keys that have done the harm, or else all forgotten ones. */
  readonly blamed: readonly KeyFamily[];
  /** Whether a table has data that the failover cannot have set back. */
  readonly isKept: (table: string) => boolean;
  /** The shapes of the forgotten writes. Making one of them again repeats nothing. */
  readonly forgottenShapes: readonly string[];
  /** The data after several usual requests in a row. Undefined if they were not played. */
  readonly series?: Transition['after'] | undefined;
}

export const isBug = ({ doubt }: Surplus): boolean => doubt === undefined;
