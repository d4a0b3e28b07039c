/** Finds the instances that a setting of their client could have helped, and what each one lacks. */

import { failoverErrorOf, hasSessions } from '../../history/failover/commands.ts';
import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { laggardsAt, laggardsIn } from '../../history/failover/laggards.ts';
import { SUBSCRIBES, UNSUBSCRIBES } from '../../history/failover/listening.ts';
import {
  isOpen,
  isSilent,
  type Laggard,
  type Symptom,
  symptomOf,
} from '../../history/failover/symptom.ts';
import { timesOutInTurn } from '../../history/failover/timeouts-in-turn.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import { isInterruption } from '../../model/failovers.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/stored/recovery-result.ts';
import { nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import { precautionAgainst } from './stuck-instances.ts';

export interface NeedyInstance extends Laggard {
  readonly need: ClientNeed;
}

/**
 * A loop that has died in the user's code sends no commands either. So the client is blamed only if
 * it has not even greeted a working server, although the instance wanted to work.
 */
const failsToConnect = ({ name, record, comeback, from, to }: Laggard): boolean => {
  const hasConnected = record.traffic
    .sentBy(name, isInterruption(record.begin.failover) ? from : record.faultAt, to)
    .some(
      ({ node, reply }) => record.servers.workingNodes.includes(node) && reply && reply.at <= to,
    );
  const keepsTrying = [...record.failedLoads, ...record.printed].some(
    ({ instance, at }) => instance === name && at > (from + to) / 2,
  );
  return !hasConnected && (keepsTrying || comeback.workedAt !== undefined);
};

/**
 * A client that has closed its silent connections, and has not gone back to that server, has its
 * timeout. Something else then keeps the instance from working, such as a circuit breaker.
 */
const staysWithSilence = (laggard: Laggard): boolean => {
  const { name, record, from, to } = laggard;
  return record.traffic
    .sentBy(name, 0, to)
    .filter((command) => isSilent(command, laggard))
    .some((command) => command.at > (from + to) / 2 || isOpen(command, laggard));
};

export const isSubscription = ({ shape }: Exchange): boolean =>
  SUBSCRIBES.test(shape) || UNSUBSCRIBES.test(shape);

/** A subscriber does not wait for its replies, so a timeout would never expire on its connection. */
const needInSilence = (laggard: Laggard): ClientNeed | undefined => {
  if (!staysWithSilence(laggard)) return undefined;
  const unanswered = laggard.record
    .commandsOf(laggard.name, 0, laggard.to)
    .filter((command) => !command.reply && isSilent(command, laggard) && isOpen(command, laggard));
  const isSubscriber = unanswered.length > 0 && unanswered.every(isSubscription);
  return isSubscriber ? 'watch-subscription' : 'time-out';
};

/** If the connection has closed, the client knows, and the user's code must subscribe again. */
const needOfSubscriber = (
  command: Exchange | undefined,
  laggard: Laggard,
): ClientNeed | undefined =>
  command && isSilent(command, laggard) && isOpen(command, laggard)
    ? 'watch-subscription'
    : undefined;

/** It does close its read-only connections, but its new ones lead to a read-only server too. */
const reopensInVain = (symptom: Symptom, laggard: Laggard): boolean =>
  symptom.kind === 'keeps-failing' &&
  !symptom.isOldConnection &&
  laggard.record
    .commandsOf(laggard.name, laggard.from, laggard.to)
    .some((command) => failoverErrorOf(command) === 'READONLY' && !isOpen(command, laggard));

const needBySymptom = (laggard: Laggard): ClientNeed | undefined => {
  const symptom = symptomOf(laggard);
  const { kind, command } = symptom;
  const error = command && failoverErrorOf(command);
  switch (kind) {
    case 'keeps-failing':
    case 'stays-on-former-primary':
      if (error === 'NOSCRIPT') return undefined;
      return error === 'MOVED' || reopensInVain(symptom, laggard) ? 'reconnect' : 'leave-read-only';
    case 'waits-for-frozen':
      return needInSilence(laggard);
    case 'lost-subscription':
      return needOfSubscriber(command, laggard);
    case 'keeps-exiting':
      return 'stay-up';
    case 'never-reconnected':
      if (!failsToConnect(laggard)) return undefined;
      if (precautionAgainst(symptom, laggard)) return 'time-out';
      // Such a client has no primary to look up, and the bug itself says what it lacks.
      return hasSessions(laggard.record.begin) ? undefined : 'reconnect';
    default:
      return undefined;
  }
};

const needOf = (laggard: Laggard): ClientNeed | undefined => {
  const need = needBySymptom(laggard);
  // A pool that also opens new connections has no symptom but its checks of the old ones.
  const mayBePool = need === undefined || need === 'time-out';
  return mayBePool && timesOutInTurn(laggard) ? 'renew-pool' : need;
};

/** A process that is starting anew has not connected either, but its crash is the cause of that. */
const withCrash = (
  need: ClientNeed | undefined,
  { crashes, lastError = '' }: InstanceRecovery,
): ClientNeed | undefined => {
  const hasCrashed = crashes > 0 && !lastError.includes('NOSCRIPT');
  return hasCrashed && (need === undefined || need === 'reconnect') ? 'stay-up' : need;
};

/** A slow instance is looked at after this share of its outage, when it has not begun to return. */
const LATE_IN_OUTAGE = 0.75;

export const needyInstancesIn = (
  run: RunState,
  record: FailoverRecord,
  { outcome, isSlow, instances, limitMillis = nanosToMillis(TIME_TO_FOLLOW) }: RecoveryResult,
): NeedyInstance[] => {
  const { readyAt, comebacks } = record;
  const hasFailed = outcome !== 'recovered' && outcome !== 'open';
  const laggards = hasFailed ? laggardsIn(run) : [];
  const wasSlow = ({ isStandby, afterMillis = 0 }: InstanceRecovery): boolean =>
    (isSlow || hasFailed) && !isStandby && afterMillis > limitMillis;
  return [...comebacks].flatMap(([name, { workedAt = readyAt }]) => {
    const figures = instances.find((own) => own.name === record.shownName(name));
    const laggard = laggards.find((other) => other.name === name);
    const instance =
      laggard ?? laggardsAt(readyAt + LATE_IN_OUTAGE * (workedAt - readyAt), [name], run)[0];
    if (!instance || !figures) return [];
    const isHarmed = laggard !== undefined || wasSlow(figures);
    // The proof is about the instance that has failed, so the crash of a peer is no cause of it.
    if (!isHarmed && laggards.length > 0) return [];
    const ownNeed = isHarmed ? needOf(instance) : undefined;
    // To exit when the session is lost is a correct way to get a new one.
    const need = hasSessions(record.begin) ? ownNeed : withCrash(ownNeed, figures);
    return need ? { ...instance, need } : [];
  });
};
