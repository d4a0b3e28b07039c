/** The part of a contender whose program is a service: it keeps the service running, and loads it while the acquire gate is open. */
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { isSteered } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import type { ServiceProcess } from '../custom/service-process.ts';
import type { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';

/** Between two requests, so that other copies get the lock too. */
const LOAD_PAUSE: Millis = 30;

interface ServiceContext {
  readonly gates: Gates;
  /** Reports that the run may begin. */
  readonly ready: () => void;
  /** Resolves when it begins. */
  readonly started: Promise<void>;
  readonly stop: AbortSignal;
}

const sendLoad = async (service: ServiceProcess, { gates, started, stop }: ServiceContext): Promise<never> => {
  await started;
  await service.listening(stop);
  for (let reported: string | undefined; ; await pause(LOAD_PAUSE, stop)) {
    await gates.pass('acquire');
    stop.throwIfAborted();
    const outcome = await service.load();
    if (outcome !== undefined && outcome !== reported) process.stdout.write(`${outcome}\n`);
    reported = outcome;
  }
};

/** Resolves when the contender must stop. @throws EndedError if the service ends */
export const runService = async (assignment: Assignment, customLock: CustomLockAssignment, context: ServiceContext): Promise<void> => {
  const { gates, ready, stop } = context;
  const { traits } = customLock;
  const hasOwnWork = traits !== undefined && (traits.service?.hasOwnWork ?? true);
  // The gate does not stop a service's own work. Either the tap holds its first request back, or the service starts later.
  if (hasOwnWork) ready();
  if (hasOwnWork && !isSteered(traits.service)) await gates.pass('acquire');
  if (stop.aborted) return;
  await using running = await (await import('../custom/connect.ts')).startService(assignment, customLock);
  const { service } = running;
  const serve = async (): Promise<never> => {
    if (!hasOwnWork) {
      await service.listening(stop);
      // The first request opens connections and loads code.
      if (traits && assignment.incarnation === 1) await service.load();
      ready();
    }
    return sendLoad(service, context);
  };
  const stopped = new Promise((resolve) => (stop.aborted ? resolve(undefined) : stop.addEventListener('abort', resolve, { once: true })));
  await Promise.race([stopped, service.ended, serve()]).catch((error: unknown) => {
    if (!stop.aborted) throw error;
  });
};
