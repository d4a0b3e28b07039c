/**
 * Runs one instance of the user's service under load, and decides when it starts.
 *
 * Some services exit after each job, as a cron job does. This file starts such a service again
 * within the same incarnation, which is a *rerun*. Any other exit ends the incarnation, and the
 * conductor decides on a *restart*.
 *
 * `traits` are undefined during the preflight.
 */

import { startsWithStory } from '../../model/application.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause, ScopedAbort } from '../../model/deadline.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import type { Millis } from '../../model/time.ts';
import { EndedError } from '../drivers/driver.ts';
import type { Assignment } from './protocol.ts';
import { type LoadContext, loadPaceOf, sendLoad } from './service-load.ts';

export const RERUN_PAUSE: Millis = 200;
/**
 * After this many reruns, a service whose work is done only once, such as a migration, is rerun
 * more slowly. A migration behind a stuck lock fails for a minute, and each start takes CPU time
 * from the other runs.
 */
const QUICK_RERUNS = 8;
const SLOW_RERUN_PAUSE = 2_000;
/**
 * Later incarnations start more slowly. Their number is limited, and an instance that keeps
 * crashing while its server is down must not use them up.
 */
const QUICK_INCARNATIONS = 20;
const SLOW_RESTART_PAUSE = 1_000;
const LATE_RESTART_PAUSE = 2_000;

export interface ServiceContext extends LoadContext {
  /** Reports that the run may begin. */
  readonly ready: () => void;
  /** Reports that the command has ended, and is started again. */
  readonly rerun: (code: number | undefined) => void;
  /** Reports that the service has asked a Redis Sentinel where the primary is. */
  readonly onDiscovery: () => void;
  /** An instance that the scenario starts late is about to start. */
  readonly onLaunch: () => void;
}

/**
 * Starts the service once, and sends it load. Resolves when the contender must stop.
 * @throws EndedError if the service exits
 */
const runUntilExit = async (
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
  using ended = new ScopedAbort();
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
  }
};

export const slowDownRestarts = async (
  { incarnation }: Assignment,
  stop: AbortSignal,
): Promise<void> => {
  if (incarnation > QUICK_INCARNATIONS) await pause(SLOW_RESTART_PAUSE, stop).catch(() => {});
};

/**
 * Whether the service works without any load, for example on a timer. The preflight does not know
 * that yet, and treats it as a service that needs load.
 */
const hasOwnWork = ({ traits }: CustomLockAssignment): boolean =>
  traits !== undefined && (traits.service?.hasOwnWork ?? true);

const shouldRerun = (
  { code }: EndedError,
  isFirstExit: boolean,
  { name, incarnation, workload }: Assignment,
  { traits }: CustomLockAssignment,
): boolean => {
  const exitsAfterEachJob = traits?.service?.application?.runsOnce === true;
  if (traits) return exitsAfterEachJob;
  // There are no traits, so this is the preflight. Here a command may fail just because another
  // instance has, or had, the lock. Only the very first start of a single instance has no such
  // excuse.
  const isFirstStartAlone =
    isFirstExit && name === 'c1' && incarnation === 1 && workload.contenders === 1;
  return code === 0 || !isFirstStartAlone;
};

const runRepeatedly = async (
  assignment: Assignment,
  customLock: CustomLockAssignment,
  context: ServiceContext,
): Promise<void> => {
  const { rerun: recordRerun, stop } = context;
  const worksOnce = customLock.traits?.service?.application?.worksOnce;
  for (let reruns = 0; !stop.aborted; reruns += 1) {
    try {
      await runUntilExit(assignment, customLock, context);
    } catch (error) {
      if (!(error instanceof EndedError)) throw error;
      if (!shouldRerun(error, reruns === 0, assignment, customLock)) throw error;
      recordRerun(error.code);
      const rerunPause = worksOnce && reruns >= QUICK_RERUNS ? SLOW_RERUN_PAUSE : RERUN_PAUSE;
      await pause(rerunPause, stop).catch(() => {});
    }
  }
};

/**
 * Resolves when the contender must stop.
 * @throws EndedError if the service exits, and no rerun follows
 */
export const runService = async (
  assignment: Assignment,
  customLock: CustomLockAssignment,
  context: ServiceContext,
): Promise<void> => {
  const { gates, started, stop } = context;
  // Only a service that is judged by its work alone has these traits.
  const application = customLock.traits?.service?.application;
  // Each rerun reports that it is ready, but the conductor is told only once.
  let isReady = false;
  const ready = (): void => {
    if (!isReady) context.ready();
    isReady = true;
  };
  const worksWithoutLoad = hasOwnWork(customLock);
  const startsLate = assignment.workload.roles?.[assignment.name]?.connects === 'late';
  // These two kinds may start only during the scenario, so the run must not wait for them. Any
  // other service is ready when it listens.
  if (worksWithoutLoad || startsLate) ready();
  // Pausing the load does not stop a service's own work. If the test knows the lock's key, its
  // proxy can hold the service's queries back. Otherwise the service must not start before its gate
  // opens.
  const isHeldBackByProxy = steeringOf(customLock.traits) === 'gates';
  if (startsLate || (worksWithoutLoad && !isHeldBackByProxy)) await gates.pass('acquire');
  if (startsLate) context.onLaunch();
  // It may fail to start for as long as a fault lasts, and must not use up its incarnations.
  if (startsLate && assignment.incarnation > 1) {
    await pause(Math.max(LATE_RESTART_PAUSE, assignment.workload.ttl / 10), stop).catch(() => {});
  }
  // `started` resolves when the scenario begins. If the work is rare, or done only once, the
  // scenario would miss it after an earlier start.
  if (worksWithoutLoad && application && startsWithStory(application)) await started;
  await slowDownRestarts(assignment, stop);
  await runRepeatedly(assignment, customLock, { ...context, ready });
};
