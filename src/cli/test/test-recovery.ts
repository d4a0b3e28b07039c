/**
 * The part of `test` that asks whether each instance works again after a failover. Each kind of
 * failover gets a run. These mostly wait, so they begin as soon as the program is known to work,
 * and go on beside the rest of the test.
 */

import { rmSync } from 'node:fs';
import { failoverOn } from '../../faults/server-failures/catalogue.ts';
import { isUnfit } from '../../judge/verdict/exit-code.ts';
import { CrashError, UsageError } from '../../model/errors.ts';
import { FAILOVER_IDS, type FailoverId } from '../../model/failovers.ts';
import { isChosen } from '../../model/question.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CountedRun } from '../../report/terminal/batch-progress.ts';
import { type ExecuteOptions, execute } from '../../run/conductor/execute.ts';
import { planRun, type RunPlan } from '../../run/planning/plan-run.ts';
import { recoveryScenario, steadyWorkOf } from '../../run/planning/recovery-scenario.ts';
import type { Workload } from '../../run/workload.ts';
import { executionOf } from '../run/data-preflight.ts';
import { concurrencyOf, retriesOf } from '../run-flags.ts';
import { seedIn } from '../selection/cells.ts';
import { overridesOf } from '../selection/selection.ts';
import type { TestContext } from './test-context.ts';

const USUAL_TIME: Millis = 25_000;
/** These take longest, so they start first. */
const SLOW_FAILOVERS: readonly FailoverId[] = ['slow-election', 'sentinels-restart', 'twice'];

interface PlannedFailover {
  readonly id: FailoverId;
  readonly plan: RunPlan;
  readonly counted: CountedRun;
}

type Execution = Omit<ExecuteOptions, 'signal'>;

export class RecoveryTest implements AsyncDisposable {
  readonly #test: TestContext;
  readonly #end = new AbortController();
  readonly #signal: AbortSignal;
  #runs: Promise<void> | undefined;

  /** @param signal also aborts at the time limit */
  constructor(test: TestContext, signal: AbortSignal) {
    this.#test = test;
    this.#signal = AbortSignal.any([signal, this.#end.signal, test.record.signal]);
    const { only, racesOnly } = test.context.flags;
    if (!isChosen('recovery', only) || racesOnly) this.#runs = Promise.resolve();
  }

  /**
   * Starts the runs. Only the first call of `begin` or `leaveOut` counts.
   * @param isUntried no run has shown yet that the program works
   */
  begin(workload: Workload, on: TopologyKind, { isUntried = false } = {}): void {
    this.#runs ??= this.#runAll(workload, on, isUntried);
    // `finished` throws the error.
    this.#runs.catch(() => {});
  }

  /** Records why the failovers that these servers allow are not played. */
  leaveOut(on: TopologyKind, why: string): void {
    if (!this.#runs) this.#recordPlan(on, [], why);
    this.#runs ??= Promise.resolve();
  }

  async finished(): Promise<void> {
    await this.#runs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort(new Error('the test has ended'));
    await this.#runs?.catch(() => {});
  }

  #recordPlan(on: TopologyKind, planned: readonly FailoverId[], whyNone?: string): void {
    const { record, display } = this.#test;
    const untried = FAILOVER_IDS.flatMap((failover) => {
      const played = failoverOn(failover, on);
      const why = 'whyNot' in played ? played.whyNot : whyNone;
      return why === undefined ? [] : { failover, why };
    });
    record.planRecovery({ planned, untried });
    if (planned.length === 0) display.leaveOut('recovery');
  }

  #plan(workload: Workload, on: TopologyKind, seed: string): PlannedFailover[] {
    const { context, display } = this.#test;
    const { flags } = context;
    const { index = 1, total = 1 } = flags.shard ?? {};
    const overrides = overridesOf(flags, undefined);
    const failovers = [...new Set([...SLOW_FAILOVERS, ...FAILOVER_IDS])]
      .flatMap((id) => {
        const failover = failoverOn(id, on);
        return 'whyNot' in failover ? [] : { id, failover };
      })
      .filter((_, position) => position % total === index - 1);
    try {
      const addRun = display.planRecovery();
      const planned = failovers.map(({ id, failover }) => {
        const scenario = recoveryScenario(id, failover, on, steadyWorkOf(workload, on, overrides));
        const plan = planRun(scenario, workload, overrides, seed);
        return { id, plan, counted: addRun(plan, USUAL_TIME) };
      });
      this.#recordPlan(
        on,
        planned.map(({ id }) => id),
      );
      return planned;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.#recordPlan(on, [], error.message);
      return [];
    }
  }

  async #runAll(workload: Workload, on: TopologyKind, isUntried: boolean): Promise<void> {
    const { context, scheduler } = this.#test;
    const { flags, record } = context;
    const seed = record.seed ?? seedIn(flags);
    record.seed = seed;
    const [first, ...others] = this.#plan(workload, on, seed);
    if (!first) return;
    const servers = { infra: flags.infra, composeFile: flags.composeFile, usersServers: undefined };
    // The first run of the test has already said where the servers run.
    const say = isUntried ? context.say : () => {};
    const execution = { ...(await executionOf(servers, { ...context, say })), seed };
    if (flags.only) scheduler.setLimits(concurrencyOf(flags)(execution.deployment.mode));

    let otherRuns: Promise<PromiseSettledResult<unknown>[]> | undefined;
    const startOthers = (): void => {
      otherRuns ??= Promise.allSettled(others.map((other) => this.#run(other, execution)));
    };
    // A program that does not start, or reaches the user's own servers, should do so only once.
    const firstRun = this.#run(first, execution, startOthers);
    if (!isUntried) startOthers();
    const ends = [...(await Promise.allSettled([firstRun])), ...((await otherRuns) ?? [])];
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    if (!otherRuns) this.#endAfterFirst(await firstRun, others);
  }

  /** The first run has not got as far as its fault, and the others would not either. */
  #endAfterFirst(result: RunResult | undefined, others: readonly PlannedFailover[]): void {
    if (!result || this.#signal.aborted) return;
    const { failure, lastLines = [], recovery } = result;
    if (failure !== undefined) {
      const error = isUnfit(result) ? new UsageError(failure) : new CrashError(failure, lastLines);
      throw error.unshortened();
    }
    for (const { id } of others) this.#test.record.leaveOutFailover(id, recovery?.text ?? '');
  }

  /** Plays one failover. That is repeated if the servers have not done their part. */
  async #run(
    planned: PlannedFailover,
    execution: Execution,
    onFault?: () => void,
  ): Promise<RunResult | undefined> {
    const { record, context } = this.#test;
    let hasFaultBegun = false;
    const play = () =>
      this.#play(planned, execution, () => {
        hasFaultBegun = true;
        onFault?.();
      });
    let result = await play();
    for (let retries = retriesOf(context.flags); retries > 0; retries -= 1) {
      const hasNoRollCall = hasFaultBegun && result?.recovery?.instances.length === 0;
      if (!result || !hasNoRollCall || isUnfit(result) || this.#signal.aborted) break;
      context.progress.detail(`${result.scenario} is played again: ${result.recovery?.text}.`);
      result = await play();
    }
    // The fault itself has found that it does not apply, as when no instance has a subscription.
    if (result && hasFaultBegun && isUnfit(result)) {
      record.leaveOutFailover(planned.id, result.failure ?? '');
      rmSync(result.folder, { recursive: true, force: true });
      result = undefined;
    }
    if (result) record.addRecovery(result, this.#signal.aborted);
    planned.counted.finish(result);
    return result;
  }

  async #play(
    { plan, counted }: PlannedFailover,
    execution: Execution,
    onFault: () => void,
  ): Promise<RunResult | undefined> {
    const { context, scheduler } = this.#test;
    using place = await scheduler.admit();
    using slot = await context.pool.testbedStarts.take(true);
    if (this.#signal.aborted) return undefined;
    using progress = counted.start(plan.scenario.name);
    const doing = (text: string, step?: string): void => {
      progress.doing(text, step);
      if (step === undefined) return;
      // From its first step on, the run mostly waits. Only `--jobs` makes it keep its place.
      if (context.flags.jobs === undefined) place[Symbol.dispose]();
      onFault();
    };
    const signal = this.#signal;
    return await execute(plan, { ...execution, slot, signal, progress: { ...progress, doing } });
  }
}
