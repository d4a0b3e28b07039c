/**
 * Measures when a lock ends, and whether its holder renews it, on any server. One holder is killed
 * and the next one works for long, and each time the other copy shows when the lock is free. A
 * lease that the servers show shortens this: it is enough to see whether its end moves.
 */

import { UsageError } from '../../../model/errors.ts';
import { FOR_EVER } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { faultsOf, hasTrials, isLongWork } from '../../../model/scenario.ts';
import { type Millis, millis, type Nanos, nanos } from '../../../model/time.ts';
import { CLOCK_ERROR, leastRemaining, REACTION_TIME } from '../../../model/tolerances.ts';
import { isExtended } from '../../../run/planning/story-steps.ts';
import { contentIn, RELEASE_LIMIT } from './observed-keys.ts';
import {
  FIRST_COPY,
  type PreflightBed,
  type PreflightOptions,
  SECOND_COPY,
} from './preflight-bed.ts';
import type { Keys } from './server-inspector.ts';

const HOLD_LIMIT: Millis = 300_000;
/** What a second copy may need beside twice the time that the first one took. */
const INTRUSION_LIMIT: Millis = 1_000;
/**
 * No experiment waits for a longer lease, unless the user has asked for one. A longer time to live
 * may be a mere clean-up.
 */
export const LONGEST_LEASE: Millis = 60_000;
/** A lock that a stopped holder keeps for this long belongs to its connection. */
const CONNECTION_LIMIT: Millis = 10_000;
/**
 * A busy server, or one that looks for expired leases only now and then, may free a lock so much
 * later one time than another.
 */
const LATE_EXPIRY: Millis = 5_000;
/**
 * A lock that ends with its holder's connection is free within this time after the holder has died.
 */
const AT_ONCE: Millis = 1_500;
const LOOK_INTERVAL: Millis = 100;

const otherCopy = (copy: string): string => (copy === FIRST_COPY ? SECOND_COPY : FIRST_COPY);

/**
 * Lets the copy ask, and keeps it inside.
 * @returns when it entered; undefined if it did not within the limit
 */
export const entryOf = async (
  bed: PreflightBed,
  what: string,
  copy: string,
  limit: Millis,
): Promise<Nanos | undefined> => {
  const enteredAt = () =>
    bed.history.watch.run.turns.inside.find(({ asker }) => asker === copy)?.entered?.at;
  await bed.contenders.gate(copy, 'exit', 'closed', HOLD_LIMIT);
  bed.mark();
  await bed.contenders.gate(copy, 'acquire', 'open');
  return (
    enteredAt() ??
    (await bed.next(what, ({ writer, type }) => writer === copy && type === 'enter', limit))?.at
  );
};

/** Lets the copy release the lock, if it has it, and keeps it from another attempt. */
export const release = async (bed: PreflightBed, copy: string): Promise<void> => {
  const isOver = (): boolean =>
    !bed.history.watch.run.turns.open.some(({ asker, entered }) => asker === copy && entered);
  await bed.contenders.gate(copy, 'acquire', 'closed');
  await bed.contenders.gate(copy, 'exit', 'open');
  bed.mark();
  if (!isOver()) await bed.next('its holder to release the lock', isOver, 3 * RELEASE_LIMIT);
};

/**
 * The other copy leaves, and this one takes the lock.
 * @returns as `entryOf`
 */
export const handTo = async (
  bed: PreflightBed,
  copy: string,
  limit: Millis,
): Promise<Nanos | undefined> => {
  await release(bed, otherCopy(copy));
  return entryOf(bed, 'a copy to get the released lock', copy, limit);
};

/** How a lock ends without its holder. */
export type LockEnd =
  /** `unexclusive`: it kept nobody out. `connection`: it ends when its holder dies. */
  | { readonly by: 'unexclusive' | 'nothing' | 'connection' }
  /** The rival was refused at the age `least`, and entered at the age `most`. */
  | {
      readonly by: 'lease';
      readonly least: Millis;
      readonly most: Millis;
      readonly renews: boolean;
    };

interface Experiment {
  readonly name: string;
  readonly askedTtl: Millis;
  /** A lock that is not free after this time stays taken. */
  readonly limit: Millis;
  /**
   * Set if the servers show the lock. If a kill frees it at once, they would have shown a lease
   * beside that.
   */
  readonly key?: string;
}

const leaseBetween = ({ events }: PreflightBed, rival: string, from: Nanos, to: Nanos) => {
  const refused = events.findLast(
    (event) => event.type === 'request' && event.by === rival && event.at < to - REACTION_TIME,
  );
  return {
    by: 'lease',
    least: millis(Math.max(0, (refused?.at ?? from) - from)),
    most: millis(to - from),
  } as const;
};

/**
 * Whether a dead holder's key stays on the servers. Its rival may sleep for a whole lease, and then
 * no refusal shows that.
 */
const outlivesHolder = async (bed: PreflightBed, key: string): Promise<boolean> => {
  const held = await bed.servers.keys();
  if (
    (await entryOf(bed, 'the lock of a killed holder to end', SECOND_COPY, AT_ONCE)) !== undefined
  ) {
    return false;
  }
  const content = contentIn(await bed.servers.keys(), key);
  return content !== undefined && content === contentIn(held, key);
};

/**
 * Both copies must be running, and neither may be waiting for the lock.
 * @throws UsageError if a free lock is not granted
 */
export const measureEnd = async (
  bed: PreflightBed,
  { name, askedTtl, limit, key }: Experiment,
): Promise<LockEnd> => {
  const isSeen = key !== undefined;
  const { contenders } = bed;
  // A wait or a renewal may change a lease, so each experiment begins with a new hold of a free
  // lock.
  const freshHold = async (copy: string): Promise<Nanos> => {
    await release(bed, copy);
    const at = await handTo(bed, copy, Math.max(limit, LONGEST_LEASE));
    if (at === undefined) {
      throw new UsageError(`${name} did not get its lock again after a hold`, {
        hint: 'Does it release the lock?',
      });
    }
    return at;
  };
  const askedAt = bed.now;
  const enteredAt = await freshHold(FIRST_COPY);
  const intrusionLimit = Math.min(askedTtl / 2, INTRUSION_LIMIT + 2 * millis(enteredAt - askedAt));
  if (
    (await entryOf(
      bed,
      'its second copy to be refused',
      SECOND_COPY,
      isSeen ? LOOK_INTERVAL : intrusionLimit,
    )) !== undefined
  ) {
    return { by: 'unexclusive' };
  }

  const killedAt = bed.now;
  await contenders.kill(FIRST_COPY, 'the preflight killed it');
  const hasOutlived = isSeen && (await outlivesHolder(bed, key));
  const takenAt = await entryOf(bed, 'the lock of a killed holder to end', SECOND_COPY, limit);
  if (takenAt === undefined) return { by: 'nothing' };
  const timed = leaseBetween(bed, SECOND_COPY, enteredAt, takenAt);
  const afterDeath = hasOutlived
    ? { ...timed, least: Math.max(timed.least, leastRemaining(timed.most)) }
    : timed;
  // A rival that asks seldom enters late, but is never refused late.
  const endsWithHolder = isSeen ? afterDeath.least < AT_ONCE : millis(takenAt - killedAt) < AT_ONCE;
  if (endsWithHolder && isSeen) return { by: 'connection' };

  await Promise.all([FIRST_COPY, SECOND_COPY].map((copy) => release(bed, copy)));
  void contenders.restart(FIRST_COPY);
  await bed.nextWhileActive(
    'its first copy to start again',
    FIRST_COPY,
    ({ writer, type }) => writer === FIRST_COPY && type === 'gate',
  );
  const workedFrom = await freshHold(SECOND_COPY);
  const longWork =
    afterDeath.most +
    intrusionLimit +
    Math.max(0.3 * afterDeath.most, Math.min(afterDeath.most, LATE_EXPIRY));
  const lostAt = await entryOf(
    bed,
    'the lock of a working holder to end, unless it is renewed',
    FIRST_COPY,
    longWork,
  );
  if (lostAt !== undefined) {
    return {
      ...afterDeath,
      most: Math.max(afterDeath.most, millis(lostAt - workedFrom)),
      renews: false,
    };
  }
  if (!endsWithHolder) return { ...afterDeath, renews: true };

  // A server may close a connection that is silent for too long.
  contenders.stop(SECOND_COPY);
  const closedAt = await entryOf(
    bed,
    'the lock of a stopped holder to end',
    FIRST_COPY,
    CONNECTION_LIMIT,
  );
  contenders.resume(SECOND_COPY);
  return closedAt === undefined
    ? { by: 'connection' }
    : { ...leaseBetween(bed, FIRST_COPY, workedFrom, closedAt), renews: false };
};

interface ShownLease {
  readonly key: string;
  /** Set if the lease is in the key's value. */
  readonly inValue: Millis | undefined;
  /** The servers round the time that is left down to a multiple of this. */
  readonly step: Millis;
  /** How many servers must have the key. */
  readonly quorum: number;
}

/**
 * Whether the present holder moves the end of its lease before that comes. No other copy may be
 * asking.
 */
export const movesItsEnd = async (
  bed: PreflightBed,
  { key, inValue, step, quorum }: ShownLease,
): Promise<boolean> => {
  const first = await bed.servers.keys();
  // Independent servers get a key at different times, so a renewal must move the end beyond the
  // latest one, and on most of them.
  const timesLeft = (keys: Keys): Millis[] =>
    (keys.get(key) ?? []).map(({ pttl = FOR_EVER }) => pttl).filter((pttl) => pttl >= 0);
  const left = inValue ?? Math.max(...timesLeft(first));
  if (!Number.isFinite(left)) return false;
  const end = bed.now + nanos(left + step) + CLOCK_ERROR;
  for (const limit = Math.min(end, bed.now + nanos(LONGEST_LEASE)); bed.now < limit; ) {
    await bed.rest(LOOK_INTERVAL, 'its holder to renew its lease');
    const at = bed.now;
    const now = await bed.servers.keys();
    if (contentIn(now, key) === undefined) return false;
    const moved = timesLeft(now).filter((time) => time > 0 && at + nanos(time) > end).length;
    const hasMoved = moved >= quorum;
    if (inValue === undefined ? hasMoved : contentIn(now, key) !== contentIn(first, key)) {
      return true;
    }
  }
  return false;
};

export const keepsLockInWords = (name: string): string =>
  `${name} has finished its release, and a second copy stays blocked. If it is meant to keep its lock, add --leader or --once-per.`;

/** Whether any story depends on when the lock ends without its holder. */
export const isLeaseNeeded = ({ stories }: PreflightOptions): boolean =>
  stories?.some(
    (story) =>
      isLongWork(story) ||
      hasTrials(story) ||
      isExtended(story) ||
      faultsOf(story).some(({ kind }) => !effectsOf(kind).delaysLinks),
  ) ?? true;
