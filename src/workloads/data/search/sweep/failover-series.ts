/**
 * Lets the trials that lose a lock or a write in a failover share their runs, since a costly start
 * for each of them would take longer than the rest of the test. Between two of them, server-repair.ts
 * gives the new primary a replica again.
 */

import { replacesPrimary } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import { isReplicaSet } from '../../../../testbed/stores-servers.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { DataService } from '../../service/data-service.ts';
import { pairNameOf } from '../plan/pairs.ts';
import type { DataCase } from '../plan/plan-data.ts';

export const inFailoverSeries = (dataCase: DataCase, { on }: DataService): DataCase => {
  const { isAlone: _, ...shared } = dataCase;
  const { isCold, failing, trial } = dataCase;
  const { fault, pair, laggingReplica, ofLeader } = trial.data;
  // The preference of the sentinels for a lagging replica holds for one failover only.
  const canShare =
    replacesPrimary(fault) &&
    !isCold &&
    !ofLeader &&
    laggingReplica === undefined &&
    isReplicaSet(failing?.failingTopology ?? on);
  // The first trial `lost-write` of a request takes the samples for all others, and other runs use
  // those too. So it needs instances that no failover can have harmed.
  const subject = fault === LOST_WRITE ? ` in ${pairNameOf(pair)}` : '';
  const series = `${fault} of ${failing?.server ?? on}${subject}`;
  return canShare ? { ...shared, series } : dataCase;
};

export const onRunWithoutFailover = (dataCase: DataCase): DataCase => ({
  ...dataCase,
  needsRunWithoutFailover: true,
});

/** In a test of failovers, each run has the servers for this series. */
export const fitsAnyRun = ({ series, failing }: DataCase, service: DataService): boolean =>
  series !== undefined && !failing && service.isOnlyFailovers === true;

/** Whether a run that is up has the servers for this trial, and nothing has spoiled them. */
export const fitsRun = (
  dataCase: DataCase,
  run: { readonly series: string | undefined; readonly hasFailedOver: boolean },
  service: DataService,
): boolean => {
  const { series, needsRunWithoutFailover } = dataCase;
  if (run.hasFailedOver)
    return !needsRunWithoutFailover && series !== undefined && series === run.series;
  const canBeginSeries = run.series === undefined && fitsAnyRun(dataCase, service);
  return series === undefined || series === run.series || canBeginSeries;
};

const warningIdsOf = (outcome: TrialOutcome): string[] =>
  outcome.result === 'holds' ? (outcome.warnings ?? []).map(({ id }) => id) : [];

/**
 * A failure or a new warning may be the doing of an earlier failover in the same run. So may a
 * request that writes nothing to Redis, as when a circuit breaker is still open. Such a trial is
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
    !outcome.hadNothingToForget &&
    !outcome.serial?.unjudged.length &&
    warningIdsOf(outcome).every((id) => known.includes(id))
  );
};
