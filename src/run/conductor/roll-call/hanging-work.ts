/** Waits for the work that the fault has caught, once the new work of each instance succeeds. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { hangingRequestOf, hangingWorkOf } from '../../../history/failover/hanging-work.ts';
import { laggardsAt } from '../../../history/failover/laggards.ts';
import { waitUntilStuck } from '../../../history/failover/recovery-limit.ts';
import type { Laggard } from '../../../history/failover/symptom.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { NEXT_WRITE_LIMIT, STUCK_AFTER } from '../../../model/tolerances.ts';
import type { Roster } from './roster.ts';

const LOOK_INTERVAL: Millis = 500;

/** Call it when each request that was open has ended, or has been given up. */
export const awaitHangingWork = async (
  roster: Roster,
  record: FailoverRecord,
  now: () => Nanos,
): Promise<void> => {
  const { run } = roster;
  const limit = waitUntilStuck(record, STUCK_AFTER);
  const namesWith = (hangs: (instance: Laggard) => unknown): string[] =>
    laggardsAt(now(), roster.alive, run).flatMap((one) => (hangs(one) ? one.name : []));
  /** @returns the instances in which it still hangs */
  const outwait = async (hangs: (instance: Laggard) => unknown, time: Millis) => {
    let names = namesWith(hangs);
    while (names.length > 0 && nanosToMillis(now() - record.readyAt) < time) {
      roster.progress(`waiting for work that hangs in ${roster.inWords(names)}`);
      await roster.wait(LOOK_INTERVAL);
      names = namesWith(hangs);
    }
    return names;
  };

  // Other work that hangs proves nothing, so it gets only the time that most timeouts need.
  await outwait((one) => hangingWorkOf(one).length > 0, NEXT_WRITE_LIMIT);
  const instances = namesWith(hangingRequestOf);
  if (instances.length === 0) return;
  if (!run.rollCall.isExperimenting) roster.record({ step: 'experiment', instances });
  const overdue = await outwait(hangingRequestOf, limit);
  if (overdue.length > 0) roster.record({ step: 'overdue', instances: overdue });
  roster.record({ step: 'end', instances: overdue });
};
