/**
 * Lists the trials of a sweep for the progress display, including trials that are not yet queued.
 */

import type { DataFault } from '../../../../model/data.ts';
import type { PlannedWork } from '../../../../model/planned-work.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Search } from '../../../../search/search.ts';
import type { TrialProgress } from '../../../../search/trial-queue.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { likelyRacesOf } from '../races/forecast.ts';
import type { DataSearchRules } from './data-search.ts';
import { type PairSweep, type RoleFault, talliesOf } from './pair-sweep.ts';
import type { DataSuspicion, PlayedBatch } from './played-batch.ts';

export interface DataWork extends PlannedWork, RoleFault {}

interface SweepState {
  readonly pairs: readonly PairSweep[];
  readonly faults: readonly DataFault[];
  readonly search: Search<DataCase, DataSuspicion, PlayedBatch>;
  readonly outcomes: DataSearchRules['outcomes'];
  readonly areDeploysPlanned: boolean;
  readonly timeOf: (trial: DataCase) => Millis;
}

const progressOfRaces = (sweep: SweepState): TrialProgress<DataCase>[] => {
  const { pairs, search, outcomes, timeOf } = sweep;
  const stateOf = (race: DataCase): PlannedWork['state'] => {
    if (outcomes.has(race.name)) return 'done';
    return search.isNeedless(race) ? 'dropped' : 'waiting';
  };
  return likelyRacesOf(pairs.map(({ races }) => races)).map((trial) => ({
    trial,
    usual: timeOf(trial),
    state: stateOf(trial),
  }));
};

export const progressOfSweep = (sweep: SweepState): DataWork[] => {
  const { pairs, faults, search, areDeploysPlanned, timeOf } = sweep;
  const queued = search.progress.filter(({ trial }) => trial.trial.data.fault !== 'race');
  const queuedNames = new Set(queued.map(({ trial }) => trial.name));
  const notYetQueued = faults
    .flatMap((fault) => talliesOf(pairs).flatMap((tally) => tally.casesToRun(fault)))
    .filter((trial) => !queuedNames.has(trial.name) && !search.isNeedless(trial))
    .map((trial) => ({ trial, usual: timeOf(trial), state: 'waiting' as const }));
  const work: DataWork[] = [...progressOfRaces(sweep), ...queued, ...notYetQueued].map(
    ({ trial: { trial }, usual, state }) => ({
      usual,
      state,
      fault: trial.data.fault as DataFault,
      worker: trial.data.at?.worker,
    }),
  );
  if (areDeploysPlanned || !faults.includes('deploy')) return work;
  // Deploys are planned last, and aim at the same queries as the kills, which stand in for them.
  const deploys = work
    .filter(({ fault }) => fault === 'kill')
    .map((kill): DataWork => ({ ...kill, fault: 'deploy', state: 'waiting' }));
  return [...work, ...deploys];
};
