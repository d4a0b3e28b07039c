/**
 * Runs one of our own programs, such as the host of a test's servers, as a child process to which
 * this process sends orders. The child answers them with `answerCalls` (answer-calls.ts). When this
 * process ends, even by a crash, the channel closes, and the child removes what it has started.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { programOf } from './package-root.ts';

export interface ChildCall {
  readonly id: number;
  readonly order: unknown;
}

/** What the child sends: the answer to a call, its error, or a line to show to the user (`say`). */
export type FromChild =
  | { readonly id: number; readonly answer: unknown }
  | { readonly id: number; readonly error: { readonly isUsage: boolean; readonly message: string } }
  | { readonly say: string };

interface PendingCall {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** This much of the end of the child's standard error is kept, to explain why it has ended. */
const KEPT_OUTPUT_CHARACTERS = 2_000;

export interface ChildProgramOptions {
  /** If set, the child has no terminal, and may outlive this process (see `release`). */
  readonly detached?: boolean;
  readonly say?: (line: string) => void;
}

export class ChildProgram implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, PendingCall>();
  readonly #ended: Promise<void>;
  #nextId = 1;
  #isReleased = false;

  constructor(
    name: Parameters<typeof programOf>[0],
    { detached = false, say = () => {} }: ChildProgramOptions = {},
  ) {
    const file = programOf(name);
    // Without `execArgv`, the child would inherit this process's Node.js options, such as those of
    // a test runner.
    this.#child = fork(file, [], {
      execArgv: [],
      detached,
      stdio: ['ignore', 'ignore', detached ? 'ignore' : 'pipe', 'ipc'],
    });
    let output = '';
    this.#child.stderr?.on('data', (chunk) => {
      output = `${output}${chunk}`.slice(-KEPT_OUTPUT_CHARACTERS);
    });
    this.#child.on('message', (message: FromChild) =>
      'say' in message ? say(message.say) : this.#onReply(message),
    );
    this.#ended = new Promise((resolve) => {
      const end = (why: string): void => {
        for (const { reject } of this.#pending.values()) {
          reject(new InfrastructureError(`${name} ${why}`));
        }
        this.#pending.clear();
        resolve();
      };
      this.#child.once('error', ({ message }) => end(`could not be started: ${message}`));
      // `close` comes when all of the child's output has been read. Node never emits it after
      // `release` has disconnected, so in that case we go by `exit`.
      this.#child.once('close', (code, signal) =>
        end(`has ended (${signal ?? `exit ${code}`}): ${output.trim() || 'it printed nothing'}`),
      );
      this.#child.once('exit', () => this.#isReleased && end('was ended'));
    });
    this.#keepAlive(false);
  }

  /**
   * Sends an order, and resolves to the child's answer.
   * @throws UsageError or InfrastructureError, as the child did
   */
  call<Answer>(order: object): Promise<Answer> {
    const id = this.#nextId++;
    return new Promise<Answer>((resolve, reject) => {
      this.#pending.set(id, { resolve: (answer) => resolve(answer as Answer), reject });
      this.#keepAlive(true);
      // The empty callback ignores a failure to send. If the child ends before it answers, the
      // `close` handler rejects the call.
      if (this.#child.connected) {
        this.#child.send({ id, order } satisfies ChildCall, () => {});
      } else {
        void this.#ended.then(() =>
          reject(new InfrastructureError('the process with the servers has ended')),
        );
      }
    });
  }

  #onReply(reply: Exclude<FromChild, { readonly say: string }>): void {
    const pending = this.#pending.get(reply.id);
    this.#pending.delete(reply.id);
    if (this.#pending.size === 0) this.#keepAlive(false);
    if ('answer' in reply) {
      pending?.resolve(reply.answer);
    } else {
      pending?.reject(
        new (reply.error.isUsage ? UsageError : InfrastructureError)(reply.error.message),
      );
    }
  }

  /**
   * Sets whether the child keeps this process alive. It does so only during a call, so that a test
   * that forgets to stop its servers can still end.
   */
  #keepAlive(isNeeded: boolean): void {
    const stderr = this.#child.stderr as { ref?(): void; unref?(): void } | null;
    for (const handle of [this.#child, this.#child.channel, stderr]) {
      if (isNeeded) handle?.ref?.();
      else handle?.unref?.();
    }
  }

  /**
   * Closes the channel without waiting. The child then ends by itself, unless it is detached and
   * meant to stay.
   */
  release(): void {
    this.#isReleased = true;
    if (this.#child.connected) this.#child.disconnect();
  }

  /** Resolves when the child has removed what it started, and has ended. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#keepAlive(true);
    this.release();
    await this.#ended;
  }
}
