/**
 * Measures whether this machine has room for another run, so that the scheduler can start as many
 * as it bears. The measurement sets a few short timers and sees how late they fire. It also looks
 * at the idle time of the processors, and at the free memory.
 */

import { availableParallelism, cpus } from 'node:os';
import { pause } from '../../model/deadline.ts';
import { clockFrom, type Millis, nanosToMillis } from '../../model/time.ts';

/**
 * - `busy`: this process has to wait for a processor.
 * - `responsive`: its timers fire on time.
 * - `idle`: the machine also has processor time and memory to spare.
 */
export type MachineLoad = 'busy' | 'responsive' | 'idle';

/** Together, the timers last long enough to show the load of the run that was started last. */
const TIMERS = 10;
const TIMER: Millis = 20;
/** On an idle machine a timer is late by less than a millisecond. */
const TOLERATED_DELAY: Millis = 2;
const MIN_IDLE_SHARE = 0.15;
/** 3 GiB, which is enough for the runs that are still starting, even with JVMs. */
const SPARE_MEMORY = 3 * 2 ** 30;

const processorTimes = (): { idle: number; all: number } =>
  cpus().reduce(
    (sum, { times: { idle, user, nice, sys, irq } }) => ({
      idle: sum.idle + idle,
      all: sum.all + idle + user + nice + sys + irq,
    }),
    {
      idle: 0,
      all: 0,
    },
  );

/**
 * How many processors have had nothing to do, on average. For example, 0.5 is half of one.
 * @throws the signal's reason
 */
export const idleProcessorsDuring = async (time: Millis, signal: AbortSignal): Promise<number> => {
  const before = processorTimes();
  await pause(time, signal);
  const { idle, all } = processorTimes();
  // A container may be allowed fewer processors than the machine shows as idle.
  return (availableParallelism() * (idle - before.idle)) / Math.max(1, all - before.all);
};

/** @throws the signal's reason */
export const measureLoad = async (signal: AbortSignal): Promise<MachineLoad> => {
  // Only differences of time are used, so the clock's origin does not matter.
  const { now } = clockFrom('0');
  const before = processorTimes();
  const began = now();
  for (let timer = 0; timer < TIMERS; timer += 1) await pause(TIMER, signal);
  if (nanosToMillis(now() - began) >= TIMERS * (TIMER + TOLERATED_DELAY)) return 'busy';
  const { idle, all } = processorTimes();
  const hasIdleTime = idle - before.idle > MIN_IDLE_SHARE * (all - before.all);
  return hasIdleTime && process.availableMemory() > SPARE_MEMORY ? 'idle' : 'responsive';
};
