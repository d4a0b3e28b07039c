/** Judges whether each instance that was connected before a failover has worked again. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { laggardsIn } from '../../history/failover/laggards.ts';
import { type Laggard, symptomOf } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import type { PrecautionName } from '../../model/failures.ts';
import { list } from '../../model/phrases.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import { millisToNanos, nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { instanceInWords } from '../../model/workers.ts';
import { figuresOf, recoveryInWords, recoveryTimeOf } from './instance-figures.ts';
import { stuckFinding } from './stuck-finding.ts';
import { type Stuck, stuckAmong } from './stuck-instances.ts';
import { symptomInWords } from './symptom-in-words.ts';

export interface JudgedRecovery extends Omit<RecoveryResult, 'failover'> {
  /** Present if an instance is proved to be stuck. */
  readonly finding?: Finding;
  readonly precaution?: PrecautionName;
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

const unprovedInWords = (laggard: Laggard, names: readonly string[], run: RunState): string => {
  const waited = `${namesInWords(names, laggard)} had not recovered after ${waitInWords(laggard)}`;
  const symptom = symptomOf(laggard);
  const seen = `${namesInWords([laggard.name], laggard)} ${symptomInWords(symptom, laggard)}`;
  if (!run.rollCall.step('end'))
    return `${waited}, when the test ended (a verdict needs more time: see --for); ${seen}`;
  if (laggard.comeback.workedAt !== undefined) {
    return `${waited}, and the work went on only when the test stopped or started another instance`;
  }
  return symptom.kind === 'works-without-redis'
    ? `${waited}; ${seen}`
    : `${waited}, but a fresh instance did not keep working either; ${seen}`;
};

/** @param record the run's record, whose roll call has begun */
export const judgeRecovery = (run: RunState, record: FailoverRecord): JudgedRecovery => {
  const instances = figuresOf(record, run.rollCall);
  if (instances.length === 0)
    return openRecovery('the test saw no work of the instances themselves');
  const laggards = laggardsIn(run);
  const [laggard] = laggards;
  if (!laggard) {
    const isSlow = millisToNanos(recoveryTimeOf(instances)) > TIME_TO_FOLLOW;
    const text = recoveryInWords(instances, record);
    return { outcome: 'recovered', ...(isSlow && { isSlow }), text, instances };
  }
  const stuck = stuckAmong(laggards, run);
  if (!stuck) {
    const names = laggards.map(({ name }) => name);
    return { outcome: 'open', text: unprovedInWords(laggard, names, run), instances };
  }
  const { precaution } = stuck;
  const text = stuckInWords(stuck);
  const finding = stuckFinding(stuck, text, run);
  return precaution
    ? { outcome: 'unprepared', text, instances, finding, precaution }
    : { outcome: 'stuck', text, instances, finding };
};
