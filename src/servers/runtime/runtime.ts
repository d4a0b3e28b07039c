/**
 * The interface through which a run starts its servers, and kills, pauses or throttles them.
 * `docker/runtime.ts` and `local/runtime.ts` implement it.
 */
import type { Millis } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import type { Application, StackServices } from './application.ts';
import type { NamespacePlan, NodePlan } from './plan.ts';
import type { ProcessControl } from './preload.ts';
import type { Program } from './programs.ts';

/**
 * The state of a server's process. `stopped` means paused, by SIGSTOP or by the engine. `absent`
 * means that there is no such process or container.
 */
export type ProcessState = 'running' | 'stopped' | 'exited' | 'absent';

/**
 * A throttled server gets its share of the CPU in each period of this length, which is the kernel's
 * default.
 */
export const THROTTLE_PERIOD: Millis = 100;

/**
 * The name of a file in a server's working folder. The server's start command deletes all its data
 * if this file is empty, and then fills the file. So emptying it simulates a lost disk. The name
 * refers to the data, and not to a kept run.
 */
export const KEPT_FILE = 'kept';

/** `stop`: SIGSTOP to the process. `freeze`: the engine's pause. */
export type PauseKind = 'stop' | 'freeze';

/**
 * A step that prepares the servers for the lock, such as a migration, and the time that it may
 * take.
 */
export interface Setup {
  run(): Promise<void>;
  readonly limit: Millis;
}

/** A folder of the node `from`, and its place in the node `to`. Both paths are as for `readFile`. */
export interface FolderCopy {
  readonly from: string;
  readonly source: string;
  readonly to: string;
  readonly target: string;
}

export interface StackMigrations {
  readonly services: readonly string[];
  run(signal: AbortSignal): Promise<void>;
}

/** A setup of a stack that is no migration, so that no dump can stand for it. */
export interface RepeatedSetup {
  readonly service: string;
  readonly took: Millis;
  /** A clause that follows "because". */
  readonly reason: string;
}

export interface Runtime extends AsyncDisposable {
  readonly mode: 'docker' | 'local';
  readonly project: string;

  /**
   * Prepares what these nodes need.
   * @throws UsageError or InfrastructureError, before anything has started
   */
  prepare(nodes: readonly NodePlan[], signal: AbortSignal): Promise<void>;
  /** Finds the program of this name that the node will run, so that its version can be checked. */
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
  /** Limits the node to this share of one CPU; 1 removes the limit. */
  throttle(node: string, share: number): Promise<void>;
  /** The number of periods in which the node was throttled. */
  throttled(node: string): Promise<number>;
  /**
   * Sets the offset of the node's wall clock, or the delay of its disk. The node must have been
   * planned with `processControls`.
   */
  setProcessControl(node: string, control: ProcessControl, value: Millis): Promise<void>;
  /**
   * Reads a file in the node's working folder, also while it is dead; undefined if there is none.
   */
  readFile(node: string, path: string): Promise<Buffer | undefined>;
  /** Whether the node's working folder has that file or folder. */
  has(node: string, path: string): Promise<boolean>;
  /**
   * The node must be dead, unless it reads this file only on request.
   * @param like an existing file whose owner this one gets. Default: the file that is replaced.
   */
  writeFile(node: string, path: string, content: Buffer, like?: string): Promise<void>;
  /** The receiving node must be dead. If it is a server of the stack, it gets an empty disk first. */
  copyFolder(copy: FolderCopy): Promise<void>;
  /** Makes the node lose all its data by its next start. The node must be dead. */
  emptyDisk(node: string): Promise<void>;
  state(node: string): Promise<ProcessState>;
  /** The id of the server's process, which changes when it restarts. */
  processId(node: string): Promise<number | undefined>;
  /**
   * Repeats the stack's setups after all its servers have lost their data. Undefined without a
   * stack.
   */
  readonly stackSetup?: Setup | undefined;
  /** Undefined unless a stack has started without its migrations. */
  readonly stackMigrations?: StackMigrations | undefined;
  /** Call it once the stack has started. Absent if the runtime cannot run a stack. */
  repeatedSetups?(): Promise<RepeatedSetup[]>;
  /** The services of the stack, once it has started. */
  readonly stackServices?: StackServices | undefined;
  /** The user's application, once a stack that has it in containers has started. */
  readonly application?: Application | undefined;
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
