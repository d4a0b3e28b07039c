/**
 * What the guards of all runs of one command share: the copy of the files, the user's consent,
 * and the addresses that were refused. If one run must end the command, this ends all others.
 */

import { changedFilesInAnswer } from '../../model/changed-files.ts';
import { firstLineOf, type RedlockChaosError } from '../../model/errors.ts';
import type { ChangedFiles } from '../../model/stored/test-facts.ts';
import { type Ask, obtainConsent, type UnguardedStart } from './consent.ts';
import { type Failure, limitError, limitInLogs } from './copy/copy-limits.ts';
import { type CopyOptions, PrivateCopy } from './copy/private-copy.ts';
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
  #copy: ReturnType<typeof PrivateCopy.open> | undefined;
  /** Undefined until a run has used the copy. */
  #copyUse: { readonly loggedLimit: string | undefined } | undefined;
  #holders = 0;

  constructor(options: CommandGuardOptions = {}) {
    this.#options = options;
  }

  endCommand(error: RedlockChaosError): void {
    this.#stop.abort(error);
  }

  /** Prints each warning once, although every run may have it. */
  warn(warning: string): void {
    if (!this.#warnings.has(warning)) this.#options.say?.(warning);
    this.#warnings.add(warning);
  }

  /** The copy is removed when the last holder has been disposed of. */
  holdCopy(): AsyncDisposable {
    this.#holders += 1;
    return {
      [Symbol.asyncDispose]: async () => {
        this.#holders -= 1;
        if (this.#holders > 0) return;
        for (const line of changedFilesInAnswer(await this.closeCopy())) this.warn(line);
      },
    };
  }

  /**
   * Keeps what the commands have written, and removes the copy. No command may be running.
   * @returns what the answer must tell the user
   */
  async closeCopy(): Promise<ChangedFiles | undefined> {
    const opening = this.#copy;
    this.#copy = undefined;
    const copy = await opening?.catch(() => undefined);
    if (!(copy instanceof PrivateCopy)) return undefined;
    await using _ = copy;
    const { changedFiles, errors } = await copy.keepChanges();
    for (const error of errors) {
      this.warn(`The test could not keep all files of your commands: ${firstLineOf(error)}`);
    }
    return changedFiles;
  }

  /** The first call makes it. The caller must have a hold. */
  copyOfFiles(options: CopyOptions): ReturnType<typeof PrivateCopy.open> {
    this.#copy ??= PrivateCopy.open(options);
    return this.#copy;
  }

  /** Call it when the commands of a run that has used the copy have ended. */
  noteLogs(folder: string): void {
    this.#copyUse = { loggedLimit: limitInLogs(folder) ?? this.#copyUse?.loggedLimit };
  }

  /** The error for work that has failed, if the copy or a refused address may be the cause. */
  explaining(failure: Failure): RedlockChaosError | undefined {
    const ofCopy = this.#copyUse && limitError(failure, this.#copyUse.loggedLimit);
    return ofCopy ?? this.refusals.explaining(failure);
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
