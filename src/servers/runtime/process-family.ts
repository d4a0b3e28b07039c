/**
 * Finds, stops and ends everything that a program has started, also a daemon that has left its
 * process group and lost its parent.
 *
 * Such a process is known by a mark that it has inherited, in two forms. One is a variable. A
 * daemon may clear or overwrite its environment, and root in a container may not read that of
 * another user. So the other is the soft limit on file locks, which everybody can read and Linux
 * does not enforce (getrlimit(2)). `su` resets that limit, and keeps the variable. Without /proc
 * (macOS), only groups and parents are known.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { thisOwner } from './owner.ts';
import { procStat } from './proc-stat.ts';
import { processTable } from './process-table.ts';

export const FAMILY_VARIABLE = 'REDLOCK_CHAOS_FAMILY';

/** A program that forks faster than it is stopped must not hold up the command. */
const MOST_SEARCHES = 20;

export interface Family {
  /** A mark, or with `marksOf` the beginning of several. */
  readonly mark?: string | undefined;
  /** The id of its process group. */
  readonly group?: number | undefined;
}

/** The twelve digits with which all marks of a command begin. */
export const marksOf = (owner: string): string =>
  String(
    10 ** 11 + (createHash('sha256').update(owner).digest().readUIntBE(0, 6) % (8 * 10 ** 11)),
  );

let ownMarks: string | undefined;
let lastMark = 0;

/** The value of the variable for a new family. It fits a limit of 63 bits. */
export const newMark = (): string => {
  ownMarks ??= marksOf(thisOwner());
  lastMark += 1;
  return `${ownMarks}${String(lastMark).padStart(7, '0')}`;
};

/**
 * A shell command that gives a process the mark of the variable as its limit. Without `prlimit`,
 * the variable is the only mark.
 */
export const markingCommand = (pid: string): string =>
  `prlimit --pid ${pid} --locks="$${FAMILY_VARIABLE}:" 2>/dev/null`;

/** Marks this process, which must come before it starts another. */
export const markOwnProcess = (): void =>
  void spawnSync('/bin/sh', ['-c', markingCommand(String(process.pid))], { stdio: 'ignore' });

const procFile = (pid: number, name: string): string => {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return ''; // it has ended, or belongs to another user
  }
};

const hasMark = (pid: number, mark: string): boolean =>
  /^Max file locks +(\d{19}) /m.exec(procFile(pid, 'limits'))?.[1]?.startsWith(mark) ??
  `\0${procFile(pid, 'environ')}`.includes(`\0${FAMILY_VARIABLE}=${mark}`);

/**
 * The members outside the group. `since`: no marked process has started earlier, in ticks since
 * boot.
 */
const straysOf = ({ mark, group }: Family, since: number): number[] => {
  const all = processTable.relations();
  const members = new Set(
    all.filter(
      (one) =>
        one.group === group ||
        (mark !== undefined && one.startedAt >= since && hasMark(one.pid, mark)),
    ),
  );
  for (const { pid } of members) {
    for (const one of all) {
      if (one.parent === pid) members.add(one);
    }
  }
  // This process cannot signal its own group, so there it takes the members one by one.
  return [...members].flatMap((one) =>
    one.pid !== process.pid && (one.group !== group || group === process.pid) ? [one.pid] : [],
  );
};

/** A process may have ended, or have become root's. */
export const signalAll = (pids: readonly number[], signal: NodeJS.Signals): void => {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {}
  }
};

const OWN_START = Number(procStat(process.pid)?.startedAt ?? 0);

/**
 * Stops all members but this process, the group first.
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

/** The states of a group's processes and of some strays, one letter each as in proc(5). */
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
