/** Plans the runs behind each figure of a comparison. */

import { UsageError } from '../../model/errors.ts';
import { fixedLease } from '../../model/lease.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { hasAbility } from '../../model/topology.ts';
import type { Hazard, Loss } from '../../report/compare/figures.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { checkLease, type Overrides } from '../../run/planning/overrides.ts';
import { planRun, type RunPlan } from '../../run/planning/plan-run.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import type { Cell } from '../selection/selection.ts';
import { lossScenario } from './loss-scenarios.ts';

export interface ComparisonSettings {
  /** From the shortest to the longest. */
  readonly leases: readonly [Millis, ...Millis[]];
  readonly work: Millis;
  readonly trials: number;
  readonly seed: string;
  readonly catalogue: readonly Scenario[];
}

/** A figure has no cells if no scenario has its fault for the lock's servers. */
export interface PlannedLock {
  readonly speed: RunPlan;
  readonly hazards: Readonly<Record<Hazard, readonly Cell[]>>;
  readonly leases: readonly {
    readonly lease: Millis | undefined;
    readonly cells: Readonly<Record<Loss | 'work', readonly Cell[]>>;
  }[];
}

export const cellsIn = ({ hazards, leases }: PlannedLock): Cell[] =>
  [...leases.map(({ cells }) => cells), hazards].flatMap((cells) => Object.values(cells).flat());

/** A lock on ZooKeeper has no lease, but its session lasts as long as it asks for. */
const leasesOf = (lock: LockDefinition, requested: readonly Millis[]) => {
  const fixed = lock.customLock && fixedLease(lock.customLock.traits);
  if (fixed !== undefined) return [fixed];
  const hasSession = lock.topologies.some((kind) => hasAbility(kind, 'sessions'));
  return lock.lease || hasSession ? requested : [undefined];
};

/** @throws UsageError if the lock cannot have one of the leases */
export const planLock = (lock: LockDefinition, settings: ComparisonSettings): PlannedLock => {
  const { leases, work, trials, seed, catalogue } = settings;
  const [shortestLease] = leases;
  const workload = workloadOf(lock);
  const cellsOf = (scenario: Scenario, given: Partial<Overrides>, count = 1): Cell[] => {
    const overrides = { lockOptions: {}, ...given };
    try {
      return Array.from({ length: count }, (_, trial) => {
        const ownSeed = `${seed}-${given.ttl ?? 0}-${trial + 1}`;
        return { plan: planRun(scenario, workload, overrides, ownSeed), overrides, seed: ownSeed };
      });
    } catch (error) {
      if (error instanceof UsageError) return [];
      throw error;
    }
  };
  const builtIn = (name: string, overrides?: Partial<Overrides>): Cell[] =>
    cellsOf(findByName('scenario', name, catalogue), { chosen: 'with-all', ...overrides });
  // The user's library may refuse a lease that is shorter than any for which they have asked.
  const hazard = (name: string): Cell[] => {
    const cells = builtIn(name);
    const isTooShort = cells.some(({ plan }) => plan.story.workload.ttl < shortestLease);
    const takesLease = lock.customLock && fixedLease(lock.customLock.traits) === undefined;
    return isTooShort && takesLease ? builtIn(name, { ttl: shortestLease }) : cells;
  };
  const planLease = (lease: Millis | undefined): PlannedLock['leases'][number] => {
    const ttl = lease ?? shortestLease;
    checkLease(ttl, ttl, lock, {});
    const after = (loss: Loss): Cell[] => cellsOf(lossScenario(loss, ttl), { ttl }, trials);
    const cells = {
      serverFreezes: after('serverFreezes'),
      serverDies: after('serverDies'),
      holderDies: after('holderDies'),
      work: builtIn('long-work', { ttl, holdTime: work }),
    };
    return { lease, cells };
  };
  const ownLeases = leasesOf(lock, leases);
  const alone = { lockOptions: {}, contenders: 1, ttl: ownLeases.at(-1) ?? shortestLease };
  return {
    leases: ownLeases.map(planLease),
    speed: planRun(lossScenario('holderDies', alone.ttl), workload, alone, seed),
    hazards: {
      failover: hazard('failover'),
      restart: hazard('crash-restart'),
      pause: hazard(lock.fenced ? 'fenced-holder' : 'pause-holder'),
    },
  };
};
