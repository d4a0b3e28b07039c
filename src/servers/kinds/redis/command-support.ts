/**
 * Collects what the user's program needs of Redis and does not get. One collection serves many
 * runs, because a fault may interrupt a fallback that another run has shown.
 */

import {
  BypassError,
  InternalError,
  InterruptedError,
  RedlockChaosError,
  UsageError,
} from '../../../model/errors.ts';
import type { CommandRefusal, CommandSign } from '../../links/proxy/command-sign.ts';
import { type RefusingServer, refusalsInWords } from './refusal-words.ts';

export class CommandSupport {
  readonly #refusals = new Map<string, CommandRefusal>();
  readonly #replaced = new Set<string>();
  #server: RefusingServer = { version: undefined, isBuiltIn: false };
  /** One of its servers has a `maxmemory-policy` that evicts keys. */
  mayEvictKeys = false;
  /** Called when the program sends WAITAOF to a built-in server that knows it. */
  onWaitForDisk: (() => void) | undefined;

  add(sign: CommandSign, server: RefusingServer): void {
    this.#server = server;
    if (sign.kind === 'replaced') this.#replaced.add(sign.command);
    if (sign.kind === 'waits-for-disk' && server.isBuiltIn) this.onWaitForDisk?.();
    if (sign.kind !== 'refused') return;
    const earlier = this.#refusals.get(sign.command) ?? sign;
    this.#refusals.set(sign.command, {
      ...sign,
      isRepeated: sign.isRepeated || earlier.isRepeated,
      isAboutLock: sign.isAboutLock || earlier.isAboutLock,
    });
  }

  /** Call this when the servers get other settings. */
  forgetRefusals(): void {
    this.#refusals.clear();
  }

  get #withoutFallback(): CommandRefusal[] {
    return [...this.#refusals.values()].filter(({ command }) => !this.#replaced.has(command));
  }

  /**
   * Puts the refused commands in place of the advice for a program that has failed without a fault.
   * The original message stays, since the program may have failed for yet another reason.
   */
  explain(error: unknown): unknown {
    const refusals = this.#withoutFallback;
    const hasOtherCause = [BypassError, InternalError, InterruptedError].some(
      (kind) => error instanceof kind,
    );
    if (refusals.length === 0 || hasOtherCause || !(error instanceof RedlockChaosError))
      return error;
    const { message, advice } = refusalsInWords(refusals, this.#server);
    // The message of a failed run goes on with that run's advice.
    const [result] = error.message.replace(/\s+/g, ' ').split(/\.(?: (?=[A-Z])|$)/);
    return new UsageError(message, { hint: `${advice} The result was: ${result}.`, cause: error });
  }

  get hasRefusals(): boolean {
    return this.#withoutFallback.length > 0;
  }

  /** Whether the lock cannot work as it was written, so that its failures say nothing about it. */
  get isLockRefused(): boolean {
    return this.#withoutFallback.some(({ isAboutLock }) => isAboutLock);
  }

  /** For a command that has reached a verdict. One refusal on another key may be a probe. */
  get warning(): string | undefined {
    const refusals = this.#withoutFallback.filter(
      ({ isRepeated, isAboutLock }) => isRepeated || isAboutLock,
    );
    if (refusals.length === 0) return undefined;
    const { message, advice } = refusalsInWords(refusals, this.#server);
    return `${message}, so these results may not hold for your production. ${advice}`;
  }
}
