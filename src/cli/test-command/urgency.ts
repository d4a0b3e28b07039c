/** Decides which scenarios of a test start before the others, whatever their usual length. */

import { effectsOf, type FaultSpec } from '../../model/fault-kinds.ts';
import { isJobTrial } from '../../model/job-trials.ts';
import { faultsOf } from '../../model/scenario.ts';
import { DECIDING_SCENARIOS } from '../../report/answer/evidence.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';

/** A client may hang on a connection that was closed, or whose server has stopped. */
const mayLeaveHanging = ({ kind }: FaultSpec): boolean => {
  const { closesConnections, stopsNode } = effectsOf(kind);
  return closesConnections === true || stopsNode === true;
};

/**
 * The scenarios without a fault and the deciding one of each group come first, so that even a short
 * `--for` says something about every group. Next come those after which an instance may hang. They
 * usually take seconds, but proving a hang takes minutes, which a late start would add to the test.
 * A hang is likeliest where the faults aim at the waiters, or last while the lock must work.
 */
export const urgencyOf = ({ scenario, story }: RunPlan): number => {
  if (isJobTrial(scenario.name)) return 0;
  const faults = faultsOf(story);
  if (faults.length === 0 || DECIDING_SCENARIOS.includes(scenario.name)) return 3;
  if (!story.coverage.faultsMeetLiveLock || story.recovery.unhealed) return 2;
  return faults.some(mayLeaveHanging) ? 1 : 0;
};
