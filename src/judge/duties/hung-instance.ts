/**
 * Finds an instance that has survived the faults, but never works again. If one stays idle during
 * the roll call, the test kills the others, and compares it with fresh instances (see
 * run/conductor/roll-call). The idle instance is hung if all of this is true:
 *
 * - It neither worked nor exited, although it was the only instance twice.
 * - A fresh instance worked between those two times, so there was work to do.
 * - The test then killed it, and its successor of the same name kept working, and did more than it
 *   ever had.
 * - The successor took over in less time than the idle instance had been alone at first. So no lock
 *   of a killed instance can have kept the idle one out.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import type { RollCallRecord, RollCallStep, SeenWork } from '../../history/roll-call.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { list, plural, span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import type { CheckResult } from '../../model/verdict.ts';
import { lastCommands } from '../evidence/last-steps.ts';
import { type Accusation, enterLine, exchangeLine, faultLine } from './proof.ts';

const FAULTS_SHOWN = 3;

const testLine = ({ at, line }: RollCallStep, text: string): ProofLine => ({
  at,
  line,
  actor: 'test',
  text,
});

const freshWorkLine = ({ instance, at, line }: SeenWork): ProofLine => ({
  at,
  line,
  actor: instance,
  text: 'begins its work',
  outcome: 'as a fresh instance',
});

const afterFaults = (faults: readonly FaultSpan[]): string =>
  faults.length > 0 ? ` after ${list(faults.map(({ words }) => `"${words}"`))}` : '';

/**
 * The instance's subscription, if it has done nothing but listen since it last asked for the lock,
 * and no message has come until `to`.
 */
const unansweredSubscription = (
  instance: string,
  workedAt: Nanos,
  to: Nanos,
  run: RunState,
): Exchange | undefined => {
  const records = [run.traffic, run.rollCall.traffic];
  const subscription = run.traffic.subscriptionOf(instance, to);
  const lastQuery = records
    .flatMap((traffic) => traffic.sentBy(instance, 0, to))
    .findLast(({ topic }) => topic !== 'heartbeat');
  if (!subscription || !lastQuery || subscription.at < workedAt) return undefined;
  // Many clients subscribe to something at their start, whatever they wait for later. So the
  // subscription must be the last query, or have come just before a refused last query.
  const isPartOfAttempt =
    lastQuery === subscription ||
    (lastQuery.reply?.refused && lastQuery.at - subscription.at < BUSY_DELAY);
  const isUndisturbed = records.every(
    (traffic) =>
      traffic.notificationsTo(instance, lastQuery.at, to).length === 0 &&
      traffic
        .connectionsOf(instance, lastQuery.at, to)
        .every(({ connection }) => connection !== subscription.connection),
  );
  return isPartOfAttempt && isUndisturbed ? subscription : undefined;
};

/** The steps of the comparison with fresh instances, if they prove that the idle one is hung. */
export const comparisonIn = (run: RunState) => {
  // Only this record includes the experiment. The rest of `run` ends before it.
  const record = run.rollCall;
  // Before each of the two fresh instances started, the idle one was alone, and had a chance to
  // work.
  const [otherStart, successorStart] = record.steps.filter(({ step }) => step === 'fresh');
  const [instance] = successorStart?.instances ?? [];
  if (!otherStart || !successorStart || instance === undefined) return undefined;
  const aloneBefore = (fresh: RollCallStep): RollCallStep | undefined =>
    record.steps.findLast(({ step, line }) => step === 'alone' && line < fresh.line);
  const workOf = (fresh: RollCallStep) =>
    record.work.filter((work) => fresh.instances.includes(work.instance) && work.line > fresh.line);
  const firstChance = aloneBefore(otherStart);
  const secondChance = aloneBefore(successorStart);
  const [otherWork] = workOf(otherStart);
  const successorWork = workOf(successorStart);
  const [firstSuccessorWork] = successorWork;
  if (!firstChance || !secondChance || !otherWork || !firstSuccessorWork) return undefined;
  // A log of elections shows nothing more while an instance leads, so one election is enough.
  const keepsWorking =
    run.subject.leadership.showsOnlyElections || record.outworks(instance, successorWork);
  // The successor's time includes its start, which may be slow. The idle instance is still alone
  // during the equally slow start of its peer, so that counts too.
  const [rivalCommand] =
    record.afterFailover?.traffic.sentBy(otherWork.instance, otherStart.at, otherWork.at) ?? [];
  const aloneUntil = Math.max(otherStart.at, rivalCommand?.at ?? 0);
  const hadTimeEnough = aloneUntil - firstChance.at > firstSuccessorWork.at - secondChance.at;
  if (!record.killedIdle.has(instance) || !keepsWorking || !hadTimeEnough) return undefined;
  return { instance, firstChance, otherStart, otherWork, successorStart, firstSuccessorWork };
};

export const hungInstance = (run: RunState): Accusation | undefined => {
  const record = run.rollCall;
  // After a failover, judge/recovery tells a bug from a missing precaution.
  const comparison = record.afterFailover ? undefined : comparisonIn(run);
  if (!comparison) return undefined;
  const { instance, firstChance, otherStart, otherWork, successorStart, firstSuccessorWork } =
    comparison;
  const lastHold = run.turns.held.findLast(({ process }) => process === instance);
  // Any fault that can have reached the instance since it last began to work may be the cause.
  const faults = run.faults.disturbing(instance, 'servers', lastHold?.from).slice(0, FAULTS_SHOWN);
  const queries = record.traffic.sentBy(instance, firstChance.at, otherStart.at);
  const queryCountInWords = queries.length > 0 ? plural(queries.length, 'request') : 'no request';
  const subscription = unansweredSubscription(instance, lastHold?.from ?? 0, otherStart.at, run);
  const alone = `the only instance for ${span(firstChance.at, otherStart.at)}`;
  const symptom = subscription
    ? `${instance} waited for a notification, and none came. It did not ask again, even when it was ${alone}.`
    : `${instance} stayed alive and did no more work${afterFaults(faults)}, even when it was ${alone}. It sent ${queryCountInWords} in that time.`;
  return {
    name: subscription ? 'liveness:no-notification' : 'liveness:hung-instance',
    contenders: [instance],
    key: lastHold?.key ?? run.begin.keys[0] ?? '',
    text: `${symptom} When it was restarted, it began to work after ${span(successorStart.at, firstSuccessorWork.at)}.`,
    background: [
      ...lastCommands(instance, { from: 0, to: otherStart.at }, run),
      ...(subscription ? [exchangeLine(subscription, 'and no notification follows')] : []),
    ],
    proof: [
      ...(lastHold ? enterLine(lastHold) : []).map((line) => ({
        ...line,
        outcome: 'for the last time',
      })),
      ...faults.map(faultLine),
      testLine(firstChance, `has killed the other instances, and ${instance} stays idle`),
      ...queries
        .slice(-1)
        .map((lastQuery) =>
          exchangeLine(lastQuery, `the last of ${queryCountInWords} in that time`),
        ),
      freshWorkLine(otherWork),
      testLine(successorStart, `restarts ${instance}`),
      freshWorkLine(firstSuccessorWork),
    ],
    // The proof has its faults already. Later ones met an instance that was idle by then.
    faultsSince: Number.POSITIVE_INFINITY,
  };
};

/** Why it is not known that every instance worked again. Undefined if all did, or none had to. */
const whyNotAllWorked = (record: RollCallRecord): string | undefined => {
  const idleInstances = [...record.idle, ...record.killedIdle];
  if (idleInstances.length === 0) return record.step('skipped')?.why;
  return `${list(idleInstances.toSorted())} stayed idle, and the test could not show that there was work`;
};

/**
 * Adds the outcome of the roll call to the figures of the check `liveness`: `instancesAtWork` if
 * every instance has worked again, and otherwise `whyNotAllAtWork`.
 */
export const withRollCall = <C extends CheckResult>(check: C, record: RollCallRecord): C => {
  if (check.name !== 'liveness' || check.verdict === 'fail' || record.steps.length === 0) {
    return check;
  }
  const why = whyNotAllWorked(record);
  const figure =
    why === undefined
      ? { instancesAtWork: record.step('begin')?.instances.length ?? 0 }
      : { whyNotAllAtWork: why };
  return { ...check, values: { ...check.values, ...figure } };
};
