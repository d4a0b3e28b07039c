/**
 * Turns the stored description of a trial into its script. A
 * race at an UPDATE is this script:
 *
 *     start a call on c1, and hold back its UPDATE
 *     start a call on the other instance
 *     await that call, until it is done or kept out
 *     release the UPDATE
 *     finish both calls
 *     check the invariants
 */

import { lockLossNamed, serverFailureOn } from '../../../../faults/server-failures/lock-losses.ts';
import { SIDES } from '../../../../model/app-request.ts';
import { INTERRUPTED_WRITE, isServerFault } from '../../../../model/data.ts';
import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import { LOST_WRITE, replicationCutOf } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TopologyKind } from '../../../../model/topology.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import type { PlannedTrial } from '../../../../search/planned-trial.ts';
import { callOn } from '../../service/calls/calls.ts';
import { HOMES } from '../../service/clients/clients.ts';
import type { PlannedCall, SerialOrder } from '../../service/rows/observation.ts';
import { failoverScriptOf } from '../failovers/failover-scripts.ts';
import type { Hold, Script, ScriptStep, StoredTrial } from './steps.ts';

/** What a script depends on, apart from the trial. */
export interface ScriptContext extends Partial<CallProfile> {
  readonly topology: TopologyKind;
}

type TrialWithSpec = DataTrial & { readonly spec: FaultSpec | undefined };

/** Nothing shows when a program has begun to shut down, so its query stays held for this long. */
const SIGNAL_HANDLING: Millis = 300;

const FINISH = { do: 'finish' } as const;
const RELEASE = { do: 'release' } as const;
const CHECK = { do: 'check', after: 'trial' } as const;
const CHECK_CONTROL = { do: 'check', after: 'control' } as const;

const OBSERVE = { do: 'observe' } as const;

const callsInTurn = (calls: readonly PlannedCall[], ...afterEach: Script): Script =>
  calls.flatMap(({ instance: on, side }) => [{ do: 'start', on, side }, FINISH, ...afterEach]);

/** The calls of a trial `lost-write`: a client's request, and its follow-up at the other instance. */
export const REQUEST_AND_FOLLOW_UP: readonly [PlannedCall, PlannedCall] = [
  { side: 1, instance: VICTIM },
  { side: 1, instance: RIVAL },
];

/** The call that is held back. */
const firstCall = ({ heldSide: side = 1 }: DataTrial, hold: Hold): ScriptStep => ({
  do: 'start',
  on: HOMES[side],
  side,
  hold,
});

/**
 * The fault `cut` cuts the instance off, so it holds back all its traffic, and not just one
 * connection. So does a pause before a token is read: a client may watch its lock with the same
 * query in another thread, and the call must stand still whichever of the two is caught.
 */
const scopeOf = ({ fault, at }: DataTrial): Hold['scope'] =>
  fault === 'cut' || (fault === 'pause' && at?.mayReadToken) ? 'machine' : 'connection';

/** The steps that inject and heal the trial's fault. They are empty if it has none. */
const faultSteps = ({ fault: name, spec }: TrialWithSpec): { inject: Script; heal: Script } => {
  if (!spec) return { inject: [], heal: [] };
  const inject = { do: 'inject', name, fault: spec } as const;
  const heal = { do: 'heal', name } as const;
  // A restart is a kill of the servers that is healed at once.
  return name === 'restart'
    ? { inject: [inject, heal], heal: [] }
    : { inject: [inject], heal: [heal] };
};

/** Two calls begin at once, and nothing is held back. */
const plainRace = ({ oneInstance }: DataTrial): Script => [
  {
    do: 'start-together',
    calls: SIDES.map((side) => ({ side, instance: HOMES[oneInstance ? 1 : side] })),
  },
  FINISH,
  CHECK,
];

/** A control: the fault comes between calls, which shows whether it destroys data by itself. */
const faultBetweenCalls = (trial: TrialWithSpec): Script => {
  const { inject, heal } = faultSteps(trial);
  return [
    ...callsInTurn([callOn(VICTIM)]),
    ...inject,
    ...callsInTurn([RIVAL, RIVAL].map(callOn)),
    ...heal,
    CHECK_CONTROL,
  ];
};

const retrySteps = ({ patience }: DataTrial): Script =>
  patience === undefined ? [] : [{ do: 'retry', for: patience }];

/** The client repeats a call that has failed, and reaches the other instance. */
const clientRetry = (trial: DataTrial): Script => [
  { do: 'start', on: 'other', side: trial.heldSide ?? 1 },
  { do: 'await' },
  ...retrySteps(trial),
  ...(trial.repairTime === undefined ? [] : [{ do: 'repair', for: trial.repairTime } as const]),
];

/**
 * What gets the work done after an interruption. If that has hit a worker, the client has its reply
 * already, and only the queue can try again.
 */
const recoverySteps = (trial: DataTrial): Script =>
  trial.jobDeadline === undefined
    ? [FINISH, ...clientRetry(trial)]
    : [{ do: 'await-job', for: trial.jobDeadline, isNeeded: true }];

/** The instance dies before its query or its reply arrives, and is started again. */
const kill = (trial: TrialWithSpec, at: CallQuery): Script => {
  const { inject, heal } = faultSteps(trial);
  return [
    firstCall(trial, { at, holds: trial.beforeReply ? 'reply' : 'request', scope: 'connection' }),
    ...inject,
    { do: 'drop' },
    ...heal,
    ...(at.worker ? [RELEASE, ...recoverySteps(trial)] : [...clientRetry(trial), RELEASE]),
    FINISH,
    CHECK,
  ];
};

/** The server carries the query out, and the connection breaks before the reply arrives. */
const lostReply = (trial: DataTrial, at: CallQuery): Script => [
  firstCall(trial, { at, holds: 'reply', scope: 'connection' }),
  { do: 'drop' },
  RELEASE,
  ...recoverySteps(trial),
  FINISH,
  CHECK,
];

/** The instance gets SIGTERM in the middle of its work, and SIGKILL if it does not exit in time. */
const deploy = (trial: TrialWithSpec, at: CallQuery): Script => {
  const { inject, heal } = faultSteps(trial);
  return [
    firstCall(trial, { at, holds: 'request', scope: 'connection' }),
    ...inject,
    { do: 'wait', for: SIGNAL_HANDLING },
    RELEASE,
    ...heal,
    ...recoverySteps(trial),
    FINISH,
    CHECK,
  ];
};

/** A worker stands still until its queue has given the job to another one, and then goes on. */
const stalledJob = (trial: TrialWithSpec, at: CallQuery, limit: Millis): Script => {
  const { inject, heal } = faultSteps(trial);
  return [
    firstCall(trial, { at, holds: 'request', scope: scopeOf(trial) }),
    ...inject,
    { do: 'await-job', for: limit, isNeeded: false },
    RELEASE,
    ...heal,
    FINISH,
    CHECK,
  ];
};

const heldPartOf = ({ beforeCommit, beforeReply }: DataTrial) => {
  if (beforeCommit) return 'commit';
  return beforeReply ? 'reply' : 'request';
};

/**
 * A second call runs while the query is held back. Its first try shows whether anything keeps it
 * out, and the fault comes after that. A race has no fault. With `rivalAt`, the second call is
 * held back too, and the first one goes on first.
 */
const overlap = (trial: TrialWithSpec, at: CallQuery, { lease }: ScriptContext): Script => {
  const { fault, oneInstance, holdsFor, heldSide = 1, rivalAt, followUp } = trial;
  const otherSide = heldSide === 2 ? 1 : 2;
  const { inject, heal } = faultSteps(trial);
  const secondCall: Script = [
    { do: 'start', on: oneInstance ? 'held' : 'other', side: followUp ? heldSide : otherSide },
    { do: 'await' },
  ];
  // A lock without a lease ends only when its server gives up the connection.
  const disconnect: Script = fault === 'cut' && lease === undefined ? [{ do: 'disconnect' }] : [];
  // Some applications look for overdue work only when another call comes.
  const longHold: Script =
    holdsFor === undefined ? [] : [{ do: 'wait', for: holdsFor }, ...secondCall];
  const holdRival: Script = rivalAt ? [{ do: 'hold-rival', at: rivalAt }] : [];
  const finish: Script = rivalAt ? [{ do: 'release-rival' }, FINISH] : [FINISH];
  return [
    firstCall(trial, { at, holds: heldPartOf(trial), scope: scopeOf(trial) }),
    ...holdRival,
    ...secondCall,
    ...inject,
    ...disconnect,
    ...retrySteps(trial),
    ...longHold,
    RELEASE,
    // A paused instance must run again to finish its call. Other faults last until the calls are
    // over.
    ...(fault === 'pause' ? [...heal, ...finish] : [...finish, ...heal]),
    // A fault of a server can fail both calls, and leave dead connections for the next ones.
    ...(isServerFault(fault) ? [{ do: 'insist' } as const] : []),
    CHECK,
  ];
};

const mainSteps = (trial: TrialWithSpec, context: ScriptContext): Script => {
  const { fault, at, inTurn, jobDeadline, sides = [] } = trial;
  if (inTurn) {
    const calls = inTurn
      .map(callOn)
      .map((call, index) => ({ ...call, side: sides[index] ?? call.side }));
    return [...callsInTurn(calls), CHECK_CONTROL];
  }
  if (!at) return fault === 'race' ? plainRace(trial) : faultBetweenCalls(trial);
  if (fault === 'kill') return kill(trial, at);
  if (fault === 'lost-reply') return lostReply(trial, at);
  if (fault === 'deploy') return deploy(trial, at);
  return jobDeadline === undefined
    ? overlap(trial, at, context)
    : stalledJob(trial, at, jobDeadline);
};

export const scriptOf = (trial: StoredTrial, context: ScriptContext): Script => {
  const ofFailover = failoverScriptOf(trial, context);
  if (ofFailover) return ofFailover;
  const { data, fault } = trial;
  const spec = typeof fault === 'object' ? fault : undefined;
  const steps = mainSteps({ ...data, spec }, context);
  const preparation = serverFailureOn(data.fault, context.topology, spec)?.preparation;
  return preparation
    ? [
        {
          do: 'inject',
          name: preparation.name,
          fault: data.laggingReplica ? replicationCutOf(data.laggingReplica) : preparation.inject,
        },
        ...steps,
      ]
    : steps;
};

const waitSteps = (time: Millis | undefined): Script =>
  time === undefined ? [] : [{ do: 'wait', for: time }];

/**
 * The script of a serial order. Usually the calls are made in turn, and the data is observed after
 * each. With `lateJob`, the job of the first call is held back until the second call is over. With
 * `turns`, the commands begin together, and only their HTTP requests go one at a time.
 */
export const scriptOfOrder = (order: SerialOrder): Script => {
  const { calls, turns, lateJob, idleFor, isIdleAtEnd, delay, evicted } = order;
  if (evicted) {
    const evict = { do: 'evict', family: evicted } as const;
    return [...callsInTurn(calls.slice(0, -1)), evict, ...callsInTurn(calls.slice(-1), OBSERVE)];
  }
  if (lateJob) {
    const hold = { at: lateJob, holds: 'request', scope: 'connection' } as const;
    const starts = calls.map(
      ({ instance: on, side }, index) =>
        ({ do: 'start', on, side, ...(index === 0 && { hold }) }) as const,
    );
    const inTurn = starts.flatMap((start) => [start, { do: 'await-reply' } as const]);
    return [...inTurn, { do: 'await' }, RELEASE, FINISH, OBSERVE];
  }
  if (turns) return [{ do: 'start-together', calls, turns }, FINISH, OBSERVE];
  const idle = waitSteps(idleFor);
  if (isIdleAtEnd) return [...callsInTurn(calls, OBSERVE), ...idle, OBSERVE];
  return [
    ...waitSteps(delay),
    ...callsInTurn(calls.slice(0, 1)),
    ...idle,
    OBSERVE,
    ...callsInTurn(calls.slice(1), OBSERVE),
  ];
};

/**
 * Holds the first call of a race back for this long, without any rival. What goes wrong then is the
 * doing of the hold, as when it outlasts a timeout of the service.
 */
export const scriptOfHoldAlone = (race: Script, holdTime: Millis): Script => [
  ...race.filter((step) => step.do === 'start' && step.hold),
  { do: 'wait', for: holdTime },
  RELEASE,
  FINISH,
];

export const needsOf = (fault: string | undefined) =>
  fault === LOST_WRITE ? 'replicas' : lockLossNamed(fault)?.needs;

/** Whether the trial replaces a primary. A trial `interrupted-write` may only close a connection. */
export const failsOver = ({ data, fault }: PlannedTrial['trial']): boolean =>
  data?.fault === INTERRUPTED_WRITE ? fault !== undefined : needsOf(data?.fault) === 'replicas';
