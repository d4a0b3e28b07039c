/** Makes the plan of each failover that this command is to play, in the order of their urgency. */

import type { Failover } from '../../faults/server-failures/failover.ts';
import {
  type FailoverCase,
  type FailoverId,
  type FailoverName,
  failoverNameOf,
} from '../../model/failovers.ts';
import { kindNameOf } from '../../model/name-tree.ts';
import { LONGEST_AWAITED_PERIOD } from '../../model/period.ts';
import type { Recovery } from '../../model/scenario.ts';
import { isKindNamed } from '../../model/situation-names.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { CountedRun } from '../../report/terminal/batch-progress.ts';
import type { Overrides } from '../../run/planning/overrides.ts';
import { planRun, type RunPlan } from '../../run/planning/plan-run.ts';
import { recoveryScenario, steadyWorkOf } from '../../run/planning/recovery-scenario.ts';
import type { Workload } from '../../run/workload.ts';
import type { ChosenFailover } from './choose-failovers.ts';
import type { RecoveryOptions } from './recovery-host.ts';

/** On each kind of server, this one shows most problems, so it comes before all others. */
const TELLING_FAILOVERS: readonly FailoverId[] = ['demoted', 'leader-killed'];
/** Most clients get stuck in these, and the test must then wait for long. Each gets fresh processes. */
const RISKY_FAILOVERS: readonly FailoverId[] = [
  'demoted',
  'frozen',
  'frozen-with-sentinel',
  'vanished',
  'leader-frozen',
  'quorum-lost',
  'silent',
];
/** These take longest if all goes well. */
const SLOW_FAILOVERS: readonly FailoverId[] = [
  'slow-election',
  'sentinels-restart',
  'twice',
  'closed',
];

export interface FailoverPlan {
  readonly id: FailoverName;
  readonly plan: RunPlan;
  readonly isTelling: boolean;
  readonly isRisky: boolean;
  /** It is a long outage, which must not take the time that the other kinds need. */
  readonly isLong: boolean;
  /** The test has its answer even if the time is too short for this one. */
  readonly isOptional: boolean;
  /** It is played only if this failover gives no answer. */
  readonly standIn?: FailoverPlan;
}

export interface PlannedFailover extends FailoverPlan {
  /** The name of the server that it hits. */
  readonly server: string | undefined;
  /** Such as `the Redis primary is demoted`. */
  readonly inWords: string;
  readonly counted: CountedRun;
}

const isTelling = ({ failover }: FailoverCase): boolean => TELLING_FAILOVERS.includes(failover);
const isRisky = ({ failover }: FailoverCase): boolean => RISKY_FAILOVERS.includes(failover);
const isCommon = ({ failover }: FailoverCase): boolean => failover === 'killed';
const isSlow = ({ failover }: FailoverCase): boolean => SLOW_FAILOVERS.includes(failover);
const isLong = ({ failover }: FailoverCase): boolean => failover === 'long-outage';

const withFirst = <Item>(items: readonly Item[], comesFirst: (item: Item) => boolean): Item[] => [
  ...new Set([...items.filter(comesFirst), ...items]),
];

const timesIn = (options: RecoveryOptions): Pick<Recovery, 'limit' | 'period'> => {
  const { recoverWithin: limit, period = 0 } = options;
  const isAwaited = period > 0 && period <= LONGEST_AWAITED_PERIOD;
  return { ...(limit && { limit }), ...(isAwaited && { period }) };
};

interface PlanOptions {
  readonly workload: Workload;
  readonly on: TopologyKind;
  readonly overrides: Overrides;
  readonly seed: string;
  readonly options: RecoveryOptions;
}

/** @throws UsageError if the workload cannot simply keep working */
export const planFailovers = (
  all: readonly ChosenFailover[],
  { workload, on, overrides, seed, options }: PlanOptions,
): FailoverPlan[] => {
  const { index = 1, total = 1 } = options.shard ?? {};
  const played = all.flatMap((listed) => ('whyNot' in listed ? [] : listed));
  // Kinds of like length stand together, so that each part of `--shard` gets its share of them.
  const ofShard = withFirst(withFirst(played, isSlow), (listed) => !isLong(listed)).filter(
    (_, position) => position % total === index - 1,
  );
  const planOf = (failover: FailoverCase & Failover): FailoverPlan => {
    const work = steadyWorkOf(workload, on, overrides);
    const scenario = recoveryScenario(failover, on, work, timesIn(options));
    const plan = planRun(scenario, workload, overrides, seed);
    return {
      id: failoverNameOf(failover),
      plan,
      isTelling: isTelling(failover),
      isRisky: isRisky(failover),
      isLong: isLong(failover),
      isOptional: isLong(failover) && !isKindNamed(kindNameOf(failover), options),
    };
  };
  return withFirst(withFirst(withFirst(ofShard, isCommon), isRisky), isTelling).map((failover) => ({
    ...planOf(failover),
    ...(failover.standIn && { standIn: planOf(failover.standIn) }),
  }));
};
