/**
 * What the guards of all runs of one command share: the copy of the project, the user's consent,
 * and the addresses that were refused. If one run must end the command, this ends all others.
 */

import { type BypassError, firstLineOf } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import type { DatabaseAddress } from './address.ts';
import { type Ask, obtainConsent, type UnguardedStart } from './consent.ts';
import { ProjectCopy } from './project-copy.ts';
import { Refusals } from './refusals.ts';

export interface CommandGuardOptions {
  readonly ask?: Ask;
  readonly say?: (line: string) => void;
  /** Whether these commands run nothing but an example of ours, as `init` has written it. */
  readonly isExample?: (commands: readonly string[]) => boolean;
}

export class CommandGuard {
  readonly #options: CommandGuardOptions;
  readonly #stop = new AbortController();
  /** Aborts when no run may go on, as after an attempt to use another database. */
  readonly signal = this.#stop.signal;
  readonly refusals = new Refusals((line) => this.#options.say?.(line));
  readonly #warnings = new Set<string>();
  #agreement: Promise<void> | undefined;
  #copy: ReturnType<typeof ProjectCopy.open> | undefined;
  #holders = 0;

  constructor(options: CommandGuardOptions = {}) {
    this.#options = options;
  }

  endCommand(error: BypassError): void {
    this.#stop.abort(error);
  }

  /** Prints each warning once, although every run may have it. */
  warn(warning: string): void {
    if (!this.#warnings.has(warning)) this.#options.say?.(warning);
    this.#warnings.add(warning);
  }

  /** The copy of the project is removed when the last holder has been disposed of. */
  holdCopy(): AsyncDisposable {
    this.#holders += 1;
    return {
      [Symbol.asyncDispose]: async () => {
        this.#holders -= 1;
        if (this.#holders > 0) return;
        const opening = this.#copy;
        this.#copy = undefined;
        const copy = await opening?.catch(() => undefined);
        if (copy instanceof ProjectCopy) await this.#close(copy);
      },
    };
  }

  async #close(copy: ProjectCopy): Promise<void> {
    await using _ = copy;
    const changed = await copy.keepNewFiles().catch((error: unknown) => {
      this.warn(`The test could not keep the new files of your commands: ${firstLineOf(error)}`);
      return [];
    });
    if (changed.length === 0) return;
    this.warn(`Your commands changed only the test's copy of files such as ${list(changed)}.`);
  }

  /** The first call makes it. The caller must have a hold. */
  copyOfProject(allowed: readonly DatabaseAddress[]): ReturnType<typeof ProjectCopy.open> {
    this.#copy ??= ProjectCopy.open(allowed);
    return this.#copy;
  }

  /**
   * Later calls get the result of the first.
   * @throws BypassError unless the user agrees
   */
  agreeOn(start: UnguardedStart): Promise<void> {
    const { ask, isExample } = this.#options;
    this.#agreement ??= obtainConsent(
      { ...start, hasConsent: start.hasConsent || isExample?.(start.commands) === true },
      ask,
    );
    return this.#agreement;
  }
}
