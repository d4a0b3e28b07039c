/**
 * Finds, stops and ends a process family, including a daemon that has left its process group and
 * lost its parent. A pause or a kill of the program must reach every member.
 *
 * A member is recognised by a mark, a number of 19 digits that it inherits in two forms, since
 * either may be lost:
 * - An environment variable. A daemon may overwrite its environment, and root in a container may
 *   not read that of another user.
 * - The soft limit on file locks, which everybody can read and Linux does not enforce
 *   (getrlimit(2)). `su` resets that limit.
 *
 * Without /proc (macOS), only groups and parents are known.
 */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { orUndefined } from '../../model/or-undefined.ts';
import { thisOwner } from './owner.ts';
import { procFile, procStat } from './proc-stat.ts';
import { processTable } from './process-table.ts';

export const FAMILY_VARIABLE = 'REDLOCK_CHAOS_FAMILY';

/** Limits the searches for new members, since a program may fork faster than we can stop it. */
const MOST_SEARCHES = 20;

export interface Family {
  /**
   * A whole mark from `newMark`, or a prefix from `markPrefixOf`, which stands for several
   * families.
   */
  readonly mark?: string | undefined;
  /** The id of its process group. */
  readonly group?: number | undefined;
}

/**
 * The twelve digits with which all marks of one owner begin. The digits come from a hash, and begin
 * with 1 to 8, so that a whole mark has 19 digits and stays below 2^63.
 */
export const markPrefixOf = (owner: string): string =>
  String(
    10 ** 11 + (createHash('sha256').update(owner).digest().readUIntBE(0, 6) % (8 * 10 ** 11)),
  );

let ownMarkPrefix: string | undefined;
let markCount = 0;

/** The mark for a new family: this process's prefix, and a counter. */
export const newMark = (): string => {
  ownMarkPrefix ??= markPrefixOf(thisOwner());
  markCount += 1;
  return `${ownMarkPrefix}${String(markCount).padStart(7, '0')}`;
};

/**
 * A shell command that copies the mark from the variable into the file lock limit of the process
 * `pid`. Without `prlimit`, the variable remains the only mark.
 */
export const markingCommand = (pid: string): string =>
  `prlimit --pid ${pid} --locks="$${FAMILY_VARIABLE}:" 2>/dev/null`;

/**
 * Copies the mark into this process's limit on file locks. Call it before starting a child, which
 * then inherits the limit.
 */
export const markOwnProcess = (): void => {
  spawnSync('/bin/sh', ['-c', markingCommand(String(process.pid))], { stdio: 'ignore' });
};

/** The limit decides if it looks like a mark, and otherwise the environment does. */
const hasMark = (pid: number, mark: string): boolean =>
  /^Max file locks +(\d{19}) /m.exec(procFile(pid, 'limits') ?? '')?.[1]?.startsWith(mark) ??
  `\0${procFile(pid, 'environ') ?? ''}`.includes(`\0${FAMILY_VARIABLE}=${mark}`);

/**
 * The strays of a family: its members that a signal to its process group does not reach. Members
 * are the processes of the group, the processes with the mark, and all their descendants.
 * @param since Processes that started before this time, in ticks since boot, are not checked for
 *   the mark.
 */
const straysOf = ({ mark, group }: Family, since: number): number[] => {
  const all = processTable.relations();
  const members = new Set(
    all.filter(
      (entry) =>
        entry.group === group ||
        (mark !== undefined && entry.startedAt >= since && hasMark(entry.pid, mark)),
    ),
  );
  // The loop also visits the members that it adds, and so finds all descendants.
  for (const { pid } of members) {
    for (const entry of all) {
      if (entry.parent === pid) members.add(entry);
    }
  }
  // If this process leads the group, a signal to the group would hit this process too. All other
  // members then count as strays.
  const canSignalGroup = group !== process.pid;
  return [...members].flatMap((entry) => {
    const isReachedByGroup = canSignalGroup && entry.group === group;
    return entry.pid === process.pid || isReachedByGroup ? [] : [entry.pid];
  });
};

/** Signals each process, and ignores failures: a process may have ended, or may now run as root. */
export const signalAll = (pids: readonly number[], signal: NodeJS.Signals): void => {
  for (const pid of pids) orUndefined(() => process.kill(pid, signal));
};

/** The start of this process, in ticks since boot. No family that it has started can be older. */
const OWN_START = Number(procStat(process.pid)?.startedAt ?? 0);

/**
 * Pauses all members but this process with SIGSTOP, the group first.
 * @returns what was signalled, with a negative id for the group
 */
export const stopFamily = (family: Family, since = OWN_START): number[] => {
  const stopped = family.group === undefined || family.group === process.pid ? [] : [-family.group];
  signalAll(stopped, 'SIGSTOP');
  // A member may have forked before it was stopped.
  for (let search = 0; search < MOST_SEARCHES; search += 1) {
    const found = straysOf(family, since).filter((pid) => !stopped.includes(pid));
    if (found.length === 0) break;
    signalAll(found, 'SIGSTOP');
    stopped.push(...found);
  }
  return stopped;
};

/**
 * The states of a group's processes and of its strays, one letter each as in proc(5). Ended
 * processes are left out.
 */
export const statesOf = (group: number | undefined, strays: readonly number[]): string[] => [
  ...(group === undefined ? [] : processTable.statesOfGroup(group)),
  ...strays.flatMap((pid) => processTable.stateOf(pid) ?? []).filter((state) => state !== 'Z'),
];

/**
 * Kills all members but this process. They are stopped first, so that none loses its parent or
 * reacts to the death of another.
 */
export const endFamily = (family: Family, since?: number): void =>
  signalAll(stopFamily(family, since), 'SIGKILL');
