/**
 * The conductor's handle on one incarnation of a contender. It sends messages to the contender,
 * matches the replies, and works out how the contender ended: as asked, by our kill, with an error,
 * or because the user's program ended.
 */

import { CrashError, InfrastructureError, ProgramError } from '../model/errors.ts';
import type { Assignment, FromContender, RunMessage } from './contender/protocol.ts';
import type { ContenderHost, HostListener } from './contender-host.ts';

export interface ContenderOptions {
  readonly name: string;
  readonly incarnation: number;
  readonly openHost: (listener: HostListener) => ContenderHost;
  /** Called after each line that it has written into the history. */
  readonly onWrite: () => void;
  /**
   * Called when the user's program has ended by itself, with whether it was asking for the lock.
   * Returns whether that is allowed. If so, a new incarnation starts, unless the run is ending.
   */
  readonly onProgramEnd: (wasAcquiring: boolean) => boolean;
  /** Called when it has ended without a `done` message. */
  readonly onDeath: (code: number | null, signal: NodeJS.Signals | null) => void;
}

type ContenderReply = Extract<FromContender, { readonly id: number }>;

/**
 * All contenders share this counter, since a late reply may reach the next contender of the same
 * process.
 */
let lastMessageId = 0;

export interface ContenderFailure {
  readonly name: string;
  readonly message: string;
  /** False if our own process has failed, or was killed from outside. */
  readonly isOfProgram: boolean;
  /** The last output of a program that has ended by itself. */
  readonly lastLines: readonly string[];
}

export const errorOfFailure = (
  { name, message, isOfProgram, lastLines }: ContenderFailure,
  text = `instance ${name}: ${message}`,
): InfrastructureError =>
  isOfProgram ? new CrashError(text, lastLines) : new InfrastructureError(text);

export class Contender {
  readonly name: string;
  readonly incarnation: number;
  readonly #ready = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<void>();
  /** Resolves when it has connected. Rejects with an InfrastructureError if it ends before. */
  readonly ready = this.#ready.promise;
  /** Resolves when it has ended, and its last message was read. */
  readonly ended = this.#ended.promise;
  readonly host: ContenderHost;
  readonly #options: ContenderOptions;
  readonly #replies = new Map<number, (reply: ContenderReply) => void>();
  #alive = true;
  #wasKilledByUs = false;
  /** A user's module runs in the contender's own process. */
  #runsModule = false;
  /**
   * The number of lines that it has written into the history, from its `done` or `failed` message.
   */
  #lineCount: number | undefined;
  #failure: ContenderFailure | undefined;
  /** The report that the user's program has ended by itself, if it has. */
  #programEnd: Extract<FromContender, { readonly type: 'ended' }> | undefined;

  /** Starts the contender. It connects to the servers when it gets its assignment. */
  constructor(options: ContenderOptions) {
    this.#options = options;
    this.name = options.name;
    this.incarnation = options.incarnation;
    this.ready.catch(() => {}); // it may reject before anybody awaits it
    this.host = options.openHost({
      onMessage: (message) => this.#receive(message),
      onExit: () => {
        this.#alive = false;
      },
      onClose: (code, signal) => {
        // `onClose` follows `onExit`, once the last message has been read. We resolve first, since
        // recording the death throws on a full disk.
        this.#ended.resolve();
        this.#incarnationEnded(code, signal);
      },
      onError: (cause) => {
        this.#alive = false;
        this.#ready.reject(
          new InfrastructureError(`instance ${this.name} could not be started: ${cause.message}`, {
            cause,
          }),
        );
        this.#ended.resolve();
      },
    });
  }

  get alive(): boolean {
    return this.#alive;
  }

  get count(): number | undefined {
    return this.#lineCount;
  }

  get failure(): ContenderFailure | undefined {
    return this.#failure;
  }

  #failureWith(message: string, isOfProgram = false): ContenderFailure {
    return { name: this.name, message, isOfProgram, lastLines: this.#programEnd?.lastLines ?? [] };
  }

  #receive(message: FromContender): void {
    switch (message.type) {
      case 'ready':
        this.#ready.resolve();
        break;
      case 'wrote':
        this.#options.onWrite();
        break;
      // The replies to `ask`.
      case 'gate-set':
      case 'wall':
      case 'traits':
      case 'cancelled':
      case 'program':
      case 'followed':
      case 'looked':
      case 'timed':
        this.#replies.get(message.id)?.(message);
        this.#replies.delete(message.id);
        break;
      case 'done':
        this.#lineCount = message.count;
        break;
      case 'ended':
        this.#programEnd = message;
        this.#ready.reject(new CrashError(`${this.name}: ${message.message}`, message.lastLines));
        break;
      // These are about the process, and not about this contender's part in the run.
      case 'idle':
      case 'process':
      case 'described':
        break;
      case 'failed':
        this.#lineCount = message.count;
        this.#failure = this.#failureWith(message.message, message.isOfProgram);
        this.#ready.reject(errorOfFailure(this.#failure));
        break;
    }
  }

  /**
   * Works out from the contender's messages how it has ended. The exit code cannot tell, since the
   * process may live on to serve another run.
   */
  #incarnationEnded(code: number | null, signal: NodeJS.Signals | null): void {
    const hasModuleExited = this.#runsModule && signal === null;
    // This has no effect if `ready` has settled already.
    this.#ready.reject(
      new (hasModuleExited ? ProgramError : InfrastructureError)(
        `instance ${this.name} ended before it was ready (${signal ?? `code ${code}`})`,
        {
          hint: `See ${this.name}.log in the run's logs.`,
        },
      ),
    );
    // Only `done` and `failed` bring a line count, and `failed` also sets the failure.
    const hasSentDone = this.#lineCount !== undefined && this.#failure === undefined;
    if (hasSentDone) return;
    // A contender that we have killed has not failed, and stays dead even if its program had just
    // ended.
    const programEnd = this.#wasKilledByUs ? undefined : this.#programEnd;
    const isUnexplained = !this.#wasKilledByUs && !programEnd;
    if (isUnexplained)
      this.#failure ??= this.#failureWith(deathInWords(code, signal), hasModuleExited);
    this.#options.onDeath(code, signal);
    if (programEnd && !this.#options.onProgramEnd(programEnd.wasAcquiring)) {
      this.#failure = this.#failureWith(programEnd.message, true);
    }
  }

  /**
   * Sends a message. It is dropped if the contender has ended, since its death is already recorded,
   * and its process may be serving another run.
   */
  tell(message: Assignment | RunMessage): void {
    if (message.type === 'assignment')
      this.#runsModule = message.customLock?.source.kind === 'module';
    if (this.#alive) this.host.send(message);
  }

  /**
   * Sends the message with a new id, and resolves to the reply with that id, or to undefined if the
   * contender ends first.
   */
  ask(message: (id: number) => RunMessage): Promise<ContenderReply | undefined> {
    lastMessageId += 1;
    const id = lastMessageId;
    const reply = new Promise<ContenderReply>((resolve) => this.#replies.set(id, resolve));
    this.tell(message(id));
    return Promise.race([reply, this.ended.then(() => undefined)]);
  }

  /** Resolves when it has ended. Works on a stopped process too. */
  kill(): Promise<void> {
    this.#wasKilledByUs = true;
    if (this.#alive) this.host.signal('SIGKILL');
    return this.ended;
  }
}

const deathInWords = (code: number | null, signal: NodeJS.Signals | null): string => {
  if (signal === null) return `it ended with code ${code} in the middle of its work`;
  return `it was ended by ${signal}, and no fault did it${signal === 'SIGKILL' ? ': did the machine run out of memory?' : ''}`;
};
