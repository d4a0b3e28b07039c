/**
 * Lets a fault move the wall clock of a single contender. That shows whether a lock trusts its
 * client's clock.
 *
 * Each contender has a small file with the offset of its clock. A program of the user reads that
 * file through our `LD_PRELOAD` library (native/preload.c), which adds the offset to every reading
 * of the time. A lock inside Node.js reads it through contender/clock-steps.ts.
 */

import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { until } from '../model/deadline.ts';
import { UsageError } from '../model/errors.ts';
import { bytesAt } from '../model/file-part.ts';
import type { Millis } from '../model/time.ts';
import { membersOf } from '../servers/runtime/group-members.ts';
import {
  controlsEnvironment,
  createControls,
  ownPreload,
  setProcessControl,
} from '../servers/runtime/preload.ts';
import { makeTempFolder } from '../servers/runtime/temp-folder.ts';
import type { Assignment } from './contender/protocol.ts';
import { isGuard } from './guard/guard-program.ts';

/** A process that has just started loads the library within this time. */
const LOADING_LIMIT: Millis = 1_000;

/**
 * Whether the process is a Go program. Go's linker puts an ELF note with the name `Go` into the
 * first pages of the file.
 */
const isGo = (pid: number): boolean =>
  bytesAt(`/proc/${pid}/exe`, 0, 8_192).includes('\x04\0\0\0Go\0\0');

/**
 * Whether the process reads its time with the offset in `file`. A process that has ended passes
 * too.
 */
const followsClock = (pid: number, file: string): boolean => {
  try {
    const maps = readFileSync(`/proc/${pid}/maps`, 'latin1');
    const hasEnded = maps === '';
    if (hasEnded) return true;
    const hasMappedOffset = maps.includes(basename(file));
    // Go bypasses libc, and asks the kernel's library (the vDSO) for the time. Our library leaves
    // the vDSO writable when it has redirected it.
    const isVdsoRedirected = /rwxp .*\[vdso\]/.test(maps);
    return hasMappedOffset && (isVdsoRedirected || !isGo(pid));
  } catch {
    return !existsSync(`/proc/${pid}`);
  }
};

export class ContenderClocks implements Disposable {
  readonly #folder: string;
  /**
   * Whether the lock is a program of the user. `assign` sets it, and so must come before
   * `checkProgram`.
   */
  #isLockProgram = false;

  constructor(project: string) {
    this.#folder = makeTempFolder(project);
  }

  /**
   * The file with the contender's offset, which is created if it is missing. A restarted contender
   * gets the same file, and so keeps its stepped clock.
   */
  fileOf(name: string): string {
    const file = join(this.#folder, `${name}.knobs`);
    createControls(file);
    return file;
  }

  /**
   * Adds the library to the environment in a contender's assignment, if the lock is a program of
   * the user.
   */
  assign(assignment: Assignment): Assignment {
    const { customLock, name } = assignment;
    this.#isLockProgram = customLock?.source.kind === 'program';
    if (!customLock || !this.#isLockProgram || process.platform !== 'linux') return assignment;
    // LD_PRELOAD cannot take a path with spaces, which this package's path may have. So it gets a
    // symbolic link.
    const library = join(this.#folder, 'preload.so');
    if (!existsSync(library)) symlinkSync(ownPreload(), library);
    const libraries = [library, customLock.environment['LD_PRELOAD'] ?? []].flat().join(':');
    const environment = {
      ...customLock.environment,
      ...controlsEnvironment(libraries, this.fileOf(name)),
    };
    return { ...assignment, customLock: { ...customLock, environment } };
  }

  /**
   * Checks that all processes of the contender's process group `group` follow its clock.
   * @throws UsageError if its program would keep the machine's clock
   */
  async checkProgram(name: string, group: number): Promise<void> {
    if (!this.#isLockProgram) return;
    if (process.platform !== 'linux') {
      throw new UsageError('a program can get another clock only on Linux');
    }
    // The group's leader and the guard are our own processes, and need no other clock.
    const allFollow = async () =>
      [...membersOf([group]).keys()].every(
        (pid) => pid === group || followsClock(pid, this.fileOf(name)) || isGuard(pid),
      ) || undefined;
    await until(LOADING_LIMIT, `the clock of ${name}`, allFollow).catch((cause: unknown) => {
      throw new UsageError('this program cannot get another clock', {
        hint: 'It must be linked dynamically, and keep LD_PRELOAD. Go needs CGO_ENABLED=1 and x86-64.',
        cause,
      });
    });
  }

  /** Sets how far the contender's clock is ahead of the machine's. */
  set(name: string, offset: Millis): void {
    setProcessControl(this.fileOf(name), 'clock', offset);
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
