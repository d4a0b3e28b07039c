/**
 * The types for a proved bug in a lock. A duty is a rule that a correct lock keeps under any fault,
 * such as "touch only your own key". A breach is a violation of one, and comes with the lines of
 * the run's history that prove it. The judge creates breaches, and the reports show them.
 */

import type { BreachName } from './failures.ts';
import type { Nanos } from './time.ts';

/** One line of a proof, such as `3.51 s  c1 → redis-1  DEL orders  1, and the key was c2's`. */
export interface ProofLine {
  readonly at: Nanos;
  /** Its line in the history. */
  readonly line: number;
  /** A contender, a server, or `test`. */
  readonly actor: string;
  /**
   * The server to which a request was sent. Absent for an event, such as `enters` or
   * `orders expires`.
   */
  readonly node?: string;
  /** The request, or the event. */
  readonly text: string;
  /** The reply, and what the request did. */
  readonly outcome?: string;
  /** When the request took effect, and when its reply was delivered, if the history has that. */
  readonly arrivedAt?: Nanos;
  readonly answeredAt?: Nanos;
}

/** A broken duty, as it is stored in a finding. */
export interface Breach {
  readonly name: BreachName;
  /** Replaces the usual title where the proof names the mistake more closely. */
  readonly title?: string;
  /** What to change. It follows from the proof, and fits the servers. */
  readonly advice: string;
  /** Sorted by time, and short enough to be shown in full. */
  readonly proof: readonly ProofLine[];
  /** The start of the workload, from which reports count the proof's times. */
  readonly zero?: Nanos;
}
