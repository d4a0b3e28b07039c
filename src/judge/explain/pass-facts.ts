/**
 * Collects what a lock has survived during a run, so that pass.ts can say why a pass means
 * something. For example, a holder left in time when its server died. The class follows the events
 * of the run's history, because these facts depend on the state at the moment of each fault.
 */

import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import type { EventOf } from '../../model/event.ts';
import { DeadWaiters } from '../checkers/availability/dead-waiters.ts';
import type { Handlers } from '../checkers/checker.ts';
import { SurvivedFaults } from './survived-faults.ts';

export class PassFacts {
  readonly #run: RunState;
  /** Its handlers are not part of `on`, and must be subscribed separately. */
  readonly survivedFaults: SurvivedFaults;
  readonly deadWaiters: DeadWaiters;
  /** The first holder that left after a fault because the lock reported its loss. */
  leftInTime: Hold | undefined;
  /**
   * The times when the test waited for a holder during a fault, and the lock granted nothing.
   * Refusing everybody is a safe way to get through a fault.
   */
  readonly refusals: EventOf<'milestone'>[] = [];
  /** The names of the scenario's steps whose fault began while somebody held the lock. */
  readonly stepsWithHolder = new Set<string>();

  constructor(run: RunState) {
    this.#run = run;
    this.survivedFaults = new SurvivedFaults(run);
    this.deadWaiters = new DeadWaiters(run);
  }

  readonly on: Handlers = {
    granted: ({ okAt }) => this.deadWaiters.granted(okAt),
    closed: (hold) => {
      if (hold.lossReported && this.#run.faults.all.length > 0) this.leftInTime ??= hold;
    },
    fault: ({ phase, step }) => {
      if (phase !== 'inject') return;
      const isLockHeld = this.#run.holds.unfinished.length > 0;
      if (isLockHeld) this.stepsWithHolder.add(step);
    },
    milestone: (event) => {
      if (event.what === 'refused') this.refusals.push(event);
    },
    observed: (event) => this.deadWaiters.observed(event),
  };
}
