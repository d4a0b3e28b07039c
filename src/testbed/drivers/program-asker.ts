/**
 * Talks to one asker of the user's lock program. Most programs have only one.
 *
 * A usual round: the program prints `try`, and waits. The test answers `go`. The program prints
 * `enter` and waits again, or prints `refused`. The test answers `leave`, and the program releases
 * the lock. Its next message shows that the release is over. During a hold, it may also print
 * `renewed` or `lost`.
 *
 * The test may cancel an operation with `cancel`. After a cancelled release, the program may print
 * `unreleased`, and is then told to `leave` again. In place of `go`, the test may send `time`.
 */

import { EventEmitter, once } from 'node:events';
import type { HolderStatus, LockTimes } from '../../model/lock.ts';
import type { Millis } from '../../model/time.ts';
import { type AskerDriver, type DriverGrant, type DriverRefusal, EndedError } from './driver.ts';
import type { ProgramMessage } from './program-message.ts';

export interface AskersProgram {
  send(line: string): void;
  /** Undefined until the program's output has ended. */
  endError(): EndedError | undefined;
  hasExited(): boolean;
}

type QueuedMessage = Exclude<
  ProgramMessage,
  { readonly type: 'renewed' | 'unreleased' | 'waited' | 'timed' }
>;

export class ProgramAsker implements AskerDriver {
  readonly #program: AskersProgram;
  readonly #messages: QueuedMessage[] = [];
  /** Emits `change` for each message, and when the program ends. */
  readonly #changes = new EventEmitter();
  #latestTry: Extract<ProgramMessage, { readonly type: 'try' }> | undefined;
  /** It has printed `try`, and waits for a line. */
  #waitsForGo = false;
  #isAcquiring = false;
  /**
   * Undefined outside a hold. Aborted when the hold may have ended: by a message, or the program's
   * end.
   */
  #hold: AbortController | undefined;
  #onRenewal: (() => void) | undefined;
  /** Gets a `lost` or `renewed` that comes after the release. */
  #onLateReport: ((said: 'lost' | 'renewed') => void) | undefined;
  /** The program has printed `unreleased` during this release, and was told to `leave` again. */
  #hasRepeatedRelease = false;
  /** What the program has reported since the latest order to time itself. */
  #times = { waits: [] as Millis[], length: 0 };

  constructor(program: AskersProgram) {
    this.#program = program;
  }

  /** It has printed `try` at least once. */
  get asks(): boolean {
    return this.#latestTry !== undefined;
  }

  /**
   * True from the start of `acquire` until the program enters, or gives up with a new `try`. It
   * stays true after `refused`, since a program may exit because it was refused.
   */
  get isAcquiring(): boolean {
    return this.#isAcquiring;
  }

  get isInside(): boolean {
    return this.#hold !== undefined || this.#messages.some(({ type }) => type === 'enter');
  }

  /** Its messages carry its number, as in `try orders as=2`. */
  get isNamed(): boolean {
    return this.#latestTry?.asker !== undefined;
  }

  get isCancellable(): boolean {
    return this.#latestTry?.cancellable === true;
  }

  receive(message: ProgramMessage): void {
    if (this.#waitsForGo && (message.type === 'lost' || message.type === 'renewed')) {
      this.#onLateReport?.(message.type);
    } else if (message.type === 'renewed') {
      this.#onRenewal?.();
    } else if (message.type === 'unreleased') {
      this.#hasRepeatedRelease = true;
      this.#send('leave');
    } else if ('time' in message) {
      if (message.type === 'waited') this.#times.waits.push(message.time);
      else this.#times.length = message.time;
    } else {
      if (message.type === 'try') this.#latestTry = message;
      this.#messages.push(message);
      this.wake();
    }
  }

  /**
   * Called for a new message, or at the program's end. Either one interrupts a hold, and ends
   * `#peek`'s wait.
   */
  wake(): void {
    this.#hold?.abort();
    this.#changes.emit('change');
  }

  /** Such as `go`, `leave 2` or `leave 2 cancel`. */
  #send(word: 'go' | 'leave' | 'cancel' | 'time', ...more: readonly string[]): void {
    const asker = this.#latestTry?.asker;
    this.#program.send([word, ...(asker === undefined ? [] : [asker]), ...more].join(' '));
  }

  /**
   * Tells the program to acquire (`go`) or release (`leave`), and sends it the line `cancel` if the
   * signal aborts.
   */
  #begin(word: 'go' | 'leave', cancel: AbortSignal | undefined): void {
    if (cancel?.aborted) this.#send(word, 'cancel');
    else this.#send(word);
    cancel?.addEventListener('abort', () => this.#send('cancel'), { once: true });
  }

  /**
   * Waits for the next message, and leaves it in `#messages`.
   * @throws EndedError if the program ends first
   */
  async #peek(signal?: AbortSignal): Promise<QueuedMessage> {
    while (this.#messages.length === 0) {
      const ended = this.#program.endError();
      if (ended) throw ended;
      await once(this.#changes, 'change', { ...(signal && { signal }) });
    }
    return this.#messages[0] as QueuedMessage;
  }

  /** Drops `lost` messages about a hold that has ended. */
  #dropLost(): void {
    while (this.#messages[0]?.type === 'lost') this.#messages.shift();
  }

  /** Waits for `try`, or until `signal` aborts. Any other message is left for `acquire`. */
  async wantsLock(signal: AbortSignal): Promise<void> {
    this.#dropLost();
    if (this.#waitsForGo) return;
    const message = await this.#peek(signal).catch((error: unknown) => {
      if (error instanceof EndedError) throw error;
    });
    if (message?.type !== 'try') return;
    this.#messages.shift();
    this.#waitsForGo = true;
  }

  readonly timeItself = async (
    length: Millis,
    signal: AbortSignal,
  ): Promise<LockTimes | undefined> => {
    await this.wantsLock(signal);
    if (!this.#latestTry?.timeable) return undefined;
    this.#times = { waits: [], length };
    this.#waitsForGo = false;
    this.#send('time', String(length));
    // Its next `try` follows the report.
    await this.#peek();
    return this.#times;
  };

  async acquire(cancel?: AbortSignal): Promise<DriverGrant | DriverRefusal> {
    if (this.#waitsForGo) this.#begin('go', cancel);
    this.#waitsForGo = false;
    this.#isAcquiring = true;
    this.#hold = undefined;
    for (;;) {
      const message = await this.#peek();
      // A new `try` without an `enter` is a refusal too. It stays queued for the next attempt.
      if (message.type === 'try') {
        this.#isAcquiring = false;
        return { refused: 'it did not get the lock' };
      }
      this.#messages.shift();
      if (message.type === 'lost') continue;
      if (message.type !== 'enter') return { refused: message.reason };
      this.#isAcquiring = false;
      // The remaining fields are the details of the grant, such as its token.
      const { key: _, type: __, unreadable: ___, asker: ____, ...grant } = message;
      return { ...grant, holder: this.#startHold() };
    }
  }

  #startHold(): HolderStatus {
    const hold = new AbortController();
    this.#hold = hold;
    // The program may have moved on, or ended, before its `enter` was handled.
    if (this.#messages.length > 0 || this.#program.endError()) hold.abort();
    return {
      program: true,
      leaveSignal: hold.signal,
      onRenewal: (listener) => {
        this.#onRenewal = listener;
      },
      onLateReport: (listener) => {
        this.#onLateReport = listener;
      },
      hasLeft: async () => {
        // Everything that the program has printed by now is read within two turns of the event
        // loop.
        for (let turn = 0; turn < 2; turn += 1) {
          await new Promise((resolve) => setImmediate(resolve));
        }
        // After `lost` the program still waits for a line, so that message is no sign of leaving.
        const hasMovedOn = this.#messages.some(({ type }) => type !== 'lost');
        return hasMovedOn || this.#program.hasExited();
      },
    };
  }

  async release(cancel?: AbortSignal): Promise<'released' | 'cancelled'> {
    this.#dropLost();
    this.#hold = undefined;
    this.#hasRepeatedRelease = false;
    this.#begin('leave', cancel);
    // Any next message shows that the release is over.
    await this.#peek();
    return cancel?.aborted && !this.#hasRepeatedRelease ? 'cancelled' : 'released';
  }
}
