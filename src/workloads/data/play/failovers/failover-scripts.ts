/** The scripts of the trials that aim a failover at one request. */

import { sendsWait } from '../../../../model/call-profile.ts';
import { INTERRUPTED_WRITE } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import { VICTIM } from '../../../../model/trial.ts';
import type { Task } from '../../learn/requests/background-locks.ts';
import { quietTimeOf } from '../../service/calls/calls.ts';
import type { Hold, Script, StoredTrial } from '../rounds/steps.ts';

type Request = Partial<CallProfile>;

const AWAIT_WORK = { do: 'await-work' } as const;

const restartsFor = (request: Request): Script =>
  sendsWait(request) ? [{ do: 'restart-primaries' }] : [];

const lostWrite = (trial: DataTrial, request: Request): Script => {
  const { laggingReplica: replica, afterJob, followUp = 'retry' } = trial;
  const ofJob = afterJob ? 'done' : 'held';
  const job = request.isAsync ? ofJob : undefined;
  return [
    { do: 'cut-replication', replica },
    ...(job === 'held' ? [{ do: 'hold-jobs' } as const] : []),
    { do: 'start', on: VICTIM, side: 1 },
    { do: 'await-confirmation', job },
    { do: 'fail-over', isLossless: false },
    AWAIT_WORK,
    ...restartsFor(request),
    { do: 'follow-up', as: followUp },
    AWAIT_WORK,
  ];
};

/** Without `failover`, only the connection breaks. */
export const interruption = (hold: Omit<Hold, 'scope'>, failover?: Request): Script => [
  { do: 'watch-locks' },
  { do: 'start', on: VICTIM, side: 1, hold: { ...hold, scope: 'connection' } },
  ...(failover ? [{ do: 'fail-over', isLossless: true } as const] : []),
  { do: 'break-connection' },
  ...(failover ? restartsFor(failover) : []),
  AWAIT_WORK,
];

const interruptedWrite = ({ data, fault }: StoredTrial, request: Request): Script => [
  ...interruption(
    { at: data.at as CallQuery, holds: data.beforeReply ? 'reply' : 'request' },
    fault === undefined ? undefined : request,
  ),
  { do: 'follow-up', as: 'retry' },
  AWAIT_WORK,
  ...(request.identity ? [{ do: 'try-locks' } as const] : []),
];

/** @param holdWork the steps that end with a held query of the lock's holder */
const lostLock = (
  lock: BackgroundLock,
  at: CallQuery,
  holdWork: (scope: Hold['scope']) => Script,
  request: Request,
): Script => {
  const { node, key, lease = 0, isPerRound } = lock;
  // An advisory lock belongs to a connection, so no standby ever has it.
  const isLossless = key === undefined;
  const lag: Script = [{ do: 'cut-replication' }, { do: 'wait', for: isPerRound ? 0 : lease }];
  const election: Script = [
    { do: 'fail-over', of: node, isLossless },
    { do: 'await-election', lock },
  ];
  // All traffic of the old leader waits, or it might win its own lock back before the other asks.
  // But a held write would die with the lock's server, so there it is held afterwards, when each
  // loop has replaced its dead connections.
  const overlap: Script =
    at.node === node
      ? [
          ...election,
          { do: 'wait', for: quietTimeOf({ gap: 0, ...request }) },
          ...holdWork('connection'),
        ]
      : [...holdWork('machine'), ...election];
  return [...(isLossless ? [] : lag), ...overlap, { do: 'await-twin' }, { do: 'finish' }];
};

/** A statement that finds its work itself must have run, or it would see the other one's result. */
const lostLeader = (at: CallQuery, request: Request): Script =>
  lostLock(
    request.leader as BackgroundLock,
    at,
    (scope) => [{ do: 'hold-work', hold: { at, holds: 'commit', scope } }],
    request,
  );

const ONE_REQUEST: Script = [{ do: 'start', on: VICTIM, side: 1 }, { do: 'finish' }];

/**
 * @param write the first that the task makes for a request. Without one, the request comes before
 *   the replica lags, so that the failover forgets nothing but the lock.
 */
export const lostTask = ({ lock, at }: Task, write: CallQuery | undefined): Script => {
  const holdWork = (scope: Hold['scope']): Script =>
    write
      ? [
          { do: 'await-task', at },
          ...ONE_REQUEST,
          { do: 'hold-task', hold: { at: write, holds: 'commit', scope } },
        ]
      : [{ do: 'hold-task', hold: { at, holds: 'reply', scope } }];
  return [...(write ? [] : ONE_REQUEST), ...lostLock(lock, write ?? at, holdWork, {})];
};

/** Undefined for any other kind of trial. */
export const failoverScriptOf = (trial: StoredTrial, request: Request): Script | undefined => {
  const { data } = trial;
  if (data.inTurn) return undefined;
  if (data.fault === LOST_WRITE) return lostWrite(data, request);
  if (data.fault === INTERRUPTED_WRITE) return interruptedWrite(trial, request);
  // What the task does for this request decides the rest, which is `lostTask`.
  if (data.taskLock) return ONE_REQUEST;
  return data.ofLeader ? lostLeader(data.at as CallQuery, request) : undefined;
};
