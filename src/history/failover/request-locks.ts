/**
 * Learns which locks the requests of a web service take on Redis, and finds the times in which one
 * of them has stayed taken. Only a key that the usual requests delete again is a lock. An idempotency
 * key is created by the same command, but is meant to stay.
 */

import type { EventOf } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import type { Millis, Nanos } from '../../model/time.ts';
import { STEADY_WORK } from '../../model/tolerances.ts';
import { changesOf, locksIn } from '../lock-uses.ts';
import type { TimeSpan } from '../time-span.ts';
import type { Exchange, Traffic } from '../traffic.ts';
import type { Calm } from './routine.ts';
import { sightingOfKey } from './sightings.ts';

/** Fewer refusals than this are an ordinary wait for a lock. */
const FEWEST_REFUSALS = 3;

/** The commands of one usual hold. They stand for those on all keys of their family. */
export interface RequestLock {
  readonly acquire: Exchange;
  readonly release: Exchange;
  /** It is infinite for a key that does not expire. */
  readonly lease: Millis;
  /** Several requests have taken the same key. */
  readonly isShared: boolean;
}

/** A time in which a lock has refused every attempt. */
export interface Blockade extends TimeSpan {
  readonly lock: RequestLock;
  readonly key: string;
  readonly refusals: readonly Exchange[];
  /** The last attempt that got the key. Undefined if that hold was released. */
  readonly grant: Exchange | undefined;
}

const keyOf = ({ keys }: Exchange): string | undefined => keys?.[0];

const isLike = (command: Exchange, usual: Exchange): boolean =>
  command.shape === usual.shape && command.families?.[0] === usual.families?.[0];

/** Whether it may take, renew or release a key of this lock. */
const changesLock = ({ families, traits }: Exchange, { acquire }: RequestLock): boolean =>
  families?.[0] === acquire.families?.[0] && traits.use !== 'read';

const isAnswered = ({ reply }: Exchange): boolean => reply !== undefined && !reply.error;

/** Some scripts answer nil when they grant their lock, so the usual reply decides. */
const isGranted = (attempt: Exchange, { acquire }: RequestLock): boolean =>
  isAnswered(attempt) && attempt.reply?.refused === acquire.reply?.refused;

/** Whether each accepted request that has taken it has released it before the next one came. */
const isUsuallyReleased = (lock: RequestLock, { loads, traffic }: Calm): boolean => {
  const releases = [...grouped(loads, ({ instance }) => instance)].flatMap(([instance, own]) =>
    own.slice(0, -1).flatMap(({ from, at, outcome }, index) => {
      const commands = traffic.sentBy(instance, from, own[index + 1]?.from ?? at);
      const grant = commands.find(
        (command) => command.at <= at && isLike(command, lock.acquire) && isGranted(command, lock),
      );
      if (!grant || outcome !== 'accepted') return [];
      return commands.some((one) => isLike(one, lock.release) && keyOf(one) === keyOf(grant));
    }),
  );
  return releases.length > 1 && releases.every(Boolean);
};

interface Hold {
  readonly grant?: Exchange;
  readonly refusals: Exchange[];
  /** Only those that the server seems to have carried out. */
  readonly releasesAndRenewals: Exchange[];
}

/**
 * A refused request may send the release too, which then does nothing. A script's reply may not
 * show that, but a later renewal by the holder does.
 */
const isReleased = ({ grant, releasesAndRenewals }: Hold, { release }: RequestLock): boolean => {
  const first = releasesAndRenewals.findIndex((command) => isLike(command, release));
  const isRenewal = (command: Exchange) => !isLike(command, release) && command.by === grant?.by;
  return first >= 0 && !releasesAndRenewals.slice(first).some(isRenewal);
};

/** @param commands those on one key, in order */
const blockadesOf = (key: string, commands: readonly Exchange[], lock: RequestLock): Blockade[] => {
  const holds: Hold[] = [{ refusals: [], releasesAndRenewals: [] }];
  for (const command of commands.filter(isAnswered)) {
    const hold = holds.at(-1);
    if (!hold) continue;
    if (!isLike(command, lock.acquire)) {
      if (command.reply?.refused === lock.release.reply?.refused)
        hold.releasesAndRenewals.push(command);
    } else if (isGranted(command, lock))
      holds.push({ grant: command, refusals: [], releasesAndRenewals: [] });
    else hold.refusals.push(command);
  }
  return holds.flatMap((hold) => {
    const { refusals } = hold;
    const from = refusals[0]?.at ?? 0;
    const to = refusals.at(-1)?.at ?? 0;
    const hasLasted = refusals.length >= FEWEST_REFUSALS && to - from >= STEADY_WORK;
    if (!hasLasted) return [];
    const grant = isReleased(hold, lock) ? undefined : hold.grant;
    return { lock, key, refusals, grant, from, to };
  });
};

export class RequestLocks {
  readonly #traffic: Traffic;
  #all: readonly RequestLock[] = [];

  constructor(traffic: Traffic) {
    this.#traffic = traffic;
  }

  /** Empty until `learn` is called. */
  get all(): readonly RequestLock[] {
    return this.#all;
  }

  /** Call it with each change before the fault. */
  see(change: EventOf<'change'>, line: number): void {
    const exchange = this.#traffic.exchange(change.request);
    exchange?.changes.push({ ...change, line, exchange, earliestAt: exchange.at });
  }

  learn(calm: Calm): void {
    // The history has only a sample of the changes, so a use may lack its release or its lease.
    const uses = locksIn(this.#traffic.all).flatMap(({ acquire, release, key, lease }) => {
      const isSeen = release && changesOf(release, key).length > 0 && !isLike(acquire, release);
      return isSeen && !acquire.traits.isOnPaths && keyOf(acquire) === key
        ? { acquire, release, lease }
        : [];
    });
    this.#all = [...grouped(uses, ({ acquire }) => sightingOfKey(acquire).id).values()]
      .map((alike) => ({
        ...(alike.at(-1) ?? alike[0]),
        lease: alike.findLast(({ lease }) => lease)?.lease ?? Number.POSITIVE_INFINITY,
        isShared: new Set(alike.map(({ acquire }) => keyOf(acquire))).size < alike.length,
      }))
      .filter((lock) => isUsuallyReleased(lock, calm));
  }

  /** Whether one of the locks has refused this request. */
  hasKeptOut({ instance, from, at }: EventOf<'load'>): boolean {
    const attempts = this.#traffic.sentBy(instance, from, at).filter(isAnswered);
    return this.#all.some((lock) =>
      attempts.some((attempt) => isLike(attempt, lock.acquire) && !isGranted(attempt, lock)),
    );
  }

  /** Those that went on after `from`, as they were at the time `to`. */
  blockadesIn({ from, to }: TimeSpan): Blockade[] {
    return this.#all.flatMap((lock) => {
      const commands = this.#traffic.all.filter((one) => one.at <= to && changesLock(one, lock));
      return [...grouped(commands, keyOf)]
        .flatMap(([key, onKey]) => (key === undefined ? [] : blockadesOf(key, onKey, lock)))
        .filter((blockade) => blockade.to > from);
    });
  }

  /** Whether an instance may have removed this key when it started, before it took its first lock. */
  mayBeClearedAtStart({ key, lock }: Blockade, calmFrom: Nanos): boolean {
    const commands = this.#traffic.all.filter(({ at }) => at < calmFrom);
    const firstAttempt = commands.findIndex((command) => isLike(command, lock.acquire));
    // The history of a later lap of a chain does not show the start.
    if (firstAttempt < 0) return true;
    return commands
      .slice(0, firstAttempt)
      .some((one) => keyOf(one) === key || /^(?:FLUSH|KEYS|SCAN)/.test(one.shape));
  }
}
