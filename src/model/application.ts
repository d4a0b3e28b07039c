/**
 * An application: a service that is judged by its work alone. Nothing need be known about its lock.
 * The preflight measures how the lock behaves, and the stories take their times from these figures.
 */
import type { Delivery } from './delivery.ts';
import type { Millis } from './time.ts';

/** The variable with a copy's work address. A request to `WORK_URL/KEY` is a hold of KEY. */
export const WORK_URL = 'WORK_URL';

/**
 * How long the test lets a call to the work address last, unless a story keeps its holder inside.
 */
export const USUAL_WORK: Millis = 200;

/** The longest wait for work that is due. It covers a timer or a lease of a minute. */
export const WORK_LIMIT: Millis = 65_000;

/**
 * The longest wait for another copy to take over from a dead holder. `ttl`: the lease that the user
 * has stated, or that was measured.
 */
export const takeoverLimitOf = (ttl: Millis = 0): Millis => Math.max(WORK_LIMIT, 2 * ttl);

/**
 * No lock in use has a shorter lease. An earlier takeover shows a lock that ends with its holder.
 */
export const SHORTEST_LEASE: Millis = 1_000;

/** What the preflight has measured, beside the lease and its renewal. */
export interface ApplicationTraits {
  /**
   * The longest time for which the work rested between two holds. A free lock is taken within about
   * this time.
   */
  readonly interval: Millis;
  /** How long a refused copy may sleep before it asks again, if that is longer than `interval`. */
  readonly backOff?: Millis;
  /** Its lease is the time to live of its key, and so includes no wait for a rival. */
  readonly isLeaseSeen?: true;
  /**
   * How soon another copy took over from a killed holder. `null`: none did within the limit. Absent
   * if it was not measured.
   */
  readonly takeover?: Millis | null;
  /** Both copies got work, without a fault. */
  readonly takesTurns?: true;
  /** Its command ends after its work, and is started again. */
  readonly runsOnce?: true;
  /** Its work is done only once on the same servers, as a migration is. */
  readonly worksOnce?: true;
  /** Its client gives up a call to the work address after this time. */
  readonly hangsUpAfter?: Millis;
  /**
   * Each key of its work is a job, which should be done once. The deadline is absent unless the
   * user has stated one.
   */
  readonly jobs?: { readonly promise?: Delivery; readonly deadline?: Millis };
  /** The time of `--grace`. */
  readonly grace?: Millis;
  /** The shape of a statement that its work sends to PostgreSQL under the lock. */
  readonly workStatement?: string;
  /**
   * For a migration or a periodic job: the last requests before a hold. Each is the `count`-th of
   * its shape.
   */
  readonly approach?: readonly { readonly shape: string; readonly count: number }[];
}

/** All that a story depends on. */
export interface Application extends ApplicationTraits {
  /** The work address is its witness. */
  readonly callsWork: boolean;
  /** The measured lease. Undefined if the lock ends with its holder, or was not seen to end. */
  readonly lease: Millis | undefined;
  readonly takeoverLimit: Millis;
  /** A holder kept its lock through long work. */
  readonly renews: boolean;
  /** How long a holder can be inside. Infinite with the work address, and for a leader. */
  readonly longestHold: Millis;
  /** It keeps its lock between its pieces of work. */
  readonly isLeader: boolean;
  /** After successful work, another copy gets the same key. */
  readonly handsOver: boolean;
  /** The length of the period in which its work is due once. */
  readonly period: Millis | undefined;
}

export type LeaseTiming = Pick<Application, 'lease' | 'interval' | 'backOff' | 'isLeaseSeen'>;

/** Where no lease was measured, a holder is watched for this long. */
const LEAST_PATIENCE: Millis = 8_000;
/** A server may notice the end of a lease late, and a rival may ask late. */
const LATE_TAKEOVER: Millis = 2_000;

/**
 * If the lock of a holder can end at all, another copy has it within this time. A renewed lease may
 * have been measured with two thirds left.
 */
export const patienceOf = ({ lease, interval, backOff = interval }: LeaseTiming): Millis =>
  Math.round((lease === undefined ? LEAST_PATIENCE : 1.5 * lease + LATE_TAKEOVER) + backOff);

/**
 * Long work outlasts a second lease too, unless that is long. The first duplicate of a job may go
 * to the busy copy, and wait there.
 */
export const longWorkOf = (timing: LeaseTiming): Millis =>
  patienceOf(timing) + Math.round(Math.min(0.75 * (timing.lease ?? 0), LEAST_PATIENCE));

/**
 * A measured lease includes the wait for the rival's next attempt. The real lease lasts at least
 * this long.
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

/** The lock belongs to its holder's connection. */
export const endsWithHolder = ({
  lease,
  takeover,
}: Pick<Application, 'lease' | 'takeover'>): boolean =>
  lease === undefined && typeof takeover === 'number';

/** Work that is rarer than this is not waited for twice. */
const RARE_WORK: Millis = 10_000;

/** Its copies start only when the story begins, so that the story meets their first hold. */
export const startsWithStory = ({ worksOnce, interval }: ApplicationTraits): boolean =>
  worksOnce === true || interval > RARE_WORK;
