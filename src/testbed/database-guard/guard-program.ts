/** Finds native/guard.c's program, and knows whether this machine lets it do its work. */

import { execFile } from 'node:child_process';
import { accessSync, chmodSync, constants, copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { BypassError } from '../../model/errors.ts';
import { guardPath } from '../../servers/runtime/package-root.ts';
import { OWN_ARCHITECTURE } from '../../servers/runtime/preload.ts';

/**
 * The user's command cannot run under the guard, as with sudo. The message is a clause. The guard
 * cannot be lifted from a process, so `withGuardFallback` begins the whole command again.
 */
export class UnguardableError extends BypassError {}

/** Resolves to the reason why no guard can be used, as a clause. */
let obstacle: Promise<string | undefined> | undefined;

/** Some package managers drop the permission to execute a file. `folder` then gets a copy. */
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

/** Undefined if the guard works here. It is tried once for each command. */
export const whyNoGuard = (folder: string): Promise<string | undefined> => {
  obstacle ??= findObstacle(folder);
  return obstacle;
};

/** If `await using` meets a second error while it cleans up, it throws both in one. */
const errorsIn = (thrown: unknown): unknown[] =>
  thrown instanceof Error && 'suppressed' in thrown && 'error' in thrown
    ? [thrown.suppressed, thrown.error].flatMap(errorsIn)
    : [thrown];

/** What a guard has stopped is the cause of whatever else has failed. */
const throwCause = (thrown: unknown): never => {
  throw errorsIn(thrown).find((error) => error instanceof BypassError) ?? thrown;
};

/** Runs a command. If the guard was in its way, it runs again without one. */
export const withGuardFallback = async <T>(command: () => Promise<T>): Promise<T> => {
  try {
    return await command().catch(throwCause);
  } catch (error) {
    if (!(error instanceof UnguardableError)) throw error;
    obstacle = Promise.resolve(error.message);
    return await command().catch(throwCause);
  }
};
