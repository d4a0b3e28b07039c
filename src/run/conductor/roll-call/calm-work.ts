/**
 * Watches the instances work before a failover. That shows their routine, and makes sure that the
 * fault meets open connections.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { getsStream } from '../../../history/failover/routine.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { grouped } from '../../../model/grouped.ts';
import { duration, list } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { STEADY_WORK } from '../../../model/tolerances.ts';
import type { Roster } from './roster.ts';

const FEWEST_HOLDS = 3;
/** Each request is sent this often, so that a job recurs even if only every third enqueues one. */
const FEWEST_REQUESTS = 16;
/** A loop that polls every two seconds is then seen to recur. */
const SHORTEST_STREAM: Nanos = millisToNanos(7_000);

const hasEnoughWork = ({ begin, calm, holds, leaders }: FailoverRecord): boolean => {
  if (leaders.size > 0) return true;
  if (calm.to - calm.from < (getsStream(begin) ? SHORTEST_STREAM : STEADY_WORK)) return false;
  const loadsByRequest = [...grouped(calm.loads, ({ request }) => request).values()];
  return loadsByRequest.length > 0
    ? loadsByRequest.every(({ length }) => length >= FEWEST_REQUESTS)
    : holds.filter(({ at }) => at >= calm.from).length >= FEWEST_HOLDS;
};

/** @returns why a failover would prove nothing, as a clause. Undefined if it can begin. */
export const watchCalmWork = async (
  roster: Roster,
  record: FailoverRecord,
): Promise<string | undefined> => {
  roster.progress('watching the instances work without a fault');
  // An application with several roles may have one that does not use Redis.
  const mustConnect = getsStream(record.begin) ? [] : roster.alive;
  const unconnected = (): string[] => mustConnect.filter((name) => !record.wasConnected(name));
  if (!(await roster.until(() => unconnected().length === 0, WORK_LIMIT))) {
    return `${list(unconnected())} sent no command to Redis within ${duration(WORK_LIMIT)}`;
  }
  roster.record({ step: 'calm', instances: roster.alive });
  if (!(await roster.until(() => hasEnoughWork(record), WORK_LIMIT))) {
    return `its work did not keep coming in the ${duration(WORK_LIMIT)} before the fault`;
  }
  const { from, to } = record.calm;
  const usesRedis = roster.alive.some((name) => record.commandsOf(name, from, to).length > 0);
  return usesRedis || !getsStream(record.begin)
    ? undefined
    : 'its requests send no command to the Redis of the test';
};
