/**
 * Keeps watching an instance that works again, but still has a connection to the former primary on
 * which it has written. Only a failed command is proof, since a pool keeps its idle connections.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import {
  isRejectedWrite,
  oldWritersOf,
  rejectedWritesOf,
} from '../../../history/failover/old-connections.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { NEXT_WRITE_LIMIT } from '../../../model/tolerances.ts';
import type { Roster } from './roster.ts';

const LOOK_INTERVAL: Millis = 250;

/**
 * Makes the instances idle again that had seemed to work, and have since had a write rejected.
 * @returns whether there are any
 */
export const noteRelapses = (roster: Roster, record: FailoverRecord, now: Nanos): boolean => {
  const hasRelapsed = (name: string): boolean => {
    const { provedAt } = record.comebacks.get(name) ?? {};
    if (provedAt === undefined) return false;
    const hasFailedSince = record.commandsOf(name, provedAt, now).some(isRejectedWrite);
    return hasFailedSince || rejectedWritesOf(name, record, now).length > 0;
  };
  const instances = roster.alive.filter(hasRelapsed);
  if (instances.length > 0) roster.record({ step: 'relapse', instances });
  return instances.length > 0;
};

/** @returns whether an instance has turned out not to work */
export const awaitRelapse = async (
  roster: Roster,
  record: FailoverRecord,
  now: () => Nanos,
): Promise<boolean> => {
  const instances = roster.alive.filter((name) => record.comebacks.has(name));
  while (nanosToMillis(now() - record.readyAt) < NEXT_WRITE_LIMIT) {
    if (noteRelapses(roster, record, now())) return true;
    const writers = instances.filter((name) => oldWritersOf(name, record, now()).length > 0);
    if (writers.length === 0) return false;
    roster.progress(`waiting for ${roster.inWords(writers)} to write again`);
    for (const name of instances) await roster.askToWork(name, true);
    await roster.until(() => false, LOOK_INTERVAL);
  }
  return false;
};
