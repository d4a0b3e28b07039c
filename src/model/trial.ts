/**
 * Describes a trial: a short, directed experiment that injects one fault at one query of one
 * contender, and then checks that the lock still works. For example: while c1 releases the lock,
 * hold its first query back until its lease is over, and let c2 in meanwhile.
 *
 * A trial's fault is either something that the proxy does to that query (`QueryFault`), or an
 * ordinary fault, such as a kill or a pause (`FaultSpec`).
 */

import type { FaultSpec } from './fault-kinds.ts';
import type { DataTrial } from './stored/data-trial.ts';
import type { Millis } from './time.ts';
import { SERVER_ERRORS, type TrapSpec } from './trap.ts';

export const VICTIM = 'c1';
export const RIVAL = 'c2';
/**
 * The third contender. Depending on the trial, it joins a queue behind the victim, takes over from
 * a dead rival, reads beside the victim, or uses another lock name.
 */
export const THIRD = 'c3';
/** A second thread or task in the victim's process. */
export const SIBLING = 'c1/2';

/**
 * What the victim is doing when the fault comes.
 * - `starting`: its process is new, and connects and asks for the first time.
 * - `acquiring`: it asks for a free lock.
 * - `waiting`: it asks for a taken lock, and waits or gives up.
 * - `waking`: it has been waiting, and the holder releases the lock.
 * - `working`: it takes its locks by itself, so the test cannot choose the phase.
 */
export const PHASES = [
  'starting',
  'acquiring',
  'waiting',
  'waking',
  'holding',
  'releasing',
  'working',
] as const;
export type LockPhase = (typeof PHASES)[number];

/**
 * What the proxy does to a query. `close-before`: the query never arrives. `close-after`: its reply
 * is lost.
 */
export const QUERY_FAULTS = [
  'late-request',
  'late-reply',
  'close-before',
  'close-after',
  ...SERVER_ERRORS,
] as const;
export type QueryFault = (typeof QUERY_FAULTS)[number];

/**
 * How long the fault lasts.
 * - `moment`: shorter than usual timeouts. The proxy then disturbs only the query's connection. For
 *   any longer fault, it disturbs all of the victim's connections.
 * - `lease`: until the contender's lease or session is over.
 * - `timeouts`: until its acquire or release has ended, with all of its retries.
 */
export const TRIAL_LENGTHS = ['moment', 'lease', 'timeouts'] as const;
export type TrialLength = (typeof TRIAL_LENGTHS)[number] | Millis;

/**
 * A probe is an experiment that shows a bug by the lock's behaviour alone, so it works on any
 * server. It replaces the usual check after the fault.
 * - `release`: a rival asks after a release.
 * - `health`: the victim works for a long time (in the phase `waiting`, after a long wait), and
 *   then stays idle.
 * - `takeover`: a holder dies after long work, a long wait or, in the phase `acquiring`, several
 *   holds. After a fault of the victim, the next holder dies.
 * - `names`: the third contender uses another lock name during a hold.
 * - `readers`: the third contender reads beside the victim for a long time. One of them leaves, and
 *   the rival asks to write.
 */
export const PROBES = ['release', 'health', 'takeover', 'names', 'readers'] as const;

export interface Trial {
  readonly phase: LockPhase;
  /** Default: c1. Under a read-write lock, c1 reads and all others write. */
  readonly victim?: string;
  /** The name of the rival. Default: c2 if c1 is the victim, and otherwise c1. */
  readonly against?: string;
  readonly probe?: (typeof PROBES)[number];
  /**
   * While a renewal or a release of the victim is held back, the victim may send the other of the
   * two, which then overtakes it.
   */
  readonly race?: true;
  /**
   * The number of the query in the phase at which the fault comes, from 1. Without it, an ordinary
   * fault comes when the phase begins.
   */
  readonly request?: number;
  /** `request` counts the queries that keep a session alive, and not those about the lock. */
  readonly heartbeat?: true;
  /** Only queries of this shape count. */
  readonly shape?: string;
  /**
   * On independent servers, the queries are counted for each of these servers, and the fault hits
   * one query to each of them. Default: all servers count together.
   */
  readonly nodes?: readonly string[];
  /**
   * The proxy holds back the query's reply while an ordinary fault is injected. Without a fault,
   * the trial only shows the lock's queries.
   */
  readonly fault?: QueryFault | FaultSpec;
  /** Default: `moment`. Without a fault, how long the victim waits or holds. */
  readonly lasts?: TrialLength;
  /**
   * Where the rival is when the fault ends, if it can get the lock: `inside`, or `gone` after its
   * release. Default: `inside`. In the phase `working` of an application, an explicit `inside`
   * makes the victim a waiter instead of the holder.
   */
  readonly rival?: 'inside' | 'gone';
  /** The rival is the victim's sibling, which shares its client or its lock object. */
  readonly sibling?: true;
  /** The victim's sibling must get the lock after the trial. It does not ask before. */
  readonly siblingFollows?: true;
  /** A second fault, for a moment, at the contender's next query. */
  readonly next?: QueryFault;
  /** It tests the data of an application. Of the other fields, only `fault` counts then. */
  readonly data?: DataTrial;
}

/**
 * Which queries a trial may aim at, apart from heartbeats. Usually these are the lock's own queries
 * (`lock`), and bytes that the proxy cannot parse (`burst`). All `other` queries are added where
 * any of them may matter to the lock: in a new process, and in an application whose phases are not
 * known.
 */
export const sweptTopics = (
  { holdsAreCalls }: { readonly holdsAreCalls: boolean },
  { phase, probe }: Trial,
): TrapSpec['topics'] => {
  // An application's probe aims at a maintenance lock, which may have the shape of a job's lock.
  if (probe && phase === 'working') return ['other'];
  const hasUnknownPhases = holdsAreCalls && phase === 'working';
  return hasUnknownPhases || phase === 'starting' ? ['lock', 'burst', 'other'] : ['lock', 'burst'];
};

export const victimOf = ({ victim = VICTIM }: Trial): string => victim;

export const needsSibling = (trial: Pick<Trial, 'sibling' | 'siblingFollows'>): boolean =>
  Boolean(trial.sibling ?? trial.siblingFollows);

export const rivalOf = (trial: Trial): string =>
  trial.sibling ? SIBLING : (trial.against ?? (victimOf(trial) === VICTIM ? RIVAL : VICTIM));

/** What a probe needs from the third contender's settings in the scenario. */
interface ThirdBehaviour {
  /** The setting that must be on: it takes a lock of another name, or it is a reader. */
  readonly field: 'otherName' | 'shared';
  readonly purpose: string;
}

const THIRD_BEHAVIOURS: Partial<Record<(typeof PROBES)[number], ThirdBehaviour>> = {
  names: { field: 'otherName', purpose: 'two lock names' },
  readers: { field: 'shared', purpose: 'two readers' },
};

export const thirdBehaviourOf = ({ probe }: Trial): ThirdBehaviour | undefined =>
  probe && THIRD_BEHAVIOURS[probe];

/**
 * Whether a third contender, if the run has one, lines up behind the victim. It does while a
 * waiting victim has a long fault and the holder stays inside.
 */
export const hasSecondWaiter = ({ phase, fault, lasts = 'moment', rival }: Trial): boolean =>
  phase === 'waiting' && fault !== undefined && lasts !== 'moment' && rival !== 'gone';

/**
 * In a `takeover` after a fault, the rival dies as the next holder, so the third must take over.
 * In an application, any instance may do that.
 */
const needsSuccessor = ({ probe, fault, phase }: Trial): boolean =>
  probe === 'takeover' && fault !== undefined && phase !== 'working';

/** The contenders that take part in the trial. */
export const castOf = (trial: Trial): string[] => [
  victimOf(trial),
  rivalOf(trial),
  ...(thirdBehaviourOf(trial) || needsSuccessor(trial) ? [THIRD] : []),
];

const MIN_LONG_DURATION = 4_000;
const MAX_LONG_DURATION = 45_000;

/**
 * The duration of long work or of a long wait: this many leases, within a minimum and a maximum.
 */
export const longDurationOf = (lease: Millis, leases: number): Millis =>
  Math.min(MAX_LONG_DURATION, Math.max(MIN_LONG_DURATION, leases * lease));
