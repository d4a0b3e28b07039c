/**
 * The runtime of docker mode: it runs the servers (nodes) of one test run as containers, and kills,
 * pauses, throttles and restarts them when a fault asks for it. `Runtime` documents the methods.
 *
 * An idle container owns each network namespace, with its address and published ports. Toxiproxy,
 * on which network faults act, and the servers join that namespace as members, so a killed server
 * keeps its address. Servers from the user's own compose file (a stack) are left to `RunningStack`.
 */

import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { Container, ContainerCreateOptions, ContainerInspectInfo } from 'dockerode';
import { until, within } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { thisOwner } from '../owner.ts';
import type { NamespacePlan, NodePlan, ServicePlan } from '../plan.ts';
import type { ProcessControl } from '../preload.ts';
import type { Program } from '../programs.ts';
import {
  KEPT_FILE,
  type PauseKind,
  type ProcessState,
  type Runtime,
  type Setup,
  THROTTLE_PERIOD,
} from '../runtime.ts';
import { closedNetworkOf } from '../stack/isolate.ts';
import { imageOf } from '../stack/project.ts';
import { isRole, type Stack } from '../stack/stack.ts';
import { type EngineAccess, RELAY_IMAGE } from './application/engine-access.ts';
import { RunningApplication } from './application/running-application.ts';
import { RunningServices } from './application/running-services.ts';
import { call, callUnlessGone } from './call.ts';
import { memberOptions, namespaceOptions } from './container-options.ts';
import { despiteRestart } from './engine.ts';
import { psColumns } from './engine-kind.ts';
import { containerHas, copyServiceFiles, readContainerFile, writeContainerFiles } from './files.ts';
import { type ChosenImage, chooseImage, lastingName, programIn } from './images.ts';
import { containerLabels, type LabelOptions, networkLabels, runLabels } from './labels.ts';
import { removeProject } from './leftovers.ts';
import { readLog } from './logs.ts';
import { LOOPBACK_ACCESS, type PortAccess, publishedPorts } from './port-access.ts';
import {
  CONTROLS_ENVIRONMENT,
  copyControls,
  preloadFor,
  setContainerControl,
} from './process-controls.ts';
import { freeze, hasSeveralProcesses, processState } from './process-state.ts';
import { RunningStack } from './running-stack.ts';

/** The period of CPU throttling, in microseconds. */
const CPU_PERIOD = 1_000 * THROTTLE_PERIOD;
const NO_CPU_QUOTA = -1;

/**
 * The time to create or start one container. With six runs on two busy cores, the engine has taken
 * more than ten seconds.
 */
const START_LIMIT: Millis = 60_000;
const STOP_LIMIT: Millis = 5_000;
/**
 * The time for a server to end after a signal, before which it may write its data. It is less than
 * a fault may take, so that the error names the signal.
 */
const KILL_LIMIT: Millis = 9_000;

/** How long the end of a run waits for containers that are being created. */
const CREATIONS_LIMIT: Millis = 10_000;

/**
 * The settings of the network for a stack, which has no way out. `Internal` alone leaves the bridge
 * an address, through which containers reach every port that this machine has open. Docker
 * publishes no port from such a network, so the namespace with our proxies joins it as a second
 * network.
 */
const CLOSED_NETWORK = {
  Internal: true,
  Options: { 'com.docker.network.bridge.inhibit_ipv4': 'true' },
};

export interface DockerRuntimeOptions {
  readonly docker: Docker;
  /** How this machine reaches published ports. By default, the engine is on this machine. */
  readonly reach?: PortAccess;
  /** The name of the run. */
  readonly project: string;
  /** Whether the containers are to stay after this process, until `redlock-chaos down`. */
  readonly kept: boolean;
  /** The compose file, for compose's own labels. */
  readonly file: string;
  readonly say: (line: string) => void;
}

interface RunningNamespace {
  readonly container: Container;
  /** For each port inside, the address by which this machine reaches it. */
  readonly ports: ReadonlyMap<number, Address>;
}

export class DockerRuntime implements Runtime {
  readonly mode = 'docker';
  readonly project: string;
  readonly hint: string;
  readonly #docker: Docker;
  readonly #portAccess: PortAccess;
  readonly #labels: LabelOptions;
  readonly #say: (line: string) => void;
  readonly #namespaces = new Map<string, RunningNamespace>();
  /** The containers of servers, Toxiproxies and a stack's services, by service name. */
  readonly #members = new Map<string, Container>();
  /** The plans of the servers that we started ourselves, by name. */
  readonly #services = new Map<string, ServicePlan>();
  /**
   * Servers that the engine had to pause, since SIGSTOP would have reached only one of their
   * processes.
   */
  readonly #frozen = new Set<string>();
  /** For each server, the current offset of its clock and delay of its disk. */
  readonly #processControls = new Map<string, Map<ProcessControl, Millis>>();
  /** The content of the preload library, by the image's name in the compose file. */
  readonly #preloads = new Map<string, Buffer>();
  #psColumns: Promise<string> | undefined;
  readonly #images = new Map<string, Promise<ChosenImage>>();
  /**
   * Creations that the engine has not answered yet. Their containers must be removed too, even if
   * we no longer wait for them.
   */
  readonly #creations = new Set<Promise<unknown>>();
  /** Aborts the remaining creations when the run ends. */
  readonly #ended = new AbortController();
  #stack: RunningStack | undefined;
  #stackStart: Promise<void> | undefined;
  /** For each node that comes from the stack, the name of its service. */
  readonly #serviceOfNode = new Map<string, string>();
  stackServices: RunningServices | undefined;
  application: RunningApplication | undefined;
  #disposed = false;

  constructor({ docker, reach = LOOPBACK_ACCESS, project, kept, file, say }: DockerRuntimeOptions) {
    this.project = project;
    this.hint = `docker compose -p ${project} ps`;
    this.#docker = docker;
    this.#portAccess = reach;
    this.#labels = { project, kept, file, owner: thisOwner() };
    this.#say = say;
  }

  /**
   * Reads the preload library for each server with `processControls`. Loaded into the server, that
   * library lets a fault step its clock or slow its disk.
   */
  async prepare(nodes: readonly NodePlan[], signal: AbortSignal): Promise<void> {
    for (const { service, processControls } of nodes) {
      if (!processControls || this.#preloads.has(service.image)) continue;
      this.#preloads.set(
        service.image,
        await preloadFor(this.#docker, await this.#image(service, signal)),
      );
    }
  }

  async program(_: string, { service }: NodePlan, signal: AbortSignal): Promise<Program> {
    return programIn(this.#docker, await this.#image(service, signal), service.image);
  }

  async startNamespaces(namespaces: readonly NamespacePlan[], signal: AbortSignal): Promise<void> {
    // All images first, so that a missing one is reported before anything starts.
    for (const service of namespaces.flatMap((namespace) => [
      namespace.owner,
      namespace.toxiproxy,
    ])) {
      await this.#image(service, signal);
    }
    await this.#trackCreation('making the network', signal, (abortSignal) =>
      this.#docker.createNetwork({
        Name: this.project,
        Labels: networkLabels(this.#labels),
        CheckDuplicate: true,
        abortSignal,
      }),
    );
    await Promise.all(namespaces.map((namespace) => this.#startNamespace(namespace, signal)));
  }

  /**
   * Toxiproxy's container is created while the owner of the namespace starts: it needs only its id.
   */
  async #startNamespace(namespace: NamespacePlan, signal: AbortSignal): Promise<void> {
    const container = await this.#createContainer(
      namespace.owner.name,
      namespaceOptions(
        namespace,
        await this.#image(namespace.owner, signal),
        this.#labels,
        this.#portAccess.publishOn,
      ),
      signal,
    );
    const [ports, toxiproxy] = await Promise.all([
      this.#startContainer(namespace.owner.name, container, signal).then(() =>
        this.#publishedPorts(namespace, container, signal),
      ),
      this.#createMember(namespace.toxiproxy, container, signal),
    ]);
    this.#namespaces.set(namespace.name, { container, ports });
    await this.#startContainer(namespace.toxiproxy.name, toxiproxy, signal);
  }

  /** Docker Desktop may list the ports of a container only some time after its start. */
  async #publishedPorts(
    { name, ports }: NamespacePlan,
    container: Container,
    signal: AbortSignal,
  ): Promise<RunningNamespace['ports']> {
    const allPublished = async (): Promise<ReadonlyMap<number, number> | undefined> => {
      const { NetworkSettings, State } = await call(`looking at ${name}`, (abortSignal) =>
        container.inspect({ abortSignal }),
      );
      if (!State.Running) {
        throw new InfrastructureError(await this.#earlyExitMessage(name, container));
      }
      const listed = publishedPorts(NetworkSettings.Ports ?? {});
      return ports.every((port) => listed.get(port)) ? listed : undefined;
    };
    const what = `Docker publishing the ports of ${name}`;
    const published = await until(START_LIMIT, what, allPublished, signal);
    const addresses = await this.#portAccess.addressesOf(container.id, [...published.values()]);
    return new Map(
      [...published.keys()].flatMap((port, index) =>
        addresses[index] ? [[port, addresses[index]]] : [],
      ),
    );
  }

  async startNodes(nodes: readonly NodePlan[], signal: AbortSignal): Promise<void> {
    const stackNode = nodes.find(({ stack }) => stack);
    for (const { name, stackService } of nodes) {
      if (stackService !== undefined) this.#serviceOfNode.set(name, stackService);
    }
    // The first of its nodes starts the whole stack, with all its servers.
    if (stackNode?.stack) {
      this.#stackStart ??= this.#startStack(stackNode.stack, stackNode, signal);
      await this.#stackStart;
    }
    await Promise.all(
      nodes
        .filter(({ stack }) => !stack)
        .map(async ({ service, namespace, processControls }) => {
          const wanted = processControls
            ? { ...service, environment: { ...service.environment, ...CONTROLS_ENVIRONMENT } }
            : service;
          const container = await this.#createMember(
            wanted,
            this.#namespace(namespace).container,
            signal,
          );
          const preload = processControls ? this.#preloads.get(service.image) : undefined;
          if (preload) await copyControls(container, preload);
          await copyServiceFiles(container, service);
          this.#services.set(service.name, service);
          await this.#startContainer(service.name, container, signal);
        }),
    );
  }

  /** Starts the user's stack on a closed network, which the namespace of this node joins. */
  async #startStack(
    stack: Stack,
    { service, namespace, setupWait }: NodePlan,
    signal: AbortSignal,
  ): Promise<void> {
    // For a stack's node, `service` only provides the image for idle helper containers.
    const idleImage = await this.#image(service, signal);
    const settings = {
      ...CLOSED_NETWORK,
      Name: closedNetworkOf(this.project),
      Labels: networkLabels(this.#labels, 'closed'),
    };
    const network = await this.#trackCreation('making the closed network', signal, (abortSignal) =>
      this.#docker.createNetwork({ ...settings, CheckDuplicate: true, abortSignal }),
    );
    const Container = this.#namespace(namespace).container.id;
    const join = (abortSignal: AbortSignal) => {
      // dockerode accepts the signal, though its types do not say so.
      const options = { Container, abortSignal };
      return network.connect(options);
    };
    await call('joining the closed network', join, START_LIMIT);
    this.#failIfDisposed(`starting ${stack.project.file}`);
    this.#stack = new RunningStack(
      this.#docker,
      stack,
      {
        run: this.project,
        labels: runLabels(this.#labels),
        idleImage,
      },
      setupWait,
    );
    for (const name of this.#stack.services) {
      // Compose creates a container for each role too, but only copies of it are started.
      if (!isRole(stack, name)) this.#members.set(name, this.#stack.container(name));
      await this.#image({ image: imageOf(stack.project, name) }, signal);
    }
    const engine = this.#engineAccess();
    this.stackServices = new RunningServices(engine, stack, this.#stack);
    if (stack.application.length > 0) {
      const relayImage = await this.#image({ image: RELAY_IMAGE }, signal);
      this.application = new RunningApplication(
        { ...engine, relayImage },
        stack,
        this.stackServices,
      );
    }
    await this.#stack.up(signal);
  }

  #engineAccess(): EngineAccess {
    // Instances are also started while faults are healed, after the run's signal has aborted.
    const ended = this.#ended.signal;
    return {
      docker: this.#docker,
      run: this.project,
      create: (service, options) =>
        this.#createContainer(
          service,
          { ...options, Labels: containerLabels(this.#labels, service) },
          ended,
        ),
      start: (name, container) => this.#startContainer(name, container, ended),
    };
  }

  get stackSetup(): Setup | undefined {
    const stack = this.#stack;
    return stack && { run: () => stack.setUpAgain(), limit: stack.readyLimit };
  }

  /** Undefined unless the node is a service of the user's stack. */
  #inStack(node: string): { stack: RunningStack; service: string } | undefined {
    const service = this.#serviceOfNode.get(node);
    return this.#stack && service !== undefined ? { stack: this.#stack, service } : undefined;
  }

  async #createMember(
    service: ServicePlan,
    namespace: Container,
    signal: AbortSignal,
  ): Promise<Container> {
    const options = memberOptions(
      service,
      namespace.id,
      await this.#image(service, signal),
      this.#labels,
    );
    const container = await this.#createContainer(service.name, options, signal);
    this.#members.set(service.name, container);
    return container;
  }

  #createContainer(
    name: string,
    options: ContainerCreateOptions,
    signal: AbortSignal,
  ): Promise<Container> {
    return this.#trackCreation(`making the container ${name}`, signal, (abortSignal) =>
      this.#docker.createContainer({ ...options, abortSignal }),
    );
  }

  async #startContainer(name: string, container: Container, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    this.#failIfDisposed(`starting ${name}`);
    await call(`starting ${name}`, (abortSignal) => container.start({ abortSignal }), START_LIMIT);
  }

  /**
   * Creates something in the engine, and remembers the request until it is answered, so that the
   * end of the run can wait for it.
   */
  async #trackCreation<T>(
    what: string,
    signal: AbortSignal,
    create: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted();
    this.#failIfDisposed(what);
    const work = create(this.#ended.signal);
    this.#creations.add(work);
    const settled = (): void => {
      this.#creations.delete(work);
    };
    work.then(settled, settled);
    return await call(what, () => work, START_LIMIT);
  }

  #failIfDisposed(what: string): void {
    if (this.#disposed) throw new InfrastructureError(`${what}: the run is over`);
  }

  /** The name of a service's image. It is chosen, and pulled if need be, only once. */
  async #image(service: Pick<ServicePlan, 'image'>, signal: AbortSignal): Promise<string> {
    const known =
      this.#images.get(service.image) ??
      chooseImage(this.#docker, service.image, this.#say, signal);
    this.#images.set(service.image, known);
    return (await known).name;
  }

  #namespace(name: string): RunningNamespace {
    const namespace = this.#namespaces.get(name);
    if (!namespace) throw new InfrastructureError(`no such network namespace: ${name}`);
    return namespace;
  }

  #findMember(node: string): Container | undefined {
    return this.#members.get(this.#serviceOfNode.get(node) ?? node);
  }

  #member(name: string): Container {
    const container = this.#findMember(name);
    if (!container) throw new InfrastructureError(`no such server: ${name}`);
    return container;
  }

  address(namespace: string, port: number): Address {
    // A port that is not published gets the port number 0. Nothing on this machine uses it.
    return (
      this.#namespace(namespace).ports.get(port) ?? { host: this.#portAccess.publishOn, port: 0 }
    );
  }

  listenAddress(): string {
    return '0.0.0.0';
  }

  #inspect(node: string): Promise<ContainerInspectInfo> {
    return call(`looking at ${node}`, (abortSignal) => this.#member(node).inspect({ abortSignal }));
  }

  async processId(node: string): Promise<number> {
    return (await this.#inspect(node)).State.Pid;
  }

  async ipAddressOf(node: string): Promise<string | undefined> {
    const found = this.#inStack(node);
    return found?.stack.ipAddressOf(found.service);
  }

  async kill(node: string, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const container = this.#member(node);
    const { State, Config } = await this.#inspect(node);
    // A clean shutdown uses the container's own stop signal, if it has one.
    const sent =
      signal === 'SIGTERM' ? (Config as { StopSignal?: string }).StopSignal || signal : signal;
    await callUnlessGone(`killing ${node}`, (abortSignal) =>
      container.kill({ signal: sent, abortSignal }),
    );
    // We compare process ids instead of waiting for the container: if something has started it
    // again, the wait would not end.
    await until(KILL_LIMIT, `${node} ending after ${sent}`, async () => {
      const currentPid = await this.processId(node);
      // The engine reports the id 0 for a container that is not running.
      const hasEnded = currentPid === 0 || currentPid !== State.Pid;
      return hasEnded || undefined; // `until` polls while it gets undefined
    });
  }

  /**
   * `how` asks for SIGSTOP (`stop`), or for the engine's own pause, which uses the cgroup freezer
   * (`freeze`).
   */
  async pause(node: string, how: PauseKind): Promise<void> {
    const container = this.#member(node);
    if (this.#frozen.has(node)) return;
    // SIGSTOP reaches only the first process, so a server with several is frozen instead. So is
    // every server of a stack, where a health check may add a process at any time.
    const needsFreezer =
      how === 'stop' &&
      (this.#inStack(node) !== undefined ||
        (await hasSeveralProcesses(container, node, await this.#psColumnsOfEngine())));
    if (needsFreezer) this.#frozen.add(node);
    if (needsFreezer || how === 'freeze') {
      await freeze(node, container);
    } else {
      await call(`stopping ${node}`, (abortSignal) =>
        container.kill({ signal: 'SIGSTOP', abortSignal }),
      );
    }
    // The engine answers once the signal is sent. Threads on other CPUs stop a moment later.
    await until(STOP_LIMIT, `${node} stopping`, async () =>
      (await this.state(node)) === 'running' ? undefined : true,
    );
  }

  async resume(node: string, how: PauseKind): Promise<void> {
    const container = this.#member(node);
    const frozen = this.#frozen.delete(node) || how === 'freeze';
    await callUnlessGone(`resuming ${node}`, (abortSignal) =>
      frozen
        ? container.unpause({ abortSignal })
        : container.kill({ signal: 'SIGCONT', abortSignal }),
    );
  }

  async throttle(node: string, share: number): Promise<void> {
    const CpuQuota = share < 1 ? Math.round(CPU_PERIOD * share) : NO_CPU_QUOTA;
    await call(`throttling ${node}`, (abortSignal) =>
      this.#member(node).update({ CpuPeriod: CPU_PERIOD, CpuQuota, abortSignal }),
    );
  }

  async throttled(node: string): Promise<number> {
    const { cpu_stats } = await call(`asking how often ${node} was throttled`, (abortSignal) => {
      // dockerode accepts the signal, though its types do not say so.
      const options = { stream: false, 'one-shot': true, abortSignal } as const;
      return this.#member(node).stats(options);
    });
    return cpu_stats.throttling_data.throttled_periods;
  }

  async setProcessControl(node: string, control: ProcessControl, value: Millis): Promise<void> {
    const values = this.#processControls.get(node) ?? new Map<ProcessControl, Millis>();
    this.#processControls.set(node, values.set(control, value));
    const container = this.#member(node);
    const isDead = (await this.state(node)) === 'exited';
    await setContainerControl(container, node, values, isDead);
  }

  /** Resolves a path in the server's working folder. */
  #path(node: string, path: string): string {
    return posix.join(this.#services.get(node)?.workingDir ?? '/', path);
  }

  async readFile(node: string, path: string): Promise<Buffer | undefined> {
    return (await readContainerFile(this.#member(node), this.#path(node, path)))?.content;
  }

  async has(node: string, path: string): Promise<boolean> {
    return containerHas(this.#member(node), this.#path(node, path));
  }

  async writeFile(node: string, path: string, content: Buffer): Promise<void> {
    const container = this.#member(node);
    const existing = await readContainerFile(container, this.#path(node, path));
    if (!existing) throw new InfrastructureError(`${node} has no file ${path}`);
    await writeContainerFiles(container, [{ ...existing, content }]);
  }

  /**
   * A stack's server loses its volumes. Our own servers delete their data at their next start if
   * they find `KEPT_FILE` empty.
   */
  emptyDisk(node: string): Promise<void> {
    const found = this.#inStack(node);
    return (
      found?.stack.emptyDisk(found.service) ?? this.writeFile(node, KEPT_FILE, Buffer.alloc(0))
    );
  }

  async start(node: string): Promise<void> {
    this.#failIfDisposed(`starting ${node}`);
    const found = this.#inStack(node);
    if (found) return found.stack.start(found.service);
    await call(`starting ${node}`, (abortSignal) => this.#member(node).start({ abortSignal }));
  }

  async state(node: string): Promise<ProcessState> {
    const container = this.#findMember(node);
    if (!container) return 'absent';
    return processState(container, node, await this.#psColumnsOfEngine());
  }

  /**
   * The arguments with which this engine lists a container's processes. Docker and Podman differ.
   */
  #psColumnsOfEngine(): Promise<string> {
    this.#psColumns ??= psColumns(this.#docker);
    return this.#psColumns;
  }

  /** If a log cannot be read, its text is the error. */
  async logs(): Promise<ReadonlyMap<string, string>> {
    const read = async ([name, container]: [string, Container]): Promise<[string, string]> => {
      const log = await readLog(container, name).catch(
        (error: InfrastructureError) => `[${error.message}]\n`,
      );
      return [name, log];
    };
    return new Map(await Promise.all([...this.#members].map(read)));
  }

  async #earlyExitMessage(name: string, container: Container): Promise<string> {
    const log = await readLog(container, name);
    return `the container of ${name} ended at once; the last line of its log: ${log.trimEnd().split('\n').at(-1) || 'none'}`;
  }

  async images(): Promise<Readonly<Record<string, string>>> {
    const images = await Promise.all(this.#images.values());
    return Object.fromEntries(
      await Promise.all(
        images.map(async (image) => [image.name, await lastingName(this.#docker, image)] as const),
      ),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed = true;
    this.application?.[Symbol.dispose]();
    await this.#stack?.[Symbol.asyncDispose]();
    await within(CREATIONS_LIMIT, 'creating containers', Promise.allSettled(this.#creations)).catch(
      () => {},
    );
    this.#ended.abort();
    // This closes any SSH tunnels after the removal, even if that fails.
    await using _ = this.#portAccess;
    await despiteRestart(this.#docker, () => removeProject(this.#docker, this.project));
  }
}
