/** Judges whether each instance that was connected before a failover has worked again. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { laggardsIn } from '../../history/failover/laggards.ts';
import { type Laggard, symptomOf } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import { PRECAUTIONS, type PrecautionName } from '../../model/failures.ts';
import { duration, list } from '../../model/phrases.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/recovery.ts';
import { type Millis, millisToNanos, nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { instanceInWords } from '../../model/workers.ts';
import { crashesInWords, figuresOf, recoveryInWords, recoveryTimeOf } from './instance-figures.ts';
import { lateAmong } from './late-instances.ts';
import { oldConnectionsInWords } from './old-connections.ts';
import { stuckFinding } from './stuck-finding.ts';
import { type Stuck, stuckAmong } from './stuck-instances.ts';
import { bugInWords, symptomInWords } from './symptom-in-words.ts';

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

const namesInWords = (names: readonly string[], { record }: Laggard): string =>
  list(names.map((name) => instanceInWords(record.begin.data?.roles ?? [], name)));

const waitInWords = ({ from, to }: Laggard): string =>
  `${Math.round(nanosToMillis(to - from) / 1_000)} s`;

const stuckInWords = ({ laggard, names, symptom }: Stuck): string => {
  const [verb, pronoun] = names.length > 1 ? ['are', 'each'] : ['is', 'it'];
  return `${namesInWords(names, laggard)} ${verb} still stuck after ${waitInWords(laggard)}: ${pronoun} ${symptomInWords(symptom, laggard)}`;
};

const lateInWords = ({ laggard, names, symptom }: Stuck, limit: Millis): string => {
  const { name, comeback, record, from, to } = laggard;
  const end =
    comeback.workedAt === undefined
      ? `The test stopped waiting after ${waitInWords(laggard)}`
      : `It works again after ${duration(nanosToMillis(comeback.workedAt - from))}`;
  const subject = names.length > 1 ? namesInWords([name], laggard) : 'it';
  const hasCrashed = record.exits.some(
    ({ instance, at }) => instance === name && record.faultAt < at && at < to,
  );
  return `${namesInWords(names, laggard)} ${names.length > 1 ? 'miss' : 'misses'} the limit of ${duration(limit)}: ${subject} ${hasCrashed ? 'has crashed and was restarted, and ' : ''}${symptomInWords(symptom, laggard)}. ${end}`;
};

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

const adviceOnLateness = ({ precaution, symptom, laggard }: Stuck): string => {
  if (precaution) return PRECAUTIONS[precaution].advice(undefined);
  const advice =
    bugInWords(symptom, laggard).advice ??
    'Look for what the instance waits for, such as the lease of a lock whose release was lost.';
  return `${advice} Keep each timeout, and each pause between two attempts, well below your limit.`;
};

const unprovedInWords = (laggard: Laggard, names: readonly string[], run: RunState): string => {
  const waited = `${namesInWords(names, laggard)} had not recovered after ${waitInWords(laggard)}`;
  const symptom = symptomOf(laggard);
  const seen = `${namesInWords([laggard.name], laggard)} ${symptomInWords(symptom, laggard)}`;
  if (!run.rollCall.step('end'))
    return `${waited}, when the test ended (a verdict needs more time: see --for); ${seen}`;
  if (laggard.comeback.workedAt !== undefined) {
    return `${waited}, and the work went on only when the test stopped or started another instance`;
  }
  return symptom.kind === 'works-without-server'
    ? `${waited}; ${seen}`
    : `${waited}, but a fresh instance did not keep working either; ${seen}`;
};

const successOf = (
  instances: readonly InstanceRecovery[],
  record: FailoverRecord,
  run: RunState,
): Omit<JudgedRecovery, 'instances'> => {
  const { recoverWithin: limit } = record.begin;
  const time = recoveryTimeOf(instances);
  const stall = nanosToMillis(record.stalledUntil(record.readyAt + millisToNanos(time)));
  const text = [
    recoveryInWords(instances, record),
    ...oldConnectionsInWords(run),
    ...(stall > 0 ? [`the test itself stood still for ${duration(stall)} meanwhile`] : []),
  ].join('; ');
  if (limit === undefined) {
    const isSlow = millisToNanos(time - stall) > TIME_TO_FOLLOW;
    return { outcome: 'recovered', ...(isSlow && { isSlow }), text };
  }
  if (time <= limit) return { outcome: 'recovered', text };
  return stall > 0
    ? { outcome: 'open', text }
    : {
        outcome: 'recovered',
        text: `${text}; the time beyond the limit may have been a wait for work`,
      };
};

/** @param record the run's record, whose roll call has begun */
export const judgeRecovery = (run: RunState, record: FailoverRecord): JudgedRecovery => {
  const instances = figuresOf(record, run.rollCall);
  if (instances.length === 0)
    return openRecovery('the test saw no work of the instances themselves');
  const laggards = laggardsIn(run);
  const stuck = stuckAmong(laggards, run) ?? lateAmong(record, run);
  if (stuck) return { ...failureOf(stuck, run), instances };
  const [laggard] = laggards;
  if (laggard) {
    const names = laggards.map(({ name }) => name);
    const text = [unprovedInWords(laggard, names, run), ...crashesInWords(instances)].join('; ');
    return { outcome: 'open', text, instances };
  }
  return { ...successOf(instances, record, run), instances };
};
