/**
 * Gives each run a *private folder* outside the project, in which its processes write the history
 * and the logs with their real texts. The run folder gets a masked copy when the run ends. If the
 * command is killed before that, a second process, the *standby*, makes the copy.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { makeOutputFolder } from '../../model/runs-folder.ts';
import { programOf } from '../../servers/runtime/package-root.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { newProject } from '../choose-mode.ts';
import { commandMask } from './command-mask.ts';
import type { SecretVariable } from './mask.ts';
import { copyMasked, finish, maskAgain } from './masked-copy.ts';
import { isLog, shortenLogs } from './stored-logs.ts';
import { markStored, markUnstored, storeRestAndRemove } from './unstored-runs.ts';

export type StandbyOrder = SecretVariable | { readonly root: string };

/**
 * `read` fails when our end of the pipe closes, however this process ends. Only then does the shell
 * start Node. Its commands are built in, so no secret appears in the list of processes.
 */
const SCRIPT =
  'all=; while IFS= read -r order; do all="$all${all:+,}$order"; done; printf "[%s]" "$all" | "$@"';

const startStandby = (): ChildProcess => {
  const command = [process.execPath, programOf('src/testbed/privacy/store-after-kill')];
  const child = spawn('/bin/sh', ['-c', SCRIPT, 'redlock-chaos-store', ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without it, a command that is not killed still stores its runs.
  child.once('error', () => {}).unref();
  (child.stdin as Socket | null)?.on('error', () => {}).unref();
  return child;
};

/** Makes the folder that has all private folders of this command, and lasts as long as that. */
const openRoot = (): string => {
  const standby = startStandby();
  const tell = (order: StandbyOrder): void =>
    void standby.stdin?.write(`${JSON.stringify(order)}\n`);
  // The standby learns the folder last, so that it never stores a run without the secrets.
  for (const secret of commandMask.secrets) tell(secret);
  commandMask.onSecret(tell);
  // The standby is the owner, or the folder would be removed as a leftover before it is stored.
  const root = makeTempFolder(newProject(), { ownerPid: standby.pid });
  tell({ root });
  process.once('exit', () => {
    storeRestAndRemove(root, commandMask);
    standby.kill('SIGKILL');
  });
  return root;
};

let root: string | undefined;
let openedCount = 0;
/** By the absolute path of the run folder. */
const privateFolders = new Map<string, string>();
const storedFolders = new Set<string>();

// The variable of a request becomes a secret when that request is first sent.
commandMask.onSecret(() => {
  for (const folder of storedFolders) maskAgain(folder, commandMask);
});

export const openPrivateFolder = (runFolder: string): string => {
  root ??= openRoot();
  openedCount += 1;
  const folder = join(root, String(openedCount));
  mkdirSync(join(folder, 'logs'), { recursive: true });
  markUnstored(folder, resolve(runFolder));
  privateFolders.set(resolve(runFolder), folder);
  return folder;
};

const privateFolderOf = (runFolder: string): string => {
  const folder = privateFolders.get(resolve(runFolder));
  if (folder === undefined) throw new TypeError(`${runFolder} is no run of this command`);
  return folder;
};

/** The history of a run of this command, whose keys are still the real ones. */
export const realHistoryOf = (runFolder: string): string =>
  join(privateFolderOf(runFolder), 'history.jsonl');

/** Call it when the processes of the run have ended. */
export const storeRun = async (runFolder: string): Promise<void> => {
  const folder = privateFolderOf(runFolder);
  const secretCount = commandMask.secrets.length;
  // The private logs stay until the command ends, since an excerpt may still need them.
  shortenLogs(join(folder, 'logs'));
  for (const _ of copyMasked(folder, runFolder, commandMask)) await setImmediate();
  if (commandMask.secrets.length > secretCount) maskAgain(runFolder, commandMask);
  markStored(folder);
  storedFolders.add(resolve(runFolder));
};

/** Replaces the folder `to` by a masked copy of the logs in a temporary folder that is no run's. */
export const storeLogs = (from: string, to: string): void => {
  rmSync(to, { recursive: true, force: true });
  makeOutputFolder(to);
  finish(copyMasked(from, to, commandMask, isLog));
  storedFolders.add(resolve(to));
};

/** Removes a run folder that nobody needs, and its private folder if it has one. */
export const removeRun = (runFolder: string): void => {
  const path = resolve(runFolder);
  const folder = privateFolders.get(path);
  if (folder !== undefined) {
    markStored(folder);
    rmSync(folder, { recursive: true, force: true });
  }
  privateFolders.delete(path);
  storedFolders.delete(path);
  rmSync(path, { recursive: true, force: true });
};
