/** Words the result of a failover after which an instance is stuck, late or still idle. */

import { arePeers } from '../../history/failover/routine.ts';
import { isSeenTrying, type Laggard, symptomOf } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import { PRECAUTIONS } from '../../model/failures.ts';
import { duration, list, span } from '../../model/phrases.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import { BACKOFF } from '../../model/tolerances.ts';
import { blockadeInWords, leftLockInWords, longestBlockadeIn } from './left-lock.ts';
import { stoppedPartsInWords, stoppedPartsOf } from './parts-in-words.ts';
import { lastRequestsInWords } from './requests-in-words.ts';
import { namesOf, type Stuck } from './stuck-instances.ts';
import { bugInWords, symptomInWords } from './symptom-in-words.ts';

const namesInWords = (names: readonly string[], { record }: Laggard): string =>
  list(names.map((name) => record.shownName(name)));

const waitInWords = ({ from, to }: Laggard): string =>
  `${Math.round(nanosToMillis(to - from) / 1_000)} s`;

/** For one stuck instance of each role: what it lacks, unless its symptom says that already. */
const lackInWords = ({ laggard, alike, symptom }: Stuck): string[] => {
  const { subject } = laggard.record;
  const isFirstOfRole = (one: Laggard, index: number): boolean =>
    alike.findIndex((other) => arePeers(one.name, other.name, subject)) === index;
  return alike.filter(isFirstOfRole).flatMap((one) => {
    const stopped = ['idle', 'lost-key', 'keeps-lock'].includes(symptom.kind)
      ? []
      : stoppedPartsOf(one);
    if (stopped.length === 0) return [];
    return `${namesInWords([one.name], one)} ${stoppedPartsInWords(stopped, one)}`;
  });
};

/** Says for how long nobody has led. A log that shows only elections cannot tell that. */
const leaderlessInWords = ({ record, to }: Laggard): string[] => {
  const { isStated, showsOnlyElections } = record.subject.leadership;
  const lastWorkAt = record.holds.findLast(({ at }) => at <= to)?.at ?? to;
  return isStated && !showsOnlyElections && to - lastWorkAt > BACKOFF
    ? [`no instance has worked as the leader for ${span(lastWorkAt, to)}`]
    : [];
};

/** Undefined unless a lock was left behind, or only an earlier request hangs. */
const obstacleInWords = (stuck: Stuck): string | undefined => {
  const { laggard, symptom, locks, hangingRequest } = stuck;
  const { name, record } = laggard;
  const wait = `${record.shownName(name)} ${symptomInWords(symptom, laggard)}`;
  if (hangingRequest) {
    return `"${hangingRequest.request}" has got no reply, and ${wait}, although its later requests succeed`;
  }
  if (!locks) return undefined;
  return [
    ...locks.map((lock) => leftLockInWords(lock, record)),
    ...(symptom.kind === 'waits-for-frozen' ? [`during that hold, ${wait}`] : []),
    ...lastRequestsInWords(laggard),
    `the work went on once the test had deleted the ${locks.length > 1 ? 'keys' : 'key'}`,
  ].join('; ');
};

/** What its requests get, and the lock that has refused them, if any. */
const requestsInWords = (laggards: readonly Laggard[]): string[] => {
  const laggard = laggards.find((one) => lastRequestsInWords(one).length > 0);
  if (!laggard) return [];
  const blockade = longestBlockadeIn(laggard.record, laggard.to);
  return [...lastRequestsInWords(laggard), ...blockadeInWords(blockade)];
};

const MAY_NEED_LONGER = 'if it only needs longer, allow that with --recover-within';

export const stuckInWords = (stuck: Stuck): string => {
  const { laggard, alike, symptom } = stuck;
  const [verb, pronoun] = alike.length > 1 ? ['are', 'each'] : ['is', 'it'];
  const names = namesInWords(namesOf(stuck), laggard);
  const obstacle = obstacleInWords(stuck);
  if (obstacle) return `${names} had not recovered after ${waitInWords(laggard)}: ${obstacle}`;
  return [
    `${names} ${verb} still stuck after ${waitInWords(laggard)}: ${pronoun} ${symptomInWords(symptom, laggard)}`,
    ...lackInWords(stuck),
    ...requestsInWords(alike),
    ...leaderlessInWords(laggard),
    // A client that keeps trying in vain is not waiting for a timer, as a circuit breaker is.
    ...(isSeenTrying(laggard) ? [] : [MAY_NEED_LONGER]),
  ].join('; ');
};

const latenessInWords = ({ laggard, symptom, lateRequest }: Stuck): string => {
  if (!lateRequest) return symptomInWords(symptom, laggard);
  const { request, reply, from } = lateRequest;
  const sentAfter = duration(nanosToMillis(from - laggard.from));
  const failure = `ended "${request}" with ${reply}, although that was sent after ${sentAfter}`;
  return symptom.kind === 'idle' ? failure : `${symptomInWords(symptom, laggard)}, and ${failure}`;
};

/** @param lastSeen an instance as it was when the test stopped waiting */
export const lateInWords = (stuck: Stuck, limit: Millis, lastSeen: Laggard): string => {
  const { laggard } = stuck;
  const names = namesOf(stuck);
  const { name, comeback, record, from, to } = laggard;
  const miss = `${namesInWords(names, laggard)} ${names.length > 1 ? 'miss' : 'misses'} the limit of ${duration(limit)}`;
  const blockade = blockadeInWords(longestBlockadeIn(record, comeback.workedAt ?? to));
  const requests = comeback.workedAt === undefined ? lastRequestsInWords(laggard) : [];
  const end =
    comeback.workedAt === undefined
      ? `The test stopped waiting after ${waitInWords(lastSeen)}`
      : `It works again after ${duration(nanosToMillis(comeback.workedAt - from))}`;
  const subject = names.length > 1 ? namesInWords([name], laggard) : 'it';
  const hasCrashed = record.exits.some(
    ({ instance, at }) => instance === name && record.faultAt < at && at < to,
  );
  const lateness = `${subject} ${hasCrashed ? 'has crashed and was restarted, and ' : ''}${latenessInWords(stuck)}`;
  return `${miss}: ${[lateness, ...requests, ...blockade].join('; ')}. ${end}`;
};

export const adviceOnLateness = ({ precaution, symptom, laggard }: Stuck): string => {
  if (precaution) return PRECAUTIONS[precaution].advice(undefined);
  const advice =
    bugInWords(symptom, laggard).advice ??
    'Look for the part of its work that is missing. It may use another connection that was not replaced, or wait for a lock whose release was lost.';
  return `${advice} Keep each timeout, and each pause between two attempts, well below your limit. Make sure that a timeout fails a write, because one that is sent again may run twice.`;
};

export const unprovedInWords = (
  laggard: Laggard,
  names: readonly string[],
  run: RunState,
): string => {
  const waited = `${namesInWords(names, laggard)} had not recovered after ${waitInWords(laggard)}`;
  const symptom = symptomOf(laggard);
  const seen = [
    `${namesInWords([laggard.name], laggard)} ${symptomInWords(symptom, laggard)}`,
    ...requestsInWords([laggard]),
    ...leaderlessInWords(laggard),
  ].join('; ');
  if (!run.rollCall.step('end')) return `${waited}, when the test ended; ${seen}`;
  if (laggard.comeback.workedAt !== undefined) {
    return `${waited}, and the work went on only when the test stopped or started another instance`;
  }
  return symptom.kind === 'works-without-server' || !run.rollCall.isExperimenting
    ? `${waited}; ${seen}; ${MAY_NEED_LONGER}`
    : `${waited}, but a fresh instance did not keep working either; ${seen}; ${MAY_NEED_LONGER}`;
};
