/**
 * The context that every function in this folder gets to write its sentences about a run. It has
 * the facts of the run, and formats times and lists of nodes in one way everywhere. Times are
 * nanoseconds in the history, and seconds since the first attempt at the lock in a sentence.
 */

import { list } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type { Facts } from '../cause/facts.ts';

export class Narrator {
  readonly facts: Facts;
  /** The start of the workload, which is time 0 in reports. */
  readonly start: Nanos;

  /** Create it after the whole history has been read. */
  constructor(facts: Facts) {
    const { turns, subject } = facts.run;
    this.facts = facts;
    // A self-driven program records no attempts, so its first hold marks the start.
    const firstTurn = turns.all.find(({ asked }) => asked || subject.isSelfDriven);
    this.start = firstTurn?.from ?? 0;
  }

  /**
   * `0.71 s`; never negative. It has two decimals, since many events happen within a tenth of a
   * second.
   */
  readonly time = (moment: Nanos): string =>
    `${(Math.max(0, moment - this.start) / 1e9).toFixed(2)} s`;

  /** `at 0.71 s`. */
  readonly at = (moment: Nanos): string =>
    moment < this.start ? 'before the first attempt' : `at ${this.time(moment)}`;

  /** `redis-3 and redis-4`, `all 5 nodes`. */
  readonly nodes = (names: readonly string[]): string =>
    names.length > 1 && names.length === this.facts.run.servers.nodes.length
      ? `all ${names.length} nodes`
      : list(names);
}
