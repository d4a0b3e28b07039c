/**
 * The last phase of a scenario's run. It waits for further grants, for an old leader to step down,
 * for unfinished jobs, for all permits of a semaphore, and for each instance to answer the roll call.
 */

import { takeoverTimeOf } from '../../history/roll-call.ts';
import { MUTEX } from '../../model/contract.ts';
import { plural } from '../../model/phrases.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { InjectedFaults } from '../nemesis/injected-faults.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';
import type { Overtime } from '../nemesis/overtime.ts';
import { fillPermits } from './fill-permits.ts';
import { watchDeposedLeaders } from './leader-watch.ts';
import { awaitRecovery } from './recovery.ts';
import { isStallProved, overtimeOf, type RecoveryPhase } from './recovery-phase.ts';
import { FailoverRollCall } from './roll-call/failover-roll-call.ts';
import { failoverOfScenario } from './roll-call/hindrances.ts';
import { LockRollCall } from './roll-call/lock-roll-call.ts';
import type { RollCall } from './roll-call/roll-call.ts';
import { rollCallOptionsOf } from './roll-call/roll-call-options.ts';
import type { StoryContext } from './story-context.ts';

export class LockRecovery implements RecoveryPhase {
  readonly overtime: Overtime;
  readonly #context: StoryContext;
  readonly #log: NemesisLog;
  readonly #faults: InjectedFaults;
  #rollCall: RollCall | undefined;
  #hasRecovered = false;
  #hasIdleInstance = false;
  /** When work or a fault last began or ended. */
  #lastActivityAt: Nanos | undefined;

  constructor(context: StoryContext, log: NemesisLog, faults: InjectedFaults) {
    const { watch } = context.history;
    this.#context = context;
    this.#log = log;
    this.#faults = faults;
    watch.onEvent((event) => {
      if (['enter', 'exit', 'fault'].includes(event.type)) this.#lastActivityAt = event.at;
    });
    this.overtime = overtimeOf(context, log);
    if (context.hasRollCall) {
      this.#rollCall = new LockRollCall(
        rollCallOptionsOf(context, log, faults),
        context.story.recovery,
      );
    }
  }

  /** Only now is it known whether a scenario of the user has ended with a failover. */
  async #beginRollCall(): Promise<void> {
    if (!this.#rollCall) return;
    const { watch } = this.#context.history;
    watch.look();
    const failover = failoverOfScenario(watch.run);
    if (failover) {
      const options = rollCallOptionsOf(this.#context, this.#log, this.#faults);
      this.#rollCall = new FailoverRollCall(options, failover);
    }
    await this.#rollCall.begin();
  }

  async observe(): Promise<void> {
    const { story, stage, history, contenders, progress, signal } = this.#context;
    const { begin, watch, schedule } = history;
    // A step that is `stuck` has already waited for the lock in vain. If the history proves a bug
    // that blocks the lock, more waiting would show nothing new.
    const isStuck = schedule.entries.some(({ at }) => 'stuck' in at);
    if (isStuck && (await isStallProved(this.#context, { hasWaitedLong: !this.overtime.isLeft })))
      return;

    await this.#beginRollCall();
    progress(`waiting for ${plural(story.recovery.grants, 'more grant')}`);
    this.#hasRecovered = await awaitRecovery({
      recovery: story.recovery,
      alreadyWaited: this.#timeStalled(),
      begin,
      contenders: stage.contenders ?? contenders,
      overtime: this.overtime,
      watch,
      log: this.#log,
      signal,
    });
    if (this.#hasRecovered) await watchDeposedLeaders(this.#context, this.#faults);
    await stage.settle?.();
    if (this.#hasRecovered) await this.#fillPermits();
    this.#hasIdleInstance = await this.#needsExperiment();
  }

  async examineIdle(): Promise<void> {
    if (this.#hasIdleInstance) await this.#rollCall?.experiment(this.#hasRecovered);
  }

  /**
   * If a step has waited in vain for an application to work, that wait counts toward the recovery's
   * deadline. The application still gets the time of one takeover, and then its overtime.
   */
  #timeStalled(): Millis {
    const { story, history } = this.#context;
    const { clock, schedule, watch } = history;
    watch.look();
    const isStalled =
      schedule.entries.some(({ at }) => 'missed' in at) && watch.run.turns.inside.length === 0;
    const isMeasured = watch.run.subject.kind === 'measured-application';
    if (!isMeasured || !this.overtime.isLeft || !isStalled) return 0;
    if (this.#lastActivityAt === undefined) return 0;
    const quietTime = nanosToMillis(clock.now() - this.#lastActivityAt);
    const spareTime = story.recovery.within - takeoverTimeOf(watch.run);
    return Math.max(0, Math.floor(Math.min(quietTime, spareTime)));
  }

  /** A semaphore must also show that it has lost no permit. */
  async #fillPermits(): Promise<void> {
    const { story, history, contenders, progress, signal } = this.#context;
    const { begin, watch } = history;
    const { permits } = begin.contract ?? MUTEX;
    if (!permits) return;
    progress(`waiting for ${permits} holders at once`);
    // The test cannot detain the holders of a self-driven program.
    const directedContenders = watch.run.subject.isSelfDriven ? undefined : contenders;
    await fillPermits({ story, contenders: directedContenders, watch, log: this.#log, signal });
  }

  /** Whether an instance is idle for a reason that only an experiment can show. */
  async #needsExperiment(): Promise<boolean> {
    if (!this.#rollCall) return false;
    if (this.#hasRecovered) return !(await this.#rollCall.awaitAnswers());
    // Nobody has worked again. In a run without overtime, that stall needs no explanation: it is
    // expected, or breaks a limit that the user has stated.
    const needsExplanation = this.#context.history.begin.overtime !== undefined;
    return needsExplanation && !(await isStallProved(this.#context, { hasWaitedLong: true }));
  }
}
