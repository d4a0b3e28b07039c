/**
 * Tells from the rival's queries on which side of its barrier it is. The *barrier* is whatever has
 * kept its first try out, which is usually a lock.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import { compareWithUsual } from './call-progress.ts';

/** Whether the query tries, awaits, renews or releases one of the locks that a usual call takes. */
const isAboutLock = (query: Exchange, { requests: places }: CallProfile): boolean => {
  const { takesLock, releasesLock, isOnPaths, deletesPaths, use } = query.traits;
  // A pattern of keys does not help here, since each entry of a queue has a path of its own.
  if (isOnPaths) return Boolean(takesLock ?? releasesLock ?? deletesPaths) || use === 'read';
  if (usesRows(query)) return Boolean(takesLock ?? releasesLock);
  const lockKeys = places.flatMap(({ role, touches = [] }) => (role === 'lock' ? touches : []));
  return namesIn(query)
    .slice(0, 1)
    .some((key) => lockKeys.includes(key));
};

/** A script that tries a lock in vain, or renews it, looks like a write, and is left out here. */
export const dataWritesIn = (queries: readonly Exchange[], profile: CallProfile): Exchange[] =>
  lastingWrites(queries).filter((write) => !isAboutLock(write, profile));

/** The server is left out, since another one gets the same query after a failover. */
const kindOf = (shape: string, names: readonly string[] = []): string => `${shape} ${names[0]}`;

const kindOfQuery = (query: Exchange): string => kindOf(query.shape, namesIn(query));

export class Barrier {
  /** Whether the proxy sees the lock being taken, and so knows which queries run under it. */
  readonly isVisible: boolean;
  readonly #profile: CallProfile;
  /** How many queries of a usual call the first try had made. */
  readonly #progress: number;
  /** The kinds of query that a usual call sends under its lock, and the first try did not reach. */
  readonly #guarded: readonly string[];
  /** The last of them that writes. */
  readonly #lastWrite: string | undefined;
  /** The kinds of query at which the first try may have been refused. */
  readonly #attempts: readonly string[];

  /**
   * @param firstTry what the rival had sent when it was seen to be kept out
   * @param isHeldUnderLock the held call has a lock that its queries show
   */
  constructor(firstTry: readonly Exchange[], profile: CallProfile, isHeldUnderLock: boolean) {
    const { usual, unusual } = compareWithUsual(firstTry, profile);
    const reached = firstTry.map(kindOfQuery);
    this.isVisible = isHeldUnderLock && profile.locks === true;
    this.#profile = profile;
    this.#progress = usual.length;
    const guarded = profile.requests
      .filter(({ isLocked, followedBy }) => isLocked && !followedBy)
      .map(({ shape, touches, writes }) => ({ kind: kindOf(shape, touches), writes }))
      .filter(({ kind }) => !reached.includes(kind));
    this.#guarded = guarded.map(({ kind }) => kind);
    this.#lastWrite = guarded.findLast(({ writes }) => writes)?.kind;
    this.#attempts = (unusual.length > 0 ? unusual : usual.slice(-1)).map(kindOfQuery);
  }

  /**
   * The queries of a try that show that it has got in. A request that gives up on a lock may still
   * release it, or save its session, so only the queries that the lock guards count.
   */
  queriesBeyond(queries: readonly Exchange[]): Exchange[] {
    if (!this.isVisible)
      return compareWithUsual(queries, this.#profile).usual.slice(this.#progress);
    return queries.filter(
      (query) => this.#guarded.includes(kindOfQuery(query)) && !isAboutLock(query, this.#profile),
    );
  }

  /** Whether a try has made the last write that the lock guards. */
  hasLastWrite(queries: readonly Exchange[]): boolean {
    return lastingWrites(queries).some((write) => kindOfQuery(write) === this.#lastWrite);
  }

  /** The queries with which a try has asked to be let in. Any may be one if the lock is invisible. */
  attemptsAmong(queries: readonly Exchange[]): Exchange[] {
    return queries.filter(
      (query) =>
        !this.isVisible ||
        isAboutLock(query, this.#profile) ||
        this.#attempts.includes(kindOfQuery(query)),
    );
  }
}
