/**
 * The failures of servers that can take a lock from its holder: a restart, a jump of the clock, and
 * a failover that loses the last writes. A workload chooses the moment, and may choose the target.
 */

import type { FaultSpec, Servers, Step } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import {
  ARRANGEMENTS,
  canRestartLoseWrites,
  hasAbility,
  type TopologyKind,
} from '../../model/topology.ts';
import type { NotPlayed } from './failover.ts';
import { HAND_OVER, heal, inject, KILL_PRIMARY, promotion } from './steps.ts';

/** What the servers may have lost afterwards. Each text is the reason for an expectation. */
export type Loss =
  | { readonly of: 'nothing'; readonly whyKept: string }
  /** A lock in a row survives, and one that belongs to a connection does not. */
  | { readonly of: 'sessions'; readonly whyKept: string; readonly whyLost: string }
  /** `everything` is lost for certain, whereas `locks` may be lucky. */
  | { readonly of: 'locks' | 'everything'; readonly whyLost: string };

export interface NamedFault {
  readonly name: string;
  readonly inject: FaultSpec;
}

export interface ServerFailure {
  /** It must be in effect before the lock is taken. */
  readonly preparation?: NamedFault;
  readonly fault: NamedFault;
  /** The settings with which the servers must have started. */
  readonly servers?: Servers;
  /** The steps after which the servers work again. */
  readonly ending: readonly Step[];
  readonly loss: Loss;
  /** Whether the user's data is at risk too, if the same server stores it. */
  readonly canLoseWrites: boolean;
  /** The form of this failure that loses no data, for a server that stores the user's rows too. */
  readonly lossless?: ServerFailure;
}

export interface LockLoss {
  /**
   * - `replicas`: all servers of the topology, which no later trial can use.
   * - `movable-clock`: servers that were started so that their clocks can be moved.
   */
  readonly needs?: 'replicas' | 'movable-clock';
  /** @param lease the longest time for which the servers may keep a lock */
  on(topology: TopologyKind, lease?: Millis): ServerFailure | NotPlayed;
}

const KEPT_ON_DISK: Loss = { of: 'nothing', whyKept: 'the servers keep their locks on disk' };

const lossInRestart = (topology: TopologyKind, hasAppendOnlyFile: boolean): Loss => {
  const { restartLoses, failover } = ARRANGEMENTS[topology];
  const whyLost = 'the server restarted without the lock';
  if (restartLoses === 'nothing') return KEPT_ON_DISK;
  if (restartLoses === 'sessions') {
    return { of: 'sessions', whyKept: 'PostgreSQL keeps its rows', whyLost };
  }
  // A replica that has the lock may take over meanwhile.
  if (restartLoses === 'unknown' || failover) return { of: 'locks', whyLost };
  return hasAppendOnlyFile
    ? { of: 'nothing', whyKept: 'the server restarted with its append-only file' }
    : { of: 'everything', whyLost };
};

const KILL_ALL: FaultSpec = { kind: 'kill', nodes: 'all' };

export const restartOn = (topology: TopologyKind, hasAppendOnlyFile = false): ServerFailure => ({
  fault: { name: 'crash', inject: hasAbility(topology, 'succession') ? KILL_PRIMARY : KILL_ALL },
  ending: [heal('back', 'crash')],
  loss: lossInRestart(topology, hasAppendOnlyFile),
  canLoseWrites: canRestartLoseWrites(topology) && !hasAppendOnlyFile,
});

const SHORTEST_JUMP: Millis = 60_000;

const clockJumpOn: LockLoss['on'] = (topology, lease = 0) => {
  if (!hasAbility(topology, 'protocol') || topology === 'kubernetes') {
    return { whyNot: 'the test cannot move the clock of these servers' };
  }
  const nodesIfNoPrimary = topology === 'independent' ? 'majority' : 'all';
  const nodes = hasAbility(topology, 'succession') ? 'primary' : nodesIfNoPrimary;
  const by = Math.max(SHORTEST_JUMP, 2 * lease);
  const keepsLocks = ARRANGEMENTS[topology].restartLoses === 'nothing';
  return {
    fault: { name: 'jump', inject: { kind: 'step-clock', nodes, by } },
    ending: [],
    loss: keepsLocks
      ? KEPT_ON_DISK
      : { of: 'locks', whyLost: "a lease ends by the server's wall clock" },
    canLoseWrites: false,
  };
};

/** Servers may need this long to notice that the primary is gone, and to replace it. */
export const FAILOVER_TIME: Millis = 5_000;

/** The test promotes a replica at once, as an operator would, so that a short lease still runs. */
export const PROMPT_TAKEOVER: NamedFault = { name: 'takeover', inject: HAND_OVER };
const TAKEOVER_STEPS = [inject(PROMPT_TAKEOVER.name, PROMPT_TAKEOVER.inject), promotion()];

/** An orderly shutdown sends the standby every commit. */
const POSTGRESQL_HANDOVER: ServerFailure = {
  fault: { name: 'stop', inject: { ...KILL_PRIMARY, how: 'stop' } },
  ending: TAKEOVER_STEPS,
  loss: {
    of: 'sessions',
    whyKept: 'every row was replicated',
    whyLost: 'sessions are not replicated',
  },
  canLoseWrites: false,
};

/** MySQL may shut down before it has sent its last commits, so each waits for the replica. */
const MYSQL_HANDOVER: ServerFailure = { ...POSTGRESQL_HANDOVER, servers: { synchronous: true } };

const lossyFailoverOn: LockLoss['on'] = (topology) => {
  const { failover } = ARRANGEMENTS[topology];
  if (!failover) return { whyNot: 'these servers have no replica that could take over' };
  const fault = { name: 'crash', inject: KILL_PRIMARY };
  if (failover.loses === 'nothing') {
    return { fault, ending: [promotion()], loss: KEPT_ON_DISK, canLoseWrites: false };
  }
  return {
    // A failover loses the lock only if the replicas have not received it.
    preparation: { name: 'cut', inject: { kind: 'cut-replication' } },
    fault,
    ending: TAKEOVER_STEPS,
    loss: { of: 'locks', whyLost: 'the promoted replica lacks the lock' },
    canLoseWrites: true,
    ...(topology === 'postgresql' && { lossless: POSTGRESQL_HANDOVER }),
    ...(topology === 'mysql-pair' && { lossless: MYSQL_HANDOVER }),
  };
};

/** Redlock has no primary. What a failover is to other locks, the death of a minority is to it. */
export const nearestToFailoverOn = (topology: TopologyKind): ServerFailure | NotPlayed =>
  topology === 'independent'
    ? {
        fault: { name: 'crash', inject: { kind: 'kill', nodes: 'minority' } },
        ending: [],
        loss: { of: 'nothing', whyKept: 'a majority still has the key' },
        canLoseWrites: true,
      }
    : lossyFailoverOn(topology);

/** By the names that stored trials have. */
export const LOCK_LOSSES = {
  restart: { on: (topology) => restartOn(topology) },
  'clock-jump': { needs: 'movable-clock', on: clockJumpOn },
  failover: { needs: 'replicas', on: lossyFailoverOn },
} as const satisfies Readonly<Record<string, LockLoss>>;

/** Undefined for a fault that hits no server. */
export const lockLossNamed = (name: string | undefined): LockLoss | undefined =>
  Object.entries(LOCK_LOSSES).find(([id]) => id === name)?.[1];

/**
 * Undefined for a fault that hits no server, or that these servers cannot have.
 * @param injected the fault of a stored trial, which shows the form that was chosen
 */
export const serverFailureOn = (
  name: string,
  topology: TopologyKind,
  injected?: FaultSpec,
): ServerFailure | undefined => {
  const failure = lockLossNamed(name)?.on(topology);
  if (!failure || 'whyNot' in failure) return undefined;
  const { lossless } = failure;
  return lossless && lossless.fault.inject['how'] === injected?.['how'] ? lossless : failure;
};
