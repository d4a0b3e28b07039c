/**
 * Lets the trials that lose a lock in a failover share their runs, since a costly start for each of
 * them would take longer than the rest of the test. Between two of them, server-repair.ts gives the
 * new primary a replica again.
 */

import { isReplicaSet } from '../../../testbed/stores-servers.ts';
import type { DataService } from '../data-service.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { TrialOutcome } from '../trials/trial-outcome.ts';

export const inFailoverSeries = (dataCase: DataCase, { on }: DataService): DataCase => {
  const { isAlone: _, ...shared } = dataCase;
  const { isCold, failing, trial } = dataCase;
  // The preference of the sentinels for a lagging replica holds for one failover only.
  const canShare =
    trial.data.fault === 'failover' &&
    !isCold &&
    trial.data.laggingReplica === undefined &&
    isReplicaSet(failing?.failingTopology ?? on);
  return canShare ? { ...shared, series: `failover of ${failing?.server ?? on}` } : dataCase;
};

const warningIdsOf = (outcome: TrialOutcome): string[] =>
  outcome.result === 'holds' ? (outcome.warnings ?? []).map(({ id }) => id) : [];

/**
 * A failure or a new warning may be the doing of an earlier failover in the same run. Such a trial is
 * played again on fresh servers.
 * @param counted the outcomes that count so far
 */
export const countsAfterFailover = (
  outcome: TrialOutcome,
  counted: Iterable<TrialOutcome>,
): boolean => {
  if (outcome.result !== 'holds') return outcome.result === 'absent';
  const known = [...counted].flatMap(warningIdsOf);
  return (
    !outcome.serial?.unjudged.length && warningIdsOf(outcome).every((id) => known.includes(id))
  );
};
