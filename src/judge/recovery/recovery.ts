/** Judges whether each instance that was connected before a failover has worked again. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { laggardsIn } from '../../history/failover/laggards.ts';
import type { Laggard } from '../../history/failover/symptom.ts';
import {
  commandOnSilentServer,
  needsUnansweredCommand,
} from '../../history/failover/unanswered.ts';
import type { RunState } from '../../history/run-state.ts';
import type { PrecautionName } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import type {
  InstanceRecovery,
  RecoveryResult,
  Remark,
} from '../../model/stored/recovery-result.ts';
import { type Millis, millisToNanos, nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { abandonedLockIn } from './abandoned-lock.ts';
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
import { blockadeInWords, holderOf, lockedOutIn, longestBlockadeIn } from './left-lock.ts';
import { hangingWorkInWords, oldConnectionsInWords, oldWritersIn } from './old-connections.ts';
import { excusedRefusalsIn, unrepeatableInWords } from './requests-in-words.ts';
import { stuckFinding } from './stuck-finding.ts';
import { namesOf, type Stuck, stuckAmong } from './stuck-instances.ts';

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

type Failure = Omit<JudgedRecovery, 'instances'>;

const waitOf = ({ from, to }: Laggard): Millis => Math.round(nanosToMillis(to - from));

const failureOfStuck = (stuck: Stuck, run: RunState): Failure => {
  const { precaution } = stuck;
  const text = stuckInWords(stuck);
  const leftLocks = stuck.locks?.map((lock) => {
    const { blockade: _, ...left } = lock;
    const holder = holderOf(lock, stuck.laggard.record);
    return { ...left, ...(holder && { holder }) };
  });
  const failure = {
    text,
    waitedMillis: waitOf(stuck.laggard),
    finding: stuckFinding(stuck, text, run),
    ...(leftLocks && { leftLocks }),
  };
  return precaution
    ? { outcome: 'unprepared', ...failure, precaution }
    : { outcome: 'stuck', ...failure };
};

/**
 * Undefined if no instance has missed the user's limit. It is also undefined if one that is not to
 * blame has never worked again, since that open question must not pass for mere lateness.
 */
const failureOfLate = (
  laggards: readonly Laggard[],
  record: FailoverRecord,
  run: RunState,
): Failure | undefined => {
  const { recoverWithin: limit } = run.begin;
  const late = lateAmong(record, run);
  if (!late || limit === undefined) return undefined;
  if (laggards.some(({ name }) => !namesOf(late).includes(name))) return undefined;
  const [lastSeen = late.laggard] = laggards;
  const text = lateInWords(late, limit, lastSeen);
  return {
    outcome: 'late',
    text,
    waitedMillis: waitOf(lastSeen),
    finding: stuckFinding(late, text, run, { isOnlyLate: true }),
    advice: adviceOnLateness(late),
  };
};

const MAYBE_IDLE =
  'that is above the limit, but the instance may only have been waiting for its next request or job';

const NOTHING_UNANSWERED =
  'no instance had a query or a connection on the server when it went silent, so none could hang';

const NEEDS_REPLICA =
  'it sends WAIT, and refuses work while the new primary has no replica, so the test restored the replica and did not count that time';

const remarksOf = (byKind: Readonly<Record<string, readonly string[]>>): Remark[] =>
  Object.entries(byKind).flatMap(([kind, texts]) => texts.map((text) => ({ kind, text })));

const successOf = (
  instances: readonly InstanceRecovery[],
  record: FailoverRecord,
  run: RunState,
): Omit<JudgedRecovery, 'instances'> => {
  const { recoverWithin: limit } = record.begin;
  const time = recoveryTimeOf(instances);
  const stall = nanosToMillis(record.stalledUntil(record.readyAt + millisToNanos(time)));
  const blockade = longestBlockadeIn(record, run.rollCall.waitedUntil);
  const abandoned = abandonedLockIn(run, record);
  const remarks = remarksOf({
    ...remarksOn(instances, record),
    'needs-replica': run.rollCall.step('no-replica') ? [NEEDS_REPLICA] : [],
    blockade: blockadeInWords(blockade),
    'abandoned-lock': abandoned ? [abandoned.text] : [],
    refusal: excusedRefusalsIn(record).map(({ text }) => text),
    'old-connection': oldConnectionsInWords(run),
    'busy-machine':
      stall > 0 ? [`the test itself stood still for ${duration(stall)} on this busy machine`] : [],
  });
  const text = [...figuresInWords(instances), ...remarks.map((remark) => remark.text)].join('; ');
  if (limit === undefined) {
    // To wait for a lease that ends in time is what a correct lock does, whenever a release is lost.
    const lease = blockade ? blockade.to - Math.max(blockade.from, record.readyAt) : 0;
    const isSlow = millisToNanos(time - stall) - lease > TIME_TO_FOLLOW;
    return { outcome: 'recovered', ...(isSlow && { isSlow }), text, remarks };
  }
  if (time <= limit) {
    return { outcome: 'recovered', text: `${text}; the limit is ${duration(limit)}`, remarks };
  }
  if (stall > 0) return { outcome: 'open', text };
  return {
    outcome: 'recovered',
    text: `${text}; ${MAYBE_IDLE}`,
    remarks: [...remarks, { kind: 'maybe-idle', text: MAYBE_IDLE }],
  };
};

/** @param record the run's record, whose roll call has begun */
export const judgeRecovery = (run: RunState, record: FailoverRecord): JudgedRecovery => {
  const laggards = laggardsIn(run);
  const instances = figuresOf(record, run.rollCall, laggards);
  if (instances.length === 0)
    return openRecovery('the test saw no work of the instances themselves');
  const stuck = stuckAmong(laggards, run) ?? lockedOutIn(run, record);
  if (stuck) {
    const failure = failureOfStuck(stuck, run);
    const recovered = instances.filter(({ afterMillis }) => afterMillis !== undefined);
    return { ...failure, text: [failure.text, ...crashesInWords(recovered)].join('; '), instances };
  }
  const late = failureOfLate(laggards, record, run);
  if (late) return { ...late, instances };
  const [laggard] = laggards;
  if (laggard) {
    const names = laggards.map(({ name }) => name);
    const why = unrepeatableInWords(record) ?? unprovedInWords(laggard, names, run);
    const text = [why, ...crashesInWords(instances)].join('; ');
    return { outcome: 'open', text, instances };
  }
  if (needsUnansweredCommand(record) && !commandOnSilentServer(run, record))
    return openRecovery(NOTHING_UNANSWERED);
  const success = successOf(instances, record, run);
  if (success.outcome !== 'recovered') return { ...success, instances };
  const abandoned = success.isSlow && abandonedLockIn(run, record);
  if (abandoned) {
    const text = `${abandoned.text}; each instance ${figuresInWords(instances).join('; ')}`;
    const finding = stuckFinding(abandoned.quitter, text, run);
    return { outcome: 'unprepared', text, finding, precaution: 'no-retry-while-valid', instances };
  }
  const isProvisional =
    hangingWorkInWords(run).length > 0 || excusedRefusalsIn(record).some((one) => !one.isChecked);
  return {
    ...success,
    ...(oldWritersIn(run).inUse.length > 0 && { usesFormerPrimary: true }),
    ...(isProvisional && { isProvisional }),
    instances,
  };
};
