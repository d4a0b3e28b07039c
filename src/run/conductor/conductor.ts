/**
 * Conducts one run, from its plan to a finished history: starts servers and contenders, and runs
 * the story.
 */

import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hidesHolds, isBlindness } from '../../model/conversation.ts';
import { BlindTapError, BypassError, CrashError, TooLateError } from '../../model/errors.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { plural } from '../../model/phrases.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import {
  contenderNames,
  hasTrials,
  isLongWork,
  longestHold,
  testsData,
} from '../../model/scenario.ts';
import { type Clock, type Millis, millis, type Nanos, type Origin } from '../../model/time.ts';
import { KEY_STORING_ROLES } from '../../model/topology.ts';
import type { Phase } from '../../model/verdict.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';
import {
  contenderEnvironment,
  type Deployment,
  withUsersServers,
} from '../../testbed/deployment.ts';
import { assignCustomLock } from '../../testbed/environment.ts';
import { type LockTask, Testbed, type TestbedOptions } from '../../testbed/testbed.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import { openServiceRun } from '../../workloads/application/stage/service-run.ts';
import { asSupervised, openDataStage, verifyRun } from '../../workloads/data/data-stage.ts';
import { EVERY_REQUEST, tappedKeysOf } from '../../workloads/lock/tapped-keys.ts';
import type { RunPlan } from '../../workloads/plan-run.ts';
import { clusterRequirements } from '../planning/cluster-requirements.ts';
import type { ServiceRun, Stage } from '../stage.ts';
import { beginLineOf } from './begin-line.ts';
import { clusterInWords } from './cluster-in-words.ts';
import type { RunFolder } from './folder.ts';
import { Observer } from './observer.ts';
import { watchOwnPauses } from './own-pauses.ts';
import { checkPatiently, harnessOf, serversOf } from './patience.ts';
import { RunHistory } from './run-history.ts';
import { runStory, type StoryContext } from './run-story.ts';
import type { Schedule } from './schedule.ts';
import { watchWallClock } from './wall-clock.ts';
import { watchHarness } from './watch-harness.ts';

const STOP_LIMIT: Millis = 5_000;
const ANSWER_LIMIT: Millis = 5_000;

export interface ConductorOptions extends Pick<StoryContext, 'isWanted'> {
  readonly plan: RunPlan;
  readonly compose: ComposeFile;
  readonly deployment: Deployment;
  /** Prefix of the lock's keys. */
  readonly keyPrefix: string;
  readonly folder: RunFolder;
  readonly seed: string;
  readonly origin: Origin;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly progress: RunProgress;
  /** Environment variables for a custom lock. */
  readonly environment: Readonly<Record<string, string>>;
  readonly pool: TestbedPool | undefined;
  /** Called when servers run and all contenders have connected. */
  readonly onStarted: () => void;
}

/** What a result has beside its judged history. */
export interface RunDetails {
  readonly phases: readonly Phase[];
  readonly versions: Cluster['versions'];
  readonly images: Awaited<ReturnType<Runtime['images']>>;
}

export class Conductor implements Disposable {
  readonly #options: ConductorOptions;
  readonly #servers: ClusterPlan;
  readonly #history: RunHistory;
  readonly #phases: Phase[] = [];
  /**
   * Aborts when Toxiproxy, the tap or the ledger has failed, or a program has bypassed its link.
   */
  readonly #failure = new AbortController();
  #versions: RunDetails['versions'] = {};
  #images: RunDetails['images'] = {};

  constructor(options: ConductorOptions) {
    this.#options = { ...options, signal: AbortSignal.any([options.signal, this.#failure.signal]) };
    // Each contender's start listens to it. Node.js would warn of a leak at eleven.
    setMaxListeners(0, this.#options.signal);
    const { folder, clock, plan, compose, deployment, progress } = options;
    this.#servers = withUsersServers(planCluster(compose, clusterRequirements(plan)), deployment);
    const { nodes, externalNodes } = this.#servers;
    const keyNodes = [
      ...nodes.filter(({ role }) => KEY_STORING_ROLES.includes(role)),
      ...externalNodes,
    ].map(({ name }) => name);
    const begin = beginLineOf(options, { keys: this.#keys, nodes: keyNodes });
    this.#history = new RunHistory(
      { file: folder.history, clock, ...(begin.work && { workLog: folder.workLog }) },
      progress,
      begin,
    );
  }

  /**
   * The caller removes the servers. Contenders have ended and faults are healed, also after an
   * error.
   * @throws InfrastructureError, InterruptedError: the history then has no `end` line, and can
   *   still be judged.
   */
  async run(runtime: Runtime): Promise<void> {
    this.#history.watch.onEvent((event) => {
      if (isBlindness(event) && hidesHolds(event, this.#history.begin.witness)) {
        this.#failure.abort(
          new BlindTapError(
            'the run was ended early, because the tap could not follow its requests',
          ),
        );
      }
    });
    await this.#conduct(runtime).catch((error: unknown) => {
      const { reason } = this.#failure.signal;
      if (!(reason instanceof BlindTapError)) throw error;
      // The history itself says why the run has ended.
      this.#history.end(new Map(), 0);
      throw reason;
    });
  }

  async #conduct(runtime: Runtime): Promise<void> {
    const { plan, clock, signal, progress, seed } = this.#options;
    const { story } = plan;
    const { writer, watch, tally } = this.#history;
    const wrote = (): void => watch.look();
    // Whether a custom lock's program may end now, to be started again as by a supervisor. It may
    // while it waits for the lock, once a fault has begun, and in long work or trials, where its
    // lease may be over at the release (redis-py raises then).
    const mayEnd = (wasAcquiring: boolean): boolean =>
      wasAcquiring || tally.faulted || isLongWork(story) || hasTrials(story);
    const names = contenderNames(story.workload.contenders);
    const began = clock.now();
    progress.doing('servers starting');
    await using bed = await this.#openTestbed(runtime, names, {
      clockSteps: plan.needs.contenderClocks,
      mayEnd,
    });
    const { cluster, contenders } = bed;
    this.#versions = cluster.versions;
    this.#images = await runtime.images();
    this.#phase('topology', true, await clusterInWords(cluster, plan), began);
    using observer = new Observer({
      cluster,
      keys: this.#history.begin.unseen ? [] : this.#keys,
      watchesQueue:
        this.#options.deployment.usersServers?.kind !== 'external' && killsWaiters(plan),
      writer,
      clock,
      wrote,
    });
    watch.onEvent((event) => observer.onEvent(event));
    using _ = watchWallClock(clock, (by) => writer.append({ type: 'clock', by }, clock.now()));
    using pauses =
      this.#history.begin.witness === 'work'
        ? watchOwnPauses(clock, (gap) => writer.append(gap, gap.to))
        : undefined;
    const harness = harnessOf(this.#servers);
    const patience = harnessPatience(story.workload.ttl);
    using __ = watchHarness(
      () => checkPatiently((limit) => cluster.checkHarness(limit), patience, runtime, harness),
      (cause) => this.#failure.abort(cause),
    );

    progress.doing('contenders connecting');
    const serviceOptions = {
      story,
      history: this.#history,
      contenders,
      addresses: bed.work,
      tap: bed.tap,
      logs: this.#options.folder.logs,
      signal,
    };
    using service = await openServiceRun(plan.lock.customLock, serviceOptions);
    await bed.assign(this.#taskOn(cluster));
    const { customLock } = plan.lock;
    const data = customLock && this.#history.begin.data && { ...serviceOptions, customLock, bed };
    await using dataStage = data && testsData(story) ? await openDataStage(data) : undefined;
    const [key = this.#lockName] = this.#keys;
    const observationsWritten = (): Promise<void> => observer.observationsWritten();
    const storyContext = {
      story,
      key,
      cluster,
      contenders,
      tap: bed.tap,
      history: this.#history,
      clock,
      seed,
      signal,
      progress: progress.doing,
      observationsWritten,
      isWanted: this.#options.isWanted,
      onBypass: (error: BypassError) => this.#failure.abort(error),
    };
    // A bypass ends the command, whatever else went wrong in the story.
    const start = await this.#play(
      storyContext,
      dataStage ? { stage: async () => dataStage } : service,
    ).finally(() => {
      const { reason } = this.#failure.signal;
      if (reason instanceof BypassError) throw reason;
    });
    if (dataStage) await dataStage[Symbol.asyncDispose]();
    else if (data) await verifyRun(data);
    progress.doing('contenders finishing');
    const { jobDuration } = plan.lock.customLock?.traits ?? {};
    if (jobDuration !== undefined) {
      await this.#history.workDone(3 * jobDuration + STOP_LIMIT, signal);
    }
    service?.[Symbol.dispose]();
    pauses?.[Symbol.dispose]();
    await contenders.finish(STOP_LIMIT + longestHold(story));
    await observer.end();
    const tapLines = await bed.tap.close();
    this.#failure.signal.throwIfAborted();
    await checkPatiently(
      (limit) => cluster.checkServers(limit),
      ANSWER_LIMIT,
      runtime,
      serversOf(this.#servers),
    );
    this.#history.end(contenders.counts, tapLines);
    const failed = contenders.failures[0];
    const summary = `${names.length} contenders, ${plural(tally.grants, 'grant')}, ttl ${story.workload.ttl / 1_000} s`;
    this.#phase('workload', failed === undefined, summary, start);
    if (tally.faultPhase) this.#phases.push(tally.faultPhase);
    if (failed !== undefined) throw new CrashError(`contender ${failed}`, contenders.lastLines);
  }

  /**
   * An application that stops without a fault may never get ready for its story.
   * @returns when the contenders began
   */
  async #play(
    context: Omit<StoryContext, 'stage'>,
    service: Omit<ServiceRun, typeof Symbol.dispose> | undefined,
  ): Promise<Nanos> {
    const assignedAt = context.clock.now();
    let stage: Stage | undefined;
    try {
      stage = await service?.stage(this.#options.onStarted);
    } catch (error) {
      if (error instanceof TooLateError && (await service?.noteStandstill?.())) return assignedAt;
      throw error;
    }
    this.#options.onStarted();
    const start = await runStory({ ...context, stage });
    await service?.noteStandstill?.();
    return start;
  }

  /** When each step was triggered, injected, proved and healed. */
  get schedule(): Schedule['entries'] {
    return this.#history.schedule.entries;
  }

  get details(): RunDetails {
    return { phases: this.#phases, versions: this.#versions, images: this.#images };
  }

  get #resource(): string {
    return this.#options.plan.story.workload.resource ?? 'orders';
  }

  /** What a custom lock is to be called. */
  get #lockName(): string {
    return `${this.#options.keyPrefix}${this.#resource}`;
  }

  get #keys(): readonly string[] {
    const { plan, keyPrefix } = this.#options;
    return plan.lock.keys(this.#resource).map((key) => `${keyPrefix}${key}`);
  }

  /** Includes keys that the lock never deletes, such as a counter. */
  get allKeys(): readonly string[] {
    const { lock } = this.#options.plan;
    return this.#keys.flatMap((key) => [key, ...(lock.permanentKeys?.(key) ?? [])]);
  }

  #openTestbed(
    runtime: Runtime,
    contenders: readonly string[],
    processOptions: Pick<TestbedOptions, 'clockSteps' | 'mayEnd'>,
  ): Promise<Testbed> {
    const { plan, folder, deployment, environment, origin, signal } = this.#options;
    return Testbed.open({
      ...processOptions,
      runtime,
      servers: this.#servers,
      contenders,
      tap: {
        contenders,
        keys: testsData(plan.story)
          ? EVERY_REQUEST
          : tappedKeysOf(plan.lock.customLock, this.#keys, this.#lockName),
        onFailure: (error) => this.#failure.abort(error),
      },
      program: plan.lock.customLock && {
        ...plan.lock.customLock,
        environment,
        lockName: this.#lockName,
      },
      history: this.#history,
      origin,
      signal,
      environment: contenderEnvironment(deployment),
      doing: this.#options.progress.doing,
      logs: folder.logs,
      pool: this.#options.pool,
    });
  }

  #taskOn(cluster: Cluster): LockTask {
    const { plan, folder, seed, environment } = this.#options;
    const { workload } = plan.story;
    const lockName = this.#lockName;
    return {
      seed,
      lock: plan.lock.name,
      lockOptions: plan.lockOptions,
      resource: this.#resource,
      key: this.#keys[0] ?? lockName,
      workload,
      waiting: workload.waiting ?? [],
      ...(plan.lock.customLock && {
        customLock: {
          ...assignCustomLock(
            testsData(plan.story) ? asSupervised(plan.lock.customLock) : plan.lock.customLock,
            cluster,
            {
              environment,
              workLog: folder.workLog,
              lockName,
            },
          ),
          mayBackOff: plan.story.steps.every((step) => 'trial' in step) && hasTrials(plan.story),
        },
      }),
    };
  }

  #phase(name: Phase['name'], ok: boolean, summary: string, since: Nanos): void {
    this.#phases.push({ name, ok, summary, took: millis(this.#options.clock.now() - since) });
  }

  [Symbol.dispose](): void {
    this.#history[Symbol.dispose]();
  }

  /** Writes each server's log into the run folder. */
  async keepLogs(runtime: Runtime): Promise<void> {
    const { folder } = this.#options;
    for (const [name, log] of await runtime.logs()) {
      writeFileSync(join(folder.logs, `${name}.log`), log);
    }
  }
}

/** Whether the lock has a queue and the story kills contenders. */
const killsWaiters = ({ lock, story }: RunPlan): boolean =>
  (lock.customLock?.traits.queues === true || story.needs?.includes('queue') === true) &&
  story.steps.some((step) => 'inject' in step && effectsOf(step.inject.kind).killsContender);

/**
 * Longer than a busy machine takes to answer, and, unless the lease is very short, shorter than the
 * three leases after which a pending attempt counts against the lock.
 */
const harnessPatience = (ttl: Millis): Millis => Math.max(2_000, Math.min(5_000, 2 * ttl));
