/** Waits for the scheduled tasks of a service, and learns what they do for a request. */

import { lastingWrites } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import {
  type Background,
  type FoundTask,
  guardOf,
  isWorkOfTask,
  type Task,
  tasksIn,
} from './background-locks.ts';

/** An instance may ask for a background lock only twice a minute. The test misses a rarer task. */
export const LONGEST_PERIOD: Millis = 35_000;
const LOOK_INTERVAL: Millis = 200;

export const backgroundOf = (bed: DataBed): Background => ({
  sent: bed.instances
    .flatMap((instance) => bed.sentBy(instance, 0))
    .sort((one, other) => one.line - other.line),
  forgotten: bed.finishedTrials.forgotten,
  isOpen: (query) => !bed.isConnectionClosed(query),
});

/** The instances have been up for some time already, and only the rest of a period is awaited. */
export const findTasks = async (
  bed: DataBed,
  profile: CallProfile,
  readyAt: Nanos,
): Promise<FoundTask[]> => {
  const idleFrom = bed.now;
  const tasks = () => tasksIn(backgroundOf(bed), profile, { readyAt, idleFrom });
  await pause(Math.max(0, LONGEST_PERIOD - bed.since(readyAt)), bed.signal);
  // A task that has only been seen at the work of requests may have rounds without them too.
  const areAllPeriodic = (): boolean => tasks().every(({ at }) => at.isShared);
  await bed.until(areAllPeriodic, LONGEST_PERIOD - bed.since(idleFrom), 5 * LOOK_INTERVAL);
  return tasks();
};

export const writesSince = (bed: DataBed, profile: CallProfile, from: Nanos): Exchange[] =>
  bed.instances
    .flatMap((instance) => lastingWrites(bed.sentBy(instance, from)))
    .filter((write) => isWorkOfTask(write, profile))
    .sort((one, other) => one.line - other.line);

/** What a task does for one request without a fault. */
export interface UsualRound {
  /** All writes of the round that has found the request's work, and of the jobs that it began. */
  readonly writes: readonly Exchange[];
  /** The first write that the task has sent itself, and not through a job. A trial holds it back. */
  readonly first: Exchange | undefined;
  /** From the beginning of that round to its last write. */
  readonly length: Millis;
  /** The longest time between two rounds. It is 0 if only work begins a round. */
  readonly period: Millis;
}

/**
 * Watches the round that finds the work of a call which has just ended. What a later round writes
 * too, such as a heartbeat, does not depend on any request.
 * @returns undefined if the task has stopped
 */
export const watchRound = async (
  bed: DataBed,
  { lock, at }: Task,
  profile: CallProfile,
  call: AppCall,
): Promise<UsualRound | undefined> => {
  const roundsSince = (from: Nanos): Nanos[] =>
    bed
      .queriesOf(bed.instances, from)
      .flatMap((query) => (query.shape === at.shape ? query.at : []))
      .sort((one, other) => one - other);
  const endedAt = bed.now;
  // Only the beginning of a third round shows that the second is over.
  const hasIdled = (): boolean => !at.isShared || roundsSince(endedAt).length >= 3;
  if (!(await bed.until(hasIdled, 3 * LONGEST_PERIOD, LOOK_INTERVAL))) return undefined;
  const [next = 0, idle = bed.now, last = 0] = roundsSince(endedAt);

  const guards = guardOf(lock, backgroundOf(bed), profile);
  const repliedAt = call.returned()?.at ?? endedAt;
  const sent = writesSince(bed, profile, call.from);
  const heartbeats = new Set(sent.flatMap((write) => (write.at >= idle ? write.shape : [])));
  const work = sent.filter(
    ({ shape, at }) => !heartbeats.has(shape) && (guards(shape) || at > repliedAt),
  );
  // A task may hand its work to a job, which then writes it without the lock.
  const first =
    work.find(({ shape }) => guards(shape)) ??
    work.find((write) => at.isShared && write.at > endedAt);
  const began = roundsSince(call.from).findLast((round) => round <= (first?.at ?? 0));
  const writes = work.filter((write) => write.at >= (began ?? bed.now));
  return {
    writes,
    first,
    length: nanosToMillis((writes.at(-1)?.at ?? 0) - (began ?? 0)),
    period: at.isShared ? nanosToMillis(Math.max(idle - next, last - idle)) : 0,
  };
};
