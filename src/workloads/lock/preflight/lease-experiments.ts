/**
 * Experiments on the lease of a custom lock. They use two instances, and work on any server:
 *
 * 1. The holder is killed. The time until the other instance, its rival, gets the lock shows the
 *    lease.
 * 2. A holder works for longer than that. If the rival stays out, the lease is renewed.
 * 3. If the kill has freed the lock at once, a holder is stopped, to see whether there is a lease
 *    as well.
 *
 * If the servers show the lease, renewal.ts is quicker: it only watches whether the expiry moves.
 */

import { UsageError } from '../../../model/errors.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { faultsOf, hasTrials, isLongWork } from '../../../model/scenario.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY, leastRemaining, REACTION_TIME } from '../../../model/tolerances.ts';
import { isExtended } from '../../../run/planning/story-steps.ts';
import { awaitEntry, handTo, keepsRivalOut, release } from './moves.ts';
import { contentIn } from './observed-keys.ts';
import {
  FIRST_INSTANCE,
  type PreflightBed,
  type PreflightOptions,
  SECOND_INSTANCE,
} from './preflight-bed.ts';

/**
 * If the lock does not keep the second instance out, that instance enters within this time, plus
 * twice the time that the first one took.
 */
const INTRUSION_LIMIT: Millis = 1_000;
/**
 * No experiment waits for a longer lease, unless the user has asked for one. A longer time to live
 * may only be there to remove abandoned keys.
 */
export const LONGEST_LEASE: Millis = 60_000;
/** A lock that a stopped holder keeps for this long belongs to its connection. */
const CONNECTION_LIMIT: Millis = 10_000;
/**
 * The same lease may end this much later in one experiment than in another, if the server is busy
 * or looks for expired leases only now and then.
 */
const LATE_EXPIRY: Millis = 5_000;
/**
 * A lock that ends with its holder's connection is free within this time after the holder has died.
 */
const CONNECTION_CLOSE_TIME: Millis = 1_500;
export const LOOK_INTERVAL: Millis = 100;

/** How a lock ends without its holder. */
export type LockEnd =
  /**
   * `unexclusive`: it let both instances in, so nothing could be measured. `nothing`: it stayed
   * taken. `connection`: it ends when its holder dies.
   */
  | { readonly by: 'unexclusive' | 'nothing' | 'connection' }
  /**
   * Counted from the holder's entry, the rival was last refused at `minLease`, and entered at
   * `maxLease`.
   */
  | {
      readonly by: 'lease';
      readonly minLease: Millis;
      readonly maxLease: Millis;
      readonly renews: boolean;
      /** Beside its lease, it ends at once when its holder's connection closes. */
      readonly endsWithConnection?: boolean;
    };

interface Experiment {
  readonly name: string;
  /** The lease that the lock is asked for in LOCK_TTL_MS. */
  readonly askedTtl: Millis;
  /** A lock that is not free after this time stays taken. */
  readonly limit: Millis;
  /**
   * The lock's key, if the servers show it. If a kill frees such a lock at once, no further
   * experiment is needed: the servers would have shown any lease that it has besides.
   */
  readonly key?: string;
}

type LeaseBounds = Pick<Extract<LockEnd, { by: 'lease' }>, 'by' | 'minLease' | 'maxLease'>;

/**
 * The bounds of a lease that began at `from`, if the rival got the lock at `to`. The rival's
 * queries just before `to` belong to its successful attempt. Its last query before those was
 * refused, so the lease was still running then.
 */
const leaseBoundsBetween = (
  { events }: PreflightBed,
  rival: string,
  from: Nanos,
  to: Nanos,
): LeaseBounds => {
  const lastRefusedQuery = events.findLast(
    (event) => event.type === 'request' && event.by === rival && event.at < to - REACTION_TIME,
  );
  return {
    by: 'lease',
    minLease: nanosToMillis(Math.max(0, (lastRefusedQuery?.at ?? from) - from)),
    maxLease: nanosToMillis(to - from),
  };
};

/**
 * A wait or a renewal may change a lease, so each experiment begins with a new hold of a free lock.
 */
export const freshHold = async (
  bed: PreflightBed,
  { name, limit }: Pick<Experiment, 'name' | 'limit'>,
  instance: string,
): Promise<Nanos> => {
  await release(bed, instance);
  const at = await handTo(bed, instance, Math.max(limit, LONGEST_LEASE));
  if (at === undefined) {
    throw new UsageError(`${name} did not get its lock again after a hold`, {
      hint: 'Does it release the lock?',
    });
  }
  return at;
};

const awaitTakeover = (bed: PreflightBed, limit: Millis): Promise<Nanos | undefined> =>
  awaitEntry(bed, 'the lock of a killed holder to end', SECOND_INSTANCE, limit);

/**
 * Whether a dead holder's key stays on the servers. The rival's refusals cannot be relied on to
 * show that, since it may sleep for a whole lease without asking.
 */
const outlivesHolder = async (bed: PreflightBed, key: string): Promise<boolean> => {
  const held = await bed.servers.keys();
  const takenAt = await awaitTakeover(bed, CONNECTION_CLOSE_TIME);
  if (takenAt !== undefined) return false;
  const content = contentIn(await bed.servers.keys(), key);
  return content !== undefined && content === contentIn(held, key);
};

/**
 * Finds out how the lock ends without its holder. Both instances must be running, and neither may
 * be waiting for the lock.
 * @throws UsageError if a free lock is not granted
 */
export const measureEnd = async (bed: PreflightBed, experiment: Experiment): Promise<LockEnd> => {
  const { askedTtl, key, limit } = experiment;
  const askedAt = bed.now;
  const enteredAt = await freshHold(bed, experiment, FIRST_INSTANCE);
  // A rival that the lock does not keep out enters within this time.
  const intrusionLimit = Math.min(
    askedTtl / 2,
    INTRUSION_LIMIT + 2 * nanosToMillis(enteredAt - askedAt),
  );
  // The search for a key has already shown whether the rival is kept out.
  if (!(await keepsRivalOut(bed, key === undefined ? intrusionLimit : LOOK_INTERVAL))) {
    return { by: 'unexclusive' };
  }

  const killedAt = bed.now;
  await bed.contenders.kill(FIRST_INSTANCE, 'the preflight killed it');
  const keyOutlivedHolder = key !== undefined && (await outlivesHolder(bed, key));
  const takenAt = await awaitTakeover(bed, limit);
  if (takenAt === undefined) return { by: 'nothing' };
  const afterKill = nanosToMillis(takenAt - killedAt);
  const timed = leaseBoundsBetween(bed, SECOND_INSTANCE, enteredAt, takenAt);
  // A rival that asks only now and then enters late even if the lock was free at once. So a lease
  // needs other evidence: a late refusal, or a key that has outlived its holder. Such a key is
  // taken to have lasted for at least half of the time until the rival entered.
  const minLease = Math.max(timed.minLease, keyOutlivedHolder ? leastRemaining(timed.maxLease) : 0);
  if (key !== undefined && minLease < CONNECTION_CLOSE_TIME) return { by: 'connection' };

  const { from, lostAt } = await workPastLease(bed, experiment, timed.maxLease, intrusionLimit);
  if (lostAt !== undefined) {
    const maxLease = Math.max(timed.maxLease, nanosToMillis(lostAt - from));
    return { by: 'lease', minLease, maxLease, renews: false };
  }
  return key === undefined && afterKill < CONNECTION_CLOSE_TIME
    ? measureWithStoppedHolder(bed, from, afterKill)
    : { ...timed, minLease, renews: true };
};

interface LongWork {
  readonly from: Nanos;
  /** When the rival entered, if it did. */
  readonly lostAt: Nanos | undefined;
}

/** The second experiment. The killed instance starts again, and is now the rival. */
const workPastLease = async (
  bed: PreflightBed,
  experiment: Experiment,
  maxLease: Millis,
  intrusionLimit: Millis,
): Promise<LongWork> => {
  await Promise.all([FIRST_INSTANCE, SECOND_INSTANCE].map((instance) => release(bed, instance)));
  void bed.contenders.restart(FIRST_INSTANCE);
  await bed.nextWhileActive(
    'its first instance to start again',
    FIRST_INSTANCE,
    ({ writer, type }) => writer === FIRST_INSTANCE && type === 'gate',
  );
  const from = await freshHold(bed, experiment, SECOND_INSTANCE);
  // The lease, the time for the rival to enter, and a margin for a server that ends leases late.
  const workTime =
    maxLease + intrusionLimit + Math.max(0.3 * maxLease, Math.min(maxLease, LATE_EXPIRY));
  const lostAt = await awaitEntry(
    bed,
    'the lock of a working holder to end, unless it is renewed',
    FIRST_INSTANCE,
    workTime,
  );
  return { from, lostAt };
};

/**
 * The third experiment, for a lock that ends with its holder's connection. A connection that is
 * silent for too long may be closed too, which acts like a lease. Stopping the holder shows that.
 * The second instance must have had the lock since `workedFrom`, while the first one waits.
 * @param afterKill how soon the lock of a killed holder was taken over
 */
const measureWithStoppedHolder = async (
  bed: PreflightBed,
  workedFrom: Nanos,
  afterKill: Millis,
): Promise<LockEnd> => {
  const stoppedAt = bed.now;
  // A holder that sent queries during its work has kept its lock alive, until it was stopped.
  const renews = bed.events.some(
    (event) =>
      event.type === 'request' &&
      event.by === SECOND_INSTANCE &&
      event.at > workedFrom + BUSY_DELAY,
  );
  bed.contenders.stop(SECOND_INSTANCE);
  const closedAt = await awaitEntry(
    bed,
    'the lock of a stopped holder to end',
    FIRST_INSTANCE,
    CONNECTION_LIMIT,
  );
  bed.contenders.resume(SECOND_INSTANCE);
  if (closedAt === undefined) return { by: 'connection' };
  const lease = leaseBoundsBetween(bed, FIRST_INSTANCE, renews ? stoppedAt : workedFrom, closedAt);
  // A very short lease ends as soon after a kill as after a stop, whatever the connection does.
  const endsWithConnection = lease.maxLease > Math.max(CONNECTION_CLOSE_TIME, 2 * afterKill);
  return { ...lease, renews, endsWithConnection };
};

export const keepsLockInWords = (name: string): string =>
  `${name} has finished its release, and a second instance stays blocked. If it is meant to keep its lock, add --leader or --once-per.`;

/**
 * Whether any scenario that will be run depends on when the lock ends without its holder. If none
 * does, the slow experiments are skipped. A fault that only delays the links does not depend on it.
 * If the scenarios are not known yet, the lease counts as needed.
 */
export const isLeaseNeeded = ({ stories }: PreflightOptions): boolean =>
  stories?.some(
    (story) =>
      isLongWork(story) ||
      hasTrials(story) ||
      isExtended(story) ||
      faultsOf(story).some(({ kind }) => !effectsOf(kind).delaysLinks),
  ) ?? true;
