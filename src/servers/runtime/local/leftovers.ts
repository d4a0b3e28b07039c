/**
 * Cleans up after a run in local mode. A run has one temporary folder, with a working folder and a
 * log for each server. No list of process ids is kept, since the run may have been killed. Its
 * servers are found in /proc instead, by the folder that they work in or log to.
 */

import { execFile } from 'node:child_process';
import { readlinkSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, sep } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../../../model/deadline.ts';
import { orUndefined } from '../../../model/or-undefined.ts';
import type { Millis } from '../../../model/time.ts';
import { everyPid } from '../group-members.ts';
import { kill } from '../process-table.ts';

const GONE_LIMIT: Millis = 5_000;
const STDERR = 2;

/** Undefined if the process has ended, or belongs to another user. */
const procLink = (pid: string, name: string): string | undefined =>
  orUndefined(() => readlinkSync(`/proc/${pid}/${name}`));

/**
 * Each server gets its log on this descriptor too. That identifies its processes even if they have
 * redirected their output, or gone into the background.
 */
export const LOG_DESCRIPTOR = 9;

/**
 * Finds the processes of a run's folder, or of one server's working folder in it. Our own servers
 * work there, and have a mount namespace of their own, unlike a user's shell in the same folder. A
 * command of the user may work anywhere, and is recognised by its log.
 */
export const serversIn = (folder: string): number[] => {
  const ownMountNamespace = procLink('self', 'ns/mnt');
  if (ownMountNamespace === undefined) return []; // local mode runs on Linux only
  const worksThere = (pid: string): boolean =>
    `${procLink(pid, 'cwd')}${sep}`.startsWith(folder + sep) &&
    procLink(pid, 'ns/mnt') !== ownMountNamespace;
  // The server that works in `<run>/redis-1` logs to `<run>/redis-1.log`, and `folder` may be
  // either level.
  const isLog = (file = ''): boolean =>
    file === `${folder}.log` || (dirname(file) === folder && file.endsWith('.log'));
  const logsThere = (pid: string): boolean =>
    [STDERR, LOG_DESCRIPTOR].some((descriptor) => isLog(procLink(pid, `fd/${descriptor}`)));
  const otherPids = everyPid().filter((pid) => pid !== process.pid);
  return otherPids.filter((pid) => worksThere(String(pid)) || logsThere(String(pid)));
};

/**
 * Kills the processes of a folder, until none is left.
 * @throws InfrastructureError if one does not end
 */
export const endServersIn = (folder: string): Promise<true> =>
  until(GONE_LIMIT, `the servers in ${folder} ending`, async () => {
    const servers = serversIn(folder);
    for (const pid of servers) kill(pid);
    return servers.length === 0 || undefined;
  });

/**
 * Ends the servers that work in a folder, then removes it. The folder is renamed first: a server
 * that is just starting then does not find its hosts file, and ends by itself.
 * @throws InfrastructureError if one does not end
 */
export const removeFolder = async (folder: string): Promise<void> => {
  const renamedFolder = `${folder}-leaving`;
  try {
    renameSync(folder, renamedFolder);
  } catch (cause) {
    // Another process is removing it.
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw cause;
  }
  await endServersIn(renamedFolder);
  // The removal is asynchronous: a database has thousands of files, and other runs need this thread
  // meanwhile.
  const remove = () => rm(renamedFolder, { recursive: true, force: true });
  // Only root can empty a folder without the permission to write, such as Go makes for its modules.
  // `chmod` may miss files that the first attempt is still removing, so its own result means nothing.
  await remove().catch(() =>
    promisify(execFile)('chmod', ['-R', 'u+rwX', renamedFolder]).then(remove, remove),
  );
};
