/**
 * Keeps watching an instance that works again, but still has a connection to the former primary on
 * which it has written. Only a failed command is proof, since a pool keeps its idle connections.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { oldWritersOf, rejectedWritesOf } from '../../../history/failover/old-connections.ts';
import { frozenNodesAt } from '../../../history/failover/symptom.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { NEXT_WRITE_LIMIT } from '../../../model/tolerances.ts';
import type { Roster } from './roster.ts';

const LOOK_INTERVAL: Millis = 250;

/** @returns whether an instance has turned out not to work. It is then idle again. */
export const awaitRelapse = async (
  roster: Roster,
  record: FailoverRecord,
  now: () => Nanos,
): Promise<boolean> => {
  // A frozen server rejects nothing, and the row says which connections hang there.
  if (frozenNodesAt(record.readyAt, roster.run.faults.all).length > 0) return false;
  const instances = roster.alive.filter((name) => record.comebacks.has(name));
  const hasRelapsed = (name: string): boolean =>
    rejectedWritesOf(name, record, now()).length > 0 ||
    record.failedLoads.some(
      ({ instance, from }) =>
        instance === name && from > Number(record.comebacks.get(name)?.provedAt),
    );
  const watched = new Set<string>();
  while (nanosToMillis(now() - record.readyAt) < NEXT_WRITE_LIMIT) {
    const writers = instances.filter((name) => oldWritersOf(name, record, now()).length > 0);
    for (const name of writers) watched.add(name);
    const relapsed = [...watched].filter(hasRelapsed);
    if (relapsed.length > 0) roster.record({ step: 'relapse', instances: relapsed });
    if (relapsed.length > 0 || writers.length === 0) return relapsed.length > 0;
    roster.progress(`waiting for ${roster.inWords(writers)} to write again`);
    for (const name of instances) await roster.askToWork(name, true);
    await roster.until(() => false, LOOK_INTERVAL);
  }
  return false;
};
