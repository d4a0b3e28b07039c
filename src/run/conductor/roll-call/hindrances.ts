/** The faults that still last when the roll call begins, and what they mean for it. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { frozenNodesAt } from '../../../history/failover/symptom.ts';
import type { RunState } from '../../../history/run-state.ts';
import { canEndLeases, effectsOf } from '../../../model/fault-kinds.ts';

/**
 * The lasting faults that may keep a healthy instance from working, such as a partition.
 * The effects below do not, since the instances can recover while they last, as from a dead server.
 */
export const hindrancesIn = ({ faults }: RunState) =>
  faults.lasting.filter(({ kind }) => {
    const { killsContender, cutsReplication, handsOver } = effectsOf(kind);
    return !(killsContender || canEndLeases(kind) || cutsReplication || handsOver);
  });

/**
 * The record of the failover in a scenario of the user, if only a frozen primary is in the way, and
 * has been replaced. Its instances are then judged as in a run of `recovery`.
 */
export const failoverOfScenario = (run: RunState): FailoverRecord | undefined => {
  const { failover } = run.rollCall;
  if (!failover) return undefined;
  const hindrances = hindrancesIn(run);
  const areReplacedPrimaries = hindrances.every((fault) =>
    frozenNodesAt(0, [fault]).some((node) => failover.servers.formerPrimaries.includes(node)),
  );
  return hindrances.length > 0 && areReplacedPrimaries ? failover : undefined;
};
