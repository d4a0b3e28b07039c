/**
 * Derives an application's holds from its recorded queries to Redis alone. A hold lasts from the
 * reply that grants a key to the query with which its owner releases it: for example, from the OK
 * to `SET order:7 … NX` until the script that deletes `order:7`. This is the weakest evidence, and
 * is used if neither the work address nor the log shows the holds.
 */

import { namesKey } from '../../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { isLockKey, type ServiceLocks } from '../../../model/service.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import type { ServiceHold, ServiceHolds } from './service-holds.ts';

/** The greatest length of `#earlyReleases`. */
const RELEASES_REMEMBERED = 200;
/**
 * A release this soon after an attempt cleans up after that attempt, and does not end an earlier
 * hold.
 */
const CLEAN_UP_TIME: Nanos = millisToNanos(20);

/** One server's grant of a key to an instance. A Redlock needs a quorum of votes. */
interface Vote {
  readonly instance: string;
  readonly key: string;
  readonly node: string | undefined;
  readonly value: string | undefined;
  /** The ID of the query that created it. IDs grow with time. */
  readonly queryId: number;
  readonly expiresAt: Nanos;
}

export const isRelease = (
  { releases }: ServiceLocks,
  query: EventOf<'request'>,
  key: string,
): boolean => releases.includes(query.shape) && namesKey(query, key);

/** If `acquires` is unknown, every query may acquire the lock. */
const mayAcquire = ({ acquires }: ServiceLocks, shape: string): boolean =>
  acquires?.includes(shape) ?? true;

export class QueryWitness {
  readonly #locks: ServiceLocks;
  readonly #quorum: number;
  readonly #holds: ServiceHolds;
  /**
   * The queries that may acquire a key. A write of another kind, such as that of a cache, begins no
   * hold.
   */
  readonly #acquireIds = new Set<number>();
  /** When the reply to each query was delivered. */
  readonly #repliedAt = new Map<number, Nanos>();
  /** Votes whose reply has not been delivered, by query. */
  readonly #undeliveredVotes = new Map<number, Vote>();
  /**
   * For each key, the votes that were delivered and still stand. It is only used on independent
   * servers.
   */
  readonly #votes = new Map<string, readonly Vote[]>();
  /**
   * Releases that found no hold. Their grant may yet be recorded, and is then matched with them.
   */
  readonly #earlyReleases: EventOf<'request'>[] = [];
  /**
   * Holds during which a connection of their instance closed, so that their release may have failed
   * unseen.
   */
  readonly #interruptedHolds = new WeakSet<ServiceHold>();
  /** For each interrupted hold, when its instance last asked for the key again. */
  readonly #askedAgainAt = new WeakMap<ServiceHold, Nanos>();
  /** This lock was seen to send a release after failed attempts too. */
  #releasesAfterFailure = false;

  /** @param quorum how many servers must grant a key */
  constructor(locks: ServiceLocks, quorum: number, holds: ServiceHolds) {
    this.#locks = locks;
    this.#quorum = quorum;
    this.#holds = holds;
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'change') {
      this.#changed(event);
    } else if (event.type === 'request' && this.#locks.releases.includes(event.shape)) {
      this.#released(event);
    } else if (event.type === 'request') {
      this.#asked(event);
    } else if (event.type === 'connection' && event.state === 'closed') {
      for (const hold of this.#holds.of(event.by)) this.#interruptedHolds.add(hold);
    } else if (event.type === 'reply' && event.request !== undefined && !event.error) {
      this.#repliedAt.set(event.request, event.at);
      const vote = this.#undeliveredVotes.get(event.request);
      if (vote) this.#delivered(vote, event.at);
    }
  }

  /**
   * A change that grants the key becomes a vote. It may be recorded before or after the reply to
   * its query.
   */
  #changed({
    what,
    node,
    key,
    value,
    by,
    request: queryId,
    replicated,
    ttl,
    at,
  }: EventOf<'change'>): void {
    if (what === 'deleted' || what === 'expired' || what === 'dropped') {
      this.#forgetVotes(key, (vote) => vote.node === node);
    }
    if (by === undefined || queryId === undefined || replicated) return;
    if (!this.#acquireIds.has(queryId) || !isLockKey(this.#locks, key)) return;
    // Overwriting a key that the instance does not hold takes it from its previous owner.
    const isTakeover =
      what === 'overwritten' && !this.#holds.of(by).some((hold) => hold.key === key);
    const vote = this.#undeliveredVotes.get(queryId);
    const expiresAt = ttl === undefined ? Number.POSITIVE_INFINITY : at + millisToNanos(ttl);
    // A script may create the key, and then give it a lease.
    if (what === 'renewed' && vote) this.#undeliveredVotes.set(queryId, { ...vote, expiresAt });
    if (what !== 'created' && !isTakeover) return;
    const answeredAt = this.#repliedAt.get(queryId);
    if (answeredAt === undefined) {
      this.#undeliveredVotes.set(queryId, { instance: by, key, node, value, queryId, expiresAt });
    } else {
      this.#delivered({ instance: by, key, node, value, queryId, expiresAt }, answeredAt);
    }
  }

  /** The instance has received the reply that grants it the key. */
  #delivered(vote: Vote, at: Nanos): void {
    const { instance, key, queryId, expiresAt } = vote;
    this.#undeliveredVotes.delete(queryId);
    // A grant that comes after its lease begins no hold. A careful lock rejects it, and the queries
    // do not show whether this lock does.
    if (at >= expiresAt || !this.#completesQuorum(vote, at)) return;
    // If the instance has this key already, the next release could belong to either hold.
    for (const hold of this.#holds.of(instance)) {
      if (hold.key === key) this.#holds.abandon(hold);
    }
    // Queries do not show which thread owns the hold.
    const thread = undefined;
    this.#holds.enter(instance, key, thread, at);
    // If the grant was recorded late, its release may have come already.
    const release = this.#earlyReleases.find(
      (early) => early.by === instance && early.id > queryId && namesKey(early, key),
    );
    if (release) this.#released(release);
  }

  /**
   * Records the vote, and returns whether it is the one that completes a majority. Several attempts
   * may use the same value, so each server counts once, and only while it has the key.
   */
  #completesQuorum(vote: Vote, at: Nanos): boolean {
    if (this.#quorum === 1) return true;
    const { instance, key, node, value, queryId } = vote;
    const isReleased = (release: EventOf<'request'>): boolean =>
      release.by === instance &&
      release.node === node &&
      release.id > queryId &&
      namesKey(release, key);
    if (this.#earlyReleases.some(isReleased)) return false;
    const votesOfOtherNodes = (this.#votes.get(key) ?? []).filter(
      (other) => other.node !== node && other.expiresAt > at,
    );
    this.#votes.set(key, [...votesOfOtherNodes, vote]);
    return (
      votesOfOtherNodes.filter((other) => other.instance === instance && other.value === value)
        .length +
        1 ===
      this.#quorum
    );
  }

  #forgetVotes(key: string, isGone: (vote: Vote) => boolean): void {
    const votes = this.#votes.get(key);
    if (votes) {
      this.#votes.set(
        key,
        votes.filter((vote) => !isGone(vote)),
      );
    }
  }

  /** Handles every query that is no release. */
  #asked(query: EventOf<'request'>): void {
    const { id, by, shape, at } = query;
    if (mayAcquire(this.#locks, shape)) this.#acquireIds.add(id);
    for (const hold of this.#holds.of(by)) {
      if (this.#interruptedHolds.has(hold) && namesKey(query, hold.key)) {
        this.#askedAgainAt.set(hold, at);
      }
    }
  }

  #released(query: EventOf<'request'>): void {
    for (const key of query.keys ?? []) {
      this.#forgetVotes(key, ({ instance, node }) => instance === query.by && node === query.node);
    }
    const hold = this.#holds.of(query.by).find(({ key }) => namesKey(query, key));
    if (!hold) {
      // One release without a hold may just be early. Several show that failed attempts send them.
      this.#releasesAfterFailure ||= this.#earlyReleases.length > 0;
      if (this.#earlyReleases.push(query) > RELEASES_REMEMBERED) this.#earlyReleases.shift();
      return;
    }
    // If the instance has asked again after losing a connection, the hold's real release may have
    // been lost, and this one may belong to the new attempt.
    const askedAt = this.#askedAgainAt.get(hold);
    const mayBelongToNewAttempt =
      askedAt !== undefined && (this.#releasesAfterFailure || query.at - askedAt < CLEAN_UP_TIME);
    if (mayBelongToNewAttempt) {
      this.#holds.abandon(hold);
    } else {
      this.#holds.exit(hold, query.at);
    }
  }
}
