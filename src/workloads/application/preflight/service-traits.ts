/**
 * Derives the traits of a service on Redis from the keys that it used in its preflight: which of
 * them are its lock, how long the lease is, and whether its log or its queries show when it works.
 * It also words the result for the user.
 */

import { NEVER } from '../../../history/time-span.ts';
import { namesKey } from '../../../model/conversation.ts';
import { PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { grouped } from '../../../model/grouped.ts';
import { namingsIn } from '../../../model/job-lock.ts';
import {
  AS_REQUESTED,
  decodeLease,
  encodeLease,
  fixedAt,
  fixedLease,
  hasLease,
  NO_LEASE,
  type StoredLease,
} from '../../../model/lease.ts';
import type { Period } from '../../../model/period.ts';
import { duration, list } from '../../../model/phrases.ts';
import { countParts, type ServiceLog, type ServiceOptions } from '../../../model/service.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { type LockFacts, toLeaseStep } from './describe-lock.ts';
import {
  busiestOf,
  familyMatching,
  isRenewed,
  type KeyFamily,
  type KeyUse,
  keyFamiliesOf,
  looksLikeLock,
  mayBeShared,
  mostAtOnce,
  releaseShapesOf,
  timeHeld,
  usualHoldOf,
} from './key-families.ts';
import type { SeenLog } from './seen-log.ts';

/** A key that was held this often counts as recurring. */
const RECURRING_USES = 3;
/** How long the preflight waits for one of several keys to recur. */
const RECURRENCE_WAIT = millisToNanos(3_000);
/** Replaces `RECURRENCE_WAIT` if the preflight has seen only one key, or fewer than three uses. */
const LONG_RECURRENCE_WAIT = millisToNanos(10_000);

/** A log message that directly follows the release comes within this time. */
const LOG_DELAY: Millis = 50;

interface SeenOnRedis {
  readonly uses: readonly KeyUse[];
  readonly log: SeenLog | undefined;
  /** When `--load` began. Undefined without it. */
  readonly loadedAt: Nanos | undefined;
}

/**
 * What turns a name in the log into its key, such as the prefix `lock:` for `order-7` and
 * `lock:order-7`. Undefined unless that works for most of the logged holds.
 */
const namingOf = (
  { holds }: SeenLog,
  { uses }: KeyFamily,
): Pick<ServiceLog, 'prefix' | 'suffix'> | undefined => {
  const keys = new Set(uses.map(({ key }) => key));
  // The candidates are the keys that contain the whole name of the first logged hold.
  const namings = namingsIn([...keys], { writer: '', key: holds[0] ?? '' }).filter(
    ({ namedBy, lastWord }) => namedBy === 'key' && !lastWord,
  );
  const naming = namings.find(
    ({ prefix, suffix }) =>
      2 * holds.filter((name) => keys.has(`${prefix}${name}${suffix}`)).length > holds.length,
  );
  return naming && { prefix: naming.prefix, suffix: naming.suffix };
};

/**
 * The lock to test: that of `--key`, the one that the log names, or the one that is held for the
 * longest time.
 */
export const chooseKeyFamily = (
  uses: readonly KeyUse[],
  log: SeenLog | undefined,
  { key }: ServiceOptions,
): KeyFamily | undefined => {
  if (key !== undefined) {
    const named = familyMatching(key, uses);
    return named.uses.length > 0 ? named : undefined;
  }
  const locks = keyFamiliesOf(uses.filter(looksLikeLock));
  return (log && locks.find((family) => namingOf(log, family))) ?? locks[0];
};

/**
 * Other locks that are held for so long that the user may mean them. A library's own lock, such as
 * that of a queue, is held for a moment.
 */
export const otherLockFamiliesOf = (family: KeyFamily, uses: readonly KeyUse[]): KeyFamily[] =>
  keyFamiliesOf(uses.filter((use) => looksLikeLock(use) && !family.uses.includes(use))).filter(
    (other) => timeHeld(other) > timeHeld(family) / 4,
  );

/**
 * Whether the preflight can stop watching, because one key clearly recurs or none is going to.
 * @param since when the service began to work, or to get its load
 */
export const hasSeenEnough = ({ uses }: KeyFamily, since: Nanos, now: Nanos): boolean => {
  const recent = uses.filter(({ from }) => from >= since);
  const [first] = recent;
  if (!first) return now - since > LONG_RECURRENCE_WAIT;
  // The most used key must lead the next one by this many uses. Among several keys the lead must be
  // greater, so that the key of `--load` stands out from those of the service's own work.
  const isOneKey = recent.every(({ key }) => key === first.key);
  const neededLead = isOneKey ? RECURRING_USES : RECURRING_USES + 1;
  if ((busiestOf(recent)?.lead ?? 0) >= neededLead) return true;
  // Otherwise the wait ends after a limit, plus the time for two more uses like the first.
  const limit = recent.length < RECURRING_USES || isOneKey ? LONG_RECURRENCE_WAIT : RECURRENCE_WAIT;
  return now - first.to > limit + 2 * (first.to - first.from);
};

const leaseOf = ({ uses }: KeyFamily): StoredLease => {
  const leases = uses.flatMap(({ lease }) => lease ?? []);
  if (leases.length === 0) return encodeLease(NO_LEASE);
  const length = toLeaseStep(Math.max(...leases));
  return encodeLease(length === PREFLIGHT_TTL ? AS_REQUESTED : fixedAt(length));
};

/** Describes the log, if it is prompt, has exact times, and names the keys of this family. */
const logOf = (family: KeyFamily, log: SeenLog | undefined): ServiceLog | undefined => {
  const naming =
    log?.hasTimes && log.flaw === undefined && log.holds.length > 0
      ? namingOf(log, family)
      : undefined;
  if (!log || !naming) return undefined;
  // If the logged holds are longer than the key is held, the work goes on after the release.
  const outlastsRelease = log.usualHold > usualHoldOf(family.uses) + LOG_DELAY;
  return { sample: log.sample, ...naming, ...(outlastsRelease && { outlastsRelease }) };
};

/**
 * Why the holds of this lock cannot be observed, or undefined if they can. The text completes a
 * sentence that begins with the service's name.
 */
export const whyHoldsAreUnseen = (
  { pattern, uses }: KeyFamily,
  { service }: LockFacts,
): string | undefined => {
  if (uses.some(mayBeShared)) {
    return `keeps ${pattern} as a semaphore or a read-write lock does, and requests do not show how many may hold it`;
  }
  const showsEnd = service?.log !== undefined || (service?.locks?.releases.length ?? 0) > 0;
  return showsEnd
    ? undefined
    : `takes ${pattern}, and its requests do not show when it releases such a key`;
};

/**
 * Why this lock cannot show a job that is due once in each period, or undefined if it can. A key
 * that one instance takes again and again within a period guards a poll, and counting its uses as
 * jobs would accuse a correct scheduler.
 */
export const whyNoPeriodicJob = (
  { pattern, uses }: KeyFamily,
  period: Period | undefined,
): string | undefined => {
  if (!period) return undefined;
  const isPolled = [...grouped(uses, ({ key }) => key).values()].some((ofKey) =>
    // Two uses may be those of neighbouring periods, but a third one cannot.
    ofKey.some(
      ({ from }, index) => nanosToMillis((ofKey[index + 2]?.from ?? NEVER) - from) < period.length,
    ),
  );
  return isPolled
    ? `takes ${pattern} several times in each ${period.words}, so that key does not show when its job runs`
    : undefined;
};

/** The traits with which later runs test the service, if this family is its lock. */
export const serviceOnRedis = (
  family: KeyFamily,
  { log: seenLog, loadedAt }: SeenOnRedis,
): LockFacts => {
  const { pattern, uses } = family;
  const log = logOf(family, seenLog);
  const releases = [...new Set(uses.flatMap(releaseShapesOf))];
  const acquires = [...new Set(uses.map(({ acquire }) => acquire.shape))];
  // If one shape both acquires and releases, a later run could not tell the two apart.
  const showsReleases = releases.length > 0 && !releases.some((shape) => acquires.includes(shape));
  const busiest = busiestOf(uses.filter(({ from }) => from >= (loadedAt ?? 0)));
  // If no acquire names the key that it takes, a script on the server has chosen the job, as in a
  // queue.
  const isQueue = !uses.some(({ acquire, key }) => namesKey(acquire, key));
  // The scenarios make the instances compete for this key.
  const busiestKey =
    busiest && busiest.count >= RECURRING_USES && !isQueue ? busiest.key : undefined;
  return {
    // The name of the lock in reports.
    word: pattern,
    jobDuration: Math.max(
      1,
      usualHoldOf(uses),
      log?.outlastsRelease ? (seenLog?.usualHold ?? 0) : 0,
    ),
    ...leaseOf(family),
    ...(uses.some(isRenewed) && { renews: true }),
    ...(isQueue && { isQueue }),
    // What later runs record on the servers. The tenure `work` means a release after each piece of
    // work.
    foundLock: { keys: [], pattern, acquires, tenure: 'work', ...(isQueue && { isQueue }) },
    service: {
      hasOwnWork: loadedAt === undefined || uses.some(({ from }) => from < loadedAt),
      // How later runs recognise the lock's queries.
      locks: {
        pattern,
        parts: [...new Set(uses.map(({ key }) => countParts(key)))],
        acquires,
        releases: showsReleases ? releases : [],
      },
      ...(busiestKey !== undefined && { busiestKey }),
      ...(log && { log }),
    },
  };
};

const whyLogIsUnused = ({ flaw, hasTimes }: SeenLog): string =>
  flaw ??
  (hasTimes ? 'its lines do not name these keys' : 'its lines have no time in milliseconds');

const witnessInWords = ({ service }: LockFacts, log: SeenLog | undefined): string => {
  if (service?.log) return 'Its log shows who holds the lock.';
  const aboutLog =
    log && log.holds.length > 0 ? `, and its log does not: ${whyLogIsUnused(log)}` : '';
  return `Its requests show who holds the lock${aboutLog}.`;
};

const LEASE_IS_VARIED =
  'That lease comes from LOCK_TTL_MS, which the test sets. Later runs use other lengths, so that the test need not wait long for a lease to end.';

export const locksInWords = (
  name: string,
  { pattern, uses }: KeyFamily,
  traits: LockFacts,
  seen: SeenOnRedis,
): string[] => {
  const { renews, jobDuration = 0, service, isQueue } = traits;
  const shape = uses[0]?.acquire.shape.replace(/^script .*/, 'a script');
  const lease = hasLease(traits)
    ? `lease ${duration(fixedLease(traits) ?? PREFLIGHT_TTL)}, ${renews ? 'renewed' : 'no renewal seen'}`
    : 'no lease';
  const longest = Math.max(...uses.map(({ from, to }) => nanosToMillis(to - from)));
  const held = `held for ${duration(jobDuration)}${longest > 1.5 * jobDuration ? ` (at most ${duration(longest)})` : ''}`;
  const otherPatterns = keyFamiliesOf(
    seen.uses.filter((use) => looksLikeLock(use) && !uses.includes(use)),
  ).map((other) => other.pattern);
  return [
    `${name} takes ${pattern} with ${shape}: ${lease}, ${held}, ${mostAtOnce(uses)} at a time in each instance. ${witnessInWords(traits, seen.log)}`,
    ...(decodeLease(traits).kind === 'requested' ? [LEASE_IS_VARIED] : []),
    ...(otherPatterns.length > 0
      ? [
          `It also takes and releases ${list(otherPatterns)}. If that is the lock, add --key '${otherPatterns[0]}'.`,
        ]
      : []),
    ...(service?.busiestKey === undefined && !isQueue
      ? [
          'Its keys seldom repeat, so instances may never compete. Add a --load that asks for the same key each time.',
        ]
      : []),
  ];
};
