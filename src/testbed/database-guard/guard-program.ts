/**
 * Finds the guard's executable, which is built from native/guard.c, and checks whether it can run
 * on this machine.
 */

import { execFile } from 'node:child_process';
import { accessSync, chmodSync, constants, copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { BypassError } from '../../model/errors.ts';
import { guardPath } from '../../servers/runtime/package-root.ts';
import { OWN_ARCHITECTURE } from '../../servers/runtime/preload.ts';

/**
 * One of the user's commands cannot run under the guard, for example because it uses sudo. The
 * message is a clause that can follow "because".
 */
export class UnguardableError extends BypassError {}

/** Resolves to the reason why no guard can be used, as a clause. */
let reasonForNoGuard: Promise<string | undefined> | undefined;

/**
 * The path of the guard's executable. Some package managers drop the permission to execute a file,
 * and then an executable copy is made in `folder`.
 */
export const guardProgramIn = (folder: string): string => {
  const program = guardPath(OWN_ARCHITECTURE);
  try {
    accessSync(program, constants.X_OK);
    return program;
  } catch {
    const copy = join(folder, 'guard');
    copyFileSync(program, copy);
    chmodSync(copy, 0o700);
    return copy;
  }
};

const findObstacle = async (folder: string): Promise<string | undefined> => {
  if (process.env['REDLOCK_CHAOS_GUARD'] === 'off') return 'REDLOCK_CHAOS_GUARD is off';
  if (process.platform !== 'linux') return 'this is not Linux';
  if (!existsSync(guardPath(OWN_ARCHITECTURE))) return `the processor is ${OWN_ARCHITECTURE}`;
  const hasFailed = await new Promise((resolve) => {
    execFile(guardProgramIn(folder), ['--check'], resolve);
  });
  return hasFailed
    ? 'this system does not allow it (in a container, add --cap-add SYS_PTRACE)'
    : undefined;
};

/** Undefined if the guard works here. All runs of this process share one check. */
export const whyNoGuard = (folder: string): Promise<string | undefined> => {
  reasonForNoGuard ??= findObstacle(folder);
  return reasonForNoGuard;
};

/**
 * If `await using` meets a second error while it cleans up, it throws one SuppressedError that
 * wraps both.
 */
const errorsIn = (thrown: unknown): unknown[] =>
  thrown instanceof Error && 'suppressed' in thrown && 'error' in thrown
    ? [thrown.suppressed, thrown.error].flatMap(errorsIn)
    : [thrown];

/**
 * Rethrows the refusal of a guard if there is one among the errors, since it has caused the others.
 */
const throwCause = (thrown: unknown): never => {
  throw errorsIn(thrown).find((error) => error instanceof BypassError) ?? thrown;
};

/**
 * Runs a command of redlock-chaos, such as `test`. After an UnguardableError, the command starts
 * over without the guard, since the guard cannot be lifted from a running process.
 */
export const withGuardFallback = async <T>(command: () => Promise<T>): Promise<T> => {
  try {
    return await command().catch(throwCause);
  } catch (error) {
    if (!(error instanceof UnguardableError)) throw error;
    reasonForNoGuard = Promise.resolve(error.message);
    return await command().catch(throwCause);
  }
};
