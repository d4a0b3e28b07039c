/**
 * The test bed of a preflight. It starts the servers and up to two instances of the user's code,
 * collects every event in memory, and lets the preflight wait for the next event.
 *
 * Call `open`, then `prepare`, then `contenders.go()`. Disposing of the bed removes everything.
 */

import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunState } from '../../../history/run-state.ts';
import { PROXY } from '../../../model/conversation.ts';
import type { CustomLock, Source } from '../../../model/custom-lock.ts';
import { pause } from '../../../model/deadline.ts';
import {
  InfrastructureError,
  type RedlockChaosError,
  TooLateError,
  UsageError,
} from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { LONGEST_AWAITED_PERIOD } from '../../../model/period.ts';
import { RUNS } from '../../../model/runs-folder.ts';
import type { ContenderSettings, Story } from '../../../model/scenario.ts';
import { serviceOutputOf } from '../../../model/service.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import {
  clockFrom,
  type Millis,
  type Nanos,
  nanosToMillis,
  newOrigin,
  type Origin,
} from '../../../model/time.ts';
import { hasAbility, type LockServers, type TopologyKind } from '../../../model/topology.ts';
import type { RunFolder } from '../../../run/conductor/folder.ts';
import { serversToPlan } from '../../../run/planning/cluster-requirements.ts';
import type { CommandSupport } from '../../../servers/kinds/redis/command-support.ts';
import { CONFINED } from '../../../servers/kinds/redis/confined.ts';
import type { ComposeFile } from '../../../servers/runtime/compose/file.ts';
import { planCluster } from '../../../servers/runtime/compose/plan-cluster.ts';
import type { Runtime } from '../../../servers/runtime/runtime.ts';
import { makeTempFolder } from '../../../servers/runtime/temp-folder.ts';
import { newProject, openRuntime } from '../../../testbed/choose-mode.ts';
import { errorOfFailure } from '../../../testbed/contender.ts';
import type { Contenders } from '../../../testbed/contenders.ts';
import {
  contenderEnvironment,
  type Deployment,
  keyPrefixOf,
  withUsersServers,
} from '../../../testbed/deployment.ts';
import { assignCustomLock } from '../../../testbed/environment.ts';
import { withEvidentCause } from '../../../testbed/failure-causes.ts';
import type { CommandGuard } from '../../../testbed/guard/command-guard.ts';
import { LiveHistory } from '../../../testbed/live-history.ts';
import { storeLogs } from '../../../testbed/privacy/private-folders.ts';
import { copyLogs, isLog } from '../../../testbed/privacy/stored-logs.ts';
import { Testbed } from '../../../testbed/testbed.ts';
import type { TestbedPool } from '../../../testbed/testbed-pool.ts';
import type { WorkAddresses } from '../../../testbed/work-address/work-addresses.ts';
import { ServerInspector } from './server-inspector.ts';
import { withAddressHint } from './wrong-address.ts';

export interface PreflightOptions {
  readonly compose: ComposeFile;
  readonly deployment: Deployment;
  /** Variables that the user passes to the program. */
  readonly environment: Readonly<Record<string, string>>;
  /** The lease of `--ttl`. */
  readonly ttl?: Millis | undefined;
  /** The scenarios that will be run, if they fit the lock. Undefined if they are not known yet. */
  readonly stories?: readonly Story[] | undefined;
  /** Only the recovery from failovers will be tested, which needs no measured lease. */
  readonly isForRecovery?: boolean;
  /** What the user says that the lock promises. */
  readonly contract?: Contract | undefined;
  readonly say: (line: string) => void;
  /** Shows the current step in the progress line. */
  readonly doing: (text: string) => void;
  readonly signal: AbortSignal;
  /**
   * Is called with the likely result when the rest of the preflight is a long wait that seldom
   * changes it. Runs can then start early.
   */
  readonly onForecast?: ((lock: CustomLock) => void) | undefined;
  readonly pool?: TestbedPool | undefined;
  readonly commandGuard?: CommandGuard;
  readonly commandSupport?: CommandSupport;
  /** The program sends WAITAOF. */
  readonly waitsForDisk?: true;
  /**
   * The number of the user's own running Redis servers that the runs will use. On those a lock is
   * confined to the key in LOCK_KEY, so the preflight allows it no other key either.
   */
  readonly confinedOn?: number;
  /** The number of independent servers, where the lock uses fewer than there are. */
  readonly servers?: number;
}

/** The names of all servers that can keep locks, and of those that this lock has written to. */
export interface ServersInUse {
  readonly all: readonly string[];
  readonly used: readonly string[];
}

const FAILURE_POLL_INTERVAL: Millis = 100;
/** A program that neither prints nor works for this time has stopped for good. */
const IDLE_LIMIT: Millis = 10_000;
/** A worker may sleep for half a minute between two polls of its server. */
const POLL_LIMIT: Millis = 35_000;
const LONGEST_WAIT: Millis = 120_000;
/**
 * A program that uses this share of a processor counts as active. A program that is starting on a
 * busy machine may get no more.
 */
const WORKING_SHARE = 0.01;
/** The thing that the lock guards. It is the last part of the lock's name. */
const RESOURCE = 'orders';

export const FIRST_INSTANCE = 'c1';
/**
 * Competes with the first instance for the lock. It starts later, and its acquire gate is closed at
 * first.
 */
export const SECOND_INSTANCE = 'c2';

export class PreflightBed implements AsyncDisposable {
  readonly #options: PreflightOptions;
  readonly #runtime: Runtime;
  readonly #folder: string;
  /** The file in REDLOCK_CHAOS_EVENTS, in which a program may report its holds. */
  readonly #workLog: string;
  readonly #origin: Origin;
  readonly #history: LiveHistory;
  #testbed: Testbed | undefined;
  #inspector: ServerInspector | undefined;
  /**
   * Set when the second instance starts. From then on a program may exit when it is refused the
   * lock, and is then started again.
   */
  #hasSecondInstance = false;
  #on: TopologyKind = 'other';
  #restartsPrograms = false;
  #hasKeptLogs = false;
  #ttlOfSecondInstance: Millis | undefined;
  #testbedFailure: RedlockChaosError | undefined;
  /** The links to these servers refuse connections. Must be set before `prepare`. */
  blocked: ReadonlySet<string> = new Set();
  /**
   * All events so far, including those of the proxy, which treats every key as a key of the lock
   * here.
   */
  readonly events: HistoryEvent[] = [];

  private constructor(runtime: Runtime, options: PreflightOptions) {
    this.#options = options;
    this.#runtime = runtime;
    this.#origin = newOrigin();
    this.#folder = makeTempFolder(runtime.project);
    this.#workLog = join(this.#folder, 'work.jsonl');
    const file = join(this.#folder, 'history.jsonl');
    writeFileSync(file, '');
    this.#history = new LiveHistory({
      file,
      clock: clockFrom(this.#origin),
      workLog: this.#workLog,
      isReentrant: options.contract?.reentrant,
    });
    const { pool } = options;
    this.#history.watch.onEvent((event) => {
      this.events.push(event);
      // Only a stall of the proxy counts, since the preflight pauses instances on purpose.
      if (!pool || event.type !== 'gap' || event.writer !== PROXY) return;
      pool.preflightStall = Math.max(pool.preflightStall, nanosToMillis(event.to - event.from));
    });
  }

  static async open(options: PreflightOptions): Promise<PreflightBed> {
    const { deployment, compose, say } = options;
    const { mode, publishAddress } = deployment;
    const runtime = await openRuntime(mode, {
      project: newProject(),
      outlivesUs: false,
      file: compose.path,
      redisVersion: compose.redisVersion,
      say,
      publishAddress,
    });
    return new PreflightBed(runtime, options);
  }

  /**
   * `LOCK_KEY` of the instances. A confined lock gets a unique name, so that a lock with a fixed
   * name is noticed.
   */
  get lockName(): string {
    const { confinedOn, deployment } = this.#options;
    return confinedOn === undefined
      ? `${keyPrefixOf(deployment, this.#runtime.project)}${RESOURCE}`
      : `${this.#runtime.project}:${RESOURCE}`;
  }

  get contenders(): Contenders {
    if (!this.#testbed) throw new Error('not prepared');
    return this.#testbed.contenders;
  }

  get work(): WorkAddresses {
    if (!this.#testbed) throw new Error('not prepared');
    return this.#testbed.work;
  }

  /** The program's variables from `--env`, and DATABASE_URL and its like for the test's database. */
  get variableNames(): string[] {
    return Object.keys(this.#testbed?.variables ?? {});
  }

  /** Whether an instance has called its work address. */
  get hasCalls(): boolean {
    return (this.#testbed?.work.seen.size ?? 0) > 0;
  }

  /** The temporary folder that has the output of the instances. */
  get logs(): string {
    return this.#folder;
  }

  /**
   * Saves the output of the instances in a folder that outlives the preflight.
   * @returns that folder
   */
  keepLogs(): string {
    this.#hasKeptLogs = true;
    const destination = join(RUNS, 'preflight');
    storeLogs(this.#folder, destination);
    return destination;
  }

  /** Adds the output of the instances to the logs of a run, in place of `keepLogs`. */
  copyLogsTo({ logs }: RunFolder): void {
    this.#hasKeptLogs = true;
    copyLogs(this.#folder, logs, isLog);
  }

  get servers(): ServerInspector {
    if (!this.#inspector) throw new Error('not prepared');
    return this.#inspector;
  }

  /**
   * The servers to which an instance has sent a byte. Toxiproxy cannot tell: it counts only closed
   * connections, and includes the test's own.
   */
  get usedServers(): ReadonlySet<string> {
    this.#history.watch.look();
    return new Set(this.events.flatMap((event) => (event.type === 'request' ? [event.node] : [])));
  }

  /** The servers on which this key has changed, or any key if it is undefined. */
  async serversInUse(key?: string): Promise<ServersInUse> {
    await this.catchUp();
    const written = this.events.flatMap((event) =>
      event.type === 'change' && event.key === (key ?? event.key) ? event.node : [],
    );
    const all = this.servers.names;
    return { all, used: all.filter((node) => written.includes(node)) };
  }

  /** Lets the proxy watch these locks too, on servers that do not report every key. */
  async watchKeys(keys: readonly string[]): Promise<void> {
    await this.#testbed?.proxy.watchKeys(keys);
  }

  /** Resolves when `events` and the history have every change of a key so far. */
  async catchUp(): Promise<void> {
    await this.#testbed?.proxy.catchUp();
    this.#history.watch.look();
  }

  /** The keys and commands that were refused to a confined lock. */
  async refusedAccess(): Promise<readonly string[]> {
    return (await this.#inspector?.refusedAccess()) ?? [];
  }

  /**
   * Starts the servers, calls `beforeInstance`, and then starts the first instance, which waits for
   * `contenders.go()`.
   */
  async prepare(
    source: Source,
    on: TopologyKind,
    workload: ContenderSettings,
    beforeInstance?: () => Promise<void>,
  ): Promise<void> {
    const {
      compose,
      deployment,
      signal,
      environment,
      contract,
      pool,
      confinedOn,
      servers: independent = confinedOn,
    } = this.#options;
    this.#on = on;
    const isConfined = confinedOn !== undefined;
    const { lockName } = this;
    // A preflight has no network faults, so no server needs links of its own (`apart`), and no link
    // needs simulated outages.
    const requirements = {
      topologies: [serversToPlan(on)],
      apart: [],
      outages: false,
      waitsForDisk: this.#options.waitsForDisk,
      ...(independent !== undefined && { servers: { independent } }),
    };
    this.doing('servers starting');
    const testbed = await Testbed.open({
      runtime: this.#runtime,
      servers: withUsersServers(planCluster(compose, requirements), deployment, on),
      contenders: [FIRST_INSTANCE],
      proxy: {
        contenders: [FIRST_INSTANCE, SECOND_INSTANCE],
        keys: { exact: [lockName], patterns: ['*'], mode: 'preflight' },
      },
      onFailure: (error) => {
        this.#testbedFailure = error;
      },
      program: { source, on, environment, lockName },
      history: this.#history,
      origin: this.#origin,
      signal,
      environment: contenderEnvironment(deployment),
      pool,
      commandGuard: this.#options.commandGuard,
      commandSupport: this.#options.commandSupport,
      doing: (text) => this.doing(text),
      logs: this.#folder,
      clockSteps: false,
      // A program that may end is started again. Any other end counts as a crash.
      mayEnd: (wasAcquiring) => this.#restartsPrograms || (wasAcquiring && this.#hasSecondInstance),
    });
    this.#testbed = testbed;
    const { cluster } = testbed;
    await Promise.all(
      cluster.links
        .filter(({ to, ofContenders }) => ofContenders && this.blocked.has(to))
        .map((link) => link.disable()),
    );
    this.#inspector = new ServerInspector(cluster, isConfined ? lockName : undefined);
    await this.#inspector.confine();
    // `CONFINED` has the credentials of a Redis user that may use only the lock's key.
    const confinedServersFor = (name: string): LockServers => {
      const servers = cluster.serversFor(name);
      return {
        ...servers,
        nodes: servers.nodes.map((node) => ({
          ...node,
          address: { ...node.address, ...CONFINED },
        })),
      };
    };
    await beforeInstance?.();
    this.doing('waiting for its first instance to start');
    const assigned = testbed.assign({
      seed: 'preflight',
      // No built-in lock is used: `customLock` below takes its place.
      lock: '',
      lockOptions: {},
      resource: RESOURCE,
      key: lockName,
      // The first instance asks as a reader, so that a read-write lock can reveal itself.
      workload: {
        ...workload,
        ...(contract && { contract }),
        roles: { [FIRST_INSTANCE]: { shared: true } },
      },
      waiting: [SECOND_INSTANCE],
      ttlOf: (name) => (name === SECOND_INSTANCE ? this.#ttlOfSecondInstance : undefined),
      customLock: assignCustomLock({ source, on }, cluster, {
        workLog: this.#workLog,
        lockName,
      }),
      ...(isConfined && { serversFor: confinedServersFor }),
    });
    await assigned.catch((error: unknown) => Promise.reject(this.explained(error)));
  }

  /** Adds a hint to the crash of a program that has reached no server. */
  explained(error: unknown): unknown {
    return this.usedServers.size > 0 || this.blocked.size > 0
      ? error
      : withAddressHint(error, this.#on);
  }

  /** @throws UsageError if Redis has refused a command, which may explain this symptom */
  ruleOutRefusals(symptom: string): void {
    if (this.#options.commandSupport?.hasRefusals) throw new UsageError(symptom);
  }

  /** Names TLS, a full disk or a spoiled URL as the cause of this failure, if that was seen. */
  withCause(error: unknown): unknown {
    return withEvidentCause(this.#testbed?.withTlsCause(error) ?? error);
  }

  /**
   * While the callback runs, a program that ends is started again, and does not count as crashed.
   */
  restartingPrograms<T>(work: () => Promise<T>): Promise<T> {
    this.#restartsPrograms = true;
    return work().finally(() => {
      this.#restartsPrograms = false;
    });
  }

  /** @param ttl the lease that it asks for. Default: that of the first instance. */
  startSecondInstance(ttl?: Millis): void {
    this.#ttlOfSecondInstance = ttl;
    this.#hasSecondInstance = true;
    void this.contenders.restart(SECOND_INSTANCE);
  }

  /** Undefined if it is asked for the same lease as the first. */
  get leaseOfSecondInstance(): Millis | undefined {
    return this.#ttlOfSecondInstance;
  }

  /** Starts an instance of a service, with its load. */
  async startInstance(instance: string): Promise<void> {
    await this.contenders.gate(instance, 'acquire', 'open');
    if (!this.contenders.alive.includes(instance)) void this.contenders.restart(instance);
  }

  get origin(): Origin {
    return this.#origin;
  }

  get history(): LiveHistory {
    return this.#history;
  }

  /** What the events so far add up to, such as who holds the lock. */
  get run(): RunState {
    return this.#history.watch.run;
  }

  /** The file with the output of the first instance, if it is a service. */
  get serviceOutput(): string {
    return join(this.#folder, serviceOutputOf(FIRST_INSTANCE));
  }

  /** The current time on the clock that the events use. */
  get now(): Nanos {
    return clockFrom(this.#origin).now();
  }

  /** The current time in Unix milliseconds. */
  get wall(): Millis {
    return clockFrom(this.#origin).wall();
  }

  doing(text: string): void {
    this.#options.doing(`preflight, ${text}`);
  }

  /**
   * Sleeps, unless the command is interrupted.
   * @param what completes the progress message "waiting for", if the sleep may be long
   */
  rest(duration: Millis, what?: string): Promise<void> {
    if (what !== undefined) this.doing(`waiting for ${what}`);
    return pause(duration, this.#options.signal);
  }

  /** Makes `next` ignore all events so far. */
  mark(): void {
    this.#history.watch.mark();
  }

  /**
   * The first matching event since the mark, or undefined if there is none within the limit.
   * @param what completes the progress message "waiting for". Without it, the message stays.
   * @throws InfrastructureError if a program has ended by itself
   */
  async next(
    what: string | undefined,
    matches: (event: HistoryEvent) => boolean,
    limit: Millis,
  ): Promise<HistoryEvent | undefined> {
    if (what !== undefined) this.doing(`waiting for ${what}`);
    const done = new AbortController();
    const signal = AbortSignal.any([this.#options.signal, done.signal]);
    const event = this.#history.watch.next(matches, limit, signal);
    event.catch(() => {});
    try {
      return await Promise.race([event, this.#rejectOnFailure(signal)]);
    } catch (error) {
      if (error instanceof TooLateError) return undefined;
      throw this.explained(error);
    } finally {
      done.abort();
    }
  }

  /** Like `next`, for the start of a hold. */
  async nextEnter(
    what: string | undefined,
    matches: (enter: EventOf<'enter'>) => boolean,
    limit: Millis,
  ): Promise<EventOf<'enter'> | undefined> {
    const event = await this.next(what, (one) => one.type === 'enter' && matches(one), limit);
    return event?.type === 'enter' ? event : undefined;
  }

  /**
   * Like `next`, but it waits for as long as the instance prints or uses processor time, up to two
   * minutes. `shouldStop` is called about once a second, and can end the wait.
   */
  async nextWhileActive(
    what: string,
    instance: string,
    matches: (event: HistoryEvent) => boolean,
    shouldStop = async () => false,
  ): Promise<HistoryEvent | undefined> {
    const interval = IDLE_LIMIT / 10;
    // A scheduled job sleeps until its next period, so it may be idle for that much longer. A very
    // long period is not awaited.
    const { length: period = 0 } = this.#options.contract?.oncePer ?? {};
    const mayPoll = (): boolean =>
      this.usedServers.size > 0 && !this.events.some(({ type }) => type === 'invoke');
    const idleLimit = (): Millis =>
      (mayPoll() ? POLL_LIMIT : IDLE_LIMIT) + (period > LONGEST_AWAITED_PERIOD ? 0 : period);
    let activity = this.#activityOf(instance);
    let idle = 0;
    for (let waited = 0; waited < LONGEST_WAIT && idle < idleLimit(); waited += interval) {
      const event = await this.next(what, matches, interval);
      if (event) return event;
      if (await shouldStop()) return undefined;
      const activityNow = this.#activityOf(instance);
      idle = activityNow - activity > WORKING_SHARE * interval ? 0 : idle + interval;
      activity = activityNow;
    }
    return undefined;
  }

  /** Rejects as soon as the test bed has failed or an instance has crashed. */
  async #rejectOnFailure(signal: AbortSignal): Promise<never> {
    for (;;) {
      if (this.#testbedFailure) throw this.#testbedFailure;
      const { failure } = this.contenders;
      if (failure) {
        const which = failure.name === FIRST_INSTANCE ? '' : 'second instance: ';
        throw errorOfFailure(failure, `${which}${failure.message}`);
      }
      await pause(FAILURE_POLL_INTERVAL, signal);
    }
  }

  lastLineOf(instance: string): string | undefined {
    return this.linesOf(instance).at(-1) || undefined;
  }

  linesOf(instance: string): string[] {
    return readFileSync(this.#logOf(instance), 'utf8').trimEnd().split('\n');
  }

  /** A line of the events file that could not be parsed. */
  get unreadableWorkLine(): string | undefined {
    return this.#history.unreadableLine;
  }

  /** The bytes of its output plus its processor time. Only the growth of this sum matters. */
  #activityOf(instance: string): number {
    return statSync(this.#logOf(instance)).size + this.contenders.cpu(instance);
  }

  #logOf(instance: string): string {
    return join(this.#folder, `${instance}.log`);
  }

  /** If the time runs out first, no error of the preflight gets to say this. */
  #sayIfRedisIsUnused(): void {
    const { signal, say } = this.#options;
    const isOutOfTime = signal.reason instanceof InfrastructureError;
    if (!isOutOfTime || !this.#testbed || !hasAbility(this.#on, 'redis')) return;
    if (this.usedServers.size > 0) return;
    say(
      "The test's Redis has got no command so far. If your program ignores REDIS_URL, check your own Redis for changes.",
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#sayIfRedisIsUnused();
    await this.#testbed?.[Symbol.asyncDispose]();
    await this.#runtime[Symbol.asyncDispose]();
    this.#history[Symbol.dispose]();
    // A command that has called its work address and ended has not crashed: it gets the preflight
    // of an application.
    const hasCrashed =
      this.#testbed?.contenders.failure && !this.hasCalls && !this.#options.signal.aborted;
    try {
      if (hasCrashed && !this.#hasKeptLogs) {
        this.#options.say(`Your program's output is in ${this.keepLogs()}.`);
      }
    } finally {
      rmSync(this.#folder, { recursive: true, force: true });
    }
  }
}
