/** The scripts of the trials that aim a failover at one request. */

import { serverOf } from '../../../../history/traffic.ts';
import { sendsWait } from '../../../../model/call-profile.ts';
import { INTERRUPTED_WRITE } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { VICTIM } from '../../../../model/trial.ts';
import type { Task } from '../../learn/requests/background-locks.ts';
import type { UsualRound } from '../../learn/requests/watch-tasks.ts';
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

const ONE_REQUEST: Script = [{ do: 'start', on: VICTIM, side: 1 }, { do: 'finish' }];

/** A request that comes just after a round is over before the next one looks for its work. */
const afterRound = ({ at }: Pick<Task, 'at'>): Script =>
  at.isShared ? [{ do: 'await-task', at }] : [];

const holdOfTask = ({ lock, at }: Task, { first }: UsualRound): Omit<Hold, 'scope'> => {
  // A held write would die with the lock's server, whereas a reply still reaches the task.
  if (!first || (lock.isPerRound && serverOf(first) === lock.node)) return { at, holds: 'reply' };
  // A statement that finds its work itself must have run, or it would see the other one's result.
  const write = { node: serverOf(first), shape: first.shape, count: 1, writes: true } as const;
  return { at: first.shape === at.shape ? { ...at, ...write } : write, holds: 'commit' };
};

const holdingWork = (task: Task, usual: UsualRound, scope: Hold['scope']): Script => [
  ...(usual.first ? afterRound(task) : []),
  { do: 'hold-task', hold: { ...holdOfTask(task, usual), scope }, needsWork: Boolean(usual.first) },
];

const twinOf = ({ at }: Task, { period, length }: UsualRound) =>
  ({ do: 'await-twin', at, period, length }) as const;

/** Takes the key away at once, as a failover does when its replica takes over. */
export const forgottenLock = (task: Task, usual: UsualRound): Script => [
  ...afterRound(task),
  { do: 'forget-lock', lock: task.lock, hold: { ...holdOfTask(task, usual), scope: 'machine' } },
  { do: 'await-election', lock: task.lock },
  twinOf(task, usual),
];

export const lostTask = (task: Task, usual: UsualRound): Script => {
  const { lock } = task;
  const { node, key, lease = 0, isPerRound } = lock;
  const hold = holdOfTask(task, usual);
  // Without work, the request comes before the replica lags, so that only the lock is forgotten.
  const before = usual.first ? [] : ONE_REQUEST;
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
    hold.at.writes && hold.at.node === node
      ? [
          ...election,
          { do: 'wait', for: quietTimeOf({ gap: usual.period }) },
          ...holdingWork(task, usual, 'connection'),
        ]
      : [...holdingWork(task, usual, 'machine'), ...election];
  return [...before, ...(isLossless ? [] : lag), ...overlap, twinOf(task, usual)];
};

/** Undefined for any other kind of trial. */
export const failoverScriptOf = (trial: StoredTrial, request: Request): Script | undefined => {
  const { data } = trial;
  if (data.inTurn) return undefined;
  if (data.fault === LOST_WRITE) return lostWrite(data, request);
  if (data.fault === INTERRUPTED_WRITE) return interruptedWrite(trial, request);
  // What the task does for this request decides the rest, which is `lostTask`.
  return data.ofLeader ? [...afterRound({ at: data.at as CallQuery }), ...ONE_REQUEST] : undefined;
};
