/**
 * Keeps one instance of a service running, as a process supervisor would, and does nothing else.
 * It serves runs in which the test makes every call to the service itself.
 */

import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { LONGEST_TIMER } from '../../model/time.ts';
import { EndedError } from '../drivers/driver.ts';
import type { Assignment } from './protocol.ts';
import { RERUN_PAUSE, type ServiceContext, slowDownRestarts } from './run-service.ts';

/** The instance starts when its acquire gate opens. Resolves when the contender must stop. */
export const keepRunning = async (
  assignment: Assignment,
  program: CustomLockAssignment,
  { host, gates, ready, rerun, onDiscovery, stop }: ServiceContext,
): Promise<void> => {
  ready();
  await gates.pass('acquire');
  await slowDownRestarts(assignment, stop);
  const { startService } = await import('../drivers/connect.ts');
  const stopped = pause(LONGEST_TIMER, stop).catch(() => {});
  while (!stop.aborted) {
    try {
      await using running = await startService({ ...assignment, host }, program, onDiscovery);
      await Promise.race([stopped, running.service.ended]);
    } catch (error) {
      if (!(error instanceof EndedError)) throw error;
      if (stop.aborted) return;
      rerun(error.code);
      await pause(RERUN_PAUSE, stop).catch(() => {});
    }
  }
};
