/**
 * The interface between the nemesis and the trials of a workload. The nemesis passes each `trial`
 * step to the runner, and injects the faults that the runner asks for.
 */

import type { AimableFault } from '../../faults/fault.ts';
import type { RunSettings } from '../../history/run-description.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import type { Clock } from '../../model/time.ts';
import type { ProxyControl } from '../../model/trap.ts';
import type { Trial } from '../../model/trial.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from './nemesis-log.ts';
import type { Overtime } from './overtime.ts';

export interface TrialsOptions {
  readonly begin: RunSettings;
  readonly settings: ContenderSettings;
  readonly contenders: ContenderControl;
  readonly proxy: ProxyControl;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly overtime: Overtime;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /**
   * Injects a fault under the name of a step. Resolves to whether a check has proved its effect.
   */
  readonly inject: (step: string, fault: AimableFault) => Promise<boolean>;
  /** Heals the fault of that step. Resolves to whether the healing was proved. */
  readonly heal: (step: string) => Promise<boolean>;
  /** Like `heal`, for each fault that still lasts. */
  readonly healAll: () => Promise<boolean>;
}

export interface TrialRunner {
  /** Is called with every event of the history. */
  see?(event: HistoryEvent): void;
  /** @returns whether the scenario can go on with its next step */
  run(step: string, trial: Trial): Promise<boolean>;
}
