/** The process of one contender: its messages, and its end. */
import { type ChildProcess, fork } from 'node:child_process';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { pathToFileURL } from 'node:url';
import type { FromContender, ToContender } from '../../locks/contender/protocol.ts';
import { CrashError, InfrastructureError } from '../../model/errors.ts';
import { markFor } from '../../servers/runtime/owner.ts';
import { programOf } from '../../servers/runtime/package-root.ts';
import { controlsFileVariable } from '../../servers/runtime/preload.ts';
import { endFamily, FAMILY_VARIABLE, type Family, newMark, signalAll, stopFamily } from '../../servers/runtime/process-family.ts';
import type { TestbedPool } from './testbed-pool.ts';

export interface ContenderProcessOptions {
  readonly name: string;
  readonly incarnation: number;
  /** The run's name. */
  readonly project: string;
  /** Log file for its output. */
  readonly log: string;
  /** Environment variables beside `PATH`. */
  readonly environment: NodeJS.ProcessEnv;
  /** The file by which its wall clock is stepped, if a fault does that. */
  readonly controls: string | undefined;
  /** Where its process may come from, and stay afterwards. */
  readonly pool?: TestbedPool | undefined;
  /** Called after each line that it has written into the history. */
  readonly onWrite: () => void;
  /** Called when the program of its custom lock has ended. Returns whether that is allowed; unless the run is ending, a new incarnation then starts. */
  readonly onProgramEnd: (wasAcquiring: boolean) => boolean;
  /** Called when it has ended without a `done` message. */
  readonly onDeath: (code: number | null, signal: NodeJS.Signals | null) => void;
}

type ContenderReply = Extract<FromContender, { readonly id: number }>;

/** Shared by all contenders, since a late reply may reach the next contender of the same process. */
let lastRequestId = 0;
/** A process keeps the mark of its family while it waits in the pool. */
const marks = new WeakMap<ChildProcess, string>();

export class ContenderProcess {
  readonly name: string;
  readonly incarnation: number;
  /** Resolves when it has connected. Rejects with an InfrastructureError if it ends before. */
  readonly ready: Promise<void>;
  /** Settles when the process has ended and its last message was read, or when it is ready for another run. */
  readonly ended: Promise<void>;
  readonly #options: ContenderProcessOptions;
  readonly #child: ChildProcess;
  readonly #replies = new Map<number, (reply: ContenderReply) => void>();
  #becomeReady = (): void => {};
  #notReady = (_: Error): void => {};
  #becomeIdle = (): void => {};
  #alive = true;
  /** It has got a custom lock, which may start processes outside its group. */
  #hasFamily = false;
  /** The stray processes that a fault has stopped. */
  #stoppedStrays: readonly number[] = [];
  /** We killed it: that is not a failure. */
  #killed = false;
  /** The number of its lines, from its `done` or `failed` message. */
  #count: number | undefined;
  #failure: string | undefined;
  #programEnd: Extract<FromContender, { readonly type: 'ended' }> | undefined;

  /** Starts the process. It connects when it gets its assignment. */
  constructor(options: ContenderProcessOptions) {
    this.#options = options;
    this.name = options.name;
    this.incarnation = options.incarnation;
    this.ready = new Promise((resolve, reject) => {
      this.#becomeReady = resolve;
      this.#notReady = reject;
    });
    this.ready.catch(() => {});
    this.#child = takeFromPool(options) ?? start(options);
    this.#child.on('message', (message: FromContender) => this.#receive(message));
    this.#child.once('exit', () => {
      this.#alive = false;
      if (this.#hasFamily && !this.#killed) endFamily({ mark: this.#family.mark });
    });
    this.ended = new Promise((resolve) => {
      this.#becomeIdle = resolve;
      // Its `exit` may come before its last message: `close` comes when the channel has been read to its end as well.
      this.#child.once('close', (code, signal) => {
        resolve(); // first: a death that cannot be recorded, on a full disk, throws
        this.#incarnationEnded(code, signal);
      });
      this.#child.once('error', (cause) => {
        this.#alive = false;
        this.#notReady(new InfrastructureError(`contender ${this.name} could not be started: ${cause.message}`, { cause }));
        resolve();
      });
    });
  }

  get alive(): boolean {
    return this.#alive;
  }

  /** The number of lines that it reports to have written. */
  get count(): number | undefined {
    return this.#count;
  }

  /** The error that it reported, if any. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** The last output of a program that has ended by itself. */
  get lastLines(): readonly string[] {
    return this.#programEnd?.lastLines ?? [];
  }

  /** The id of its process and of its process group. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  #receive(message: FromContender): void {
    switch (message.type) {
      case 'ready':
        this.#becomeReady();
        break;
      case 'wrote':
        this.#options.onWrite();
        break;
      case 'gate-set':
      case 'wall':
      case 'traits':
      case 'cancelled':
      case 'program':
      case 'looked':
        this.#replies.get(message.id)?.(message);
        this.#replies.delete(message.id);
        break;
      case 'done':
        this.#count = message.count;
        break;
      case 'idle':
        // A process that was killed after it sent this ends as any other.
        if (!this.#killed) this.#giveBack();
        break;
      case 'ended':
        this.#programEnd = message;
        this.#notReady(new CrashError(`${this.name}: ${message.message}`, message.lastLines));
        break;
      case 'described':
      case 'loaded':
        break;
      case 'failed':
        this.#count = message.count;
        this.#failure = message.message;
        this.#notReady(new InfrastructureError(`contender ${this.name}: ${message.message}`));
        break;
    }
  }

  /** The process is no longer this contender's. */
  #giveBack(): void {
    this.signal('SIGCONT'); // a fault may have stopped it after its last message
    this.#alive = false;
    for (const event of ['message', 'exit', 'close', 'error']) this.#child.removeAllListeners(event);
    this.#options.pool?.keep(this.#child);
    this.#becomeIdle();
    if (this.#programEnd) this.#incarnationEnded(null, null);
  }

  /** Its last message says how the incarnation ended. Its process may live on in the pool. */
  #incarnationEnded(code: number | null, signal: NodeJS.Signals | null): void {
    this.#notReady(
      new InfrastructureError(`contender ${this.name} ended before it was ready (${signal ?? `code ${code}`})`, {
        hint: `See ${this.name}.log in the run's logs.`,
      }),
    );
    const isDone = this.#count !== undefined && this.#failure === undefined;
    if (isDone) return;
    // A contender that we have killed has not failed, and stays dead even if its program had just ended.
    const programEnd = this.#killed ? undefined : this.#programEnd;
    if (!this.#killed && !programEnd) this.#failure ??= deathInWords(code, signal);
    this.#options.onDeath(code, signal);
    if (programEnd && !this.#options.onProgramEnd(programEnd.wasAcquiring)) this.#failure = programEnd.message;
  }

  /** A message to a dead process is dropped: its death is recorded. The process may also have another run by now. */
  tell(message: ToContender): void {
    if (message.type === 'assignment') this.#hasFamily = message.customLock !== undefined;
    if (this.#alive && this.#child.connected) this.#child.send(message, () => {});
  }

  /** Resolves to the reply, or to undefined if the process dies. */
  ask(message: (id: number) => ToContender): Promise<ContenderReply | undefined> {
    lastRequestId += 1;
    const id = lastRequestId;
    const reply = new Promise<ContenderReply>((resolve) => this.#replies.set(id, resolve));
    this.tell(message(id));
    return Promise.race([reply, this.ended.then(() => undefined)]);
  }

  get #family(): Family {
    return { mark: marks.get(this.#child), group: this.pid };
  }

  get stoppedStrays(): readonly number[] {
    return this.#stoppedStrays;
  }

  /** Signals the whole process group, and all that its program has started. */
  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    if (!this.#alive || this.pid === undefined) return;
    const strays = this.#hasFamily && signal !== 'SIGCONT' ? stopFamily(this.#family).filter((pid) => pid > 0) : this.#stoppedStrays;
    signalAll([-this.pid, ...strays], signal);
    this.#stoppedStrays = signal === 'SIGSTOP' ? strays : [];
  }

  /** Resolves when it has ended. Works on a stopped process too. */
  kill(): Promise<void> {
    this.#killed = true;
    this.signal('SIGKILL');
    return this.ended;
  }
}

const takeFromPool = ({ pool, controls, log }: ContenderProcessOptions): ChildProcess | undefined => {
  const child = controls === undefined ? pool?.take() : undefined;
  if (!child) return undefined;
  appendFileSync(log, ''); // it may be read before the process has opened it
  child.send({ type: 'log', file: log } satisfies ToContender, () => {});
  return child;
};

/** Starts up to `count` processes for later runs, one at a time, until it is disposed of. A preflight leaves a processor free for that. */
export const startSpareContenders = (pool: TestbedPool, project: string, count: number): Disposable => {
  let left = count;
  const startNext = (): void => {
    if (left === 0) return;
    left -= 1;
    const child = start({ project, log: devNull, environment: {}, controls: undefined });
    child.once('error', () => {}); // the run that needs it starts its own, and reports the error
    if (child.pid === undefined) return;
    child.once('message', startNext);
    child.send({ type: 'load' } satisfies ToContender, () => {});
    pool.keep(child);
  };
  startNext();
  return {
    [Symbol.dispose]: () => {
      left = 0;
    },
  };
};

type StartOptions = Pick<ContenderProcessOptions, 'project' | 'log' | 'environment' | 'controls'>;

const start = ({ project, log, environment, controls }: StartOptions): ChildProcess => {
  const { file, options } = programOf('src/locks/contender/main');
  const clockSteps = ['--import', pathToFileURL(programOf('src/locks/contender/clock-steps').file).href];
  const { PATH, NODE_PATH } = process.env;
  const output = openSync(log, 'a');
  const mark = newMark();
  try {
    // A group of its own: a terminal's Ctrl-C is for the conductor, and a stop or kill is for the whole group.
    const child = fork(file, [markFor(project)], {
      execArgv: controls === undefined ? [...options] : [...options, ...clockSteps],
      detached: true,
      stdio: ['ignore', output, output, 'ipc'],
      // Node reads NODE_PATH only at its start, and the user's module may need it.
      env: { PATH, NODE_PATH, [FAMILY_VARIABLE]: mark, ...environment, ...(controls !== undefined && controlsFileVariable(controls)) },
    });
    marks.set(child, mark);
    return child;
  } finally {
    closeSync(output);
  }
};

const deathInWords = (code: number | null, signal: NodeJS.Signals | null): string => {
  if (signal === null) return `it ended with code ${code} in the middle of its work`;
  return `it was ended by ${signal}, and no fault did it${signal === 'SIGKILL' ? ': did the machine run out of memory?' : ''}`;
};
