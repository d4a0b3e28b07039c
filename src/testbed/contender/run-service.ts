/**
 * The part of a contender whose program is a service: it keeps the service running, and loads it
 * while the acquire gate is open.
 */

import { startsWithStory, USUAL_WORK } from '../../model/application.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { JOB } from '../../model/delivery.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import type { Millis } from '../../model/time.ts';
import type { ProgramHost } from '../drivers/connect.ts';
import { EndedError } from '../drivers/driver.ts';
import type { ServiceProcess } from '../drivers/service-process.ts';
import type { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';

/**
 * Between two requests, so that other copies get the lock too. A workload's `retry` may ask for
 * more.
 */
const LEAST_LOAD_PAUSE: Millis = 30;
/**
 * Each request starts a process. A call to the work address lasts for two of these pauses, so a
 * rival still meets every hold.
 */
const WORK_LOAD_PAUSE: Millis = USUAL_WORK / 2;

/** Between two jobs, so that one worker keeps up with the jobs of all copies. */
const JOB_PAUSE: Millis = 4 * USUAL_WORK;
/**
 * A story begins with a backlog, so that its fault meets a worker that has fetched more jobs than
 * it has begun.
 */
const FIRST_JOBS = 3;
/** Before a command that has ended is started again. */
export const RERUN_PAUSE: Millis = 200;
/**
 * A migration behind a stuck lock fails for a minute, and each start takes CPU time from the other
 * runs.
 */
const QUICK_RERUNS = 8;
const SLOW_RERUN_PAUSE = 2_000;
/**
 * A copy that ends at every start while its server is down must not use up its starts before the
 * server is back.
 */
const QUICK_STARTS = 20;
const SLOW_START_PAUSE = 1_000;

export interface ServiceContext {
  readonly host: ProgramHost;
  readonly gates: Gates;
  /** Resolves when no fault stops the contender. */
  readonly running: () => Promise<void>;
  /** Reports that the run may begin. */
  readonly ready: () => void;
  /** Reports that the command has ended, and is started again. */
  readonly rerun: (code: number | undefined) => void;
  readonly onDiscovery: () => void;
  /** Reports that `--load` has submitted a job. */
  readonly submitted: (job: string) => void;
  /** Resolves when it begins. */
  readonly started: Promise<void>;
  readonly stop: AbortSignal;
}

interface LoadPace {
  readonly rest: Millis;
  /** The first round makes this many calls at once. */
  readonly burst: number;
}

const sendLoad = async (
  service: ServiceProcess,
  { rest, burst }: LoadPace,
  { host, gates, running, started, stop, submitted }: ServiceContext,
): Promise<never> => {
  await started;
  await service.listening(stop);
  let reported: string | undefined;
  for (let calls = burst; ; calls = 1) {
    await running();
    await gates.pass('acquire');
    stop.throwIfAborted();
    const [outcome] = await Promise.all(
      Array.from({ length: calls }, () => service.load((job) => stop.aborted || submitted(job))),
    );
    if (outcome !== undefined && outcome !== reported) host.log(`${outcome}\n`);
    reported = outcome;
    await pause(rest, stop);
  }
};

/**
 * Runs the command once. Resolves when the contender must stop.
 * @throws EndedError if the command ends
 */
const runCommand = async (
  assignment: Assignment,
  customLock: CustomLockAssignment,
  context: ServiceContext,
): Promise<void> => {
  const { traits, source } = customLock;
  const submitsJobs = source.kind === 'program' && source.service?.load?.includes(JOB);
  await using running = await (await import('../drivers/connect.ts')).startService(
    { ...assignment, host: context.host },
    customLock,
    context.onDiscovery,
  );
  const { service } = running;
  const ended = new AbortController();
  const stop = AbortSignal.any([context.stop, ended.signal]);
  const serve = async (): Promise<never> => {
    if (!hasOwnWork(customLock)) {
      await service.listening(stop);
      // The first request opens connections and loads code.
      if (traits && assignment.incarnation === 1 && !traits.service?.application?.worksOnce) {
        await service.load();
      }
      context.ready();
    }
    const least = submitsJobs
      ? JOB_PAUSE
      : traits?.service?.callsWork
        ? WORK_LOAD_PAUSE
        : LEAST_LOAD_PAUSE;
    return sendLoad(
      service,
      {
        rest: Math.max(least, assignment.workload.retry[0]),
        burst: submitsJobs && traits ? FIRST_JOBS : 1,
      },
      { ...context, stop },
    );
  };
  const stopped = new Promise((resolve) =>
    stop.aborted ? resolve(undefined) : stop.addEventListener('abort', resolve, { once: true }),
  );
  try {
    await Promise.race([stopped, service.ended, serve()]);
  } catch (error) {
    if (!context.stop.aborted) throw error;
  } finally {
    ended.abort();
  }
};

/** Waits before the start of an instance that has already been started many times. */
export const slowDownRestarts = async (
  { incarnation }: Assignment,
  stop: AbortSignal,
): Promise<void> => {
  if (incarnation > QUICK_STARTS) await pause(SLOW_START_PAUSE, stop).catch(() => {});
};

const hasOwnWork = ({ traits }: CustomLockAssignment): boolean =>
  traits !== undefined && (traits.service?.hasOwnWork ?? true);

/**
 * A command that runs once may fail because another copy has the lock. In a preflight, only the
 * first end of a copy that starts alone must be a success.
 */
const isRunAgain = (
  { code }: EndedError,
  isFirstEnd: boolean,
  { name, incarnation, workload }: Assignment,
  { traits }: CustomLockAssignment,
): boolean => {
  const isAlone = isFirstEnd && name === 'c1' && incarnation === 1 && workload.contenders === 1;
  return traits ? traits.service?.application?.runsOnce === true : code === 0 || !isAlone;
};

/**
 * Resolves when the contender must stop.
 * @throws EndedError if the service ends
 */
export const runService = async (
  assignment: Assignment,
  customLock: CustomLockAssignment,
  context: ServiceContext,
): Promise<void> => {
  const { gates, rerun, started, stop } = context;
  const service = customLock.traits?.service;
  let isReady = false;
  const ready = (): void => {
    if (!isReady) context.ready();
    isReady = true;
  };
  // The gate does not stop a service's own work. Either the tap holds its first request back, or
  // the service starts later.
  const startsLate = assignment.workload.roles?.[assignment.name]?.connects === 'late';
  if (hasOwnWork(customLock) || startsLate) ready();
  if (startsLate || (hasOwnWork(customLock) && steeringOf(customLock.traits) !== 'gates')) {
    await gates.pass('acquire');
  }
  if (hasOwnWork(customLock) && service?.application && startsWithStory(service.application)) {
    await started;
  }
  if (service?.application) await slowDownRestarts(assignment, stop);
  for (let ends = 0; !stop.aborted; ends += 1) {
    try {
      await runCommand(assignment, customLock, { ...context, ready });
    } catch (error) {
      if (!(error instanceof EndedError && isRunAgain(error, ends === 0, assignment, customLock))) {
        throw error;
      }
      rerun(error.code);
      await pause(
        service?.application?.worksOnce && ends >= QUICK_RERUNS ? SLOW_RERUN_PAUSE : RERUN_PAUSE,
        stop,
      ).catch(() => {});
    }
  }
};
