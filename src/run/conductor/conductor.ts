/**
 * Conducts one run, from its plan to a finished history.
 *
 * The conductor opens the test bed, lets the workload get ready, plays the story, stops the
 * contenders, and ends the history. Meanwhile it watches the harness, and aborts the run if that
 * fails.
 */

import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventsBetween } from '../../history/tail.ts';
import { leaderBeside } from '../../judge/duties/own-ends.ts';
import { hidesHolds, isBlindness, MOST_PROXY_BYTES_OF_DATA } from '../../model/conversation.ts';
import { DATA_NODE } from '../../model/data.ts';
import {
  BlindProxyError,
  BypassError,
  blamesProgram,
  UsageError,
  withoutBlame,
} from '../../model/errors.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { roleOf } from '../../model/roles.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import { runSubjectOf } from '../../model/run-subject.ts';
import {
  contenderNames,
  hasTrials,
  isLongWork,
  longestHold,
  testsData,
} from '../../model/scenario.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import {
  type Clock,
  type Millis,
  type Nanos,
  nanosToMillis,
  type Origin,
} from '../../model/time.ts';
import type { Phase } from '../../model/verdict.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { withDirectLinks } from '../../servers/direct-links.ts';
import { lockNodesOf, nodesOfServer } from '../../servers/lock-nodes.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';
import { clientDependenciesOf } from '../../testbed/client-dependencies.ts';
import { errorOfFailure } from '../../testbed/contender.ts';
import { contenderEnvironment, type Deployment } from '../../testbed/deployment.ts';
import { withEvidentCause } from '../../testbed/failure-causes.ts';
import { withoutRows } from '../../testbed/privacy/server-logs.ts';
import { type LockTask, Testbed } from '../../testbed/testbed.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import { planServers } from '../planning/cluster-requirements.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import { startsDuringOutage } from '../planning/story-steps.ts';
import type { KeyNames, WorkloadKeys, WorkloadRun } from '../workload.ts';
import { beginLineOf } from './begin-line.ts';
import type { Chain } from './chain/chain.ts';
import { type FinishedLap, Laps } from './chain/laps.ts';
import { clusterInWords } from './cluster-in-words.ts';
import type { RunFolder } from './folder.ts';
import { HistoryIndex } from './history-index.ts';
import { withoutQuotedValues } from './last-error.ts';
import { Observer } from './observer.ts';
import { checkPatiently, harnessOf, serversOf } from './patience.ts';
import { watchPrintedErrors } from './printed-errors.ts';
import { watchForRefusedLease } from './refused-lease.ts';
import { awaitRepeatedStall } from './repeated-stall.ts';
import { RunHistory } from './run-history.ts';
import { runStory } from './run-story.ts';
import type { Schedule } from './schedule.ts';
import { startCollisionsIn } from './start-collisions.ts';
import type { StoryContext } from './story-context.ts';
import { watchWallClock } from './wall-clock.ts';
import { watchHarness } from './watch-harness.ts';

const STOP_LIMIT: Millis = 5_000;
const SERVER_ANSWER_LIMIT: Millis = 5_000;

export interface ConductorOptions extends Pick<StoryContext, 'isWanted'> {
  readonly plan: RunPlan;
  readonly compose: ComposeFile;
  readonly deployment: Deployment;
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
  readonly knownBugs?: ReadonlySet<string> | undefined;
  readonly chain?: Chain | undefined;
  /** Judges a lap for `Chain.onLap`. The run goes on when this has resolved. */
  readonly onLap: (lap: FinishedLap, isCured: boolean) => Promise<void>;
  /** Called when servers run and all contenders have connected. */
  readonly onStarted: () => void;
}

/** What a result has beside its judged history. */
export interface RunDetails {
  readonly phases: readonly Phase[];
  readonly versions: Cluster['versions'];
  readonly serverVersions: readonly string[];
  readonly images: Awaited<ReturnType<Runtime['images']>>;
}

export class Conductor implements Disposable {
  readonly #options: ConductorOptions;
  readonly #servers: ClusterPlan;
  readonly #names: KeyNames;
  readonly #keys: WorkloadKeys;
  readonly #history: RunHistory;
  readonly #phases: Phase[] = [];
  /**
   * Ends the run from within, with the cause as its reason. Either a part of the test has failed
   * (Toxiproxy, the proxy, or the ledger), or a contender has bypassed its link, or the run repeats
   * a stall that is already known.
   */
  readonly #earlyEnd = new AbortController();
  readonly #laps: Laps | undefined;
  #index: HistoryIndex | undefined;
  #bed: Testbed | undefined;
  #versions: RunDetails['versions'] = {};
  #serverVersions: RunDetails['serverVersions'] = [];
  #images: RunDetails['images'] = {};

  constructor(options: ConductorOptions) {
    this.#options = {
      ...options,
      signal: AbortSignal.any([options.signal, this.#earlyEnd.signal]),
    };
    // Each contender's start listens to this signal. Node.js would warn of a leak at eleven.
    setMaxListeners(0, this.#options.signal);
    const { folder, clock, plan, compose, deployment, progress, keyPrefix } = options;
    const { resource = 'orders' } = plan.story.workload;
    this.#names = { resource, keyPrefix, lockName: `${keyPrefix}${resource}` };
    const keys = plan.workload.keysIn(plan, this.#names);
    const { failover, server } = plan.story.recovery;
    const ofServer = server === DATA_NODE && { includesDataServer: true };
    this.#keys = {
      ...keys,
      proxied: { ...keys.proxied, ...(failover && { mode: 'recovery' }), ...ofServer },
    };
    const servers = planServers(plan, compose, deployment);
    this.#servers = plan.workload.hasDirectLinks ? withDirectLinks(servers) : servers;
    const begin = this.#beginLineOf(plan);
    this.#history = new RunHistory(
      {
        file: folder.history,
        clock,
        ...(runSubjectOf(begin).isSelfDriven && { workLog: folder.workLog }),
      },
      progress,
      begin,
    );
    const { chain, onLap } = options;
    this.#laps =
      chain &&
      new Laps({
        chain,
        plan,
        onLap,
        history: this.#history,
        indexSoFar: this.indexHistory(),
        beginLineOf: (lapPlan) => this.#beginLineOf(lapPlan),
        renewSizeLimit: async () => this.#bed?.proxy.renewSizeLimit(),
      });
  }

  #beginLineOf(plan: RunPlan): Begin {
    const servers = this.#servers;
    const { server } = plan.story.recovery;
    const nodes = server
      ? nodesOfServer(servers, server)
      : lockNodesOf(servers, this.#keys.proxied);
    // In a chain, a server may have a replica although this lap only interrupts its connections.
    const failingTopology = server
      ? servers.namedServers?.find(({ name }) => name === server)?.topology
      : this.#options.plan.forChain?.topologies?.[0];
    const begin = beginLineOf({ ...this.#options, plan }, { keys: this.#keys.contended, nodes });
    return { ...begin, ...(failingTopology && { failingTopology }) };
  }

  /**
   * When this ends, even with an error, the contenders have ended and the faults are healed. The
   * servers are still running, and the caller removes them.
   * @throws InfrastructureError, InterruptedError: the history then has no `end` line, and can
   *   still be judged.
   */
  async run(runtime: Runtime): Promise<void> {
    this.#history.watch.onEvent((event) => {
      // The proxy reports when it is full, is overloaded or cannot parse the traffic. That ends the
      // run if the test relies on those queries: to tell when the application held its lock, or for
      // the trials of the data.
      const hasLostHolds =
        isBlindness(event) && hidesHolds(event, this.#history.watch.run.subject.witness);
      const hasLostTrials = event.type === 'tap-full' && this.#keys.proxied.mode === 'data';
      if (hasLostHolds || hasLostTrials) {
        this.#earlyEnd.abort(
          new BlindProxyError(
            'the run was ended early, because the proxy could not follow its requests',
          ),
        );
      }
    });
    await this.#conduct(runtime).catch(async (error: unknown) => {
      const { reason } = this.#earlyEnd.signal;
      // A bypass and a repeated stall are usage errors. They take precedence over `error`, which
      // may only come from a wait that the abort has interrupted.
      if (reason instanceof UsageError) throw reason;
      if (!(reason instanceof BlindProxyError)) {
        const explained = withEvidentCause(this.#bed?.withTlsCause(error) ?? error);
        throw await this.#withFairBlame(explained, runtime);
      }
      // The history itself says why the run has ended, so it gets its `end` line. The empty map and
      // the 0 mean that neither the contenders nor the proxy have reported how many lines they
      // wrote.
      this.#history.end(new Map(), 0);
      throw reason;
    });
  }

  /** A program is not to blame for its end once the test has injected a fault, or a server is gone. */
  async #withFairBlame(error: unknown, runtime: Runtime): Promise<unknown> {
    if (!blamesProgram(error)) return error;
    this.#history.watch.look();
    if (Number.isFinite(this.#history.watch.run.provokedLine)) return withoutBlame(error);
    for (const server of serversOf(this.#servers)) {
      const state = await runtime.state(server).catch(() => undefined);
      if (state === 'exited') return withoutBlame(error, `${server} has ended`);
    }
    return error;
  }

  async #conduct(runtime: Runtime): Promise<void> {
    const { plan, clock, signal, progress, folder } = this.#options;
    const began = clock.now();
    progress.doing('servers starting');
    await using bed = await this.#openTestbed(runtime);
    this.#bed = bed;
    const { cluster, contenders } = bed;
    this.#versions = cluster.versions;
    this.#serverVersions = cluster.serverVersions.map(({ words }) => words);
    this.#images = await runtime.images();
    this.#recordPhase('topology', true, await clusterInWords(cluster, plan), began);

    using observer = this.#observeKeys(cluster);
    using _wallClock = watchWallClock(clock, (by) =>
      this.#history.writer.append({ type: 'clock', by }, clock.now()),
    );
    using _harness = this.#watchHarness(cluster, runtime);

    progress.doing('contenders connecting');
    await using workload = await plan.workload.open({
      plan,
      bed,
      history: this.#history,
      lockName: this.#names.lockName,
      workLog: folder.workLog,
      logs: folder.logs,
      progress: progress.doing,
      say: progress.say,
      signal,
    });
    await bed.assign(this.#taskOf(workload));
    const start = await this.#play(workload, bed, observer).finally(() => {
      // A bypass ends the command, whatever else went wrong in the story.
      const { reason } = this.#earlyEnd.signal;
      if (reason instanceof BypassError) throw reason;
    });

    progress.doing('contenders finishing');
    await workload.finishWork?.();
    await workload[Symbol.asyncDispose]();
    await contenders.finish(STOP_LIMIT + longestHold(plan.story));
    await observer.end();
    await this.#endHistory(bed, runtime, start);
  }

  /**
   * Plays the story, unless the workload has already failed and gives no stage.
   * @returns the time at which the contenders began
   */
  async #play(workload: WorkloadRun, bed: Testbed, observer: Observer): Promise<Nanos> {
    const { plan, clock, seed, signal, progress, isWanted, onStarted } = this.#options;
    const start = clock.now();
    this.#recordDependencies(bed);
    using _printedErrors = this.#recordPrintedErrors();
    using _refusedLease = watchForRefusedLease(plan, this.#history.watch, (error) =>
      this.#earlyEnd.abort(error),
    );
    const afterStory = async (): Promise<void> => workload.afterStory?.();
    const stage = await workload.stage(onStarted);
    if (!stage) {
      await afterStory();
      return start;
    }
    onStarted();
    using _repeatedStall = this.#endAtRepeatedStall();
    const play = (context: StoryContext) => this.#laps?.play(context) ?? runStory(context);
    return await play({
      story: plan.story,
      stage,
      key: this.#mainKey,
      cluster: bed.cluster,
      contenders: bed.contenders,
      proxy: bed.proxy,
      history: this.#history,
      clock,
      seed,
      signal,
      progress: progress.doing,
      observationsWritten: () => observer.observationsWritten(),
      isWanted,
      // The trials of the data record no work that could answer a roll call.
      hasRollCall: plan.workload.program !== undefined && !testsData(plan.story),
      afterStory,
      onBypass: (error) => this.#earlyEnd.abort(error),
    });
  }

  /** Undefined unless the run has gone on after its first failover. Call it when the run has ended. */
  lastLap(): FinishedLap | undefined {
    return this.#laps?.last();
  }

  /**
   * Writes the `end` line, unless a server or the harness has failed during the run.
   * @throws InfrastructureError if a contender has failed
   */
  async #endHistory(bed: Testbed, runtime: Runtime, start: Nanos): Promise<void> {
    const { cluster, contenders } = bed;
    const { tally } = this.#history;
    const proxyLines = await bed.proxy.close();
    this.#earlyEnd.signal.throwIfAborted();
    await checkPatiently(
      (limit) => cluster.checkServers(limit),
      SERVER_ANSWER_LIMIT,
      runtime,
      serversOf(this.#servers),
    );
    this.#history.end(contenders.counts, proxyLines);

    const { failure } = contenders;
    const { contenders: count, ttl } = this.#options.plan.story.workload;
    // A run that only tests the data does not follow a lock, and may have none.
    const lockSummary =
      this.#history.watch.run.subject.kind === 'data'
        ? ''
        : `, ${plural(tally.grants, 'grant')}, ttl ${ttl / 1_000} s`;
    const summary = `${count} instances${lockSummary}`;
    this.#recordPhase('workload', failure === undefined, summary, start);
    if (tally.faultPhase) this.#phases.push(tally.faultPhase);
    if (failure) throw errorOfFailure(failure);
  }

  #observeKeys(cluster: Cluster): Observer {
    const { deployment, clock } = this.#options;
    const { writer, watch } = this.#history;
    const observer = new Observer({
      cluster,
      keys: watch.run.lock.isHolderUnseen ? [] : this.#keys.contended,
      watchesQueue: this.#keys.watchesQueue && deployment.usersServers?.kind !== 'external',
      writer,
      clock,
      wrote: () => watch.look(),
    });
    watch.onEvent((event) => observer.onEvent(event));
    return observer;
  }

  #endAtRepeatedStall(): Disposable | undefined {
    const { knownBugs, clock } = this.#options;
    // A run without overtime is never cut short, because it expects its stall, or must wait for a
    // deadline that the user has set.
    if (!knownBugs || this.#history.begin.overtime === undefined) return undefined;
    const storyEnd = new AbortController();
    const endRun = (reason: unknown): void => {
      if (!storyEnd.signal.aborted) this.#earlyEnd.abort(reason);
    };
    awaitRepeatedStall(this.#history, knownBugs, clock, storyEnd.signal).then(endRun, endRun);
    return { [Symbol.dispose]: () => storyEnd.abort() };
  }

  #recordPrintedErrors(): Disposable | undefined {
    const { plan, folder, clock } = this.#options;
    const { begin, writer, watch } = this.#history;
    // An error may quote the values of the user's rows, which a test of the data must not record.
    // After a failover the error is needed, and is recorded without what it quotes.
    const checksData = watch.run.subject.checkedData !== 'none';
    if (!plan.workload.program || (checksData && !begin.failover)) return undefined;
    return watchPrintedErrors(
      contenderNames(plan.story.workload.contenders),
      folder.logs,
      watch,
      (instance, error) => {
        const text = checksData ? withoutQuotedValues(error) : error;
        writer.append({ type: 'printed', instance, text }, clock.now());
      },
    );
  }

  /** The judge names the client from these lines, even where the project's files are missing. */
  #recordDependencies({ containers, variables: environment }: Testbed): void {
    const { plan, clock } = this.#options;
    const { begin, writer } = this.#history;
    const { program } = plan.workload;
    if (!program || !begin.failover) return;
    const { source } = program;
    const instances = contenderNames(plan.story.workload.contenders);
    for (const ofRole of grouped(instances, (name) => roleOf(source, name)).values()) {
      const [first] = ofRole;
      const variables = { ...containers?.environmentOf(first), ...environment };
      const found = clientDependenciesOf(source, first, variables, containers?.filesOf(first));
      for (const instance of ofRole) {
        writer.append({ type: 'dependencies', instance, ...found }, clock.now());
      }
    }
  }

  /** Ends the run if Toxiproxy or the ledger stops answering, so that no lock is blamed for it. */
  #watchHarness(cluster: Cluster, runtime: Runtime): Disposable {
    const harness = harnessOf(this.#servers);
    const patience = harnessPatience(this.#options.plan.story.workload.ttl);
    return watchHarness(
      () => checkPatiently((limit) => cluster.checkHarness(limit), patience, runtime, harness),
      (cause) => this.#earlyEnd.abort(cause),
    );
  }

  /**
   * Indexes the lines that the run reads anyway, for its excerpts. Call it before `run`.
   * @returns a function that gives the index of the history so far
   */
  indexHistory(): () => HistoryIndex {
    const history = this.#history;
    this.#index ??= new HistoryIndex((from, to) => eventsBetween(history.file, from, to));
    const index = this.#index;
    history.onRead = (events, offset) => index.add(events, offset);
    return () => {
      history.watch.look();
      return index;
    };
  }

  get schedule(): Schedule['entries'] {
    return this.#history.schedule.entries;
  }

  get details(): RunDetails {
    // The other phases would count the time and the faults of the whole chain.
    const phases = this.#phases.filter(({ name }) => name === 'topology' || !this.#laps?.isChained);
    return {
      phases,
      versions: this.#versions,
      serverVersions: this.#serverVersions,
      images: this.#images,
    };
  }

  /** The keys that this run may have left on the user's own servers. */
  get allKeys(): readonly string[] {
    return this.#keys.toRemove;
  }

  get #mainKey(): string {
    return this.#keys.contended[0] ?? this.#names.lockName;
  }

  #openTestbed(runtime: Runtime): Promise<Testbed> {
    const { plan, folder, deployment, environment, origin, signal, progress, pool } = this.#options;
    const { story, topology, workload } = plan;
    const contenders = contenderNames(story.workload.contenders);
    // A user's program that exits is restarted, as a process manager would do, and the judge
    // reports that. Its exit ends the run with an error, unless it had one of these reasons:
    // - It was waiting for the lock, or was a standby beside a leader.
    // - A fault has begun.
    // - The story has trials, or work that outlasts the lease. The lease may then be over at the
    //   release, which makes redis-py raise an exception.
    // - It has collided with its peer at their start.
    const mayHaveCollided = startCollisionsIn(this.#history.watch);
    const mayEnd = (wasAcquiring: boolean, name: string): boolean =>
      wasAcquiring ||
      leaderBeside(name, this.#history.watch.run) !== undefined ||
      this.#history.tally.faulted ||
      isLongWork(story) ||
      hasTrials(story) ||
      mayHaveCollided();
    return Testbed.open({
      runtime,
      servers: this.#servers,
      contenders,
      clockSteps: plan.needs.contenderClocks,
      mayEnd,
      proxy: {
        contenders,
        keys: this.#keys.proxied,
        isBypassed: workload.bypassesProxy === true,
        // These runs test how a client connects, and many treat a refusal unlike a closed connection.
        refusesWhileDead: this.#keys.proxied.mode === 'recovery' || startsDuringOutage(story),
        mostBytes: this.#keys.proxied.mode === 'data' ? MOST_PROXY_BYTES_OF_DATA : undefined,
      },
      onFailure: (error) => this.#earlyEnd.abort(error),
      program: workload.program && {
        source: workload.program.source,
        on: topology,
        environment,
        lockName: this.#names.lockName,
      },
      history: this.#history,
      origin,
      signal,
      environment: contenderEnvironment(deployment),
      doing: progress.doing,
      logs: folder.logs,
      pool,
      commandGuard: pool?.commandGuard,
    });
  }

  #taskOf({ assignment }: WorkloadRun): LockTask {
    const { plan, seed } = this.#options;
    const settings = plan.story.workload;
    return {
      seed,
      lock: plan.workload.name,
      lockOptions: plan.lockOptions,
      resource: this.#names.resource,
      key: this.#mainKey,
      workload: settings,
      waiting: settings.waiting ?? [],
      ...(assignment && { customLock: assignment }),
    };
  }

  #recordPhase(name: Phase['name'], ok: boolean, summary: string, since: Nanos): void {
    this.#phases.push({
      name,
      ok,
      summary,
      took: nanosToMillis(this.#options.clock.now() - since),
    });
  }

  [Symbol.dispose](): void {
    this.#history[Symbol.dispose]();
  }

  async keepLogs(runtime: Runtime): Promise<void> {
    const { folder } = this.#options;
    for (const [name, log] of await runtime.logs()) {
      writeFileSync(join(folder.logs, `${name}.log`), withoutRows(log));
    }
  }
}

/**
 * How long the harness may take to answer. That is longer than a busy machine needs. Unless the
 * lease is very short, it is also less than the three leases after which a pending attempt counts
 * against the lock.
 */
const harnessPatience = (ttl: Millis): Millis => Math.max(2_000, Math.min(5_000, 2 * ttl));
