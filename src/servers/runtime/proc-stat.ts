/**
 * Parses Linux's /proc/<pid>/stat, which has a process's state, parent, group, start time and CPU
 * time. The indexes of the fields here are the numbers in proc(5) minus 3.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { orEmpty, orUndefined } from '../../model/or-undefined.ts';
import type { Millis } from '../../model/time.ts';

/** The unit of the times in the file. USER_HZ is 100 on all current architectures. */
const TICK: Millis = 10;

export interface ProcStat {
  readonly parent: number;
  /** The id of its process group. */
  readonly group: number;
  readonly session: number;
  /** Whether its session has a controlling terminal. */
  readonly hasTerminal: boolean;
  /** One letter: R running, S sleeping, T stopped, Z ended and not yet waited for, … */
  readonly state: string;
  /** In ticks since boot. Distinguishes the process from a later one with the same id. */
  readonly startedAt: string;
  /** CPU time of the process and of its ended children. */
  readonly cpu: Millis;
}

/**
 * The first twenty fields after the process name, which is in parentheses and may itself contain
 * spaces and parentheses. See proc(5).
 */
const fieldsOf = (stat: string): string[] => stat.slice(stat.lastIndexOf(')') + 2).split(' ', 20);

/** The state in the content of a `stat` file, or in its beginning. */
export const stateIn = (stat: string): string => fieldsOf(stat)[0] ?? '';

export const threadCountIn = (stat: string): number => Number(fieldsOf(stat)[17]);

/**
 * The CPU time in the content of a `stat` file: user and system time, of the process and of its
 * ended children.
 */
export const cpuIn = (stat: string): Millis =>
  TICK *
  fieldsOf(stat)
    .slice(11, 15)
    .reduce((sum, field) => sum + Number(field), 0);

export const HAS_PROC = existsSync('/proc/self/stat');

/** Undefined if the process has ended or belongs to another user, or the system lacks that file. */
export const procFile = (pid: number, name: string): string | undefined =>
  orUndefined(() => readFileSync(`/proc/${pid}/${name}`, 'utf8'));

export const threadsOf = (pid: number): number[] =>
  orEmpty(() => readdirSync(`/proc/${pid}/task`)).map(Number);

/**
 * Whether all threads of a process have ended, even if its parent has not yet waited for it. Always
 * false without /proc.
 */
export const hasJustEnded = (pid: number): boolean => {
  const stat = procFile(pid, 'stat');
  return stat === undefined ? HAS_PROC : stateIn(stat) === 'Z' && threadCountIn(stat) <= 1;
};

/** Undefined if there is no such process, or no /proc. */
export const procStat = (pid: number): ProcStat | undefined => {
  const stat = procFile(pid, 'stat');
  if (stat === undefined) return undefined;
  const fields = fieldsOf(stat);
  return {
    parent: Number(fields[1]),
    group: Number(fields[2]),
    session: Number(fields[3]),
    hasTerminal: fields[4] !== '0',
    state: fields[0] ?? '',
    startedAt: fields[19] ?? '',
    cpu: cpuIn(stat),
  };
};

/**
 * Whether a process on Linux has a handler for the signal (`SigCgt`), or blocks it (`SigBlk`).
 * @param status the text of its /proc/PID/status
 * @throws if that text does not tell
 */
export const hasSignalIn = (
  status: string,
  field: 'SigCgt' | 'SigBlk',
  signal: NodeJS.Signals,
): boolean => {
  // The field is a hexadecimal mask, whose lowest bit is the signal 1.
  const mask = BigInt(`0x${new RegExp(`^${field}:\\s*(\\w+)`, 'm').exec(status)?.[1]}`);
  return ((mask >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
};
