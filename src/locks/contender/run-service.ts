/** The part of a contender whose program is a service: it keeps the service running, and loads it while the acquire gate is open. */
import { startsWithStory } from '../../model/application.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import type { Millis } from '../../model/time.ts';
import { EndedError } from '../custom/driver.ts';
import type { ServiceProcess } from '../custom/service-process.ts';
import type { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';

/** Between two requests, so that other copies get the lock too. A workload's `retry` may ask for more. */
const LEAST_LOAD_PAUSE: Millis = 30;

/** Before a command that has ended is started again. */
const RERUN_PAUSE: Millis = 200;

interface ServiceContext {
  readonly gates: Gates;
  /** Reports that the run may begin. */
  readonly ready: () => void;
  /** Reports that the command has ended, and is started again. */
  readonly rerun: (code: number | undefined) => void;
  readonly onDiscovery: () => void;
  /** Resolves when it begins. */
  readonly started: Promise<void>;
  readonly stop: AbortSignal;
}

const sendLoad = async (service: ServiceProcess, rest: Millis, { gates, started, stop }: ServiceContext): Promise<never> => {
  await started;
  await service.listening(stop);
  for (let reported: string | undefined; ; await pause(rest, stop)) {
    await gates.pass('acquire');
    stop.throwIfAborted();
    const outcome = await service.load();
    if (outcome !== undefined && outcome !== reported) process.stdout.write(`${outcome}\n`);
    reported = outcome;
  }
};

/** Runs the command once. Resolves when the contender must stop. @throws EndedError if the command ends */
const runCommand = async (assignment: Assignment, customLock: CustomLockAssignment, context: ServiceContext): Promise<void> => {
  const { traits } = customLock;
  await using running = await (await import('../custom/connect.ts')).startService(assignment, customLock, context.onDiscovery);
  const { service } = running;
  const ended = new AbortController();
  const stop = AbortSignal.any([context.stop, ended.signal]);
  const serve = async (): Promise<never> => {
    if (!hasOwnWork(customLock)) {
      await service.listening(stop);
      // The first request opens connections and loads code.
      if (traits && assignment.incarnation === 1 && !traits.service?.application?.worksOnce) await service.load();
      context.ready();
    }
    return sendLoad(service, Math.max(LEAST_LOAD_PAUSE, assignment.workload.retry[0]), { ...context, stop });
  };
  const stopped = new Promise((resolve) => (stop.aborted ? resolve(undefined) : stop.addEventListener('abort', resolve, { once: true })));
  try {
    await Promise.race([stopped, service.ended, serve()]);
  } catch (error) {
    if (!context.stop.aborted) throw error;
  } finally {
    ended.abort();
  }
};

const hasOwnWork = ({ traits }: CustomLockAssignment): boolean => traits !== undefined && (traits.service?.hasOwnWork ?? true);

/**
 * A command that runs once may fail because another copy has the lock. In a preflight, only the first end of a copy that starts alone must be a
 * success.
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

/** Resolves when the contender must stop. @throws EndedError if the service ends */
export const runService = async (assignment: Assignment, customLock: CustomLockAssignment, context: ServiceContext): Promise<void> => {
  const { gates, rerun, started, stop } = context;
  const service = customLock.traits?.service;
  let isReady = false;
  const ready = (): void => {
    if (!isReady) context.ready();
    isReady = true;
  };
  // The gate does not stop a service's own work. Either the tap holds its first request back, or the service starts later.
  if (hasOwnWork(customLock)) ready();
  if (hasOwnWork(customLock) && steeringOf(customLock.traits) !== 'gates') await gates.pass('acquire');
  if (hasOwnWork(customLock) && service?.application && startsWithStory(service.application)) await started;
  for (let isFirstEnd = true; !stop.aborted; isFirstEnd = false)
    try {
      await runCommand(assignment, customLock, { ...context, ready });
    } catch (error) {
      if (!(error instanceof EndedError && isRunAgain(error, isFirstEnd, assignment, customLock))) throw error;
      rerun(error.code);
      await pause(RERUN_PAUSE, stop).catch(() => {});
    }
};
