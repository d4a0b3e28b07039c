/** Decides whether an instance that has not worked again after a failover is proved to be stuck. */

import type { Load } from '../../history/failover/failover-record.ts';
import { hangingRequestOf } from '../../history/failover/hanging-work.ts';
import type { Blockade } from '../../history/failover/request-locks.ts';
import {
  isOpen,
  isSeenTrying,
  isSilent,
  type Laggard,
  mayBeKeptOut,
  needsNoComparison,
  type Symptom,
  symptomOf,
} from '../../history/failover/symptom.ts';
import type { RollCallStep, SeenWork } from '../../history/roll-call.ts';
import type { RunState } from '../../history/run-state.ts';
import type { PrecautionName } from '../../model/failures.ts';
import type { LeftLock } from '../../model/stored/recovery-lines.ts';
import { comparisonIn } from '../duties/hung-instance.ts';
import { stoppedPartsOf } from './parts-in-words.ts';

interface Restart {
  readonly step: RollCallStep;
  readonly firstWork: SeenWork;
}

export interface BlockingLock extends LeftLock {
  readonly blockade: Blockade;
}

export interface Stuck {
  /** The instance of the proof. */
  readonly laggard: Laggard;
  /** It and the other instances that are proved to be stuck in the same way. */
  readonly alike: readonly Laggard[];
  readonly symptom: Symptom;
  /** Undefined if the proxy's record is proof enough. */
  readonly restart: Restart | undefined;
  /** Undefined for a bug. */
  readonly precaution: PrecautionName | undefined;
  /** A request that was sent to it after the limit of `--recover-within`, and has failed. */
  readonly lateRequest?: Load | undefined;
  /** Set if its new work succeeds, and only this earlier request hangs. */
  readonly hangingRequest?: Load | undefined;
  /** Set if it has worked again once the test had removed these. */
  readonly locks?: readonly BlockingLock[];
}

export const namesOf = ({ alike }: Stuck): string[] => alike.map(({ name }) => name);

/** The restart of the laggard, if its successor has shown that there was work to do. */
const curingRestartOf = (laggard: Laggard, run: RunState): Restart | undefined => {
  const { name, record } = laggard;
  const { rollCall } = run;
  const step = rollCall.steps.findLast(({ step }) => step === 'fresh');
  if (!step?.instances.includes(name) || !rollCall.killedIdle.has(name)) return undefined;
  const work = rollCall.work.filter(({ instance, line }) => instance === name && line > step.line);
  const [firstWork] = work;
  const isSteady = record.freshComebacks.get(name)?.workedAt !== undefined;
  // An instance that asks the new primary may have been kept out by a lock, which the whole
  // comparison rules out.
  const hadWork = mayBeKeptOut(laggard)
    ? comparisonIn(run) !== undefined
    : run.subject.leadership.showsOnlyElections || rollCall.outworks(name, work);
  return firstWork && isSteady && hadWork ? { step, firstWork } : undefined;
};

const keepsSilentConnection = (laggard: Laggard): boolean =>
  laggard.record.traffic
    .sentBy(laggard.name, 0, laggard.to)
    .some((command) => isSilent(command, laggard) && isOpen(command, laggard));

/**
 * Every client must connect again when its connection is closed. Giving up a connection that is
 * still open takes a setting, which most clients leave off.
 */
export const precautionAgainst = (
  symptom: Symptom,
  laggard: Laggard,
): PrecautionName | undefined => {
  if (symptom.kind === 'keeps-failing') {
    return symptom.error === 'READONLY' && symptom.isOldConnection
      ? 'no-readonly-reconnect'
      : undefined;
  }
  if (symptom.kind === 'stays-on-former-primary') return 'no-readonly-reconnect';
  // An instance that has closed all its old connections, and uses new ones, has its timeouts.
  const hasMovedOn = symptom.kind === 'idle' || symptom.kind === 'lost-subscription';
  const mayWaitForFrozen = laggard.frozenNodes.length > 0 && !hasMovedOn;
  return mayWaitForFrozen || keepsSilentConnection(laggard) ? 'no-reply-timeout' : undefined;
};

const hangingAmong = (laggards: readonly Laggard[]): Stuck | undefined => {
  const alike = laggards.filter(hangingRequestOf);
  const [laggard] = alike;
  const { command, request } = (laggard && hangingRequestOf(laggard)) ?? {};
  return (
    laggard && {
      laggard,
      alike,
      symptom: { kind: 'waits-for-frozen', isRetrying: false, command },
      restart: undefined,
      precaution: 'no-reply-timeout',
      hangingRequest: request,
    }
  );
};

/**
 * An instance that has not resumed its work in the whole wait is stuck. The experiments after that
 * wait only add the cause, so the verdict stands if the time runs out during them.
 */
const lacksOnlyItsCause = (laggard: Laggard, { rollCall }: RunState): boolean =>
  !rollCall.step('end') &&
  laggard.comeback.workedAt === undefined &&
  symptomOf(laggard).kind !== 'works-without-server';

export const stuckAmong = (laggards: readonly Laggard[], run: RunState): Stuck | undefined => {
  if (!run.rollCall.step('overdue')) return undefined;
  const hanging = hangingAmong(laggards);
  if (hanging) return hanging;
  const laggard =
    laggards.find(isSeenTrying) ??
    laggards.find(needsNoComparison) ??
    laggards.find((other) => curingRestartOf(other, run)) ??
    laggards.find((other) => lacksOnlyItsCause(other, run));
  if (!laggard) return undefined;
  const symptom = symptomOf(laggard);
  // Another instance that is merely idle may only have waited for this one.
  const lacksSamePart = (other: Laggard): boolean =>
    stoppedPartsOf(other).some(({ id }) => id === stoppedPartsOf(laggard)[0]?.id);
  const isAlike = (other: Laggard): boolean =>
    other === laggard ||
    (symptom.kind === 'idle' ? lacksSamePart(other) : isSameSymptom(symptomOf(other), symptom));
  return {
    laggard,
    alike: laggards.filter(isAlike),
    symptom,
    restart: curingRestartOf(laggard, run),
    precaution: precautionAgainst(symptom, laggard),
  };
};

const isSameSymptom = (one: Symptom, other: Symptom): boolean => {
  const errorOf = (symptom: Symptom) => symptom.kind === 'keeps-failing' && symptom.error;
  const nodeOf = ({ kind, command }: Symptom) => kind !== 'never-reconnected' && command?.node;
  return (
    one.kind === other.kind && errorOf(one) === errorOf(other) && nodeOf(one) === nodeOf(other)
  );
};
