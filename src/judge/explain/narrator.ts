/** What every explanation needs: the facts of the run, and words for its times and nodes. */

import { list } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type { Facts } from '../cause/facts.ts';
import type { Handlers } from '../checkers/checker.ts';

export class Narrator {
  readonly facts: Facts;
  /** The start of the workload, which is time 0 in reports. */
  #start: Nanos | undefined;

  constructor(facts: Facts) {
    this.facts = facts;
  }

  readonly on: Handlers = {
    'invoke acquire': ({ at }) => {
      this.#start ??= at;
    },
    enter: ({ at }) => {
      if (this.facts.run.lock.evidence === 'self-driven') this.#start ??= at;
    },
  };

  get start(): Nanos {
    return this.#start ?? 0;
  }

  /** `0.71 s`; never negative. It has two decimals, since many events happen within a tenth of a second. */
  readonly time = (moment: Nanos): string => `${(Math.max(0, moment - (this.#start ?? 0)) / 1e9).toFixed(2)} s`;

  /** `at 0.71 s`. */
  readonly at = (moment: Nanos): string => (moment < (this.#start ?? 0) ? 'before the first attempt' : `at ${this.time(moment)}`);

  /** `redis-3 and redis-4`, `all 5 nodes`. */
  readonly nodes = (names: readonly string[]): string =>
    names.length > 1 && names.length === this.facts.run.servers.nodes.length ? `all ${names.length} nodes` : list(names);
}
