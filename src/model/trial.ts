/** A trial injects a fault at one request of one contender, and then checks that the lock still works. */
import type { Begin } from './event.ts';
import type { FaultSpec } from './fault-kinds.ts';
import type { Millis } from './time.ts';
import { SERVER_ERRORS, type TrapSpec } from './trap.ts';

export const VICTIM = 'c1';
export const RIVAL = 'c2';
/** The second asker of the victim's process. */
export const SIBLING = 'c1/2';

/**
 * - `acquiring`: it asks for a free lock.
 * - `waiting`: it asks for a taken lock, and waits or gives up.
 * - `waking`: it has been waiting, and the holder releases the lock.
 * - `working`: a self-driven program, whose phase the test cannot choose.
 */
export const PHASES = ['acquiring', 'waiting', 'waking', 'holding', 'releasing', 'working'] as const;
export type LockPhase = (typeof PHASES)[number];

/** What the tap does to a request. `close-before`: the request never arrives. `close-after`: its reply is lost. */
export const REQUEST_FAULTS = ['late-request', 'late-reply', 'close-before', 'close-after', ...SERVER_ERRORS] as const;
export type RequestFault = (typeof REQUEST_FAULTS)[number];

/**
 * - `moment`: shorter than usual timeouts. A fault of the tap hits only the request's connection; for any longer time it hits all.
 * - `lease`: until the contender's lease or session is over.
 * - `timeouts`: until its acquire or release has ended, with all of its retries.
 */
export const TRIAL_LENGTHS = ['moment', 'lease', 'timeouts'] as const;
export type TrialLength = (typeof TRIAL_LENGTHS)[number] | Millis;

export interface Trial {
  readonly phase: LockPhase;
  /** The fault comes at this request of the phase, from 1. Without it, a fault of the catalogue comes when the phase begins. */
  readonly request?: number;
  /** Heartbeats count, in place of the lock's requests. */
  readonly heartbeat?: true;
  /** Only requests of this shape count. */
  readonly shape?: string;
  /** On independent servers: the fault hits that request to each of these. Default: all servers count together. */
  readonly nodes?: readonly string[];
  /** A fault of the catalogue comes while the reply is held back. Without a fault, the trial only shows the lock's requests. */
  readonly fault?: RequestFault | FaultSpec;
  /** Default: `moment`. Without a fault, how long the victim waits or holds. */
  readonly lasts?: TrialLength;
  /**
   * Where the rival is when the fault ends, if it can get the lock: `inside`, or `gone` after its release. Default: `inside`. In an application,
   * the victim is the holder unless the trial says `inside`.
   */
  readonly rival?: 'inside' | 'gone';
  /** The rival is the victim's sibling, which shares its client or its lock object. */
  readonly sibling?: true;
  /** A second fault, for a moment, at the contender's next request. */
  readonly next?: RequestFault;
}

/** The requests that trials aim at, apart from heartbeats. Any request of an application may belong to its lock. */
export const sweptTopics = ({ witness }: Pick<Begin, 'witness'> = {}): TrapSpec['topics'] =>
  witness === 'work' ? ['lock', 'burst', 'other'] : ['lock', 'burst'];

export const rivalOf = ({ sibling }: Trial): string => (sibling ? SIBLING : RIVAL);
