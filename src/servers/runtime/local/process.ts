/**
 * A server as a process of this machine, together with its child processes. It ends with this
 * process, unless the cluster is to stay.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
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
  readonly name: string;
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Holds the process' working folder and its log. */
  readonly folder: string;
  /** Files that replace those of this machine. */
  readonly mounts: readonly FileMount[];
  /** It gets no mounts, and no user namespace: in one it could neither drop nor gain privileges. */
  readonly userCommand?: ServicePlan['userCommand'];
  readonly kept: boolean;
  /** The signal for a clean shutdown; default SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
}

/** Programs whose path in an image differs from their name on the PATH. */
const PROGRAMS: Readonly<Record<string, string>> = { '/toxiproxy': 'toxiproxy-server' };

/**
 * Mounts as many pairs of paths as `$0` has words, then runs the command. Each mount runs in a
 * subshell: dash starts programs with vfork, and if the program is stopped at that moment, no
 * signal reaches the shell.
 */
const WITH_MOUNTS = 'for _ in $0; do (mount --bind "$1" "$2") || exit; shift 2; done; exec "$@"';

/** If our process died before `--pdeathsig` took effect, nothing would end the server. */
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
    // Root's server may drop its privileges, and must still reach its data.
    if (options.userCommand === 'server' && process.getuid?.() === 0) {
      for (const folder of [options.folder, this.#workingFolder]) chmodSync(folder, 0o711);
    }
  }

  get pid(): number | undefined {
    return this.#daemon ?? this.#child?.pid;
  }

  /**
   * The first process that a user's server has left in the background, once its command has ended
   * well.
   */
  get #daemon(): number | undefined {
    return this.#options.userCommand === 'server' && this.#child?.exitCode === 0
      ? serversIn(this.#workingFolder)[0]
      : undefined;
  }

  get #workingFolder(): string {
    return join(this.#options.folder, this.name);
  }

  get #logFile(): string {
    return join(this.#options.folder, `${this.name}.log`);
  }

  /** @throws InfrastructureError if it runs already: we could end only one of the two */
  start(): void {
    if (['running', 'stopped'].includes(this.state())) {
      throw new InfrastructureError(`${this.name} runs already`);
    }
    const { argv, environment, userCommand, kept } = this.#options;
    const mounts = userCommand ? [] : this.#options.mounts;
    const cwd = this.#workingFolder;
    const [program = '', ...rest] = argv;
    const pairs = mounts.flatMap(({ from, at }) => [from, at]);
    const shell = [
      '/bin/sh',
      '-c',
      kept ? WITH_MOUNTS : UNLESS_ORPHAN + WITH_MOUNTS,
      mounts.map(() => '+').join(' '),
      ...pairs,
    ];
    const endWithParent = kept ? [] : [findProgram('setpriv'), '--pdeathsig', 'KILL'];
    const namespaces = userCommand ? [] : [findProgram('unshare'), '-rm'];
    const [first = '', ...words] = [
      ...namespaces,
      ...endWithParent,
      ...shell,
      findProgram(PROGRAMS[program] ?? program),
      ...rest,
    ];
    const log = openSync(this.#logFile, 'a', 0o600);
    const isLog = (descriptor: number): boolean => [1, 2, LOG_DESCRIPTOR].includes(descriptor);
    try {
      // A process group of its own, so that Ctrl-C reaches only us.
      this.#child = spawn(first, words, {
        cwd,
        env: { PATH: programFolders().join(delimiter), ...environment },
        detached: true,
        stdio: Array.from({ length: LOG_DESCRIPTOR + 1 }, (_, descriptor) =>
          isLog(descriptor) ? log : 'ignore',
        ),
      });
      this.#child.once('error', () => {}); // shows as `exited`, and in the log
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
    if (await this.end(signal === 'SIGTERM' ? this.#options.stopSignal : signal)) {
      await endServersIn(this.#workingFolder);
    }
  }

  /**
   * Ends the first process alone. Resolves when the kernel has reported the end, with whether it
   * ran.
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
    kill(-child.pid);
    return true;
  }

  /** Signals the first process first: once stopped, it starts no more children. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    if (this.state() === 'exited') return;
    this.#child?.kill(signal);
    const first = this.#child?.pid;
    if (first !== undefined) kill(-first, signal);
    for (const pid of serversIn(this.#workingFolder)) {
      if (pid !== first) kill(pid, signal);
    }
  }

  /** Resolves a path in its working folder. */
  path(path: string): string {
    return join(this.#workingFolder, path);
  }

  state(): ProcessState {
    const child = this.#child;
    if (!child) return 'absent';
    const pid = child.exitCode === null && child.signalCode === null ? child.pid : this.#daemon;
    const state = (pid !== undefined && procStat(pid)?.state) || 'Z';
    return state === 'T' ? 'stopped' : state === 'Z' ? 'exited' : 'running';
  }

  log(): string {
    try {
      return readFileSync(this.#logFile, 'utf8');
    } catch (cause) {
      throw new InfrastructureError(`cannot read the log of ${this.name}`, { cause });
    }
  }
}
