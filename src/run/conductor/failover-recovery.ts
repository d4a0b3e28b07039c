/** The last phase of a run of `recovery`. It waits for no grant of a lock, only for the roll call. */

import { hasSessions } from '../../history/failover/commands.ts';
import type { InjectedFaults } from '../nemesis/injected-faults.ts';
import type { InjectedFault, NemesisLog } from '../nemesis/nemesis-log.ts';
import type { Overtime } from '../nemesis/overtime.ts';
import { setPatienceOfProvider } from './chain/whole-servers.ts';
import { overtimeOf, type RecoveryPhase } from './recovery-phase.ts';
import { EphemeralKeyWatch } from './roll-call/ephemeral-keys.ts';
import { FailoverRollCall } from './roll-call/failover-roll-call.ts';
import { rollCallOptionsOf } from './roll-call/roll-call-options.ts';
import type { StoryContext } from './story-context.ts';

export class FailoverRecovery implements RecoveryPhase {
  readonly overtime: Overtime;
  readonly #context: StoryContext;
  readonly #rollCall: FailoverRollCall | undefined;
  readonly #keyWatch: Disposable | undefined;

  constructor(context: StoryContext, log: NemesisLog, faults: InjectedFaults) {
    const { failover } = context.history.watch.run.rollCall;
    this.#context = context;
    this.overtime = overtimeOf(context, log);
    if (context.hasRollCall && failover) {
      this.#rollCall = new FailoverRollCall(rollCallOptionsOf(context, log, faults), failover);
    }
    if (hasSessions(context.history.watch.run.begin)) {
      this.#keyWatch = new EphemeralKeyWatch({
        nodes: context.cluster.lockNodes,
        now: context.clock.now,
        record: (keys) => log.ephemeralKeys(keys),
      });
    }
  }

  [Symbol.dispose](): void {
    this.#keyWatch?.[Symbol.dispose]();
  }

  get #isLaterLap(): boolean {
    return Boolean(this.#context.lap?.earlier.length);
  }

  async prepare(): Promise<void> {
    if (!this.#isLaterLap) return;
    setPatienceOfProvider(this.#context);
    await this.#context.stage.beginLap?.();
  }

  /** A failover needs instances that work. */
  async beforeSteps(): Promise<boolean> {
    return (await this.#rollCall?.beforeFailover()) ?? true;
  }

  readonly meet = async (fault: InjectedFault): Promise<AsyncDisposable | undefined> =>
    this.#rollCall?.meet(fault);

  /** The faults are healed only after this, unless the experiment has needed that. */
  async observe(): Promise<void> {
    const rollCall = this.#rollCall;
    if (!rollCall) return;
    await rollCall.begin();
    try {
      using _ = rollCall.attend();
      const hasEachAnswered = await rollCall.awaitAnswers();
      // In a later lap, an idle instance may suffer from an earlier failover. Only the removal of
      // its obstacle could refute that, so without one the test plays this failover again, alone.
      const canBeProved = !this.#isLaterLap || rollCall.hasRemovableObstacle;
      if (!hasEachAnswered && canBeProved) await this.#examineIdle(rollCall);
      await rollCall.awaitEarlierWork();
    } catch (error) {
      rollCall.cutShort();
      throw error;
    }
    await this.#context.stage.afterRollCall?.();
  }

  /** A leader that works on without its key is not stuck, and has a finding of its own. */
  async #examineIdle(rollCall: FailoverRollCall): Promise<void> {
    const hasOneLeader = (await this.#context.stage.awaitOneLeader?.()) ?? true;
    if (hasOneLeader) await rollCall.experiment();
    else rollCall.end();
  }
}
