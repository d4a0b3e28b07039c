/**
 * A trial is a step of a scenario that directs the competing processes (contenders) through one
 * experiment, such as "delay the second request of an acquire, and let another contender try
 * meanwhile". Tests of a lock, of an application and of its data each implement `TrialRunner`. The
 * fault injector passes such steps to it, and injects the faults that it asks for.
 */

import type { AimableFault } from '../../faults/fault.ts';
import type { Begin, HistoryEvent } from '../../model/event.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import type { Clock } from '../../model/time.ts';
import type { ProxyControl } from '../../model/trap.ts';
import type { Trial } from '../../model/trial.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from './nemesis-log.ts';
import type { Overtime } from './overtime.ts';

export interface TrialsOptions {
  /** The first line of the history (the run's event log), which describes the lock. */
  readonly begin: Begin;
  readonly settings: ContenderSettings;
  readonly contenders: ContenderControl;
  /** Controls the proxy that records the contenders' requests, and can hold one back. */
  readonly proxy: ProxyControl;
  /** Follows the events of the history, and waits for them. */
  readonly watch: Watch;
  readonly log: NemesisLog;
  /** Extends a wait for the lock that has timed out. */
  readonly overtime: Overtime;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /**
   * Injects a fault under the name of a step. Resolves to whether a check has proved its effect.
   */
  readonly inject: (step: string, fault: AimableFault) => Promise<boolean>;
  /** Heals the fault of that step. Resolves to whether the healing was proved. */
  readonly heal: (step: string) => Promise<boolean>;
}

export interface TrialRunner {
  /** Is called with every event of the history. */
  see?(event: HistoryEvent): void;
  /** @returns whether the scenario can go on with its next step */
  run(step: string, trial: Trial): Promise<boolean>;
}
