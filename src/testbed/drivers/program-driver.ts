/**
 * Operates a lock that the user has written as a program. The program prints `try orders` before
 * each attempt, and then `enter orders` or `refused orders REASON`. After `try` and `enter` it
 * waits for a line on standard input, which lets it acquire or release the lock.
 * docs/reference/lock-interface.md has the whole protocol.
 *
 * This file tells those messages from other output, and passes each to its asker. A message is
 * recognised by its key, here `orders`, which the preflight finds out.
 */

import { contractOfClaim, isMutex, MUTEX } from '../../model/contract.ts';
import { within } from '../../model/deadline.ts';
import { MOST_ASKERS } from '../../model/scenario.ts';
import type { Contract } from '../../model/stored/contract.ts';
import type { Millis } from '../../model/time.ts';
import { signalAll } from '../../servers/runtime/process-family.ts';
import { EndedError, type LockDriver } from './driver.ts';
import { OutputSplitter } from './line-splitter.ts';
import { OutputTail } from './output-tail.ts';
import { ProgramAsker } from './program-asker.ts';
import { type ProgramMessage, parseMessage } from './program-message.ts';
import type { ProgramProcess } from './program-process.ts';

/** The most output that is kept in the log, since a program may print without end. */
const LOG_LIMIT = 4 * 1024 * 1024;
/**
 * After a message a program is silent, because it waits for a line. If it prints more within this
 * time, the message was a log line.
 */
const SILENCE: Millis = 300;
const TERMINATION_LIMIT: Millis = 300;

export interface ProgramOptions {
  /** The lock's name in the program's messages. Undefined in the preflight, which finds it out. */
  readonly messageKey: string | undefined;
  /** `LOCK_KEY` in the program's environment: most programs use it as the key of their messages. */
  readonly lockName: string;
  /** The run does not expect a read-write lock, so an `enter` as a reader is an error. */
  readonly hasNoReaders?: boolean;
  /** Gets the program's other output. */
  readonly log: (text: string) => void;
}

export class ProgramDriver implements LockDriver {
  readonly #options: ProgramOptions;
  readonly #program: ProgramProcess;
  /** Resolves when it has ended, and no child of it has its output any more. */
  readonly #closed: Promise<void>;
  readonly #askers = new Map<number, ProgramAsker>();
  #messageKey: string | undefined;
  /** Accepts a line as the first message after `SILENCE`, unless another line comes before. */
  #silenceTimer: NodeJS.Timeout | undefined;
  /** The last lines of other output, for error messages. */
  #tail = new OutputTail();
  #loggedLength = 0;
  /**
   * Log lines of the current chunk. They are written together: one write for each line would block
   * the contender.
   */
  #unwrittenLog = '';
  /** Set when the program has exited, or has broken the protocol. */
  #endReason: string | undefined;
  #exitCode: number | undefined;
  #entersUnasked = false;
  /** The first invalid detail of an `enter`, such as `fencing=none`. */
  #unreadable: string | undefined;
  /**
   * What its `enter` messages have said about the kind of lock, such as `permits=3` or `shared`.
   */
  #contract: Contract = MUTEX;

  constructor(program: ProgramProcess, options: ProgramOptions) {
    this.#options = options;
    this.#messageKey = options.messageKey;
    this.#program = program;
    const { stdin, stdout, stderr } = program.leader;
    // A program that no longer reads is noticed by its next message, or by its end.
    stdin?.on('error', () => {});
    const lines = new OutputSplitter();
    stdout?.on('data', (chunk: Buffer) => {
      for (const line of lines.push(chunk)) this.#handleLine(line);
      this.#flush();
    });
    const errorLines = new OutputSplitter();
    stderr?.on('data', (chunk: Buffer) => {
      for (const line of errorLines.push(chunk)) this.#log(line);
      this.#flush();
    });
    const closed = new Promise((resolve) =>
      program.leader.once('close', resolve).once('error', resolve),
    );
    this.#closed = Promise.all([program.ended, closed]).then(([{ how, code }]) => {
      for (const line of [...errorLines.end(), ...lines.end()]) this.#log(line);
      this.#flush();
      if (this.#endReason === undefined) this.#exitCode = code;
      this.#end(how);
    });
  }

  get traits(): LockDriver['traits'] {
    // Counts the askers 1, 2, … that have printed `try`.
    let askers = 0;
    while (askers < MOST_ASKERS && this.#askers.get(askers + 1)?.asks) askers += 1;
    return {
      word: this.#messageKey ?? this.#options.lockName,
      asks: askers > 0,
      ...(askers > 1 && { askers }),
      ...(this.asker(1).isCancellable && { cancels: true }),
      ...(!isMutex(this.#contract) && { contract: this.#contract }),
      ...(this.#entersUnasked && { entersUnasked: true }),
      ...(this.#unreadable !== undefined && { unreadable: this.#unreadable }),
    };
  }

  asker(number: number): ProgramAsker {
    return this.#askers.getOrInsertComputed(
      number,
      () =>
        new ProgramAsker({
          send: (line) => void this.#program.leader.stdin?.write(`${line}\n`),
          endError: () => this.#endError(),
          hasExited: () => this.#endReason !== undefined || this.#program.hasEnded,
        }),
    );
  }

  #end(reason: string): void {
    this.#endReason ??= reason;
    for (const asker of this.#askers.values()) asker.wake();
  }

  /**
   * Treats the program as ended, because this line breaks the protocol. The error quotes only this
   * line.
   */
  #endAt(line: string, reason: string): void {
    this.#tail = new OutputTail();
    this.#tail.add(line);
    this.#end(reason);
  }

  #endError(): EndedError | undefined {
    if (this.#endReason === undefined) return undefined;
    const askers = [...this.#askers.values()];
    const output =
      this.#tail.summary ??
      `it printed nothing${askers.some(({ asks }) => asks) ? ' but its messages' : ''}`;
    const wasAcquiring = askers.some(({ isAcquiring }) => isAcquiring);
    return new EndedError(
      `${this.#endReason}; ${output}`,
      wasAcquiring,
      [...this.#tail.lines],
      this.#exitCode,
    );
  }

  #handleLine(line: string): void {
    const message = parseMessage(line);
    clearTimeout(this.#silenceTimer);
    // While the key is unknown, a log line such as `try again` looks like a message. So the line is
    // accepted only if silence follows, unless it cannot be a log line.
    if (this.#messageKey === undefined && (message?.type === 'try' || message?.type === 'enter')) {
      const accept = (): void => {
        this.#messageKey = message.key;
        this.#receive(message, line);
      };
      // No log line has the name in LOCK_KEY as its key, or a detail such as `as=2`. Several askers
      // also print their messages in a row, so no silence would follow.
      if (
        message.key === this.#options.lockName ||
        (message.type === 'try' && message.asker !== undefined)
      ) {
        accept();
      } else {
        this.#silenceTimer = setTimeout(accept, SILENCE);
      }
    } else if (message !== undefined && message.key === this.#messageKey) {
      this.#receive(message, line);
    } else {
      this.#log(line);
    }
  }

  #receive(message: ProgramMessage, line: string): void {
    if (message.type === 'enter') {
      this.#contract = { ...this.#contract, ...contractOfClaim(message) };
    }
    const isUnexpectedReader =
      message.type === 'enter' && message.shared && this.#options.hasNoReaders;
    const mistake = isUnexpectedReader
      ? 'it entered as a reader, which it did not do in its first run: add --read-write'
      : this.#namingMistakeIn(message);
    if (mistake !== undefined) {
      this.#endAt(line, mistake);
      return;
    }
    const asker = this.#askerOf(message);
    if (message.type === 'enter' && asker.asks && !asker.isAcquiring) {
      this.#enteredUnasked(message.key);
    }
    if (message.type === 'enter' && message.unreadable !== undefined) {
      this.#enteredUnreadably(message.key, message.unreadable);
    }
    asker.receive(message);
  }

  /**
   * A library's callback may print `lost` or `renewed` without knowing the asker. The message then
   * goes to the asker that holds the lock.
   */
  #askerOf({ type, asker }: ProgramMessage): ProgramAsker {
    const isAboutHolder = asker === undefined && (type === 'lost' || type === 'renewed');
    return (
      (isAboutHolder && [...this.#askers.values()].find(({ isInside }) => isInside)) ||
      this.asker(asker ?? 1)
    );
  }

  /** What is wrong with the `as=` of a message, in words. Undefined if nothing is. */
  #namingMistakeIn(message: ProgramMessage): string | undefined {
    const { type, asker } = message;
    // In a `try`, the only detail that can be invalid is the value of `as=`.
    if (type === 'try' && message.unreadable !== undefined) {
      return 'its askers must have numbers: as=1, as=2, …';
    }
    const needsName = type !== 'lost' && type !== 'renewed' && this.asker(1).isNamed;
    return needsName && asker === undefined
      ? `its \`${type}\` must name the asker, as its \`try\` does`
      : undefined;
  }

  /**
   * Handles an `enter` that came without our `go`. The program does not wait for a line while it
   * holds the lock, so it has taken our `leave` for the next `go`. In the preflight, which gives no
   * `messageKey`, that is only noted in the traits. In any other run, the program counts as ended.
   */
  #enteredUnasked(key: string): void {
    this.#entersUnasked = true;
    if (this.#options.messageKey !== undefined) {
      this.#end(`it did not wait for a line after \`enter ${key}\``);
    }
  }

  /**
   * Handles an `enter` with a detail such as `fencing=none`. In the preflight, that is only noted
   * in the traits. In any other run, the program counts as ended.
   */
  #enteredUnreadably(key: string, detail: string): void {
    this.#unreadable ??= detail;
    if (this.#options.messageKey === undefined) return;
    this.#endAt(`enter ${key} ${detail}`, 'it entered with a detail that is no whole number');
  }

  #log(line: string): void {
    this.#tail.add(line);
    if (this.#loggedLength > LOG_LIMIT) return;
    this.#loggedLength += line.length + 1;
    this.#unwrittenLog += `${line}\n`;
    if (this.#loggedLength <= LOG_LIMIT) return;
    this.#unwrittenLog += 'It prints too much: the rest is left out.\n';
    if (this.#messageKey === undefined) {
      this.#end(`it printed ${LOG_LIMIT / 1_048_576} MB, and never \`enter KEY\``);
    }
  }

  #flush(): void {
    if (this.#unwrittenLog !== '') this.#options.log(this.#unwrittenLog);
    this.#unwrittenLog = '';
  }

  /**
   * Sends SIGTERM. Standard input stays open, since a program might take its end for a line and go
   * on. `ProgramFamily` later kills whatever is left.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    clearTimeout(this.#silenceTimer);
    const { pid } = this.#program;
    if (this.#endReason !== undefined || pid === undefined) return;
    signalAll([pid], 'SIGTERM');
    await within(TERMINATION_LIMIT, 'the program ending', this.#closed).catch(() => {});
  }
}
