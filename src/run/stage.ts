/**
 * The hooks through which the fault injector controls the code under test during one run.
 *
 * A scenario has steps such as "when c1 gets the lock, keep it in its critical section and kill the
 * primary". By default, the fault injector does that by sending orders to the contenders, the
 * test's own processes that compete for the lock. A user's application takes no such orders, so it
 * needs other means.
 *
 * Each kind of code under test therefore supplies a `Stage`. A field that it leaves out keeps the
 * default.
 */

import type { FailWork } from '../faults/fault.ts';
import type { HistoryEvent } from '../model/event.ts';
import type { Millis } from '../model/time.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import type { Watch } from '../testbed/watch.ts';
import type { Detainer } from './nemesis/detention.ts';
import type { TrialRunner, TrialsOptions } from './nemesis/trial-runner.ts';

export interface Stage {
  /** The lock key that the scenario's steps watch and aim their faults at. */
  readonly key?: string;
  /** Controls the processes that compete for the lock. */
  readonly contenders?: ContenderControl;
  /**
   * The stream of the run's events, in which a step waits for its trigger, such as "c1 gets the
   * lock".
   */
  readonly watch?: Watch;
  /** Keeps a holder in its critical section. */
  readonly detainer?: Detainer;
  /** Lets this work last for the given time, without making it the hold that the scenario tests. */
  prolong?(enter: HistoryEvent, time: Millis): void;
  /** Makes a holder's work fail, for the fault `fail-work`. */
  readonly failWork?: FailWork;
  /**
   * Creates the object that runs trials. A trial is a step that injects one fault at one chosen
   * request, such as delaying a release. This is called only if the scenario has such a step.
   */
  readonly trialsOf: (options: TrialsOptions) => TrialRunner;
  /**
   * Why the instances cannot be made to work again after the faults, such as "its work is done only
   * once". The run then does not wait for each of them.
   */
  readonly whyNoRollCall?: string | undefined;
  /** Called when the contenders have been told to begin, before the first step. */
  go?(): Promise<void>;
  /**
   * Waits for work that the faults have delayed. Called at the end, after the run has waited for
   * the lock to be granted again.
   */
  settle?(): Promise<void>;
}
