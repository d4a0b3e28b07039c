/** Judges whether each instance that was connected before a failover has worked again. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { laggardsIn } from '../../history/failover/laggards.ts';
import type { RunState } from '../../history/run-state.ts';
import type { PrecautionName } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/recovery.ts';
import { millisToNanos, nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import {
  adviceOnLateness,
  lateInWords,
  stuckInWords,
  unprovedInWords,
} from './failure-in-words.ts';
import {
  crashesInWords,
  figuresInWords,
  figuresOf,
  recoveryTimeOf,
  remarksOn,
} from './instance-figures.ts';
import { lateAmong } from './late-instances.ts';
import { oldConnectionsInWords, oldWritersIn } from './old-connections.ts';
import { stuckFinding } from './stuck-finding.ts';
import { type Stuck, stuckAmong } from './stuck-instances.ts';

export interface JudgedRecovery extends Omit<RecoveryResult, 'failover'> {
  /** Present if an instance is proved to be stuck or late. */
  readonly finding?: Finding;
  readonly precaution?: PrecautionName;
  /** What would mend a late instance. */
  readonly advice?: string;
}

export const openRecovery = (text: string): JudgedRecovery => ({
  outcome: 'open',
  text,
  instances: [],
});

/** Under a limit, the test has not waited long enough to call an instance stuck. */
const failureOf = (stuck: Stuck, run: RunState): Omit<JudgedRecovery, 'instances'> => {
  const { precaution } = stuck;
  const { recoverWithin: limit } = run.begin;
  const text = limit === undefined ? stuckInWords(stuck) : lateInWords(stuck, limit);
  const failure = { text, finding: stuckFinding(stuck, text, run) };
  if (limit === undefined) {
    return precaution
      ? { outcome: 'unprepared', ...failure, precaution }
      : { outcome: 'stuck', ...failure };
  }
  return { outcome: 'late', ...failure, advice: adviceOnLateness(stuck) };
};

const MAYBE_IDLE =
  'that is above the limit, but the instance may only have been waiting for its next request or job';

const successOf = (
  instances: readonly InstanceRecovery[],
  record: FailoverRecord,
  run: RunState,
): Omit<JudgedRecovery, 'instances'> => {
  const { recoverWithin: limit } = record.begin;
  const time = recoveryTimeOf(instances);
  const stall = nanosToMillis(record.stalledUntil(record.readyAt + millisToNanos(time)));
  const remarks = [
    ...remarksOn(instances, record),
    ...oldConnectionsInWords(run),
    ...(stall > 0
      ? [`the test itself stood still for ${duration(stall)} on this busy machine`]
      : []),
  ];
  const text = [...figuresInWords(instances), ...remarks].join('; ');
  if (limit === undefined) {
    const isSlow = millisToNanos(time - stall) > TIME_TO_FOLLOW;
    return { outcome: 'recovered', ...(isSlow && { isSlow }), text, remarks };
  }
  if (time <= limit) {
    return { outcome: 'recovered', text: `${text}; the limit is ${duration(limit)}`, remarks };
  }
  if (stall > 0) return { outcome: 'open', text };
  return {
    outcome: 'recovered',
    text: `${text}; ${MAYBE_IDLE}`,
    remarks: [...remarks, MAYBE_IDLE],
  };
};

/** @param record the run's record, whose roll call has begun */
export const judgeRecovery = (run: RunState, record: FailoverRecord): JudgedRecovery => {
  const laggards = laggardsIn(run);
  const instances = figuresOf(record, run.rollCall, laggards);
  if (instances.length === 0)
    return openRecovery('the test saw no work of the instances themselves');
  const stuck = stuckAmong(laggards, run) ?? lateAmong(record, run);
  if (stuck) return { ...failureOf(stuck, run), instances };
  const [laggard] = laggards;
  if (laggard) {
    const names = laggards.map(({ name }) => name);
    const text = [unprovedInWords(laggard, names, run), ...crashesInWords(instances)].join('; ');
    return { outcome: 'open', text, instances };
  }
  const success = successOf(instances, record, run);
  const isAtRisk = success.outcome === 'recovered' && oldWritersIn(run).inUse.length > 0;
  return { ...success, ...(isAtRisk && { usesFormerPrimary: true }), instances };
};
