/**
 * A *chain* is a run that plays several failovers on the same processes, because the application is
 * slow to start. Each failover is a *lap*, and gets a run folder of its own, which is judged and
 * replayed like that of a single failover.
 */

import { isDeepStrictEqual } from 'node:util';
import { FAILOVERS_BY_TOPOLOGY } from '../../../faults/server-failures/catalogue.ts';
import type { RunState } from '../../../history/run-state.ts';
import { DATA_NODE } from '../../../model/data.ts';
import { isInterruption } from '../../../model/failovers.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import type { RunResult } from '../../../model/verdict.ts';
import { miscountOf } from '../../../model/work-count.ts';
import { namedServersOf } from '../../planning/cluster-requirements.ts';
import type { RunPlan } from '../../planning/plan-run.ts';

/** How a run of `recovery` talks to the part of the test that hands out the failovers. */
export interface Chain {
  /** The most laps that the run may get. */
  readonly mostLaps: number;
  /** The instances have started, and work. */
  onReady(): void;
  /** An instance has not recovered soon, so the run will be busy for long, and play no further lap. */
  onHeldUp(): void;
  /** Asked when a lap has ended well. Undefined ends the run. */
  next(): RunPlan | undefined;
  /** Gets the result of each lap but the last, which is the result of the run. */
  onLap(result: RunResult): Promise<void>;
}

/** Whether the same processes all work again, and have left no doubt about the data. */
export const hasLapEndedWell = ({ rollCall }: RunState): boolean => {
  const { count, kills = [], blindness } = rollCall.afterFailover ?? {};
  const isDataRight = count !== undefined && !count.falseInvariant && !miscountOf(count.work);
  return isDataRight && rollCall.idle.size === 0 && kills.length === 0 && !blindness;
};

const isPromotion = ({ story }: RunPlan): boolean => !isInterruption(story.recovery.failover);

const failingTopologyOf = ({ story, topology }: RunPlan): TopologyKind =>
  story.recovery.failingTopology ?? topology;

/** The provider of a managed Redis is our own code, so its patience can change between two laps. */
const fixedSettingsOf = (plan: RunPlan): object => {
  const { servers = {} } = plan.story;
  const { promoteAfter: _, ...others } = servers;
  return hasAbility(failingTopologyOf(plan), 'moving-address') ? others : servers;
};

/** @param played the laps so far, of which the first has set the servers up */
export const canFollow = (played: readonly RunPlan[], next: RunPlan): boolean => {
  const [first] = played;
  if (!first || !isDeepStrictEqual(first.needs, next.needs)) return false;
  // A named server has a replica only in the runs in which it fails over.
  if (!isDeepStrictEqual(namedServersOf(first), namedServersOf(next))) return false;
  // The proxy stands before the database only if the first lap has needed that.
  const isProxied =
    next.story.recovery.server !== DATA_NODE || first.story.recovery.server === DATA_NODE;
  // A member of etcd rejoins by itself. A former primary of PostgreSQL, which has no second
  // failover, does not come back as a replica.
  const canBeMadeWhole =
    hasAbility(failingTopologyOf(first), 'consensus') ||
    'steps' in (FAILOVERS_BY_TOPOLOGY[failingTopologyOf(first)]?.twice ?? {});
  if (!isProxied || (played.some(isPromotion) && !canBeMadeWhole)) return false;
  return !isPromotion(next) || isDeepStrictEqual(fixedSettingsOf(first), fixedSettingsOf(next));
};
