/**
 * Finds the executables that are built from native/guard.c and native/overlay.c, and checks whether
 * the guard can run on this machine.
 */

import { type ExecFileException, execFile } from 'node:child_process';
import {
  accessSync,
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { nativeProgramPath } from '../../servers/runtime/package-root.ts';
import { OWN_ARCHITECTURE } from '../../servers/runtime/preload.ts';
import { StartOverError } from './start-over.ts';

/** The guard's exit code if its process already has a seccomp listener. Linux allows only one. */
const OCCUPIED = 124;

/** Resolves to the reason why no guard can be used, as a clause. */
let reasonForNoGuard: Promise<string | undefined> | undefined;

/**
 * The path of the executable. Some package managers drop the permission to execute a file,
 * and then an executable copy is made in `folder`.
 */
export const nativeProgramIn = (folder: string, name: 'guard' | 'overlay'): string => {
  const program = nativeProgramPath(name, OWN_ARCHITECTURE);
  try {
    accessSync(program, constants.X_OK);
    return program;
  } catch {
    const copy = join(folder, name);
    copyFileSync(program, copy);
    chmodSync(copy, 0o700);
    return copy;
  }
};

/** Whether the process runs the guard's executable, or a copy of it. */
export const isGuard = (pid: number): boolean => {
  const executable = `/proc/${pid}/exe`;
  const program = nativeProgramPath('guard', OWN_ARCHITECTURE);
  try {
    const hasSameSize = statSync(executable).size === statSync(program).size;
    return hasSameSize && readFileSync(executable).equals(readFileSync(program));
  } catch {
    return false;
  }
};

const findObstacle = async (folder: string): Promise<string | undefined> => {
  if (process.env['REDLOCK_CHAOS_GUARD'] === 'off') return 'REDLOCK_CHAOS_GUARD is off';
  if (process.platform !== 'linux') return 'this is not Linux';
  if (!existsSync(nativeProgramPath('guard', OWN_ARCHITECTURE)))
    return `the processor is ${OWN_ARCHITECTURE}`;
  const failure = await new Promise<ExecFileException | null>((resolve) => {
    execFile(nativeProgramIn(folder, 'guard'), ['--check'], resolve);
  });
  if (!failure) return undefined;
  return failure.code === OCCUPIED
    ? 'another program already intercepts the system calls here, as WSL 2 does with mirrored networking'
    : 'this system does not allow it (in a container, add --cap-add SYS_PTRACE)';
};

/** Undefined if the guard works here. All runs of this process share one check. */
export const whyNoGuard = (folder: string): Promise<string | undefined> => {
  reasonForNoGuard ??= findObstacle(folder);
  return reasonForNoGuard;
};

/**
 * One of the user's commands cannot run under the guard, for example because it uses sudo. The
 * guard cannot be lifted from a running process, so the test starts over without it.
 * @param reason a clause that can follow "because"
 */
export const unguardableError = (reason: string): StartOverError =>
  new StartOverError(reason, async () => {
    reasonForNoGuard = Promise.resolve(reason);
  });
