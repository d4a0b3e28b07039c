/**
 * Watches the instances work before a failover. That shows their routine, and makes sure that the
 * fault meets open connections.
 */

import { failingServerInWords } from '../../../history/failover/failing-server.ts';
import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { usesServer } from '../../../history/failover/routine.ts';
import { NEVER } from '../../../history/time-span.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import type { RollCallLine } from '../../../model/event.ts';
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

const hasEnoughWork = ({ subject, calm, holds, leaders }: FailoverRecord): boolean => {
  if (leaders.size > 0) return true;
  if (calm.to - calm.from < (subject.kind === 'data' ? SHORTEST_STREAM : STEADY_WORK)) return false;
  const loadsByRequest = [...grouped(calm.loads, ({ request }) => request).values()];
  return loadsByRequest.length > 0
    ? loadsByRequest.every(({ length }) => length >= FEWEST_REQUESTS)
    : holds.filter(({ at }) => at >= calm.from).length >= FEWEST_HOLDS;
};

/** Why a failover would prove nothing. */
type Obstacle = Pick<RollCallLine, 'why' | 'isUnused'>;

/** @returns undefined if the failover can begin */
export const watchCalmWork = async (
  roster: Roster,
  record: FailoverRecord,
): Promise<Obstacle | undefined> => {
  roster.progress('watching the instances work without a fault');
  const { begin, subject } = record;
  const server = failingServerInWords(begin);
  // Every instance needs the server of its lock. Any other server may be unused.
  const isLockServer = subject.kind !== 'data' && begin.failingServer === undefined;
  const hasStarted = (name: string): boolean =>
    isLockServer ? record.wasConnected(name) : record.traffic.sentBy(name, 0, NEVER).length > 0;
  const unstarted = (): string[] =>
    subject.kind === 'data' ? [] : roster.alive.filter((name) => !hasStarted(name));
  if (!(await roster.until(() => unstarted().length === 0, WORK_LIMIT))) {
    return { why: `${list(unstarted())} sent nothing to ${server} within ${duration(WORK_LIMIT)}` };
  }
  roster.record({ step: 'calm', instances: roster.alive });
  if (!(await roster.until(() => hasEnoughWork(record), WORK_LIMIT))) {
    return { why: `its work did not keep coming in the ${duration(WORK_LIMIT)} before the fault` };
  }
  const { calm } = record;
  if (isLockServer || roster.alive.some((name) => usesServer(name, calm))) return undefined;
  const senderInWords = subject.kind === 'data' ? 'its requests send' : 'its work sends';
  return { why: `${senderInWords} no command to ${server}`, isUnused: true };
};
