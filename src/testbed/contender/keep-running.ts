/**
 * Keeps one instance of the user's service running, as systemd would, and does nothing else. It is
 * used when the test checks the service's data, since the conductor then sends every request
 * itself. Each end of the service is recorded in the run's history.
 */

import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { LONGEST_TIMER } from '../../model/time.ts';
import { EndedError } from '../drivers/driver.ts';
import type { Assignment } from './protocol.ts';
import { RERUN_PAUSE, type ServiceContext, slowDownRestarts } from './run-service.ts';

/**
 * The instance starts when the test opens its `acquire` gate. Resolves when the run tells it to
 * stop.
 */
export const keepRunning = async (
  assignment: Assignment,
  program: CustomLockAssignment,
  { host, gates, ready: reportReady, rerun: recordEnd, onDiscovery, stop }: ServiceContext,
): Promise<void> => {
  reportReady();
  await gates.pass('acquire');
  await slowDownRestarts(assignment, stop); // waits only after many restarts
  const { startService } = await import('../drivers/connect.ts');
  // Resolves when `stop` aborts.
  const stopped = pause(LONGEST_TIMER, stop).catch(() => {});
  while (!stop.aborted) {
    try {
      await using running = await startService({ ...assignment, host }, program, onDiscovery);
      // `ended` rejects with an EndedError when the service exits.
      await Promise.race([stopped, running.service.ended]);
    } catch (error) {
      if (!(error instanceof EndedError)) throw error;
      if (stop.aborted) return;
      recordEnd(error.code);
      await pause(RERUN_PAUSE, stop).catch(() => {});
    }
  }
};
