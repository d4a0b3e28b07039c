/**
 * The last phase of a run, in which the code under test must work again. It has two parts, because
 * the workload makes its last observations between them:
 *
 * 1. `observe` waits for further grants, for an old leader to step down, for unfinished jobs, for
 *    all permits of a semaphore, and for each instance to answer the roll call.
 * 2. `examineIdle` runs the roll call's experiment, which kills instances to find out why one is
 *    still idle. Nothing else can be observed afterwards.
 */

import { takeoverTimeOf } from '../../history/roll-call.ts';
import { MUTEX } from '../../model/contract.ts';
import { until } from '../../model/deadline.ts';
import { isInterruption } from '../../model/failovers.ts';
import { plural } from '../../model/phrases.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../model/time.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { InjectedFaults } from '../nemesis/injected-faults.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';
import { Overtime } from '../nemesis/overtime.ts';
import { fillPermits } from './fill-permits.ts';
import { watchDeposedLeaders } from './leader-watch.ts';
import { LiveContention } from './live-contention.ts';
import { hasProvedStandstill } from './proved-standstill.ts';
import { awaitRecovery } from './recovery.ts';
import { RollCall } from './roll-call/roll-call.ts';
import type { StoryContext } from './story-context.ts';

const SERVER_LIMIT: Millis = 15_000;

export class RecoveryPhase {
  /** The story's steps share it with the recovery, so that a run waits in vain only once. */
  readonly overtime: Overtime;
  readonly #context: StoryContext;
  readonly #log: NemesisLog;
  readonly #faults: InjectedFaults;
  readonly #contention: LiveContention;
  readonly #rollCall: RollCall | undefined;
  #hasRecovered = false;
  #hasIdleInstance = false;
  /** When work or a fault last began or ended. */
  #lastActivityAt: Nanos | undefined;

  /** Must be created before the story begins. */
  constructor(context: StoryContext, log: NemesisLog, faults: InjectedFaults) {
    const { story, stage, history, contenders, hasRollCall, progress, signal } = context;
    const { begin, watch } = history;
    this.#context = context;
    this.#log = log;
    this.#faults = faults;
    this.#contention = new LiveContention(watch.run);
    watch.onEvent((event) => {
      this.#contention.observe(event, watch.run.turns);
      if (['enter', 'exit', 'fault'].includes(event.type)) this.#lastActivityAt = event.at;
    });
    this.overtime = new Overtime({
      begin,
      isStallProved: () => this.#isStallProved({ hasWaitedLong: false }),
      log,
      progress,
    });
    this.#rollCall = hasRollCall
      ? new RollCall({
          recovery: story.recovery,
          stage,
          now: history.clock.now,
          serves: (node, instance) => this.#serves(node, instance),
          healFaults: () => faults.heal(),
          contenders: stage.contenders ?? contenders,
          watch,
          log,
          progress,
          signal,
        })
      : undefined;
  }

  /**
   * A new primary may refuse writes for a moment, until its cluster agrees on the promotion. After
   * an interruption the server is unchanged, and may be the user's own, so it gets no write.
   */
  #serves(node: string, instance: string): Promise<boolean> {
    const { cluster, story, signal } = this.#context;
    const ask = isInterruption(story.recovery.failover)
      ? () => cluster.answers(node)
      : () => cluster.takesWrite(node, instance);
    const poll = async () => (await ask()) || undefined;
    return unlessLate(until(SERVER_LIMIT, `an answer of ${node}`, poll, signal), false, signal);
  }

  /** @returns whether the steps are worth playing. A failover needs instances that work. */
  async beforeSteps(): Promise<boolean> {
    const { begin, watch } = this.#context.history;
    const { failover } = watch.run.rollCall;
    if (!begin.failover || !failover || !this.#rollCall) return true;
    return this.#rollCall.beforeFailover(failover);
  }

  async observe(): Promise<void> {
    if (this.#context.story.recovery.failover) await this.#observeInstances();
    else await this.#observeLock();
  }

  /** No lock is judged, so nothing else has to be observed before the experiment. */
  async #observeInstances(): Promise<void> {
    await this.#rollCall?.begin();
    if (!(await this.#rollCall?.awaitAnswers())) await this.#rollCall?.experiment(false);
  }

  async #observeLock(): Promise<void> {
    const { story, stage, history, contenders, progress, signal } = this.#context;
    const { begin, watch, schedule } = history;
    // A step that is `stuck` has already waited for the lock in vain. If the history proves a bug
    // that blocks the lock, more waiting would show nothing new.
    const isStuck = schedule.entries.some(({ at }) => 'stuck' in at);
    if (isStuck && (await this.#isStallProved({ hasWaitedLong: !this.overtime.isLeft }))) return;

    await this.#rollCall?.begin();
    progress(`waiting for ${plural(story.recovery.grants, 'more grant')}`);
    this.#hasRecovered = await awaitRecovery({
      recovery: story.recovery,
      alreadyWaited: this.#timeStalled(),
      begin,
      contenders: stage.contenders ?? contenders,
      contention: this.#contention,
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
    return needsExplanation && !(await this.#isStallProved({ hasWaitedLong: true }));
  }

  /**
   * Whether the history since the latest step began proves a bug that blocks the lock. A key
   * without an expiry proves one only with `hasWaitedLong`, since until then another contender may
   * still take it over.
   */
  async #isStallProved({ hasWaitedLong }: { readonly hasWaitedLong: boolean }): Promise<boolean> {
    const { history, observationsWritten } = this.#context;
    const latestStep = history.schedule.entries.findLast(({ at }) => 'triggered' in at);
    const since = millisToNanos(latestStep?.at['triggered'] ?? 0);
    await observationsWritten();
    return hasProvedStandstill(history.file, since, hasWaitedLong);
  }
}
