/**
 * The conductor's end of the supervisors, whose other end is contender/supervisor.ts. The runs of a
 * command share them. A process for each run would spend most of its processor time on loading and
 * compiling the same code, and on waking up for the same timers.
 */

import type { ChildProcess } from 'node:child_process';
import { devNull } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import type { Millis } from '../model/time.ts';
import type { InstanceContainer } from '../servers/runtime/application.ts';
import { markFor } from '../servers/runtime/owner.ts';
import { endFamily, newMark, statesOf } from '../servers/runtime/process-family.ts';
import { carryOut, statesOfContainer } from './containers/container-orders.ts';
import type {
  Assignment,
  FromSupervised,
  FromSupervisor,
  RunMessage,
  Signal,
  ToSupervisor,
} from './contender/protocol.ts';
import type { Supervision } from './contender-control.ts';
import type { ContenderHost, HostListener, HostOptions } from './contender-host.ts';
import { type NodeStart, startNode } from './node-processes.ts';

/** If the supervisor has not confirmed a kill by then, we take it to hang, and kill it. */
const ANSWER_LIMIT: Millis = 10_000;
/** The contenders of one supervisor share its event loop, so more would delay each other. */
const MOST_AT_ONCE = 32;
/** A killed contender may leave a connection behind, which must not pile up in a hunt of hours. */
const MOST_IN_ALL = 1_000;

type SupervisorStart = Pick<NodeStart, 'project' | 'environment'>;

export class Supervisors implements AsyncDisposable {
  readonly #supervisors = new Set<Supervisor>();

  open(start: HostOptions & SupervisorStart, listener: HostListener): ContenderHost {
    const fits = ({ hasRoom, environment }: Supervisor): boolean =>
      hasRoom && isDeepStrictEqual(environment, start.environment);
    const supervisor = this.#supervisors.values().find(fits) ?? this.#start(start);
    return supervisor.open(start, listener);
  }

  #start(start: SupervisorStart): Supervisor {
    const supervisor = new Supervisor(start);
    this.#supervisors.add(supervisor);
    void supervisor.ended.then(() => this.#supervisors.delete(supervisor));
    return supervisor;
  }

  /** All contenders must have ended. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#supervisors].map((supervisor) => supervisor.end()));
  }
}

class Supervisor {
  readonly #child: ChildProcess;
  /** The living contenders, by the number that identifies them in messages. */
  readonly #contenders = new Map<number, Supervised>();
  readonly environment: SupervisorStart['environment'];
  readonly ended: Promise<void>;
  #lastNumber = 0;
  #isAlive = true;

  constructor({ project, environment }: SupervisorStart) {
    // Each contender gets a log and a clock of its own in `open`.
    const child = startNode('supervisor', {
      project,
      environment,
      log: devNull,
      controls: undefined,
    });
    this.#child = child;
    this.environment = environment;
    child.on('message', ({ contender, said }: FromSupervisor) => this.#receive(contender, said));
    this.ended = new Promise((resolve) => {
      /** Ends our use of the process, and returns the contenders that it still had. */
      const release = (): Supervised[] => {
        this.#isAlive = false;
        resolve();
        return [...this.#contenders.values()];
      };
      child.once('close', (code, signal) => {
        const orphans = release();
        // End all programs before any death is recorded, since recording throws on a full disk.
        for (const orphan of orphans) orphan.endPrograms();
        for (const orphan of orphans) {
          process.nextTick(() => orphan.receive({ type: 'gone', code, signal }));
        }
      });
      child.once('error', (cause) => {
        for (const { listener } of release()) listener.onError(cause);
      });
    });
  }

  get hasRoom(): boolean {
    const isUsable = this.#isAlive && !this.#child.killed;
    return isUsable && this.#contenders.size < MOST_AT_ONCE && this.#lastNumber < MOST_IN_ALL;
  }

  open({ project, log, controls, container }: HostOptions, listener: HostListener): ContenderHost {
    this.#lastNumber += 1;
    const contender = this.#lastNumber;
    const mark = newMark();
    const send: SupervisedOptions['send'] = (said) => this.#send({ type: 'to', contender, said });
    const supervised = new Supervised({
      pid: this.#child.pid,
      mark,
      send,
      listener,
      container,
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
    if (this.#contenders.size === 0 && !this.hasRoom) void this.end();
  }

  end(): Promise<void> {
    this.#child.kill('SIGKILL');
    return this.ended;
  }
}

interface SupervisedOptions extends Pick<HostOptions, 'container'> {
  readonly pid: number | undefined;
  readonly mark: string;
  readonly send: (message: Extract<ToSupervisor, { readonly type: 'to' }>['said']) => void;
  readonly listener: HostListener;
  /** Called if a kill is not confirmed. */
  readonly onSilence: () => void;
}

/** One contender in the supervisor. */
class Supervised implements ContenderHost {
  readonly #options: SupervisedOptions;
  /** The process group of its program. Undefined until that has started. */
  group: number | undefined;
  isStopped = false;
  /**
   * The stopped processes outside the program's group. Undefined unless the supervisor has
   * confirmed a SIGSTOP that still lasts.
   */
  #stoppedStrays: readonly number[] | undefined;
  #killTimer: NodeJS.Timeout | undefined;
  /** Its program is a command that ends after each job, and is then started again. */
  #runsOnce = false;
  /** Undefined until it has ordered its container to start, and if its program is a process. */
  container: InstanceContainer | undefined;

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
    if (this.container) return statesOfContainer(this.container);
    return statesOf(this.group, this.#stoppedStrays ?? []);
  }

  get supervision(): Supervision {
    return {
      isSuspended: this.#stoppedStrays !== undefined,
      mayAwaitStart: (this.group === undefined && !this.container) || this.#runsOnce,
    };
  }

  send(message: Assignment | RunMessage): void {
    if (message.type === 'assignment') {
      this.#runsOnce = message.customLock?.traits?.service?.application?.runsOnce === true;
    }
    this.#options.send(message);
  }

  signal(signal: Signal): void {
    this.isStopped = signal === 'SIGSTOP';
    if (signal === 'SIGKILL') this.#killTimer ??= setTimeout(this.#options.onSilence, ANSWER_LIMIT);
    this.#options.send({ type: 'signal', signal });
  }

  receive(message: FromSupervised): void {
    switch (message.type) {
      case 'group':
        this.group = message.group;
        break;
      case 'container':
        this.container = this.#options.container?.() as InstanceContainer;
        carryOut(message.order, this.container, (end) =>
          this.#options.send({ type: 'container-ended', end }),
        );
        break;
      case 'stopped':
        this.#stoppedStrays = message.strays;
        break;
      case 'continued':
        this.#stoppedStrays = undefined;
        break;
      case 'gone':
        clearTimeout(this.#killTimer);
        this.listener.onExit();
        this.listener.onClose(message.code, message.signal);
        break;
      default:
        this.listener.onMessage(message);
    }
  }

  endPrograms(): void {
    this.container?.kill().catch(() => {}); // the end of the run removes it in any case
    endFamily({ mark: this.#options.mark, group: this.group });
  }
}
