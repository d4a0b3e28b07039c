/**
 * Runs one instance of the user's service. It starts the service, starts it again if it is a
 * command that ends after each job, and runs the user's `--load` command in a loop.
 *
 * The load pauses while the instance's `acquire` gate is closed, which is how a scenario decides
 * who may work. `traits` are undefined during the preflight.
 */

import { startsWithStory, USUAL_WORK } from '../../model/application.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { JOB } from '../../model/delivery.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import { hasPlaceholder } from '../../model/placeholder.ts';
import type { Millis } from '../../model/time.ts';
import type { ProgramHost } from '../drivers/connect.ts';
import { EndedError } from '../drivers/driver.ts';
import type { ServiceProcess } from '../drivers/service-process.ts';
import type { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';

/**
 * The pause between two runs of `--load`, so that other instances get the lock too. A scenario's
 * `retry` may ask for more.
 */
const LEAST_LOAD_PAUSE: Millis = 30;
/**
 * The pause for a service that calls `WORK_URL`. Each run of `--load` costs a process, so it is
 * longer. Such a call lasts for two of these pauses, so another instance still asks for the lock
 * during each.
 */
const WORK_LOAD_PAUSE: Millis = USUAL_WORK / 2;

/**
 * The pause between two submitted jobs, so that one worker keeps up with the jobs of all instances.
 */
const JOB_PAUSE: Millis = 4 * USUAL_WORK;
/**
 * A scenario begins with a backlog, so that its fault meets a worker that has fetched more jobs
 * than it has begun.
 */
const FIRST_JOBS = 3;
/** The pause before a command that has ended is started again. */
export const RERUN_PAUSE: Millis = 200;
/**
 * After this many ends, a command whose work is done only once, such as a migration, is started
 * more slowly. A migration behind a stuck lock fails for a minute, and each start takes CPU time
 * from the other runs.
 */
const QUICK_RERUNS = 8;
const SLOW_RERUN_PAUSE = 2_000;
/**
 * After this many starts, an instance is started more slowly. The number of starts is limited, and
 * an instance that keeps ending while its server is down must not use them up.
 */
const QUICK_STARTS = 20;
const SLOW_START_PAUSE = 1_000;

export interface ServiceContext {
  readonly host: ProgramHost;
  readonly gates: Gates;
  readonly whenUnpaused: () => Promise<void>;
  /** Reports that the run may begin. */
  readonly ready: () => void;
  /** Reports that the command has ended, and is started again. */
  readonly rerun: (code: number | undefined) => void;
  /** Reports that the service has asked a Redis Sentinel where the primary is. */
  readonly onDiscovery: () => void;
  /** Reports that `--load` has submitted a job. */
  readonly submitted: (job: string) => void;
  /** Resolves when the scenario begins. */
  readonly started: Promise<void>;
  readonly stop: AbortSignal;
}

interface LoadPace {
  /** The pause between two rounds. */
  readonly rest: Millis;
  /** The first round makes this many calls at once. */
  readonly burst: number;
}

/** Runs `--load` again and again, and logs its outcome whenever that changes. Throws at `stop`. */
const sendLoad = async (
  service: ServiceProcess,
  { rest, burst }: LoadPace,
  { host, gates, whenUnpaused, started, stop, submitted }: ServiceContext,
): Promise<never> => {
  await started;
  await service.listening(stop);
  let reported: string | undefined;
  for (let calls = burst; ; calls = 1) {
    await whenUnpaused();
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

const loadPaceOf = (
  { workload }: Assignment,
  { traits, source }: CustomLockAssignment,
): LoadPace => {
  const [retry] = workload.retry; // the lower end of a range
  // The command has the placeholder `{job}`, so each run of it submits a new job.
  const submitsJobs = source.kind === 'program' && hasPlaceholder(source.service?.load, JOB);
  if (submitsJobs) return { rest: Math.max(JOB_PAUSE, retry), burst: traits ? FIRST_JOBS : 1 };
  const shortestPause = traits?.service?.callsWork ? WORK_LOAD_PAUSE : LEAST_LOAD_PAUSE;
  return { rest: Math.max(shortestPause, retry), burst: 1 };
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
  const { traits } = customLock;
  await using instance = await (await import('../drivers/connect.ts')).startService(
    { ...assignment, host: context.host },
    customLock,
    context.onDiscovery,
  );
  const { service } = instance;
  const ended = new AbortController();
  const stop = AbortSignal.any([context.stop, ended.signal]);
  const serve = async (): Promise<never> => {
    if (!hasOwnWork(customLock)) {
      await service.listening(stop);
      // A first request opens connections and loads code before the scenario begins. It is left out
      // if it would use up work that is done only once.
      const warmsUp =
        traits && assignment.incarnation === 1 && !traits.service?.application?.worksOnce;
      if (warmsUp) {
        await service.load();
      }
      context.ready();
    }
    return sendLoad(service, loadPaceOf(assignment, customLock), { ...context, stop });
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

/** Whether the service works without any load, for example on a timer. */
const hasOwnWork = ({ traits }: CustomLockAssignment): boolean =>
  traits !== undefined && (traits.service?.hasOwnWork ?? true);

/** Whether this end of the command is part of its normal life, so that it is started again. */
const isRunAgain = (
  { code }: EndedError,
  isFirstEnd: boolean,
  { name, incarnation, workload }: Assignment,
  { traits }: CustomLockAssignment,
): boolean => {
  // `runsOnce`: the preflight has seen that the command ends after each job.
  if (traits) return traits.service?.application?.runsOnce === true;
  // In the preflight, a command may fail just because another instance has, or had, the lock. Only
  // the very first run of a single instance has no such excuse.
  const isFirstRunAlone =
    isFirstEnd && name === 'c1' && incarnation === 1 && workload.contenders === 1;
  return code === 0 || !isFirstRunAlone;
};

/** Runs the command, and again after each end that is part of its normal life. */
const runRepeatedly = async (
  assignment: Assignment,
  customLock: CustomLockAssignment,
  context: ServiceContext,
): Promise<void> => {
  const { rerun, stop } = context;
  const worksOnce = customLock.traits?.service?.application?.worksOnce;
  for (let ends = 0; !stop.aborted; ends += 1) {
    try {
      await runCommand(assignment, customLock, context);
    } catch (error) {
      if (!(error instanceof EndedError && isRunAgain(error, ends === 0, assignment, customLock))) {
        throw error;
      }
      rerun(error.code);
      const rerunPause = worksOnce && ends >= QUICK_RERUNS ? SLOW_RERUN_PAUSE : RERUN_PAUSE;
      await pause(rerunPause, stop).catch(() => {});
    }
  }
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
  const { gates, started, stop } = context;
  const service = customLock.traits?.service;
  let isReady = false;
  const ready = (): void => {
    if (!isReady) context.ready();
    isReady = true;
  };
  const worksWithoutLoad = hasOwnWork(customLock);
  const startsLate = assignment.workload.roles?.[assignment.name]?.connects === 'late';
  // The run does not wait for such a service to start. Any other service is ready when it listens.
  if (worksWithoutLoad || startsLate) ready();
  // Pausing the load does not stop a service's own work. If the test knows the lock's key, its
  // proxy can hold the service's queries back. Otherwise the service must not start before its gate
  // opens.
  const isHeldBackByProxy = steeringOf(customLock.traits) === 'gates';
  if (startsLate || (worksWithoutLoad && !isHeldBackByProxy)) await gates.pass('acquire');
  // `application` is set for a service that is judged by its work alone. If that work is rare, or
  // done only once, an earlier start would let the scenario miss it.
  if (worksWithoutLoad && service?.application && startsWithStory(service.application)) {
    await started;
  }
  if (service?.application) await slowDownRestarts(assignment, stop);
  await runRepeatedly(assignment, customLock, { ...context, ready });
};
