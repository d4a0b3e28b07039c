/**
 * Starts the instance of one contender, and pauses, resumes or kills it together with its process
 * family and the `--load` commands that run beside it. A fault must hit them all, as it would hit a
 * whole container.
 *
 * An instance may also be a container, which the engine pauses and kills as a whole.
 */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { procStat } from '../../servers/runtime/proc-stat.ts';
import { FAMILY_VARIABLE, signalAll, stopFamily } from '../../servers/runtime/process-family.ts';
import { type ContainerOrder, ProgramContainer } from './program-container.ts';
import { ProgramProcess, type ProgramStart } from './program-process.ts';
import { shellUnderGuard } from './under-guard.ts';

export interface ProgramFamilyOptions {
  readonly mark: string;
  /** Names the run in the table of processes. */
  readonly label: string;
  readonly whenUnpaused: () => Promise<void>;
  /** Gets the process group of each program that starts. */
  readonly onStart: (group: number) => void;
  /** Passes an order for the instance's container to the conductor. */
  readonly orderContainer?: (order: ContainerOrder) => void;
}

export class ProgramFamily {
  readonly #options: ProgramFamilyOptions;
  /** The process groups of the commands that run beside the program. */
  readonly #commands = new Set<number>();
  #program: ProgramProcess | undefined;
  #container: ProgramContainer | undefined;
  /** When its first program started, in ticks since boot. Older processes need not be searched. */
  #firstStart: number | undefined;
  /** What a fault has stopped. As in kill(2), a negative id means a process group. */
  #stopped: readonly number[] = [];
  #isClosed = false;

  constructor(options: ProgramFamilyOptions) {
    this.#options = options;
  }

  get program(): ProgramProcess | undefined {
    return this.#program;
  }

  /** The latest start of the instance's container. Undefined if the instance is a process. */
  get container(): ProgramContainer | undefined {
    return this.#container;
  }

  /**
   * Starts the instance's container in place of a program. During a pause, it waits.
   * @param defaults variables that it gets unless its service sets them
   * @throws after `close`
   */
  async startContainer(defaults: ProgramStart['environment']): Promise<ProgramContainer> {
    const { orderContainer } = this.#options;
    if (!orderContainer) throw new Error('this instance has no container');
    await this.#waitUntilAllowedToStart();
    this.#container = new ProgramContainer(defaults, orderContainer);
    return this.#container;
  }

  /**
   * Starts the program, after ending whatever an earlier one has left. During a pause, it waits.
   * @throws after `close`
   */
  async start({ environment, ...start }: ProgramStart): Promise<ProgramProcess> {
    await this.#waitUntilAllowedToStart();
    this.end();
    const program = new ProgramProcess(
      { ...start, environment: this.#withMark(environment) },
      this.#options.label,
    );
    this.#program = program;
    // The leader is the shell that heads the program's process group. It has no id if the start
    // failed.
    const { pid } = program.leader;
    if (pid === undefined) return program;
    this.#firstStart ??= Number(procStat(pid)?.startedAt ?? 0);
    this.#options.onStart(pid);
    return program;
  }

  /**
   * Runs a shell command beside the program.
   * @throws after `close`
   */
  async startCommand(
    script: string,
    { environment, guard }: Pick<ProgramStart, 'environment' | 'guard'>,
  ): Promise<ChildProcessByStdio<null, Readable, Readable>> {
    await this.#waitUntilAllowedToStart();
    const child = spawn(...shellUnderGuard(guard, '--load', ['-c', script]), {
      env: this.#withMark(environment),
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const { pid } = child;
    if (pid !== undefined) {
      this.#commands.add(pid);
      child.once('close', () => this.#commands.delete(pid));
    }
    return child;
  }

  /**
   * Sends SIGSTOP to all members.
   * @returns the stopped processes outside the program's group
   */
  stop(): readonly number[] {
    this.#container?.order('pause');
    return this.#stopProcesses();
  }

  #stopProcesses(): readonly number[] {
    const groups = [...this.#commands].map((pid) => -pid);
    signalAll(groups, 'SIGSTOP');
    const members = this.#program
      ? stopFamily({ mark: this.#options.mark, group: this.#program.leader.pid }, this.#firstStart)
      : [];
    this.#stopped = [...groups, ...members];
    return members.filter((pid) => pid > 0);
  }

  resume(): void {
    this.#container?.order('resume');
    signalAll(this.#stopped, 'SIGCONT');
    this.#stopped = [];
  }

  /**
   * Kills all members. They are stopped first, so that none loses its parent or reacts to the death
   * of another.
   */
  end(): void {
    this.#container?.order('kill');
    this.#stopProcesses();
    signalAll(this.#stopped, 'SIGKILL');
    this.#stopped = [];
    this.#program = undefined;
  }

  /** Ends all members, and starts no more. Resolves when the program has ended. */
  async close(): Promise<void> {
    const program = this.#program ?? this.#container;
    this.#isClosed = true;
    this.end();
    await program?.ended;
  }

  async #waitUntilAllowedToStart(): Promise<void> {
    await this.#options.whenUnpaused();
    if (this.#isClosed) throw new Error('its contender has ended');
  }

  #withMark(environment: ProgramStart['environment']): ProgramStart['environment'] {
    return { ...environment, [FAMILY_VARIABLE]: this.#options.mark };
  }
}
