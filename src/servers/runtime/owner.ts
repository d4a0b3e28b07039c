/**
 * Identifies the owner of a resource, such as a container or a temporary folder. The owner is
 * written into the resource's name or labels as `<host>-<namespace>-<pid>-<start>`. Any later
 * command can then tell whether the owner is still alive, and remove the leftovers of dead runs
 * without touching those of live ones.
 */

import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { processTable } from './process-table.ts';

/** `unknown`: the process belongs to another boot or PID namespace, or is hidden from us. */
export type OwnerState = 'alive' | 'dead' | 'unknown';

const OWNER = /^(.+)-([0-9a-f]{12})-(\d+)-(\w+)$/;

/**
 * Identifies this boot and this PID namespace, within which process ids are comparable. If the
 * kernel reuses a namespace's number, that does no harm, since all processes of the earlier
 * namespace have ended by then.
 */
const thisPidNamespace = (): string => {
  const [boot, namespace] =
    process.platform === 'linux'
      ? [readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'), readlinkSync('/proc/self/ns/pid')]
      : [execFileSync('sysctl', ['-n', 'kern.bootsessionuuid'], { encoding: 'utf8' }), ''];
  return hash('sha256', `${boot}${namespace}`).slice(0, 12);
};

const hostWord = (): string =>
  hostname()
    .replace(/[^\w.-]/g, '')
    .slice(0, 60) || 'host';

/**
 * The owner string of this process, or of another one here. It is safe in labels, file names and
 * command lines. The host is only informative, and the start time tells the process from a later one
 * with the same id.
 */
export const thisOwner = (pid = process.pid): string =>
  [hostWord(), thisPidNamespace(), pid, processTable.startOf(pid)].join('-');

/**
 * `dead` only if the owner belonged to the same boot and PID namespace. After a reboot the owner is
 * dead too, but we cannot distinguish that from another host of the same name that uses the same
 * engine.
 */
export const ownerState = (owner: string): OwnerState => {
  const [, , pidNamespace, pid, start] = OWNER.exec(owner) ?? [];
  if (pidNamespace !== thisPidNamespace()) return 'unknown';
  // Undefined if no process with this id is visible. Another start time means that the id was
  // reused.
  const currentStart = processTable.startOf(Number(pid));
  if (currentStart === undefined && isHidden(Number(pid))) return 'unknown';
  return currentStart === start ? 'alive' : 'dead';
};

/** The owner's process id, in its own PID namespace. */
export const pidOf = (owner: string): number => Number(OWNER.exec(owner)?.[3]);

/**
 * With the mount option `hidepid`, other users' processes are missing in /proc, but a signal still
 * shows that they exist.
 */
const isHidden = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return false;
  } catch (cause) {
    return (cause as NodeJS.ErrnoException).code === 'EPERM';
  }
};

/** Such as `process 812 on build-3`, for messages. */
export const ownerInWords = (owner: string): string => {
  const [, host, , pid] = OWNER.exec(owner) ?? [];
  return pid === undefined ? 'a process unknown' : `process ${pid} on ${host}`;
};

export interface OwnerMark {
  readonly project: string;
  readonly owner: string;
}

export const markFor = (project: string, pid?: number): string => `${project}-${thisOwner(pid)}`;

/** A glob(7) pattern for the marks of all processes here. */
export const anyMarkHere = (): string => `redlock-chaos-*-${thisPidNamespace()}-*`;

export const readMark = (word: string): OwnerMark | undefined => {
  const [, project, owner] = /^(redlock-chaos-[0-9a-z]+)-(.+)$/.exec(word) ?? [];
  return project !== undefined && owner !== undefined && OWNER.test(owner)
    ? { project, owner }
    : undefined;
};
