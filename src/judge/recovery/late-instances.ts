/** Finds the instances that have worked again, but later than `--recover-within` allows. */

import type { FailoverRecord, Load } from '../../history/failover/failover-record.ts';
import { laggardsAt } from '../../history/failover/laggards.ts';
import { usualPauseOf } from '../../history/failover/recovery-limit.ts';
import { arePeers } from '../../history/failover/routine.ts';
import {
  isSeenTrying,
  type Laggard,
  mayBeKeptOut,
  symptomOf,
} from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { isStandby } from './instance-figures.ts';
import { precautionAgainst, type Stuck } from './stuck-instances.ts';

/** Whether it was ready, and may just have got no job or no turn with the lock. */
const mayLackWork = (laggard: Laggard): boolean =>
  mayBeKeptOut(laggard) &&
  !isSeenTrying(laggard) &&
  !laggard.record.failedLoads.some(
    ({ instance, at }) => instance === laggard.name && at > laggard.to,
  );

/** The stream sends an instance no request while it waits for the other one, or stands still. */
const delayByTest = (name: string, workedAt: Nanos, record: FailoverRecord): Nanos => {
  const loads = record.loads.filter(({ instance, from }) => instance === name && from < workedAt);
  let askedUntil = record.readyAt;
  let longestLull = 0;
  for (const { from, at } of loads.toSorted((one, other) => one.from - other.from)) {
    longestLull = Math.max(longestLull, from - askedUntil);
    askedUntil = Math.max(askedUntil, at);
  }
  return Math.max(longestLull, record.stalledUntil(workedAt));
};

/** The first request that was sent after the limit, and has failed as none did before the fault. */
const lateRequestOf = ({ name, record, to }: Laggard, { rollCall }: RunState): Load | undefined => {
  const [kill] = record.kills.filter(
    ({ instance, at }) => instance === name && at > record.faultAt,
  );
  const end = Math.min(rollCall.waitedUntil, kill?.at ?? NEVER, record.endedAt);
  const usualReplies = new Set(
    record.calm.loads.map(({ request, reply }) => `${request} ${reply}`),
  );
  return record.failedLoads.find(
    ({ instance, from, at, isCutOff, request, reply }) =>
      instance === name &&
      from > to &&
      at <= end &&
      !isCutOff &&
      !usualReplies.has(`${request} ${reply}`),
  );
};

/** Describes them as they were when the limit passed. Undefined if none was late. */
export const lateAmong = (record: FailoverRecord, run: RunState): Stuck | undefined => {
  const { begin, subject, comebacks, readyAt } = record;
  if (begin.recoverWithin === undefined) return undefined;
  const dueAt = readyAt + millisToNanos(begin.recoverWithin);
  const all = laggardsAt(dueAt, [...comebacks.keys()], run);
  const recovered = all.filter(
    ({ name, comeback }) =>
      comeback.workedAt !== undefined && !isStandby(name, comeback, record, run.rollCall),
  );
  const late = recovered.filter(
    ({ name, comeback: { workedAt = 0 } }) =>
      workedAt - delayByTest(name, workedAt, record) > dueAt + usualPauseOf(name, record),
  );
  const hasPunctualPeer = ({ name }: Laggard): boolean =>
    recovered.some((other) => !late.includes(other) && arePeers(name, other.name, subject));
  // If all were ready and none has worked, as behind a lock that nobody holds, all are late.
  const unready = all.filter(
    (laggard) => lateRequestOf(laggard, run) || (late.includes(laggard) && !mayLackWork(laggard)),
  );
  const blamed = unready.length > 0 ? unready : late.filter((laggard) => !hasPunctualPeer(laggard));
  const [laggard] = blamed;
  if (!laggard) return undefined;
  const symptom = symptomOf(laggard);
  return {
    laggard,
    alike: blamed,
    lateRequest: lateRequestOf(laggard, run),
    symptom,
    restart: undefined,
    precaution: symptom.kind === 'idle' ? undefined : precautionAgainst(symptom, laggard),
  };
};
