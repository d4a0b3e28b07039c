/** Measures how each instance has come through a failover, and words that for a recovery. */

import type { Comeback } from '../../history/failover/comeback.ts';
import type { FailoverRecord, Load } from '../../history/failover/failover-record.ts';
import { hangingRequestOf, hasNoReply } from '../../history/failover/hanging-work.ts';
import { arePeers } from '../../history/failover/routine.ts';
import { sessionTimeoutsIn } from '../../history/failover/sessions.ts';
import type { Laggard } from '../../history/failover/symptom.ts';
import type { RollCallRecord } from '../../history/roll-call.ts';
import { NEVER } from '../../history/time-span.ts';
import type { FailoverId } from '../../model/failovers.ts';
import { processOf } from '../../model/incarnation.ts';
import { duration, list, plural } from '../../model/phrases.ts';
import type { InstanceRecovery } from '../../model/stored/recovery-result.ts';
import { sum } from '../../model/sum.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import { BUSY_DELAY, LONGEST_AWAITED_SESSION, ROUND_TRIP } from '../../model/tolerances.ts';
import { healthWhileStuck } from './health-while-stuck.ts';
import { partInWords, stoppedPartsOf } from './parts-in-words.ts';
import { stoppedWorkOf } from './stopped-work.ts';

/** Whether it had nothing to do until the roll call had killed its rivals. */
export const isStandby = (
  name: string,
  { workedAt = 0, reconnectedAt = 0 }: Comeback,
  record: FailoverRecord,
  { steps }: RollCallRecord,
): boolean => {
  const isAlone = (instances: readonly string[]): boolean =>
    instances.filter((other) => arePeers(name, other, record.subject)).join() === name;
  const alone = steps.find(({ step, instances }) => step === 'alone' && isAlone(instances));
  if (!alone || workedAt < alone.at || reconnectedAt > alone.at) return false;
  return !record.failedLoads.some(({ instance, from }) => instance === name && from > alone.at);
};

/** An error reaches the history a moment after it was printed. Later ones are the successor's. */
const errorOfFirstCrash = (
  [crash, next]: FailoverRecord['exits'],
  printed: FailoverRecord['printed'],
): string | undefined => {
  if (!crash) return undefined;
  const beforeNext = printed.filter(({ at }) => at < (next?.at ?? NEVER));
  return (
    beforeNext.findLast(({ at }) => at <= crash.at + ROUND_TRIP) ??
    beforeNext.find(({ at }) => at <= crash.at + BUSY_DELAY)
  )?.text;
};

/**
 * Undefined if it has worked only after the test had removed a lock or run its health check, or if
 * one of its requests still hangs.
 */
const recoveredAt = (
  name: string,
  { workedAt }: Comeback,
  rollCall: RollCallRecord,
  laggards: readonly Laggard[],
): Nanos | undefined => {
  const helps = [rollCall.step('unlock'), rollCall.step('health')];
  const hasNeededHelp = helps.some((step) => step?.instances.includes(name));
  const hangs = laggards.some((laggard) => laggard.name === name && hangingRequestOf(laggard));
  return hasNeededHelp || hangs ? undefined : workedAt;
};

export const figuresOf = (
  record: FailoverRecord,
  rollCall: RollCallRecord,
  laggards: readonly Laggard[],
): InstanceRecovery[] =>
  [...record.comebacks].map(([name, comeback]) => {
    const workedAt = recoveredAt(name, comeback, rollCall, laggards);
    const { readyAt } = record;
    const { waitedUntil } = rollCall;
    const own = <Line extends { instance: string }>(lines: readonly Line[]): Line[] =>
      lines.filter(({ instance }) => instance === name);
    const sinceFault = ({ at }: { at: number }): boolean => record.faultAt < at && at < waitedUntil;
    // A pool may hand out a silent connection long after the first request has succeeded.
    const hasHung = (load: Load): boolean =>
      record.watches('outcome') && hasNoReply(load) && load.at < record.endedAt;
    const failedLoads = own(record.failedLoads).filter(
      (load) => !load.isCutOff && (load.from < (workedAt ?? waitedUntil) || hasHung(load)),
    );
    const lastError = own(record.printed).findLast(sinceFault)?.text;
    // A program may exit whenever it is refused its lock.
    const exitsAnyway = own(record.exits).some(
      ({ at }) => record.calm.from < at && at < record.faultAt,
    );
    const exits = own(record.exits).filter(({ at }) => at < (workedAt ?? waitedUntil));
    const crashes = exitsAnyway ? [] : exits.filter(sinceFault);
    const crashError = errorOfFirstCrash(crashes, own(record.printed).filter(sinceFault));
    const stoppedParts = laggards
      .filter((laggard) => laggard.name === name)
      .flatMap(stoppedPartsOf)
      .map(partInWords);
    const laggard = laggards.find((other) => other.name === name);
    const health = workedAt === undefined && healthWhileStuck(name, record, rollCall);
    return {
      name: record.shownName(name),
      ...(workedAt !== undefined && {
        afterMillis: Math.round(nanosToMillis(Math.max(0, workedAt - readyAt))),
      }),
      ...(isStandby(name, comeback, record, rollCall) && { isStandby: true }),
      ...(own(record.loads).length > 0 && { failedRequests: failedLoads.length }),
      ...(stoppedParts.length > 0 && { stoppedParts: [...new Set(stoppedParts)] }),
      ...(laggard && stoppedWorkOf(laggard)),
      ...(health && { health }),
      crashes: crashes.length,
      ...(crashError !== undefined && { crashError }),
      ...(lastError !== undefined && { lastError }),
    };
  });

/** When a standby works depends on the test's kill, so its time does not count. */
export const recoveryTimeOf = (instances: readonly InstanceRecovery[]): Millis =>
  Math.max(0, ...instances.map(({ isStandby, afterMillis = 0 }) => (isStandby ? 0 : afterMillis)));

const namesOf = (instances: readonly InstanceRecovery[]): string =>
  list(instances.map(({ name }) => name));

const failedRequestsInWords = (instances: readonly InstanceRecovery[]): string[] => {
  const counts = instances.flatMap(({ failedRequests }) => failedRequests ?? []);
  if (counts.length === 0) return [];
  return [`${sum(counts) === 0 ? 'no request' : plural(sum(counts), 'request')} failed`];
};

export const crashesInWords = (instances: readonly InstanceRecovery[]): string[] => {
  const crashed = instances.filter(({ crashes }) => crashes > 0);
  const error = crashed.find(({ crashError }) => crashError)?.crashError;
  if (crashed.length === 0) return [];
  return [`${namesOf(crashed)} crashed${error ? ` with "${error}"` : ''}, and needed a restart`];
};

const UNREADABLE =
  "the test cannot read this server's protocol, and would miss an error that your service hides";

/** These kinds of failover are meant to last longer than every session. */
const SESSION_ENDING_KINDS: readonly (FailoverId | undefined)[] = ['closed', 'quorum-lost'];

const longSessionInWords = ({ begin, traffic }: FailoverRecord): string[] => {
  const timeout = sessionTimeoutsIn(traffic).find((one) => one > LONGEST_AWAITED_SESSION);
  return timeout !== undefined && SESSION_ENDING_KINDS.includes(begin.failover)
    ? [`a session of ${duration(timeout)} was too long for the test to let it expire`]
    : [];
};

/** Such as `works again after 400 ms` and `31 requests failed`. */
export const figuresInWords = (instances: readonly InstanceRecovery[]): string[] => {
  const standbys = instances.filter(({ isStandby }) => isStandby);
  return [
    `works again after ${duration(recoveryTimeOf(instances))}`,
    ...failedRequestsInWords(instances),
    ...(standbys.length > 0 ? [`${namesOf(standbys)} took over as a standby`] : []),
  ];
};

/** What a reader should know about a recovery beside its figures, by the kind of remark. */
export const remarksOn = (
  instances: readonly InstanceRecovery[],
  record: FailoverRecord,
): Record<string, string[]> => {
  const openCount = record.loads.filter(({ isCutOff }) => isCutOff).length;
  // A query to a vanished host is a burst too, but it gets no reply.
  const isUnreadable = record.traffic.all.some(
    ({ node, topic, reply }) => topic === 'burst' && reply && record.begin.nodes.includes(node),
  );
  const unjudged = [...new Set(record.begin.contenders.map(processOf))]
    .filter((name) => record.wasConnected(name) && !record.comebacks.has(name))
    .map((name) => record.shownName(name));
  return {
    'open-requests': openCount > 0 ? [`${plural(openCount, 'request')} had no reply yet`] : [],
    crash: crashesInWords(instances),
    unjudged: unjudged.length > 0 ? [`not judged, for lack of work: ${list(unjudged)}`] : [],
    'long-session': longSessionInWords(record),
    unreadable: isUnreadable && record.subject.kind === 'data' ? [UNREADABLE] : [],
  };
};
