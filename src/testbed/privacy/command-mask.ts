/**
 * The mask of this process, and the folders to which it applies when the command ends. If the
 * process is killed before that, a second one masks them.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { resolve } from 'node:path';
import { programOf } from '../../servers/runtime/package-root.ts';
import { Mask } from './mask.ts';
import { maskFolder } from './mask-folder.ts';

export type MaskOrder =
  { readonly name: string; readonly value: string } | { readonly folder: string };

/**
 * `read` fails when our end of the pipe closes, however this process ends. Only then does the shell
 * start Node. Its commands are built in, so no secret appears in the list of processes.
 */
const SCRIPT =
  'all=; while IFS= read -r order; do all="$all${all:+,}$order"; done; printf "[%s]" "$all" | "$@"';

const startStandby = (): ChildProcess => {
  const command = [process.execPath, programOf('src/testbed/privacy/mask-after-kill')];
  const child = spawn('/bin/sh', ['-c', SCRIPT, 'redlock-chaos-mask', ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without it, a command that ends normally still masks its folders.
  child.once('error', () => {}).unref();
  (child.stdin as Socket | null)?.on('error', () => {}).unref();
  return child;
};

const folders = new Set<string>();
const unsentOrders: MaskOrder[] = [];
let standby: ChildProcess | undefined;

const tellStandby = (order: MaskOrder): void => {
  unsentOrders.push(order);
  if (!commandMask.hasSecrets || folders.size === 0) return;
  standby ??= startStandby();
  for (const unsent of unsentOrders.splice(0)) standby.stdin?.write(`${JSON.stringify(unsent)}\n`);
};

export const commandMask: Mask = new Mask((name, value) => tellStandby({ name, value }));

export const maskAtEnd = (path: string): void => {
  const folder = resolve(path);
  folders.add(folder);
  tellStandby({ folder });
};

/** Runs the one command of this process, and then masks its folders. */
export const withMaskedFolders = async <Result>(
  command: () => Promise<Result>,
  say: (line: string) => void,
): Promise<Result> => {
  try {
    return await command();
  } finally {
    for (const failure of [...folders].flatMap((path) => maskFolder(path, commandMask))) {
      say(failure);
    }
    standby?.kill('SIGKILL');
  }
};
