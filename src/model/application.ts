/**
 * Describes what the preflight has measured of an application, such as how soon another instance
 * takes over from a killed one. The functions here turn these figures into the waiting times of the
 * stories.
 */

import type { Delivery } from './delivery.ts';
import type { Millis } from './time.ts';

/** The environment variable with the work address. A call to `WORK_URL/KEY` is a hold of KEY. */
export const WORK_URL = 'WORK_URL';

/**
 * How long the test lets a call to the work address last, unless a story keeps its holder inside.
 */
export const USUAL_WORK: Millis = 200;

/** The longest wait for work that is due. It is enough for a timer or a lease of one minute. */
export const WORK_LIMIT: Millis = 65_000;

/**
 * How long a service's confirmed work may be late, unless `--job-deadline` says otherwise. A task
 * that looks each minute for work that is a minute old needs up to two minutes.
 */
export const LATE_WORK_LIMIT: Millis = 2 * WORK_LIMIT;

/**
 * The longest wait for another instance to take over from a dead holder. `ttl`: the lease that the
 * user has stated, or that was measured.
 */
export const takeoverLimitOf = (ttl: Millis = 0): Millis => Math.max(WORK_LIMIT, 2 * ttl);

/**
 * No lock in real use has a shorter lease. So a quicker takeover shows that the lock ends with its
 * holder's process.
 */
export const SHORTEST_LEASE: Millis = 1_000;

/** What the preflight has measured, beside the lease and its renewal. */
export interface ApplicationTraits {
  /** The longest pause between two holds. A free lock is taken within about this time. */
  readonly interval: Millis;
  /**
   * How long a refused instance may sleep before it asks again, if that is longer than `interval`.
   */
  readonly backOff?: Millis;
  /**
   * The lease was read from the time to live of the key. It was not timed by a takeover, so it
   * includes no wait for the next instance's attempt.
   */
  readonly isLeaseSeen?: true;
  /** The released form of a `Takeover`. Read it through `decodeTakeover`. */
  readonly takeover?: Millis | null;
  /** In the preflight, which runs two instances, each got work without any fault. */
  readonly takesTurns?: true;
  /** An instance that waited for the lock had a place in a queue, or a blocked query. */
  readonly waitsOnServer?: true;
  /** Its work has several keys, so an instance that waits for one may hold another. */
  readonly hasSeveralKeys?: true;
  /** Its command ends after its work, and is started again. */
  readonly runsOnce?: true;
  /** Its work is done only once on the same servers, as a migration is. */
  readonly worksOnce?: true;
  /** Why its container ignores SIGTERM, as a clause. Absent if it reacts to that signal. */
  readonly deafness?: string;
  /** Its client gives up a call to the work address after this time. */
  readonly hangsUpAfter?: Millis;
  /**
   * Each key of its work is a job, which should be done once. The deadline is absent unless the
   * user has stated one.
   */
  readonly jobs?: { readonly promise?: Delivery; readonly deadline?: Millis };
  /** The test submits its jobs, with `{job}` in `--load`. */
  readonly submitsJobs?: true;
  /** The value of `--grace`: the time between SIGTERM and SIGKILL. */
  readonly grace?: Millis;
  /** The shape of a statement that its work sends to PostgreSQL under the lock. */
  readonly workStatement?: string;
  /**
   * For a migration or a periodic job: the last queries before a hold. Each is the `count`-th query
   * with that shape.
   */
  readonly approach?: readonly { readonly shape: string; readonly count: number }[];
}

/** What happened when the preflight killed a holder. */
export type Takeover =
  | { readonly kind: 'after'; readonly delay: Millis }
  /** No other instance took over within the limit. */
  | { readonly kind: 'never' }
  /** No holder was killed. */
  | { readonly kind: 'unmeasured' };

type StoredTakeover = Pick<ApplicationTraits, 'takeover'>;

export const decodeTakeover = ({ takeover }: StoredTakeover): Takeover => {
  if (takeover === undefined) return { kind: 'unmeasured' };
  return takeover === null ? { kind: 'never' } : { kind: 'after', delay: takeover };
};

export const encodeTakeover = (takeover: Takeover): StoredTakeover => {
  if (takeover.kind === 'unmeasured') return {};
  return { takeover: takeover.kind === 'after' ? takeover.delay : null };
};

/** Everything about an application that a story depends on. */
export interface Application extends Omit<ApplicationTraits, 'takeover'> {
  readonly takeover: Takeover;
  /** It calls the work address, so those calls show its holds. */
  readonly callsWork: boolean;
  /** The measured lease. Undefined if the lock ends with its holder, or was not seen to end. */
  readonly lease: Millis | undefined;
  /** The longest wait for another instance to take over. */
  readonly takeoverLimit: Millis;
  /** A holder kept its lock through long work. */
  readonly renews: boolean;
  /** How long a holder can be inside. Infinite with the work address, and for a leader. */
  readonly longestHold: Millis;
  /** The preflight has found no lock, and no job of a killed worker was handed out again. */
  readonly isQueueWithoutLock?: boolean;
  /** It sends WAITAOF, so its servers restart with their keys. */
  readonly waitsForDisk?: true;
  /** It keeps its lock between its pieces of work. */
  readonly isLeader: boolean;
  /** After successful work, another instance gets the same key. */
  readonly handsOver: boolean;
  /** The length of the period in which its work is due once. */
  readonly period: Millis | undefined;
}

export type LeaseTiming = Pick<Application, 'lease' | 'interval' | 'backOff' | 'isLeaseSeen'>;

/**
 * A lower bound for the real lease. A lease that was timed by a takeover includes the wait for the
 * other instance's next attempt, so that wait is subtracted, after a margin of a tenth. For
 * example, 10 s with a back-off of 2 s gives 7 s. The result is never below half of the measured
 * lease.
 */
export const certainLeaseOf = ({
  lease,
  interval,
  backOff = interval,
  isLeaseSeen,
}: LeaseTiming): Millis =>
  lease === undefined
    ? SHORTEST_LEASE
    : Math.round(Math.max(lease / 2, 0.9 * lease - (isLeaseSeen ? 0 : backOff)));

/**
 * Whether the lock belongs to its holder's connection: another instance took over, and no lease was
 * found.
 */
export const endsWithHolder = ({
  lease,
  takeover,
}: Pick<Application, 'lease' | 'takeover'>): boolean =>
  lease === undefined && takeover.kind === 'after';

/**
 * If holds are further apart than this, waiting for another one costs too much time. The roll call
 * is then skipped, and the story must use the first hold.
 */
export const RARE_WORK: Millis = 10_000;

/** After a failover the test waits for rarer work too, if that gets three turns in its wait. */
export const LONGEST_POLL: Millis = 30_000;

/**
 * Whether the instances start only when the story begins. If their work is rare or happens only
 * once, the story would otherwise miss their first hold.
 */
export const startsWithStory = ({
  worksOnce,
  interval,
}: Pick<ApplicationTraits, 'worksOnce' | 'interval'>): boolean =>
  worksOnce === true || interval > RARE_WORK;
