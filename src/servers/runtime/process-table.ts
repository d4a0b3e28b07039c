/**
 * Answers questions about the processes of this machine, such as their state, parent and CPU time.
 * There are two implementations: one reads /proc, and the other runs `ps` if there is none (macOS).
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import type { Millis } from '../../model/time.ts';
import { everyPid, membersOf } from './group-members.ts';
import { HAS_PROC, procFile, procStat, stateIn } from './proc-stat.ts';

interface Relations {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** In ticks since boot, or -1 where that is not known. */
  readonly startedAt: number;
}

export interface ProcessTable {
  /**
   * The start time, in letters and digits. With the pid it is unique since boot. Undefined if the
   * process has ended.
   */
  startOf(pid: number): string | undefined;
  /**
   * One letter: R running, S sleeping, T stopped, Z zombie, … Undefined if there is no such
   * process.
   */
  stateOf(pid: number): string | undefined;
  /** The state of each process in the group. Slow: it reads all processes. */
  statesOfGroup(group: number): string[];
  /** Whether a thread of the group runs, or waits for a processor. */
  isRunnable(group: number): boolean;
  /** The CPU time of the group's processes without its leader. */
  cpuOfMembers(leader: number): Millis;
  /** Reads every process of the machine, which is slow. */
  relations(): Relations[];
  /** Command lines, by pid. */
  commands(): ReadonlyMap<number, string>;
}

export const commandOf = (pid: number): string =>
  procFile(pid, 'cmdline')?.replaceAll('\0', ' ') ?? '';

/**
 * All threads are read, since a process shows only the state of its first thread, and that of a JVM
 * always sleeps.
 */
const hasRunnableThread = (pid: number): boolean => {
  try {
    return readdirSync(`/proc/${pid}/task`).some(
      (id) => stateIn(readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8')) === 'R',
    );
  } catch {
    return true; // a thread has just ended, so it ran
  }
};

export const fromProc: ProcessTable = {
  startOf(pid) {
    const stat = procStat(pid);
    return stat?.state === 'Z' ? undefined : stat?.startedAt;
  },
  stateOf: (pid) => procStat(pid)?.state,
  statesOfGroup: (group) =>
    [...membersOf([group]).values()].map(({ state }) => state).filter((state) => state !== 'Z'),
  isRunnable: (group) => [...membersOf([group]).keys()].some(hasRunnableThread),
  cpuOfMembers: (leader) =>
    [...membersOf([leader])].reduce((sum, [pid, { cpu }]) => (pid === leader ? sum : sum + cpu), 0),
  relations: () =>
    everyPid().flatMap((pid) => {
      const stat = procStat(pid);
      return stat
        ? [{ pid, parent: stat.parent, group: stat.group, startedAt: Number(stat.startedAt) }]
        : [];
    }),
  commands: () => new Map(everyPid().map((pid) => [pid, commandOf(pid)])),
};

/**
 * Runs `ps` with these columns, and returns for each line its first column and the rest. The
 * environment keeps times independent of the user's language and time zone. Each column gets its
 * own `-o`, since some `ps` would read `-o pid=,stat=` as one column with the header `,stat=`.
 */
const ps = (
  columns: readonly string[],
  ...selection: readonly string[]
): [first: string, rest: string][] => {
  const words = [...selection, ...columns.flatMap((column) => ['-o', `${column}=`])];
  const env = { PATH: process.env['PATH'] ?? '', LC_ALL: 'C', TZ: 'UTC' };
  try {
    const lines = execFileSync('ps', words, {
      encoding: 'utf8',
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
      maxBuffer: 2 ** 26,
    }).split('\n');
    return lines.flatMap((line) =>
      [...line.matchAll(/^\s*(\S+)\s+(.*)$/g)].map(
        ([, first = '', rest = '']): [string, string] => [first, rest],
      ),
    );
  } catch {
    return []; // there is no such process
  }
};

const UNITS_FROM_SECOND_TO_DAY: readonly Millis[] = [1_000, 60_000, 3_600_000, 86_400_000];

/**
 * Parses a time such as `1-02:03:04.05`: days, hours, minutes and seconds, of which the leading
 * ones may be missing.
 */
const parseCpuTime = (text: string): Millis =>
  text
    .split(/[-:]/)
    .reverse()
    .reduce((sum, part, place) => sum + Number(part) * (UNITS_FROM_SECOND_TO_DAY[place] ?? 0), 0);

export const fromPs: ProcessTable = {
  startOf(pid) {
    const [state, start] = ps(['stat', 'lstart'], '-p', String(pid))[0] ?? [];
    return state?.startsWith('Z') ? undefined : start?.replace(/\W/g, '');
  },
  stateOf: (pid) => ps(['pid', 'stat'], '-p', String(pid))[0]?.[1].slice(0, 1),
  statesOfGroup: (group) =>
    ps(['pgid', 'stat'], '-ax').flatMap(([id, state]) =>
      Number(id) === group && !state.startsWith('Z') ? [state.slice(0, 1)] : [],
    ),
  isRunnable: (group) => fromPs.statesOfGroup(group).includes('R'),
  cpuOfMembers: (leader) =>
    ps(['pid', 'pgid', 'time'], '-ax').reduce((sum, [pid, rest]) => {
      const [group, time = ''] = rest.split(/\s+/);
      return Number(group) === leader && Number(pid) !== leader ? sum + parseCpuTime(time) : sum;
    }, 0),
  relations: () =>
    ps(['pid', 'ppid', 'pgid', 'comm'], '-ax').flatMap(([pid, rest]) => {
      const [parent, group, program] = rest.split(/\s+/);
      const isPsItself = Number(parent) === process.pid && program === 'ps';
      return isPsItself
        ? []
        : [{ pid: Number(pid), parent: Number(parent), group: Number(group), startedAt: -1 }];
    }),
  commands: () =>
    new Map(ps(['pid', 'command'], '-axww').map(([pid, command]) => [Number(pid), command])),
};

export const processTable = HAS_PROC ? fromProc : fromPs;

/**
 * Signals a process, or with a negative id its whole group. It is no error if that has ended
 * already.
 */
export const kill = (pid: number, signal: NodeJS.Signals = 'SIGKILL'): void => {
  try {
    process.kill(pid, signal);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    // macOS answers EPERM for a group whose processes have all ended, and are not waited for yet.
    const hasEnded =
      code === 'ESRCH' ||
      (code === 'EPERM' && pid < 0 && processTable.statesOfGroup(-pid).length === 0);
    if (!hasEnded) throw cause;
  }
};
