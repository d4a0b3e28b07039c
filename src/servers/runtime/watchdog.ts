/**
 * Starts a watchdog: a second process that runs `redlock-chaos clean` if this one is killed. Even
 * after SIGKILL, the containers, servers and folders of a run are then removed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { dirname } from 'node:path';
import { programOf } from './package-root.ts';

/**
 * The watchdog is a shell, which starts in a millisecond. Its `read` returns when our end of the
 * pipe closes, however this process ends. `"$@"` is the command `redlock-chaos clean`. It cleans
 * twice, since containers that were being created appear late.
 */
const SCRIPT = 'read -r _; "$@"; sleep 2; exec "$@"';

const spawnWatchdog = (): ChildProcess => {
  const file = programOf('bin/redlock-chaos');
  const child = spawn(
    '/bin/sh',
    ['-c', SCRIPT, 'redlock-chaos-watchdog', process.execPath, file, 'clean'],
    {
      cwd: dirname(file),
      // The watchdog gets its own session, so that Ctrl-C, a closed terminal or a signal to our
      // process group does not reach it.
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    },
  );
  child.once('error', () => {}); // without a shell, the next run cleans up
  child.unref();
  (child.stdin as Socket).unref();
  return child;
};

let watchdog: ChildProcess | undefined;
const claims = new Set<Disposable>();

/**
 * Makes sure that a watchdog runs. Runs at the same time share one. Dispose of the result when
 * everything has been removed: the watchdog is killed when no run needs it any more.
 */
export const startWatchdog = (): Disposable => {
  if (claims.size === 0) watchdog = spawnWatchdog();
  const claim: Disposable = {
    [Symbol.dispose]() {
      if (claims.delete(claim) && claims.size === 0) watchdog?.kill('SIGKILL');
    },
  };
  claims.add(claim);
  return claim;
};
