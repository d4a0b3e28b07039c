/**
 * The test bed of one run. Each contender reaches a server through the proxy, and then through a
 * link. `open` starts everything, `assign` tells the contenders what to do, and disposing ends it
 * all.
 */

import { join } from 'node:path';
import type { ClientTraffic } from '../model/client-traffic.ts';
import { type InstanceAssignment, serviceOptionsOf, setupLimitOf } from '../model/custom-lock.ts';
import { isDataApart } from '../model/data.ts';
import type { BypassError, RedlockChaosError } from '../model/errors.ts';
import { checksData } from '../model/service.ts';
import type { Millis, Origin } from '../model/time.ts';
import type { LockServers } from '../model/topology.ts';
import { startFirstThread } from '../servers/choose-thread.ts';
import type { Cluster } from '../servers/cluster.ts';
import { withDataServer } from '../servers/data-server.ts';
import type { CommandSupport } from '../servers/kinds/redis/command-support.ts';
import { mayEvictKeys } from '../servers/kinds/redis/eviction.ts';
import { refusingServerOf } from '../servers/kinds/redis/refusal-words.ts';
import type { ProxyOptions, QueryProxy } from '../servers/links/proxy/proxy.ts';
import { openProxy } from '../servers/open-proxy.ts';
import type { ClusterPlan } from '../servers/runtime/plan.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { startCluster } from '../servers/start-cluster.ts';
import { withTlsCause } from '../servers/tls-trouble.ts';
import { Containers, setupInService } from './containers/containers.ts';
import type { Assignment } from './contender/protocol.ts';
import { Contenders, type ContendersOptions } from './contenders.ts';
import { DockerGuard } from './docker-guard/docker-guard.ts';
import { showStart } from './drivers/slow-start.ts';
import { noteEmptyServers, shouldNoteEmptyServers } from './empty-servers.ts';
import { environmentOfPrograms, type SharedAssignment } from './environment.ts';
import { CommandGuard } from './guard/command-guard.ts';
import { RunGuard } from './guard/run-guard.ts';
import { InstanceResources, type UsersProgram } from './instance-resources.ts';
import type { LiveHistory } from './live-history.ts';
import { withServerVariables } from './server-variables.ts';
import { setupOf } from './setup-command.ts';
import type { SetupDump, StartMigration } from './setup-dump.ts';
import { openShell, type Shell, withOwnAddresses, withoutLinks } from './shell.ts';
import type { Stores } from './stores.ts';
import { checkNoContainer } from './unreached-instance.ts';
import { WorkAddresses } from './work-address/work-addresses.ts';

export interface TestbedOptions
  extends Pick<ContendersOptions, 'environment' | 'logs' | 'clockSteps' | 'mayEnd' | 'pool'> {
  /** The servers outlive the test bed, so that their logs can be saved. The caller removes them. */
  readonly runtime: Runtime;
  readonly servers: ClusterPlan;
  /** Names of the contenders to start. */
  readonly contenders: readonly string[];
  /**
   * The options of the proxy. Its `contenders` lists every contender of the run, started or not.
   */
  readonly proxy: Pick<ProxyOptions, 'contenders' | 'keys' | 'mostBytes'> & {
    /** A dead server refuses connections. Otherwise its link accepts them, and closes them. */
    readonly refusesWhileDead?: boolean;
    /** No query passes it, and it watches no key, so that it does not slow the lock down. */
    readonly isBypassed?: boolean;
  };
  /**
   * Called if the proxy fails, if an instance turns out to be out of the reach of faults, or if a
   * command of the user is kept away from their containers or databases.
   */
  readonly onFailure: (error: RedlockChaosError) => void;
  /** Absent for a built-in lock. */
  readonly program?: UsersProgram | undefined;
  /** Shared by all runs of a command. It ends them if one reaches for the user's own data. */
  readonly commandGuard?: CommandGuard | undefined;
  readonly history: LiveHistory;
  /** Gets the commands that Redis refuses. Default: that of the pool. */
  readonly commandSupport?: CommandSupport | undefined;
  /** The origin of the history's clock. */
  readonly origin: Origin;
  readonly signal: AbortSignal;
  /** Shows what the start of the servers and of a service waits for. */
  readonly doing?: (text: string) => void;
}

/** The lock that contenders compete for, and their workload. */
export interface LockTask
  extends Pick<Assignment, 'seed' | 'lock' | 'lockOptions' | 'resource' | 'key' | 'workload'> {
  /** How to run the user's lock. Absent for a built-in lock. */
  readonly customLock?: SharedAssignment;
  /** Contenders that make no attempt until the scenario lets them. */
  readonly waiting: readonly string[];
  /** Replaces the lease that a contender asks for. */
  readonly ttlOf?: (contender: string) => Millis | undefined;
  /**
   * Replaces the addresses that a contender gets. Default: its own links. The proxy is put in front
   * of them.
   */
  readonly serversFor?: (contender: string) => LockServers;
}

interface Parts {
  readonly contenders: Contenders;
  readonly cluster: Cluster;
  readonly proxy: QueryProxy;
  readonly resources: InstanceResources | undefined;
  readonly containers: Containers | undefined;
  readonly dockerGuard: DockerGuard | undefined;
  readonly guard: RunGuard | undefined;
}

/**
 * With an invariant or the serial check, the test needs only the data that the setup leaves. A dump
 * from an earlier run may then replace it.
 */
const dumpFor = ({ program, pool }: TestbedOptions): SetupDump | undefined =>
  program && checksData(serviceOptionsOf(program.source)) ? pool?.setupDump : undefined;

const runUserSetup = async (
  options: TestbedOptions,
  { cluster, resources, containers, dockerGuard, guard }: Omit<Parts, 'contenders' | 'proxy'>,
): Promise<void> => {
  const { runtime, program, logs, contenders, doing, signal, history } = options;
  if (!resources || !program || !dockerGuard || !guard) return;
  const { source } = program;
  const dump = dumpFor(options);
  await dump?.explainRepeatedSetups(runtime);
  // For work that is due once in each period, the history notes when the servers were still empty,
  // since the application cannot have stored its schedule before. A dump may bring a schedule of
  // any age, so with one there is no such note.
  const notesEmpty = !dump && shouldNoteEmptyServers(history, program);
  if (notesEmpty) noteEmptyServers(history, history.clock.now());
  const { stackMigrations: migrations } = runtime;
  if (source.setup === undefined && !migrations && !dump?.hasDump) return;
  doing?.(`waiting for the end of ${source.setup === undefined ? 'the setup' : '--setup'}`);
  const { script, hint } =
    containers && source.setup !== undefined
      ? setupInService(source.setup, source)
      : { script: source.setup, hint: undefined };
  const context = {
    cluster,
    servers: cluster.serversFor(contenders[0] ?? ''),
    resources: guard.guarded(dockerGuard.guarded(await resources.create('setup'))),
    log: join(logs, 'setup.log'),
    limit: setupLimitOf(source),
    hint,
    doing,
    signal,
    dump,
    migrations,
    otherState: runtime.stackServices?.otherState,
  };
  const setupWith = (emptinessTo: LiveHistory | undefined) =>
    setupOf(script, program, { ...context, emptinessTo });
  // If it gets the history, the setup notes there how long the database stays empty. With `--data`
  // that proves nothing, since the schedule may be on either of two servers.
  await setupWith(notesEmpty && source.data === undefined ? history : undefined).run();
  // The cluster repeats the setup if a fault wipes all servers. With `--data`, the setup usually
  // fills a separate database, which no fault wipes.
  if (script !== undefined && !isDataApart(source.data, program.on))
    cluster.setup = setupWith(undefined);
};

export class Testbed implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly contenders: Contenders;
  readonly proxy: QueryProxy;
  readonly work = new WorkAddresses();
  readonly #options: TestbedOptions;
  /** The folders and ports of each contender's instance. Undefined for a built-in lock. */
  readonly #instances = new Map<string, InstanceAssignment | undefined>();
  readonly #resources: InstanceResources | undefined;
  readonly #dockerGuard: DockerGuard | undefined;
  /** Undefined for a built-in lock. */
  readonly guard: RunGuard | undefined;
  /** Undefined unless the user's application runs in the containers of its compose file. */
  readonly containers: Containers | undefined;

  private constructor(options: TestbedOptions, parts: Parts) {
    const { contenders, cluster, proxy } = parts;
    this.#resources = parts.resources;
    this.containers = parts.containers;
    this.#dockerGuard = parts.dockerGuard;
    this.guard = parts.guard;
    this.proxy = proxy;
    this.#options = options;
    this.contenders = contenders;
    this.cluster = cluster;
    if (options.program?.source.kind === 'program') {
      contenders.trafficOf = (name) => this.#trafficOf(name);
      // At the first query (stored as `request`), we check whether it came from a container that
      // the user's command has started. No signal of ours would reach that container.
      const stopListening = options.history.watch.onEvent((event) => {
        if (event.type !== 'request') return;
        stopListening();
        checkNoContainer(event.by, contenders).catch(options.onFailure);
      });
    }
  }

  /** The variables of `--env` and of the test's databases, with their placeholders. */
  get variables(): UsersProgram['environment'] {
    return this.#options.program?.environment ?? {};
  }

  /** Lets later runs begin with the database as the start of the instances has left it. */
  async keepMigratedDatabase(stores: Stores, migration: StartMigration): Promise<void> {
    const otherState = this.#options.runtime.stackServices?.otherState;
    await dumpFor(this.#options)?.keepMigrated(stores, migration, otherState);
  }

  /** Names TLS as the cause of this failure of the run, if the proxy has seen that. */
  withTlsCause(error: unknown): unknown {
    return withTlsCause(error, 'your program', this.proxy.tlsSigns);
  }

  async #trafficOf(name: string): Promise<ClientTraffic> {
    const toServers = await this.proxy.trafficOf(name);
    const toWork = this.work.trafficOf(name);
    return {
      openConnections: toServers.openConnections + toWork.openConnections,
      sent: toServers.sent + toWork.sent,
    };
  }

  /**
   * Starts servers and contenders at the same time.
   * @throws InfrastructureError naming a server that did not start
   */
  static async open(options: TestbedOptions): Promise<Testbed> {
    const { servers, program, commandGuard = new CommandGuard() } = options;
    const plan = withDataServer(servers, program?.source.data);
    if (!program) return await Testbed.#start(options, plan, commandGuard);
    const { environment, warnings } = withServerVariables(program, plan);
    for (const warning of warnings) commandGuard.warn(warning);
    const withVariables = { ...options, program: { ...program, environment } };
    return await Testbed.#start(withVariables, plan, commandGuard);
  }

  /** @param plan the servers, with that of `--data` */
  static async #start(
    options: TestbedOptions,
    plan: ClusterPlan,
    commandGuard: CommandGuard,
  ): Promise<Testbed> {
    const { runtime, servers, history, origin, signal, doing, program } = options;
    const { writer, clock, watch } = history;
    const resources = program && new InstanceResources(program, runtime.project);
    let containers: Containers | undefined;
    let guard: RunGuard | undefined;
    const contenders = new Contenders({
      ...options,
      containerOf: (name) => containers?.of(name),
      guardOf: () => guard?.command,
      customLock: program?.source.kind,
      restartsWithoutLimit: options.proxy.keys.mode === 'recovery',
      project: runtime.project,
      writer,
      clock,
      onWrite: () => watch.look(),
    });
    const onRefusal = (error: BypassError): void => {
      options.onFailure(error);
      commandGuard.endCommand(error);
    };
    let cluster: Cluster | undefined;
    let dockerGuard: DockerGuard | undefined;
    try {
      // The proxy's thread and the contenders load their code while the servers start.
      startFirstThread();
      guard =
        program &&
        (await RunGuard.open({
          program,
          plan,
          project: runtime.project,
          logs: options.logs,
          commandGuard,
          onRefusal,
        }));
      for (const name of options.contenders) contenders.launch(name);
      cluster = await startCluster({
        runtime,
        plan: guard?.plan ?? plan,
        keys: options.proxy.keys,
        setupLimit: setupLimitOf(program?.source),
        defersMigrations: dumpFor(options) !== undefined,
        signal,
        doing,
      });
      containers =
        program &&
        runtime.application &&
        new Containers(runtime.application, program, commandGuard.refusals);
      if (program) {
        dockerGuard = await DockerGuard.open({
          project: runtime.project,
          environment: program.environment,
          services: runtime.stackServices,
          mayStartContainers: program.source.allowUnguarded === true,
          instanceNamed: (name) => containers?.of(name),
          onRefusal,
        });
      }
      guard?.addServersOf(cluster);
      const parts = { cluster, resources, containers, dockerGuard, guard };
      await runUserSetup(options, parts);
      const commandSupport = options.commandSupport ?? options.pool?.commandSupport;
      if (options.commandSupport) options.commandSupport.mayEvictKeys = await mayEvictKeys(cluster);
      const redis = refusingServerOf(cluster, servers);
      const proxy = await openProxy(cluster, servers, {
        ...options.proxy,
        onFailure: options.onFailure,
        onRefusals: (refusals) => {
          if (options.proxy.refusesWhileDead) contenders.setRefusals(refusals);
        },
        onCommandSign: (sign) => commandSupport?.add(sign, redis),
        onLocalhost: resources?.needsLocalhost,
        history: history.file,
        origin,
        onWrite: () => watch.look(),
      });
      return new Testbed(options, { ...parts, contenders, proxy });
    } catch (cause) {
      await contenders[Symbol.asyncDispose]();
      await cluster?.[Symbol.asyncDispose]();
      dockerGuard?.[Symbol.dispose]();
      await guard?.[Symbol.asyncDispose]();
      resources?.[Symbol.dispose]();
      throw cause;
    }
  }

  /** Resolves when all contenders have connected. They wait for `contenders.go()`. */
  async assign({
    serversFor: linksFor = (name) => this.cluster.serversFor(name),
    customLock,
    ttlOf,
    ...task
  }: LockTask): Promise<void> {
    const { history, origin, signal, pool, clockSteps } = this.#options;
    const { isBypassed, refusesWhileDead } = this.#options.proxy;
    const serversFor = (name: string): LockServers => ({
      ...(isBypassed ? linksFor(name) : this.proxy.proxied(name, linksFor(name))),
      ...(refusesWhileDead && { refusesWhileDead }),
    });
    // The next run may reuse a contender's process, unless its clock was replaced or it has run a
    // user's lock. A module would stay loaded, with all that it remembers.
    const mayStay = pool !== undefined && !clockSteps && !customLock;
    const instances = this.#instances;
    for (const name of this.#options.proxy.contenders) {
      const instance = await this.#resources?.create(name);
      instances.set(name, instance);
      if (instance) this.guard?.addInstance(instance, serversFor(name));
    }
    if (customLock?.source.kind === 'program') await this.work.open(this.#options.proxy.contenders);
    await this.#addContainers(serversFor);
    const customLockOf = (name: string): Pick<Assignment, 'customLock'> => {
      const instance = this.#guardedInstance(name, name);
      return customLock && instance
        ? {
            customLock: {
              ...customLock,
              resources: instance,
              environment: {
                ...this.work.variablesOf(name),
                ...environmentOfPrograms(this.variables),
              },
            },
          }
        : {};
    };
    const isService = customLock?.source.kind === 'program' && customLock.source.service;
    const { doing, logs, contenders } = this.#options;
    const firstStarting = (): string => this.contenders.starting[0] ?? contenders[0] ?? '';
    using _ = isService ? showStart(doing, logs, firstStarting) : undefined;
    return await this.contenders.assign(
      (name, incarnation) => ({
        ...task,
        workload: { ...task.workload, ttl: ttlOf?.(name) ?? task.workload.ttl },
        ...customLockOf(name),
        type: 'assignment',
        name,
        incarnation,
        history: history.file,
        logs,
        origin,
        servers: serversFor(name),
        ledger: this.cluster.ledger,
        mayStay,
      }),
      signal,
    );
  }

  /**
   * The resources of the instance `name`, with both guards in front of its commands.
   * @param beside the instance whose network is shared by any container that those commands start
   */
  #guardedInstance(name: string, beside: string | undefined): InstanceAssignment | undefined {
    const instance = this.#instances.get(name);
    const withDockerGuard = instance && this.#dockerGuard?.guarded(instance, beside);
    return withDockerGuard && this.guard?.guarded(withDockerGuard);
  }

  async #addContainers(serversFor: (name: string) => LockServers): Promise<void> {
    const { logs, signal } = this.#options;
    await Promise.all(
      [...this.#instances].map(([name, instance]) => {
        const access = instance && {
          resources: instance,
          servers: serversFor(name),
          work: this.work.variablesOf(name),
        };
        return access && this.containers?.add(name, access, logs, signal);
      }),
    );
  }

  /**
   * A shell with the variables of an instance that has its assignment. With `proxied` it reaches
   * the servers as that instance does. The other ways bypass the proxy and all faults: `forwarded`
   * is for the user's commands, and `direct` for our own clients.
   */
  shellOf(name: string, way: 'proxied' | 'forwarded' | 'direct'): Promise<Shell> {
    const { program } = this.#options;
    const instance = this.#guardedInstance(name, way === 'proxied' ? name : undefined);
    const servers = this.cluster.serversFor(name);
    if (!program || !instance) throw new Error(`${name} is not an instance of a program`);
    const environment = {
      CONTENDER: name,
      ...this.work.variablesOf(name),
      ...program.environment,
    };
    const scripts = way === 'proxied' ? '--prepare' : '--verify or --state';
    return openShell({ ...program, environment }, instance, `a command of ${scripts}`, (open) => {
      if (way === 'proxied') return this.proxy.proxied(name, servers);
      if (way === 'forwarded') return withoutLinks(this.cluster, servers, open);
      return withOwnAddresses(this.cluster, servers);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.contenders[Symbol.asyncDispose]();
    await this.containers?.[Symbol.asyncDispose]();
    this.#dockerGuard?.[Symbol.dispose]();
    await this.guard?.[Symbol.asyncDispose]();
    this.work[Symbol.dispose]();
    await this.proxy[Symbol.asyncDispose]();
    await this.cluster[Symbol.asyncDispose]();
    this.#resources?.[Symbol.dispose]();
  }
}
