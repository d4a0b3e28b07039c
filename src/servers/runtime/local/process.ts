/**
 * Runs one server as a process of this machine, for local mode, and signals it together with its
 * child processes. Our own servers get a mount namespace with their own hosts file. A command that
 * the user has given runs as it would in their shell, and may put its server into the background.
 *
 * The server is killed when this process ends, unless the run is kept.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  symlinkSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { until } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { ServicePlan } from '../plan.ts';
import { procStat } from '../proc-stat.ts';
import { kill } from '../process-table.ts';
import { findProgram, programFolders } from '../programs.ts';
import type { ProcessState } from '../runtime.ts';
import { endServersIn, LOG_DESCRIPTOR, serversIn } from './leftovers.ts';
import type { FileMount } from './name-files.ts';

export interface LocalProcessOptions {
  /** The paths of programs, by the names under which they replace those of the PATH. */
  readonly programs?: Readonly<Record<string, string>>;
  readonly name: string;
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Holds the process' working folder and its log. */
  readonly folder: string;
  /** Files that are mounted over those of this machine, such as /etc/hosts. */
  readonly mounts: readonly FileMount[];
  /**
   * Set for a command of the user: a `server` may go on in the background, and a `task` ends with
   * its shell. Such a command gets no mounts, because these need a user namespace, in which it
   * could neither drop nor gain privileges.
   */
  readonly userCommand?: ServicePlan['userCommand'];
  readonly kept: boolean;
  /** The signal for a clean shutdown; default SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
}

const PROGRAM_NAMES_BY_IMAGE_PATH: Readonly<Record<string, string>> = {
  '/toxiproxy': 'toxiproxy-server',
};

/**
 * A shell script that bind-mounts pairs of its arguments, and then runs the rest as a command. `$0`
 * only counts the pairs: it is `+ +` for two. Each mount runs in a subshell: dash starts programs
 * with vfork, and if the program is stopped at that moment, no signal reaches the shell.
 */
const WITH_MOUNTS = 'for _ in $0; do (mount --bind "$1" "$2") || exit; shift 2; done; exec "$@"';

/**
 * Exits if our process has died before `--pdeathsig` took effect, since nothing would end the
 * server then.
 */
const UNLESS_ORPHAN = `[ "$PPID" = ${process.pid} ] || exit; `;

const SHUTDOWN_LIMIT: Millis = 30_000;

export class LocalProcess {
  readonly name: string;
  readonly #options: LocalProcessOptions;
  #child: ChildProcess | undefined;

  constructor(options: LocalProcessOptions) {
    this.name = options.name;
    this.#options = options;
    mkdirSync(this.#workingFolder, { recursive: true });
    // A server may be started by a shell script, which finds its program through the PATH.
    for (const [name, path] of Object.entries(options.programs ?? {})) {
      const link = join(this.#programsFolder, name);
      mkdirSync(this.#programsFolder, { recursive: true });
      if (!existsSync(link)) symlinkSync(path, link);
    }
    // A server that root starts may drop its privileges, and must still reach its data.
    if (options.userCommand === 'server' && process.getuid?.() === 0) {
      for (const folder of [options.folder, this.#workingFolder]) chmodSync(folder, 0o711);
    }
  }

  get pid(): number | undefined {
    return this.#daemon ?? this.#child?.pid;
  }

  /**
   * The first process that a user's server command has left in the background, once the command has
   * exited with 0. Otherwise undefined.
   */
  get #daemon(): number | undefined {
    return this.#options.userCommand === 'server' && this.#child?.exitCode === 0
      ? serversIn(this.#workingFolder)[0]
      : undefined;
  }

  get #workingFolder(): string {
    return join(this.#options.folder, this.name);
  }

  get #programsFolder(): string {
    return join(this.#options.folder, '.programs');
  }

  get #logFile(): string {
    return join(this.#options.folder, `${this.name}.log`);
  }

  /**
   * Starts the server, as `unshare -rm setpriv --pdeathsig KILL sh -c …`. Each of these replaces
   * itself with the next, so the child's process id is the server's.
   * @throws InfrastructureError if it runs already, since we could end only one of the two
   */
  start(): void {
    if (['running', 'stopped'].includes(this.state())) {
      throw new InfrastructureError(`${this.name} runs already`);
    }
    const { argv, environment, userCommand, kept, programs } = this.#options;
    const folders = [...(programs ? [this.#programsFolder] : []), ...programFolders()];
    const mounts = userCommand ? [] : this.#options.mounts;
    const cwd = this.#workingFolder;
    const [program = '', ...rest] = argv;
    const pairs = mounts.flatMap(({ from, at }) => [from, at]);
    const oneWordPerMount = mounts.map(() => '+').join(' ');
    const shell = [
      '/bin/sh',
      '-c',
      kept ? WITH_MOUNTS : UNLESS_ORPHAN + WITH_MOUNTS,
      oneWordPerMount,
      ...pairs,
    ];
    const endWithParent = kept ? [] : [findProgram('setpriv'), '--pdeathsig', 'KILL'];
    const namespaces = userCommand ? [] : [findProgram('unshare'), '-rm'];
    const [first = '', ...words] = [
      ...namespaces,
      ...endWithParent,
      ...shell,
      programs?.[program] ?? findProgram(PROGRAM_NAMES_BY_IMAGE_PATH[program] ?? program),
      ...rest,
    ];
    const log = openSync(this.#logFile, 'a', 0o600);
    const isLog = (descriptor: number): boolean => [1, 2, LOG_DESCRIPTOR].includes(descriptor);
    try {
      // The server gets its own process group, so that Ctrl-C reaches only us.
      this.#child = spawn(first, words, {
        cwd,
        env: { PATH: folders.join(delimiter), ...environment },
        detached: true,
        stdio: Array.from({ length: LOG_DESCRIPTOR + 1 }, (_, descriptor) =>
          isLog(descriptor) ? log : 'ignore',
        ),
      });
      this.#child.once('error', () => {}); // `state` reports a failed start as `exited`
      if (kept) this.#child.unref();
    } finally {
      closeSync(log);
    }
  }

  /**
   * Ends the server with its child processes, even if they are stopped. Resolves when the kernel
   * has reported the end.
   */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    // Stop all before killing the first: a process that lives a moment longer could release the
    // locks of another.
    if (signal === 'SIGKILL') this.signal('SIGSTOP');
    const wasRunning = await this.end(signal === 'SIGTERM' ? this.#options.stopSignal : signal);
    // Kill what is left of the server, such as children that have left its process group.
    if (wasRunning) await endServersIn(this.#workingFolder);
  }

  /**
   * Sends the signal to the server's main process. If that is our child and no daemon, the rest of
   * its process group is killed afterwards. Unlike the method `kill`, it leaves other processes
   * alone.
   * @returns true once the server has ended, or false if it was not running
   */
  async end(signal: NodeJS.Signals = 'SIGTERM'): Promise<boolean> {
    const child = this.#child;
    const daemon = this.#daemon;
    if (daemon !== undefined) {
      kill(daemon, signal);
      return until(
        SHUTDOWN_LIMIT,
        `${this.name} ending`,
        async () => this.#daemon !== daemon || undefined,
      );
    }
    if (!child || child.exitCode !== null || child.signalCode !== null || child.pid === undefined) {
      return false;
    }
    child.ref(); // `start` may have called unref
    const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    if (!child.kill(signal)) return false;
    await gone;
    kill(-child.pid); // a negative id stands for the process group
    return true;
  }

  /**
   * Stops or continues all processes of the server. The main process is signalled first, so that it
   * starts no more children.
   */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    if (this.state() === 'exited') return;
    this.#child?.kill(signal);
    const groupLeader = this.#child?.pid;
    if (groupLeader !== undefined) kill(-groupLeader, signal);
    for (const pid of serversIn(this.#workingFolder)) {
      if (pid !== groupLeader) kill(pid, signal);
    }
  }

  path(path: string): string {
    return join(this.#workingFolder, path);
  }

  state(): ProcessState {
    const child = this.#child;
    if (!child) return 'absent';
    const isChildAlive = child.exitCode === null && child.signalCode === null;
    const pid = isChildAlive ? child.pid : this.#daemon;
    // In /proc, `T` is a stopped process, and `Z` one that has ended.
    const state = (pid !== undefined && procStat(pid)?.state) || 'Z';
    if (state === 'T') return 'stopped';
    return state === 'Z' ? 'exited' : 'running';
  }

  log(): string {
    try {
      return readFileSync(this.#logFile, 'utf8');
    } catch (cause) {
      throw new InfrastructureError(`cannot read the log of ${this.name}`, { cause });
    }
  }
}
