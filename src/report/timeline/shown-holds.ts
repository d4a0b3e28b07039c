/**
 * Finds who held the lock around a finding, and for how long, for the HTML report. The history can
 * show that in three ways: a lock reports its own critical sections, the proxy sees a key appear
 * and disappear on a server, or a query takes an advisory lock of a database.
 */

import { doneAt } from '../../history/call-effects.ts';
import { isWork } from '../../history/call-queries.ts';
import { type Entry, grantedAt } from '../../history/entries.ts';
import type { Hold } from '../../history/hold.ts';
import { type LockUse, locksIn } from '../../history/lock-uses.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { profilesIn } from '../../model/call-profile.ts';
import { processOf } from '../../model/incarnation.ts';
import { witnessOfWork } from '../../model/run-subject.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import type { Nanos } from '../../model/time.ts';
import type { Finding } from '../../model/verdict.ts';

export interface ShownHold extends TimeSpan {
  readonly holder: string;
  /**
   * - `work`: the test saw an application work on `key`, which says nothing about a lock.
   * - `unlocked`: the lease had ended before the holder began to work.
   */
  readonly of: 'lock' | 'work' | 'unlocked';
  /** Undefined for an advisory lock, whose name the proxy does not record. */
  readonly key: string | undefined;
  /**
   * - `regular`: the holder released the lock, or finished its work.
   * - `taken`: another instance removed or overwrote the key.
   * - `unknown`: it lasted at least until `to`.
   */
  readonly end: 'regular' | 'expired' | 'taken' | 'disconnected' | 'unknown';
  /** Set if the holder went on working after `to`. */
  readonly workedUntil?: Nanos;
}

/** What the holds of a trial of the data depend on. */
export interface TrialOfHolds extends TimeSpan {
  /** By instance. A worker has none. */
  readonly requests: ReadonlyMap<string, readonly TimeSpan[]>;
  /** The query that its server has carried out at once, while the test held back the reply. */
  readonly answeredLate: Exchange | undefined;
}

/** How many of an instance's latest queries are searched for the keys that it locks. */
const QUERIES_SEARCHED = 500;

const touches = (one: TimeSpan, other: TimeSpan): boolean =>
  one.from <= other.to && other.from <= one.to;

const holdOfCriticalSection = (hold: Hold, of: ShownHold['of']): ShownHold => {
  const { contender, key, enterAt: from, certainAt: to } = hold;
  const holder = of === 'work' ? processOf(contender) : contender;
  const leaseEnd = Math.max(from, hold.grant?.leaseEnd ?? to);
  const end = hold.end === 'exit' ? 'regular' : 'unknown';
  const beganWithoutLock = hold.keylessSince !== undefined || (hold.grant?.leaseEnd ?? to) < from;
  if (of === 'lock' && beganWithoutLock) return { holder, of: 'unlocked', key, from, to, end };
  // A release during the hold also ends the lease, and is no expiry.
  const hasExpired = of === 'lock' && leaseEnd < Math.min(to, hold.grant?.releaseInvokedAt ?? to);
  return hasExpired
    ? { holder, of, key, from, to: leaseEnd, end: 'expired', workedUntil: to }
    : { holder, of, key, from, to, end };
};

const endOfKey = ({ ended, owner }: Entry): ShownHold['end'] => {
  if (ended?.what === 'expired') return 'expired';
  if (ended?.by === undefined) return 'unknown';
  return ended.by === owner ? 'regular' : 'taken';
};

/**
 * A key with several fields, or on several servers, counts once for each time that it was taken.
 */
const holdsOfKeys = (entries: readonly Entry[], until: Nanos): ShownHold[] => {
  const holds: ShownHold[] = [];
  for (const entry of entries) {
    const { owner: holder, created } = entry;
    const from = grantedAt(entry, entries);
    const hasOnlyWaited = created.queued && from >= Math.min(entry.to, until);
    if (holder === undefined || hasOnlyWaited) continue;
    const hold: ShownHold = {
      holder,
      of: 'lock',
      key: created.key,
      from,
      ...(entry.to <= until
        ? { to: entry.to, end: endOfKey(entry) }
        : { to: until, end: 'unknown' }),
    };
    const isKnown = holds.some(
      (other) => other.holder === holder && other.key === hold.key && touches(other, hold),
    );
    if (!isKnown) holds.push(hold);
  }
  return holds;
};

/** The critical sections that a finding is about, or an application's work and its locks. */
export const holdsAround = (finding: Finding, window: TimeSpan, run: RunState): ShownHold[] => {
  // An application's holds are its pieces of work, and do not show when it had a lock. If the
  // preflight has found its lock, that is added below from the keys on the servers.
  const seesOnlyWork = witnessOfWork(run.subject) !== undefined;
  const actors = (finding.breach ?? finding.evidence)?.proof.map(({ actor }) => actor) ?? [];
  const involved = new Set([...finding.contenders, ...actors].map(processOf));
  const inWindow = run.holds.all.filter(
    ({ contender, enterAt, certainAt }) =>
      involved.has(processOf(contender)) && touches({ from: enterAt, to: certainAt }, window),
  );
  const ofKey = inWindow.filter(({ key }) => key === finding.key);
  const sections = (ofKey.length > 0 ? ofKey : inWindow).map((hold) =>
    holdOfCriticalSection(hold, seesOnlyWork ? 'work' : 'lock'),
  );
  const { foundLock } = run.subject;
  if (!seesOnlyWork || !foundLock) return sections;
  // The lock behind a piece of work is the one that its instance had when that work began.
  const entries = sections.flatMap(({ holder, from }) =>
    run.entries
      .ofProcess(holder, from)
      .filter(({ created }) => foundLock.acquires.includes(created.exchange?.shape ?? ''))
      .toSorted((one, other) => one.from - other.from)
      .slice(-1),
  );
  return [...holdsOfKeys(entries, run.entries.end), ...sections];
};

/** An advisory lock ends with its release, its transaction or its connection. */
const holdOfAdvisoryLock = (
  lock: LockUse,
  { to: until, answeredLate }: TrialOfHolds,
  { traffic }: RunState,
): ShownHold => {
  const { by: holder, connection, traits, line } = lock.acquire;
  const from = lock.acquire === answeredLate ? lock.acquire.at : doneAt(lock.acquire);
  const endOfTransaction =
    traits.takesLock === 'transaction'
      ? traffic
          .sentBy(holder, lock.acquire.at, until)
          .filter((query) => query.connection === connection && query.line > line)
          .find((query) => query.commits || query.traits.transaction === 'rollback')
      : undefined;
  const release = lock.release ?? endOfTransaction;
  const closed = traffic
    .connectionsOf(holder, from, release ? doneAt(release) : until)
    .find((event) => event.connection === connection && event.state === 'closed');
  const hold = { holder, of: 'lock', key: undefined, from } as const;
  if (closed) return { ...hold, to: closed.at, end: 'disconnected' };
  return release?.reply
    ? { ...hold, to: release.reply.at, end: 'regular' }
    : { ...hold, to: until, end: 'unknown' };
};

/** If the purposes of its queries are unknown, any of them may take a lock. */
const mayTakeLock = (profile: CallProfile): boolean =>
  profilesIn(profile).some(
    ({ locks, requests: queries }) =>
      locks || queries.every(({ role: purpose }) => purpose === undefined),
  );

/**
 * When a holder has finished the work for which it took the lock: with its release, or else with
 * the last query of that request. A holder that has lost its lock need not know that.
 */
const endOfWork = (
  { holder, key, from }: ShownHold,
  locks: readonly LockUse[],
  { requests }: TrialOfHolds,
  { traffic, turns }: RunState,
): Nanos => {
  const { release } =
    locks.findLast(
      ({ acquire, key: name }) => acquire.by === holder && name === key && acquire.at <= from,
    ) ?? {};
  const request = requests.get(holder)?.find((span) => touches(span, { from, to: from }));
  // A restarted instance has the name of the killed one, but none of its work.
  const diedAt = turns.firstDeathAfter(holder, from)?.at ?? NEVER;
  const ends = [release?.at, request?.to].filter((end) => end !== undefined);
  if (ends.length === 0) return from;
  const until = Math.min(...ends, diedAt);
  const last = traffic
    .sentBy(holder, from, until)
    .findLast((query) => query === release || isWork(query));
  if (!last) return from;
  return last === release ? last.at : doneAt(last);
};

/** The locks that the instances took in a trial of the data. */
export const holdsInTrial = (
  trial: TrialOfHolds,
  profile: CallProfile | undefined,
  run: RunState,
): ShownHold[] => {
  if (profile && !mayTakeLock(profile)) return [];
  const locksSince = (from: Nanos): LockUse[] =>
    run.begin.contenders.flatMap((instance) =>
      locksIn(run.traffic.sentBy(instance, from, trial.to).slice(-QUERIES_SEARCHED)),
    );
  const locks = locksSince(trial.from);
  // A lock is recognised by its release, which a killed holder never sends. So the earlier trials
  // are searched for its key too.
  const keys = new Set([...locks, ...locksSince(0)].map(({ key }) => key));
  const entries = run.entries.all.filter(
    ({ created, from }) => keys.has(created.key) && touches({ from, to: from }, trial),
  );
  const advisory = locks.filter(({ key }) => key === undefined);
  const holds = [
    ...holdsOfKeys(entries, trial.to),
    ...advisory.map((lock) => holdOfAdvisoryLock(lock, trial, run)),
  ];
  return holds.map((hold) => {
    const workedUntil = hold.end === 'regular' ? hold.to : endOfWork(hold, locks, trial, run);
    return workedUntil > hold.to ? { ...hold, workedUntil } : hold;
  });
};
