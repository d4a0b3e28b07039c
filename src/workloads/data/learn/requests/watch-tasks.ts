/** Waits for the scheduled tasks of a service, and learns what they do for a request. */

import { lastingWrites } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { type Background, isWorkOfTask, type Task, tasksIn } from './background-locks.ts';

/** An instance may ask for a background lock only twice a minute. The test misses a rarer task. */
export const LONGEST_PERIOD: Millis = 35_000;
const LOOK_INTERVAL: Millis = 200;

export const backgroundOf = (bed: DataBed): Background => ({
  sent: bed.instances
    .flatMap((instance) => bed.sentBy(instance, 0))
    .sort((one, other) => one.line - other.line),
  isOpen: (query) => !bed.isConnectionClosed(query),
});

/** The instances have been up for some time already, and only the rest of a period is awaited. */
export const findTasks = async (
  bed: DataBed,
  profile: CallProfile,
  readyAt: Nanos,
): Promise<Task[]> => {
  await pause(Math.max(0, LONGEST_PERIOD - bed.since(readyAt)), bed.signal);
  return tasksIn(backgroundOf(bed), profile, readyAt);
};

export const writesSince = (bed: DataBed, from: Nanos): Exchange[] =>
  bed.instances
    .flatMap((instance) => lastingWrites(bed.sentBy(instance, from)))
    .filter(isWorkOfTask)
    .sort((one, other) => one.line - other.line);

/**
 * The writes that the task makes for a request that has just ended. Its next round finds that work.
 * What the round after that writes too, such as a heartbeat, does not depend on any request.
 * @param from when the request began
 * @returns undefined if the task has stopped
 */
export const learnWorkOfTask = async (
  bed: DataBed,
  { at }: Task,
  { requests: places }: CallProfile,
  from: Nanos,
): Promise<Exchange[] | undefined> => {
  const endedAt = bed.now;
  const rounds = (): Exchange[] =>
    bed.queriesOf(bed.instances, endedAt).filter(({ shape }) => shape === at.shape);
  // Only the beginning of a third round shows that the second is over.
  if (!(await bed.until(() => rounds().length >= 3, 3 * LONGEST_PERIOD, LOOK_INTERVAL))) {
    return undefined;
  }
  const [, idle] = rounds()
    .map((round) => round.at)
    .sort((one, other) => one - other);
  const writes = writesSince(bed, from);
  const ofOthers = new Set([
    ...places.map(({ shape }) => shape),
    ...writes.filter((write) => write.at >= (idle as Nanos)).map(({ shape }) => shape),
  ]);
  return writes.filter(({ shape }) => !ofOthers.has(shape));
};
