/** Finds the members of process groups in /proc, which has no index for that. */
import { readdirSync } from 'node:fs';
import { clockFrom, type Nanos, nanos } from '../../model/time.ts';
import { type ProcStat, procStat } from './proc-stat.ts';

/** After a longer time, an id may belong to another process. */
const REMEMBERED: Nanos = nanos(1_000);

const { now } = clockFrom('0');
let lastScan = { at: 0, groupOf: new Map<number, number>() };

export const everyPid = (): number[] => readdirSync('/proc').map(Number).filter(Number.isInteger);

/**
 * By process id, leaders included. Each of our groups has its own session, so no outsider can join
 * it. Processes that a recent scan found in other groups are therefore not read again.
 */
export const membersOf = (groups: readonly number[]): ReadonlyMap<number, ProcStat> => {
  const known = now() - lastScan.at < REMEMBERED ? lastScan.groupOf : undefined;
  lastScan = { at: now(), groupOf: new Map() };
  const members = new Map<number, ProcStat>();
  for (const pid of everyPid()) {
    const earlier = known?.get(pid);
    const isOutsider = earlier !== undefined && !groups.includes(earlier) && !groups.includes(pid);
    const stat = isOutsider ? undefined : procStat(pid);
    const group = isOutsider ? earlier : stat?.group;
    if (group !== undefined) lastScan.groupOf.set(pid, group);
    if (stat && groups.includes(stat.group)) members.set(pid, stat);
  }
  return members;
};
