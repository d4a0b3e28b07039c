/**
 * Finds the processes that belong to given process groups, on Linux. /proc has no index by group,
 * so every process must be looked at. Since a run asks often, the result of the last scan is used
 * to skip processes that belong to other groups.
 */
import { readdirSync } from 'node:fs';
import { clockFrom, millisToNanos, type Nanos } from '../../model/time.ts';
import { type ProcStat, procStat } from './proc-stat.ts';

/** An older scan is not trusted, since a process id may have been reused by then. */
const SCAN_VALID_FOR: Nanos = millisToNanos(1_000);

const { now } = clockFrom('0');
let lastScan = { at: 0, groupOf: new Map<number, number>() };

export const everyPid = (): number[] => readdirSync('/proc').map(Number).filter(Number.isInteger);

/**
 * The members of these groups by process id, leaders included. Each of our groups has its own
 * session, so no outsider can join it. Processes that a recent scan found in other groups are
 * therefore not read again.
 */
export const membersOf = (groups: readonly number[]): ReadonlyMap<number, ProcStat> => {
  const known = now() - lastScan.at < SCAN_VALID_FOR ? lastScan.groupOf : undefined;
  lastScan = { at: now(), groupOf: new Map() };
  const members = new Map<number, ProcStat>();
  for (const pid of everyPid()) {
    const earlierGroup = known?.get(pid);
    // A process whose id is in `groups` is that group's leader. The last scan may have seen it
    // before it created the group.
    const isOutsider =
      earlierGroup !== undefined && !groups.includes(earlierGroup) && !groups.includes(pid);
    const stat = isOutsider ? undefined : procStat(pid);
    const group = isOutsider ? earlierGroup : stat?.group;
    if (group !== undefined) lastScan.groupOf.set(pid, group);
    if (stat && groups.includes(stat.group)) members.set(pid, stat);
  }
  return members;
};
