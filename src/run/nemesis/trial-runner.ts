/**
 * A trial is a step of a story that directs all contenders through one experiment, such as "delay
 * the second request of an acquire, and let another contender try meanwhile". Each workload plays
 * its own trials. The nemesis only hands them over, and injects the faults that they ask for.
 */

import type { AimableFault } from '../../faults/fault.ts';
import type { Begin, HistoryEvent } from '../../model/event.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import type { Clock } from '../../model/time.ts';
import type { TapControl } from '../../model/trap.ts';
import type { Trial } from '../../model/trial.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from './nemesis-log.ts';

export interface TrialsOptions {
  readonly begin: Begin;
  readonly settings: ContenderSettings;
  readonly contenders: ContenderControl;
  readonly tap: TapControl;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Injects a fault under the name of a step. Resolves to whether the fault was proved. */
  readonly inject: (step: string, fault: AimableFault) => Promise<boolean>;
  /** Heals the fault of that step. Resolves to whether the healing was proved. */
  readonly heal: (step: string) => Promise<boolean>;
}

export interface TrialRunner {
  /** Is called with every event of the history. */
  see?(event: HistoryEvent): void;
  /** @returns whether the story can go on with its next step */
  run(step: string, trial: Trial): Promise<boolean>;
}
