/** Runs the servers of a plan. Docker mode and local mode implement it. */
import type { Millis } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import type { NamespacePlan, NodePlan } from './plan.ts';
import type { ProcessControl } from './preload.ts';
import type { Program } from './programs.ts';

/** The state of a server's process. `stopped`: by SIGSTOP or the engine's pause. */
export type ProcessState = 'running' | 'stopped' | 'exited' | 'absent';

/** The period of CPU throttling: a server gets its share of each period. The kernel's default. */
export const THROTTLE_PERIOD: Millis = 100;

/** The start command of a server deletes its data if this file in its working folder is empty. */
export const KEPT_FILE = 'kept';

/** `stop`: SIGSTOP to the process. `freeze`: the engine's pause. */
export type PauseKind = 'stop' | 'freeze';

/** Prepares servers for the lock, within the limit. */
export interface Setup {
  run(): Promise<void>;
  readonly limit: Millis;
}

export interface Runtime extends AsyncDisposable {
  readonly mode: 'docker' | 'local';
  /** The name of the run, which is its compose project. */
  readonly project: string;

  /**
   * Prepares what these nodes need.
   * @throws UsageError or InfrastructureError, before anything has started
   */
  prepare(nodes: readonly NodePlan[], signal: AbortSignal): Promise<void>;
  /** The program of that name that this node will run. */
  program(name: string, node: NodePlan, signal: AbortSignal): Promise<Program>;
  /** Starts network namespaces with their Toxiproxies, in parallel. */
  startNamespaces(namespaces: readonly NamespacePlan[], signal: AbortSignal): Promise<void>;
  /** Starts servers, in parallel. Resolves when the processes run; they may not be ready yet. */
  startNodes(nodes: readonly NodePlan[], signal: AbortSignal): Promise<void>;
  /**
   * The address by which this machine reaches a port of a network namespace. It does not change
   * when servers restart.
   */
  address(namespace: string, port: number): Address;
  /** The address on which the namespace's Toxiproxy must listen. */
  listenAddress(namespace: string): string;

  /**
   * Resolves when the process has ended. SIGTERM: a clean shutdown, by the service's own stop
   * signal if it has one.
   */
  kill(node: string, signal?: 'SIGKILL' | 'SIGTERM'): Promise<void>;
  /** Starts a killed server again, with the same address and files. */
  start(node: string): Promise<void>;
  /** Stops all processes of the server. Local mode uses SIGSTOP for both kinds. */
  pause(node: string, how: PauseKind): Promise<void>;
  resume(node: string, how: PauseKind): Promise<void>;
  /** Limits it to this share of one CPU; 1 removes the limit. */
  throttle(node: string, share: number): Promise<void>;
  /** The number of periods in which it was throttled. */
  throttled(node: string): Promise<number>;
  /** Only for a node that was planned with process controls. */
  setProcessControl(node: string, control: ProcessControl, value: Millis): Promise<void>;
  /**
   * Reads a file in the node's working folder, also while it is dead; undefined if there is none.
   */
  readFile(node: string, path: string): Promise<Buffer | undefined>;
  /** Whether the node's working folder has that file or folder. */
  has(node: string, path: string): Promise<boolean>;
  /** Replaces an existing file, and keeps its owner. Only while the node is dead. */
  writeFile(node: string, path: string, content: Buffer): Promise<void>;
  /** Its next start finds nothing of what it has written. Only while the node is dead. */
  emptyDisk(node: string): Promise<void>;
  state(node: string): Promise<ProcessState>;
  /** Tells the server's process from the one after a restart. */
  processId(node: string): Promise<number | undefined>;
  /** Sets up a started stack again, after all its servers have lost their data. */
  readonly stackSetup?: Setup | undefined;
  /** The address of a stack's server on the engine's network. */
  ipAddressOf?(node: string): Promise<string | undefined>;

  /** The logs of all servers, sentinels and Toxiproxies, by service name. */
  logs(): Promise<ReadonlyMap<string, string>>;
  /** The digest of each image, or the id of one that was made here. Empty in local mode. */
  images(): Promise<Readonly<Record<string, string>>>;
  /** How the user can inspect the cluster by hand: `docker compose -p … ps`, or the folder. */
  readonly hint: string;

  /**
   * Removes everything of this run. Safe to call at any moment, even during a start. Throws an
   * InfrastructureError with the names of what is left.
   */
  [Symbol.asyncDispose](): Promise<void>;
}
