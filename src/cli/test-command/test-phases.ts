/**
 * Notes when each phase of `test` begins. The pace is measured within the current phase, and a test
 * that runs out of time says how long each has taken.
 */

import type { TimeSpent } from '../../model/stored/test-facts.ts';
import type { Phase } from '../../model/test-facts.ts';
import type { Millis } from '../../model/time.ts';
import type { CurrentPhase } from '../../report/terminal/test-progress.ts';

export class TestPhases {
  readonly now: () => Millis;
  /** In the order in which they have begun. */
  #beginnings = new Map<Phase, Millis>([['firstRun', 0]]);

  constructor(now: () => Millis) {
    this.now = now;
  }

  /**
   * Only a test of the data has trials. Its first run is now split into two phases: the start of the
   * instances, and the learning of their queries.
   * @param readyAt when the instances of the first run were ready
   */
  splitFirstRun(readyAt: Millis): void {
    this.#beginnings = new Map<Phase, Millis>([
      ['start', 0],
      ['learning', readyAt],
    ]);
  }

  /**
   * Only the first call for a phase counts, since the faults of the data and those of the lock run
   * side by side.
   */
  begin(phase: 'races' | 'faults'): void {
    if (!this.#beginnings.has(phase)) this.#beginnings.set(phase, this.now());
  }

  get current(): CurrentPhase {
    const [name, began] = [...this.#beginnings].at(-1) as [Phase, Millis];
    return { name, began };
  }

  get timeSpent(): TimeSpent {
    const phases = [...this.#beginnings];
    return Object.fromEntries(
      phases.map(([name, began], index) => {
        const ended = phases[index + 1]?.[1] ?? this.now();
        return [name, Math.max(0, Math.round(ended - began))];
      }),
    );
  }
}
