/** Finds the instances that look stuck long before the test may call them so. */

import { laggardsAt } from '../../../history/failover/laggards.ts';
import { hasReconnected, isSeenTrying, type Laggard } from '../../../history/failover/symptom.ts';
import type { RunState } from '../../../history/run-state.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { FIRST_LOOK, STEADY_WORK } from '../../../model/tolerances.ts';

/** A standby, and an instance that has yet to show a rare part of its work, are idle too. */
const showsTrouble = (laggard: Laggard): boolean => {
  const { name, record, to } = laggard;
  const lastLoad = record.loads.findLast(({ instance }) => instance === name);
  const hasFailed = lastLoad !== undefined && record.failedLoads.includes(lastLoad);
  const isSilent = !hasReconnected(laggard) && to - (lastLoad?.at ?? 0) > STEADY_WORK;
  return hasFailed || isSilent || isSeenTrying(laggard);
};

export const lateInstancesAt = (now: Nanos, run: RunState): string[] =>
  laggardsAt(now, [...run.rollCall.idle], run)
    .filter((laggard) => now - laggard.from >= millisToNanos(FIRST_LOOK) && showsTrouble(laggard))
    .map(({ name }) => name);
