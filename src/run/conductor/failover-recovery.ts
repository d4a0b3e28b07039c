/** The last phase of a run of `recovery`. No lock is judged, so it has only the roll call. */

import type { InjectedFaults } from '../nemesis/injected-faults.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';
import type { Overtime } from '../nemesis/overtime.ts';
import { overtimeOf, type RecoveryPhase } from './recovery-phase.ts';
import { FailoverRollCall } from './roll-call/failover-roll-call.ts';
import { rollCallOptionsOf } from './roll-call/roll-call-options.ts';
import type { StoryContext } from './story-context.ts';

export class FailoverRecovery implements RecoveryPhase {
  readonly overtime: Overtime;
  readonly #stage: StoryContext['stage'];
  readonly #rollCall: FailoverRollCall | undefined;

  constructor(context: StoryContext, log: NemesisLog, faults: InjectedFaults) {
    const { failover } = context.history.watch.run.rollCall;
    this.#stage = context.stage;
    this.overtime = overtimeOf(context, log);
    if (context.hasRollCall && failover) {
      this.#rollCall = new FailoverRollCall(rollCallOptionsOf(context, log, faults), failover);
    }
  }

  /** A failover needs instances that work. */
  async beforeSteps(): Promise<boolean> {
    return (await this.#rollCall?.beforeFailover()) ?? true;
  }

  /** The faults are healed only after this, unless the experiment has needed that. */
  async observe(): Promise<void> {
    const rollCall = this.#rollCall;
    if (!rollCall) return;
    await rollCall.begin();
    if (!(await rollCall.awaitAnswers())) await rollCall.experiment();
    await this.#stage.afterRollCall?.();
  }
}
