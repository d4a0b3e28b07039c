/**
 * The runtime of local mode, which runs the nodes of one run as processes of this machine.
 * `Runtime` documents the methods.
 *
 * Here a network namespace of the plan is only a loopback address and a hosts file, which its
 * processes see in place of /etc/hosts.
 */

import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { until } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { RedisVersion } from '../../../model/redis-version.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { interpolate, valueWith } from '../compose/interpolate.ts';
import type { NamespacePlan, NodePlan, ServicePlan } from '../plan.ts';
import {
  controlsEnvironment,
  createControls,
  ownPreload,
  type ProcessControl,
  setProcessControl,
} from '../preload.ts';
import { cacheFolder, checkLocalMode, ownProgram, type Program } from '../programs.ts';
import type { ProcessState, Runtime } from '../runtime.ts';
import { type FolderCopy, KEPT_FILE } from '../runtime.ts';
import { makeTempFolder } from '../temp-folder.ts';
import { removeFolder } from './leftovers.ts';
import { LoopbackNetwork } from './loopback.ts';
import { type FileMount, hostsMount, makeNameMounts } from './name-files.ts';
import { LocalProcess } from './process.ts';
import { findRedis, REDIS_SERVER } from './redis-program.ts';
import { Throttle } from './throttle.ts';

/** On a very busy machine a process may stop late. */
const STOP_LIMIT: Millis = 10_000;
const STOP_POLL_INTERVAL: Millis = 1;

interface LocalNamespace {
  readonly address: string;
  readonly mounts: readonly FileMount[];
}

/**
 * Fills in the variables of the compose file, for a process with this loopback address and working
 * folder.
 */
const withVariables = (text: string, address: string, folder = ''): string =>
  interpolate(
    text,
    valueWith({
      REDLOCK_CHAOS_ADDRESS: address,
      REDLOCK_CHAOS_CACHE: cacheFolder('data'),
      REDLOCK_CHAOS_FOLDER: folder,
    }),
  );

export class LocalRuntime implements Runtime {
  readonly mode = 'local';
  readonly project: string;
  readonly hint: string;
  readonly #folder: string;
  readonly #network: LoopbackNetwork;
  readonly #kept: boolean;
  readonly #namespaces = new Map<string, LocalNamespace>();
  readonly #processes = new Map<string, LocalProcess>();
  readonly #throttles = new Map<string, Throttle>();
  readonly #paused = new Set<string>();
  /** The path of the preload library, if any server needs it. */
  #preload: string | undefined;
  /** The program that `--redis-version` has chosen. */
  #redis: Program | undefined;
  #disposed = false;

  private constructor(project: string, folder: string, network: LoopbackNetwork, kept: boolean) {
    this.project = project;
    this.hint = `processes and logs in ${folder}`;
    this.#folder = folder;
    this.#network = network;
    this.#kept = kept;
  }

  /**
   * Checks this machine, and reserves a loopback network and a folder.
   * @throws UsageError or InfrastructureError if this machine does not support local mode; nothing
   *   has started then
   */
  static async open(
    project: string,
    options: { readonly kept: boolean; readonly redisVersion?: RedisVersion | undefined },
  ): Promise<LocalRuntime> {
    await checkLocalMode(options.redisVersion && REDIS_SERVER);
    const redis = options.redisVersion && (await findRedis(options.redisVersion));
    const network = await LoopbackNetwork.reserve();
    const runtime = new LocalRuntime(
      project,
      makeTempFolder(project, options),
      network,
      options.kept,
    );
    runtime.#redis = redis;
    return runtime;
  }

  async prepare(nodes: readonly NodePlan[]): Promise<void> {
    if (!nodes.some(({ processControls }) => processControls)) return;
    this.#preload = join(this.#folder, 'preload.so');
    // The library is copied, since LD_PRELOAD cannot take a path with spaces. And a server runs in
    // a user namespace, where even root cannot enter another user's home folder.
    copyFileSync(ownPreload(), this.#preload);
  }

  async program(name: string): Promise<Program> {
    return name === REDIS_SERVER && this.#redis ? this.#redis : ownProgram(name);
  }

  async startNamespaces(namespaces: readonly NamespacePlan[]): Promise<void> {
    const addresses = namespaces.map((_, index) => this.#network.address(index + 1));
    const hostLines = namespaces.map(
      (namespace, index) => `${addresses[index]} ${namespace.aliases.join(' ')}`,
    );
    const resolverMounts = makeNameMounts(this.#folder);
    for (const [index, plan] of namespaces.entries()) {
      const address = addresses[index] ?? '';
      const extraHosts = Object.entries(plan.hosts).map(
        ([name, to]) => `${withVariables(to, address)} ${name}`,
      );
      const hosts = hostsMount(join(this.#folder, `${plan.name}.hosts`), [
        '127.0.0.1 localhost',
        ...hostLines,
        ...extraHosts,
      ]);
      this.#namespaces.set(plan.name, { address, mounts: [hosts, ...resolverMounts] });
      if (plan.toxiproxy) this.#launch(plan.toxiproxy, plan.name);
    }
  }

  async startNodes(nodes: readonly NodePlan[]): Promise<void> {
    for (const node of nodes) {
      this.#launch(node.service, node.namespace, node.processControls ? this.#preload : undefined);
      // A launch blocks the event loop, on which other runs measure times, so let them go on in
      // between.
      await setImmediate();
    }
  }

  #controlsFileOf(node: string): string {
    return join(this.#folder, `${node}.knobs`);
  }

  #launch(service: ServicePlan, namespaceName: string, preload?: string): void {
    // A start after the removal would leave a process behind.
    if (this.#disposed) {
      throw new InfrastructureError(`${service.name} was not started: the run is over`);
    }
    const namespace = this.#namespace(namespaceName);
    if (preload !== undefined) createControls(this.#controlsFileOf(service.name));
    const environment = {
      ...service.environment,
      ...(preload !== undefined &&
        controlsEnvironment(preload, this.#controlsFileOf(service.name))),
    };
    const process = new LocalProcess({
      name: service.name,
      argv: [...(service.entrypoint ?? []), ...service.command].map((word) =>
        withVariables(word, namespace.address, join(this.#folder, service.name)),
      ),
      environment: Object.fromEntries(
        Object.entries(environment).map(([key, value]) => [
          key,
          withVariables(value, namespace.address),
        ]),
      ),
      folder: this.#folder,
      mounts: namespace.mounts,
      ...(this.#redis &&
        !service.userCommand && { programs: { [REDIS_SERVER]: this.#redis.where } }),
      userCommand: service.userCommand,
      ...(service.stopSignal && { stopSignal: service.stopSignal as NodeJS.Signals }),
      kept: this.#kept,
    });
    this.#processes.set(service.name, process);
    for (const { path, content } of service.files ?? []) {
      writeFileSync(process.path(basename(path)), withVariables(content, namespace.address));
    }
    process.start();
  }

  #namespace(name: string): LocalNamespace {
    const namespace = this.#namespaces.get(name);
    if (!namespace) throw new InfrastructureError(`no such network namespace: ${name}`);
    return namespace;
  }

  #process(name: string): LocalProcess {
    const process = this.#processes.get(name);
    if (!process) throw new InfrastructureError(`no such server: ${name}`);
    return process;
  }

  address(namespace: string, port: number): Address {
    return { host: this.#namespace(namespace).address, port };
  }

  listenAddress(namespace: string): string {
    return this.#namespace(namespace).address;
  }

  async kill(node: string, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    await this.#process(node).kill(signal);
    this.#paused.delete(node);
  }

  /** Waits until the process has stopped, which takes a moment if it runs on another CPU. */
  async pause(node: string): Promise<void> {
    const process = this.#process(node);
    this.#paused.add(node);
    process.signal('SIGSTOP');
    await until(
      STOP_LIMIT,
      `${node} stopping`,
      async () => (process.state() === 'running' ? undefined : true),
      undefined, // no abort signal
      STOP_POLL_INTERVAL,
    );
  }

  async resume(node: string): Promise<void> {
    this.#paused.delete(node);
    this.#process(node).signal('SIGCONT');
  }

  async throttle(node: string, share: number): Promise<void> {
    this.#throttles.get(node)?.[Symbol.dispose]();
    this.#throttles.delete(node);
    if (share < 1) {
      this.#throttles.set(
        node,
        new Throttle(this.#process(node), share, () => this.#paused.has(node)),
      );
    }
  }

  async throttled(node: string): Promise<number> {
    return this.#throttles.get(node)?.times ?? 0;
  }

  async setProcessControl(node: string, control: ProcessControl, value: Millis): Promise<void> {
    setProcessControl(this.#controlsFileOf(node), control, value);
  }

  async readFile(node: string, path: string): Promise<Buffer | undefined> {
    try {
      return readFileSync(this.#process(node).path(path));
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new InfrastructureError(`cannot read ${path} of ${node}: ${messageOf(cause)}`, {
        cause,
      });
    }
  }

  async has(node: string, path: string): Promise<boolean> {
    return existsSync(this.#process(node).path(path));
  }

  async writeFile(node: string, path: string, content: Buffer): Promise<void> {
    writeFileSync(this.#process(node).path(path), content);
  }

  copyFolder({ from, source, to, target }: FolderCopy): Promise<void> {
    return cp(this.#process(from).path(source), this.#process(to).path(target), {
      recursive: true,
    });
  }

  /** A server's start command deletes its data if it finds `KEPT_FILE` empty. */
  emptyDisk(node: string): Promise<void> {
    return this.writeFile(node, KEPT_FILE, Buffer.alloc(0));
  }

  async start(node: string): Promise<void> {
    if (this.#disposed) throw new InfrastructureError(`${node} was not started: the run is over`);
    this.#process(node).start();
  }

  async processId(node: string): Promise<number | undefined> {
    return this.#process(node).pid;
  }

  async state(node: string): Promise<ProcessState> {
    const state = this.#process(node).state();
    // Throttling stops the process for a part of each period. It still counts as running, unless a
    // fault has paused it too.
    return state === 'stopped' && this.#throttles.has(node) && !this.#paused.has(node)
      ? 'running'
      : state;
  }

  async logs(): Promise<ReadonlyMap<string, string>> {
    return new Map([...this.#processes.values()].map((process) => [process.name, process.log()]));
  }

  async images(): Promise<Readonly<Record<string, string>>> {
    return {};
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed = true;
    for (const throttle of this.#throttles.values()) throttle[Symbol.dispose]();
    await Promise.all([...this.#processes.values()].map((process) => process.end('SIGKILL')));
    // `removeFolder` first ends all processes that the servers have left running.
    await removeFolder(this.#folder);
    await this.#network[Symbol.asyncDispose]();
  }
}
