/**
 * Finds a worker that was killed as it took a maintenance lock, to show that beside a job that
 * never came back. The history has neither that lock's key nor its expiry, so this is evidence for
 * the reader, and no proof of a cause.
 */

import type { RunState } from '../../history/run-state.ts';
import type { JobAttempt } from '../../history/work-record.ts';
import { takesMaintenanceLock } from '../../model/conversation.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { type Accusation, exchangeLine, faultLine } from '../duties/proof.ts';

export const deathInMaintenanceBefore = (
  interruptedTry: JobAttempt | undefined,
  { faults, traffic }: RunState,
): Pick<Accusation, 'advice' | 'background'> | undefined => {
  const interruption = interruptedTry?.ended;
  if (!interruption) return undefined;
  const kills = faults.all.filter(
    ({ kind, injectAt }) => effectsOf(kind).killsContender && injectAt <= interruption.at,
  );
  for (const kill of kills) {
    const acquire = kill.targets
      .flatMap((instance) => traffic.sentBy(instance, 0, kill.injectAt))
      .filter(takesMaintenanceLock)
      .find(({ reply }) => reply !== undefined && !reply.refused && reply.at > kill.injectAt);
    if (!acquire) continue;
    return {
      background: [exchangeLine(acquire, `which ${acquire.by} never reads`), faultLine(kill)],
      advice: `${acquire.by} was killed right after its ${acquire.shape}. Check whether that command takes a lock that the workers need in order to hand out abandoned jobs. If so, give the lock a short expiry in the same command. If not, check that a dead worker's jobs are handed out again within the time of --job-deadline.`,
    };
  }
  return undefined;
};
