/** One incarnation of a contender, as the conductor sees it: its messages, and its end. */

import { CrashError, InfrastructureError } from '../model/errors.ts';
import type { Assignment, FromContender, RunMessage } from './contender/protocol.ts';
import type { ContenderHost, HostListener } from './contender-host.ts';

export interface ContenderOptions {
  readonly name: string;
  readonly incarnation: number;
  readonly openHost: (listener: HostListener) => ContenderHost;
  /** Called after each line that it has written into the history. */
  readonly onWrite: () => void;
  /**
   * Called when the program of its custom lock has ended. Returns whether that is allowed; unless
   * the run is ending, a new incarnation then starts.
   */
  readonly onProgramEnd: (wasAcquiring: boolean) => boolean;
  /** Called when it has ended without a `done` message. */
  readonly onDeath: (code: number | null, signal: NodeJS.Signals | null) => void;
}

type ContenderReply = Extract<FromContender, { readonly id: number }>;

/**
 * Shared by all contenders, since a late reply may reach the next contender of the same process.
 */
let lastRequestId = 0;

export class Contender {
  readonly name: string;
  readonly incarnation: number;
  /** Resolves when it has connected. Rejects with an InfrastructureError if it ends before. */
  readonly ready: Promise<void>;
  /** Resolves when it has ended, and its last message was read. */
  readonly ended: Promise<void>;
  readonly host: ContenderHost;
  readonly #options: ContenderOptions;
  readonly #replies = new Map<number, (reply: ContenderReply) => void>();
  #becomeReady = (): void => {};
  #notReady = (_: Error): void => {};
  #end = (): void => {};
  #alive = true;
  /** We killed it: that is not a failure. */
  #killed = false;
  /** The number of its lines, from its `done` or `failed` message. */
  #count: number | undefined;
  #failure: string | undefined;
  #programEnd: Extract<FromContender, { readonly type: 'ended' }> | undefined;

  /** It connects when it gets its assignment. */
  constructor(options: ContenderOptions) {
    this.#options = options;
    this.name = options.name;
    this.incarnation = options.incarnation;
    this.ready = new Promise((resolve, reject) => {
      this.#becomeReady = resolve;
      this.#notReady = reject;
    });
    this.ready.catch(() => {});
    this.ended = new Promise((resolve) => {
      this.#end = resolve;
    });
    this.host = options.openHost({
      onMessage: (message) => this.#receive(message),
      onExit: () => {
        this.#alive = false;
      },
      onClose: (code, signal) => {
        this.#end(); // first: a death that cannot be recorded, on a full disk, throws
        this.#incarnationEnded(code, signal);
      },
      onError: (cause) => {
        this.#alive = false;
        this.#notReady(
          new InfrastructureError(`contender ${this.name} could not be started: ${cause.message}`, {
            cause,
          }),
        );
        this.#end();
      },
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
      case 'ended':
        this.#programEnd = message;
        this.#notReady(new CrashError(`${this.name}: ${message.message}`, message.lastLines));
        break;
      case 'idle':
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

  /** Its last message says how the incarnation ended. Its process may live on in the pool. */
  #incarnationEnded(code: number | null, signal: NodeJS.Signals | null): void {
    this.#notReady(
      new InfrastructureError(
        `contender ${this.name} ended before it was ready (${signal ?? `code ${code}`})`,
        {
          hint: `See ${this.name}.log in the run's logs.`,
        },
      ),
    );
    const isDone = this.#count !== undefined && this.#failure === undefined;
    if (isDone) return;
    // A contender that we have killed has not failed, and stays dead even if its program had just
    // ended.
    const programEnd = this.#killed ? undefined : this.#programEnd;
    if (!this.#killed && !programEnd) this.#failure ??= deathInWords(code, signal);
    this.#options.onDeath(code, signal);
    if (programEnd && !this.#options.onProgramEnd(programEnd.wasAcquiring)) {
      this.#failure = programEnd.message;
    }
  }

  /**
   * A message to a dead process is dropped: its death is recorded. The process may also have
   * another run by now.
   */
  tell(message: Assignment | RunMessage): void {
    if (this.#alive) this.host.send(message);
  }

  /** Resolves to the reply, or to undefined if the process dies. */
  ask(message: (id: number) => RunMessage): Promise<ContenderReply | undefined> {
    lastRequestId += 1;
    const id = lastRequestId;
    const reply = new Promise<ContenderReply>((resolve) => this.#replies.set(id, resolve));
    this.tell(message(id));
    return Promise.race([reply, this.ended.then(() => undefined)]);
  }

  /** Resolves when it has ended. Works on a stopped process too. */
  kill(): Promise<void> {
    this.#killed = true;
    if (this.#alive) this.host.signal('SIGKILL');
    return this.ended;
  }
}

const deathInWords = (code: number | null, signal: NodeJS.Signals | null): string => {
  if (signal === null) return `it ended with code ${code} in the middle of its work`;
  return `it was ended by ${signal}, and no fault did it${signal === 'SIGKILL' ? ': did the machine run out of memory?' : ''}`;
};
