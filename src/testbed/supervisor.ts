/**
 * The conductor's end of a run's supervisor: the one Node.js process that runs all its contenders,
 * if the lock is a program.
 */
import type { ChildProcess } from 'node:child_process';
import { within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import { markFor } from '../servers/runtime/owner.ts';
import { endFamily, newMark, statesOf } from '../servers/runtime/process-family.ts';
import type {
  Assignment,
  FromSupervised,
  FromSupervisor,
  RunMessage,
  Signal,
  ToSupervisor,
} from './contender/protocol.ts';
import type { ContenderHost, HostListener, HostOptions } from './contender-host.ts';
import type { NodeProcesses, NodeStart } from './node-processes.ts';

/** A supervisor that has not ended a contender by then hangs, and is killed itself. */
const ANSWER_LIMIT: Millis = 10_000;

export class Supervisor implements AsyncDisposable {
  readonly #child: ChildProcess;
  /** The living ones, by their number in the messages. */
  readonly #contenders = new Map<number, Supervised>();
  /** Resolves when the process has ended, or waits for another run. */
  readonly #left: Promise<void>;
  #opened = 0;
  #isAlive = true;

  constructor(start: Omit<NodeStart, 'controls'>, processes: NodeProcesses) {
    const child = processes.take({ ...start, controls: undefined });
    this.#child = child;
    this.#left = new Promise((resolve) => {
      const leave = (): Supervised[] => {
        this.#isAlive = false;
        resolve();
        return [...this.#contenders.values()];
      };
      child.on('message', (message: FromSupervisor) => {
        if (message.type === 'from') this.#receive(message.contender, message.said);
        if (message.type !== 'idle' || child.killed) return;
        processes.giveBack(child);
        leave();
      });
      child.once('close', (code, signal) => {
        const orphans = leave();
        // First all programs: a death that cannot be recorded, on a full disk, throws.
        for (const orphan of orphans) orphan.endPrograms();
        for (const orphan of orphans) {
          process.nextTick(() => orphan.receive({ type: 'gone', code, signal }));
        }
      });
      child.once('error', (cause) => {
        for (const { listener } of leave()) listener.onError(cause);
      });
    });
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  open({ project, log, controls }: HostOptions, listener: HostListener): ContenderHost {
    this.#opened += 1;
    const contender = this.#opened;
    const mark = newMark();
    const send: SupervisedOptions['send'] = (said) => this.#send({ type: 'to', contender, said });
    const supervised = new Supervised({
      pid: this.#child.pid,
      mark,
      send,
      listener,
      onSilence: () => this.#child.kill('SIGKILL'),
    });
    this.#contenders.set(contender, supervised);
    this.#send({ type: 'open', contender, log, mark, label: markFor(project), controls });
    return supervised;
  }

  #send(message: ToSupervisor): void {
    if (this.#isAlive && this.#child.connected) this.#child.send(message, () => {});
  }

  #receive(contender: number, message: FromSupervised): void {
    const supervised = this.#contenders.get(contender);
    if (message.type === 'gone') this.#contenders.delete(contender);
    supervised?.receive(message);
  }

  /** Its contenders must have ended. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#send({ type: 'rest' });
    await within(ANSWER_LIMIT, 'the supervisor', this.#left).catch(() =>
      this.#child.kill('SIGKILL'),
    );
    await this.#left;
  }
}

interface SupervisedOptions {
  readonly pid: number | undefined;
  /** The mark of its programs. */
  readonly mark: string;
  readonly send: (message: Extract<ToSupervisor, { readonly type: 'to' }>['said']) => void;
  readonly listener: HostListener;
  /** Called if a kill is not confirmed. */
  readonly onSilence: () => void;
}

class Supervised implements ContenderHost {
  readonly #options: SupervisedOptions;
  group: number | undefined;
  isStopped = false;
  /**
   * The stopped processes outside the program's group, once the supervisor has confirmed a stop.
   */
  #stoppedStrays: readonly number[] | undefined;
  #killLimit: NodeJS.Timeout | undefined;

  constructor(options: SupervisedOptions) {
    this.#options = options;
  }

  get pid(): number | undefined {
    return this.#options.pid;
  }

  get listener(): HostListener {
    return this.#options.listener;
  }

  states(): readonly string[] {
    return [this.#stoppedStrays ? 'T' : 'S', ...statesOf(this.group, this.#stoppedStrays ?? [])];
  }

  send(message: Assignment | RunMessage): void {
    this.#options.send(message);
  }

  signal(signal: Signal): void {
    this.isStopped = signal === 'SIGSTOP';
    if (signal === 'SIGKILL') this.#killLimit ??= setTimeout(this.#options.onSilence, ANSWER_LIMIT);
    this.#options.send({ type: 'signal', signal });
  }

  receive(message: FromSupervised): void {
    switch (message.type) {
      case 'group':
        this.group = message.group;
        break;
      case 'stopped':
        this.#stoppedStrays = message.strays;
        break;
      case 'continued':
        this.#stoppedStrays = undefined;
        break;
      case 'gone':
        clearTimeout(this.#killLimit);
        this.listener.onExit();
        this.listener.onClose(message.code, message.signal);
        break;
      default:
        this.listener.onMessage(message);
    }
  }

  endPrograms(): void {
    endFamily({ mark: this.#options.mark, group: this.group });
  }
}
