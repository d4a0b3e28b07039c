/**
 * The part of `test` that asks whether each instance works again after a failover. Each kind of
 * failover gets a run. These mostly wait, so they begin as soon as the program is known to work,
 * and go on beside the rest of the test.
 */

import { rmSync } from 'node:fs';
import type { ListedFailover } from '../../faults/server-failures/catalogue.ts';
import { isUnfit } from '../../judge/verdict/exit-code.ts';
import type { Source } from '../../model/custom-lock.ts';
import { CrashError, EXIT, UsageError } from '../../model/errors.ts';
import {
  type FailoverCase,
  type FailoverId,
  type FailoverName,
  failoverNameOf,
  isInterruption,
} from '../../model/failovers.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CountLine } from '../../model/work-count.ts';
import type { CountedRun } from '../../report/terminal/batch-progress.ts';
import { type ExecuteOptions, execute, type RunHandle } from '../../run/conductor/execute.ts';
import { planRun, type RunPlan } from '../../run/planning/plan-run.ts';
import { recoveryScenario, steadyWorkOf } from '../../run/planning/recovery-scenario.ts';
import type { Workload } from '../../run/workload.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import type { UsersServers } from '../../testbed/users-servers.ts';
import type { DataService } from '../../workloads/data/data-service.ts';
import { type StreamOptions, streamWorkload } from '../../workloads/data/stream/stream-workload.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { executionOf } from '../run/data-preflight.ts';
import { concurrencyOf, retriesOf } from '../run-flags.ts';
import { seedIn } from '../selection/cells.ts';
import { overridesOf } from '../selection/selection.ts';
import { chooseFailovers } from './choose-failovers.ts';
import { FalseInvariants } from './false-invariants.ts';
import type { TestContext } from './test-context.ts';

const USUAL_TIME: Millis = 25_000;
/** These take longest, so they start first. */
const SLOW_FAILOVERS: readonly FailoverId[] = [
  'slow-election',
  'sentinels-restart',
  'twice',
  'closed',
];

interface PlannedFailover {
  readonly id: FailoverName;
  readonly plan: RunPlan;
  readonly counted: CountedRun;
}

type Execution = Omit<ExecuteOptions, 'signal'>;

interface Start {
  /** No run has shown yet that the program works. */
  readonly isUntried?: boolean;
  /** That of the test's other runs, if it is known. */
  readonly deployment?: Deployment;
}

const isSlow = ({ failover }: FailoverCase): boolean => SLOW_FAILOVERS.includes(failover);

/**
 * A fault may find that it does not apply, as when no instance has a subscription. Nor need the work
 * use every server. But replicas are chosen for their failover, so that stays unfinished if unused.
 */
const whyInapplicable = (result: RunResult, hasFaultBegun: boolean): string | undefined => {
  const { failure = '', recovery } = result;
  if (hasFaultBegun && isUnfit(result)) return failure;
  return recovery?.isUnused && isInterruption(recovery.failover) ? recovery.text : undefined;
};

export class RecoveryTest implements AsyncDisposable {
  readonly #source: Source;
  readonly #test: TestContext;
  readonly #end = new AbortController();
  readonly #signal: AbortSignal;
  readonly #falseInvariants: FalseInvariants;
  /** Late work may make them needless, and then the end of the test stops them. */
  readonly #earlyControls: Promise<unknown>[] = [];
  #runs: Promise<void> | undefined;
  /** Undefined unless the program is a web service. */
  #service: DataService | undefined;

  /** @param signal also aborts at the time limit */
  constructor(source: Source, test: TestContext, signal: AbortSignal) {
    this.#source = source;
    this.#test = test;
    this.#signal = AbortSignal.any([signal, this.#end.signal, test.record.signal]);
    this.#falseInvariants = new FalseInvariants(this.#signal);
    const { flags } = test.context;
    if (whyLeftOut('recovery', flags) || flags.racesOnly) this.#runs = Promise.resolve();
  }

  /** Starts the runs. Only the first call of `begin` or `leaveOut` counts. */
  begin(workload: Workload, on: TopologyKind, start: Start = {}): void {
    if (this.#runs) return;
    this.#runs = this.#runAll(workload, on, start);
    // `finished` throws the error.
    this.#runs.catch(() => {});
    // A kind that these servers cannot have must end the test now, and not after its other parts.
    this.#failoversOn(on, start.deployment ? start.deployment.usersServers : this.#usersServers());
  }

  /** Like `begin`, for a web service. It gets a stream of its requests. */
  beginStream(service: DataService, start: Start): void {
    this.#service = service;
    this.begin(streamWorkload(service), service.on, start);
  }

  /** Records why the failovers that these servers allow are not played. */
  leaveOut(on: TopologyKind, why: string): void {
    if (!this.#runs) this.#recordPlan(this.#failoversOn(on, this.#usersServers()), [], why);
    this.#runs ??= Promise.resolve();
  }

  async finished(): Promise<void> {
    await this.#runs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort(new Error('the test has ended'));
    await this.#runs?.catch(() => {});
    await Promise.all(this.#earlyControls);
  }

  #usersServers(): UsersServers | undefined {
    return usersServersIn(this.#test.context.flags, this.#source);
  }

  #failoversOn(on: TopologyKind, usersServers: UsersServers | undefined): ListedFailover[] {
    return chooseFailovers(this.#source, on, usersServers, this.#test.context.flags);
  }

  #recordPlan(all: readonly ListedFailover[], planned: FailoverName[], whyNone?: string): void {
    const { context, record, display } = this.#test;
    const untried = all.flatMap((listed) => {
      const why = 'whyNot' in listed ? listed.whyNot : whyNone;
      return why === undefined ? [] : { failover: failoverNameOf(listed), why };
    });
    const ofAllParts = all.filter((listed) => !('whyNot' in listed)).map(failoverNameOf);
    record.planRecovery({ planned, untried, ...(context.flags.shard && { ofAllParts }) });
    if (planned.length === 0) display.leaveOut('recovery');
  }

  #plan(
    workload: Workload,
    on: TopologyKind,
    usersServers: UsersServers | undefined,
    seed: string,
  ): PlannedFailover[] {
    const { context, display } = this.#test;
    const { flags } = context;
    const { index = 1, total = 1 } = flags.shard ?? {};
    const overrides = overridesOf(flags, usersServers);
    const all = this.#failoversOn(on, usersServers);
    const failovers = [...new Set([...all.filter(isSlow), ...all])]
      .flatMap((listed) => ('whyNot' in listed ? [] : listed))
      .filter((_, position) => position % total === index - 1);
    try {
      const addRun = display.planRecovery();
      const planned = failovers.map((failover) => {
        const work = steadyWorkOf(workload, on, overrides);
        const scenario = recoveryScenario(failover, on, work, flags.recoverWithin);
        const plan = planRun(scenario, workload, overrides, seed);
        return { id: failoverNameOf(failover), plan, counted: addRun(plan, USUAL_TIME) };
      });
      this.#recordPlan(
        all,
        planned.map(({ id }) => id),
      );
      return planned;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.#recordPlan(all, [], error.message);
      return [];
    }
  }

  async #runAll(
    workload: Workload,
    on: TopologyKind,
    { isUntried, deployment }: Start,
  ): Promise<void> {
    const { context, scheduler } = this.#test;
    const { flags, record } = context;
    const seed = record.seed ?? seedIn(flags);
    record.seed = seed;
    const usersServers = deployment ? deployment.usersServers : this.#usersServers();
    const [first, ...others] = this.#plan(workload, on, usersServers, seed);
    if (!first) return;
    const servers = { infra: flags.infra, composeFile: flags.composeFile, usersServers };
    // The first run of the test has already said where the servers run.
    const say = isUntried ? context.say : () => {};
    const execution = { ...(await executionOf(servers, { ...context, say }, deployment)), seed };
    if (flags.only) scheduler.setLimits(concurrencyOf(flags)(execution.deployment.mode));

    let otherRuns: Promise<PromiseSettledResult<unknown>[]> | undefined;
    const startOthers = (): void => {
      otherRuns ??= Promise.allSettled(others.map((other) => this.#run(other, execution)));
    };
    // A program that does not start, or reaches the user's own servers, should do so only once.
    const firstRun = this.#run(first, execution, startOthers).then((result) => {
      if (result?.recovery?.isUnused) startOthers();
      return result;
    });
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
    let handle: RunHandle | undefined;
    const onBegin = (begun: RunHandle): void => {
      handle = begun;
    };
    const onDoubt = (sent: number): void => {
      const playControl = (requests: number) => this.#playControl(requests, planned, execution);
      const control = this.#falseInvariants.controlFor(sent, playControl);
      // `#confirmed` throws its error, if it needs the control.
      this.#earlyControls.push(control.catch(() => {}));
    };
    const play = () =>
      this.#play(
        this.#withStream(planned, { onDoubt }),
        { ...execution, ...(this.#service && { onBegin }) },
        () => {
          hasFaultBegun = true;
          onFault?.();
        },
      );
    let result = await play();
    for (let retries = retriesOf(context.flags); retries > 0; retries -= 1) {
      const hasNoRollCall = hasFaultBegun && result?.recovery?.instances.length === 0;
      // The servers of a later run may have failed to start only because the machine is busy.
      const hasNoServers = !onFault && result?.exitCode === EXIT.infrastructure;
      if (!result || !(hasNoRollCall || hasNoServers) || isUnfit(result) || this.#signal.aborted)
        break;
      context.progress.detail(
        `${result.scenario} is played again: ${result.failure ?? result.recovery?.text}.`,
      );
      result = await play();
    }
    const whyNot = result && whyInapplicable(result, hasFaultBegun);
    if (result && whyNot !== undefined) {
      record.leaveOutFailover(planned.id, whyNot);
      rmSync(result.folder, { recursive: true, force: true });
    } else if (result) {
      const judged = handle ? await this.#confirmed(result, handle, planned, execution) : result;
      record.addRecovery(planned.id, judged, this.#signal.aborted);
    }
    planned.counted.finish(whyNot === undefined ? result : undefined);
    return result;
  }

  /** Plays a run whose folder nobody needs. */
  async #playAside(planned: PlannedFailover, execution: Execution): Promise<RunResult | undefined> {
    const result = await this.#play(planned, execution, () => {});
    if (result) rmSync(result.folder, { recursive: true, force: true });
    return result;
  }

  /** The same run with other options for its stream. A program without one stays as it is. */
  #withStream(planned: PlannedFailover, options: StreamOptions): PlannedFailover {
    if (!this.#service) return planned;
    const workload = streamWorkload(this.#service, options);
    return { ...planned, plan: { ...planned.plan, workload } };
  }

  async #playControl(
    requests: number,
    planned: PlannedFailover,
    execution: Execution,
  ): Promise<CountLine | undefined> {
    const counts: CountLine[] = [];
    const control = { requests, onCount: (line: CountLine) => counts.push(line) };
    await this.#playAside(this.#withStream(planned, { control }), execution);
    return counts[0];
  }

  /** If an invariant was false and that proves no bug, a copy of the run that says so replaces it. */
  async #confirmed(
    result: RunResult,
    handle: RunHandle,
    planned: PlannedFailover,
    execution: Execution,
  ): Promise<RunResult> {
    const { record } = this.#test;
    const { falseInvariant, work } = result.recovery ?? {};
    if (!falseInvariant) return result;
    const playControl = (requests: number) => this.#playControl(requests, planned, execution);
    const playAgain = async () =>
      (await this.#playAside(planned, execution))?.recovery?.falseInvariant;

    const mayBeKnownRace = work?.kind === 'counted' && work.overlapping && record.hasRace;
    const why = mayBeKnownRace
      ? 'the fault made requests overlap, and those have a race without it'
      : await this.#falseInvariants.whyUnconfirmed(falseInvariant, { playControl, playAgain });
    if (why === undefined) return result;
    record.leaveUnconfirmed(planned.id, why);
    const copy = await handle.saveExcerpt(planned.plan, { isUnconfirmed: true });
    rmSync(result.folder, { recursive: true, force: true });
    return copy;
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
      // From its first step on, the run mostly waits. It keeps its place only under `--jobs`, and
      // on servers that all runs share.
      const { jobs, infra } = context.flags;
      if (jobs === undefined && infra !== 'external') place[Symbol.dispose]();
      onFault();
    };
    const signal = this.#signal;
    return await execute(plan, { ...execution, slot, signal, progress: { ...progress, doing } });
  }
}
