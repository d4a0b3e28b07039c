/**
 * Finds holds in the tap's lines alone: from the reply that grants a key to the request with which
 * its owner releases it.
 */
import { namesKey } from '../../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { isLockKey, type ServiceLocks } from '../../../model/service.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import type { ServiceHold, ServiceHolds } from './service-holds.ts';

/** The change that granted a key is written within this many releases. */
const RELEASES_REMEMBERED = 200;
/** A release this soon after an attempt belongs to that attempt. */
const CLEAN_UP: Nanos = nanos(20);

/** A key that a server has created for a copy. */
interface Vote {
  readonly copy: string;
  readonly key: string;
  readonly node: string | undefined;
  readonly value: string | undefined;
  readonly request: number;
  readonly end: Nanos;
}

export const isRelease = (
  { releases }: ServiceLocks,
  request: EventOf<'request'>,
  key: string,
): boolean => releases.includes(request.shape) && namesKey(request, key);

const mayAcquire = ({ acquires }: ServiceLocks, shape: string): boolean =>
  acquires?.includes(shape) ?? true;

export class RequestWitness {
  readonly #locks: ServiceLocks;
  readonly #quorum: number;
  readonly #holds: ServiceHolds;
  /**
   * The requests that may acquire a key. A write of another kind, such as that of a cache, begins
   * no hold.
   */
  readonly #acquires = new Set<number>();
  /** When the reply to each request was delivered. */
  readonly #replies = new Map<number, Nanos>();
  /** Votes whose reply has not been delivered, by request. */
  readonly #unanswered = new Map<number, Vote>();
  /** The delivered votes of each key that still stand. Only on independent servers. */
  readonly #votes = new Map<string, readonly Vote[]>();
  /** Releases that found no hold. The change that granted their key may be written after them. */
  readonly #earlyReleases: EventOf<'request'>[] = [];
  /**
   * Holds during which a connection of their copy closed, so that their release may have failed
   * unseen.
   */
  readonly #interrupted = new WeakSet<ServiceHold>();
  /** When the copy last asked for the key of such a hold again. */
  readonly #askedAgainAt = new WeakMap<ServiceHold, Nanos>();
  /** Some locks send a release after each failed attempt. */
  #releasesAfterFailure = false;

  /** `quorum`: how many servers must grant a key. */
  constructor(locks: ServiceLocks, quorum: number, holds: ServiceHolds) {
    this.#locks = locks;
    this.#quorum = quorum;
    this.#holds = holds;
  }

  /** Call with every line of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'change') {
      this.#changed(event);
    } else if (event.type === 'request' && this.#locks.releases.includes(event.shape)) {
      this.#released(event);
    } else if (event.type === 'request') {
      this.#asked(event);
    } else if (event.type === 'connection' && event.state === 'closed') {
      for (const hold of this.#holds.of(event.by)) this.#interrupted.add(hold);
    } else if (event.type === 'reply' && event.request !== undefined && !event.error) {
      this.#replies.set(event.request, event.at);
      const vote = this.#unanswered.get(event.request);
      if (vote) this.#delivered(vote, event.at);
    }
  }

  #changed({ what, node, key, value, by, request, replicated, ttl, at }: EventOf<'change'>): void {
    if (what === 'deleted' || what === 'expired' || what === 'dropped') {
      this.#forgetVotes(key, (vote) => vote.node === node);
    }
    if (
      by === undefined ||
      request === undefined ||
      replicated ||
      !this.#acquires.has(request) ||
      !isLockKey(this.#locks, key)
    ) {
      return;
    }
    const isTakeover =
      what === 'overwritten' && !this.#holds.of(by).some((hold) => hold.key === key);
    const vote = this.#unanswered.get(request);
    const end = ttl === undefined ? Number.POSITIVE_INFINITY : at + nanos(ttl);
    // A script may create the key, and then give it a lease.
    if (what === 'renewed' && vote) this.#unanswered.set(request, { ...vote, end });
    if (what !== 'created' && !isTakeover) return;
    const answeredAt = this.#replies.get(request);
    if (answeredAt === undefined) {
      this.#unanswered.set(request, { copy: by, key, node, value, request, end });
    } else {
      this.#delivered({ copy: by, key, node, value, request, end }, answeredAt);
    }
  }

  #delivered(vote: Vote, at: Nanos): void {
    const { copy, key, request, end } = vote;
    this.#unanswered.delete(request);
    // A careful lock rejects a grant that comes after its lease. The requests do not show whether
    // this one does.
    if (at >= end || !this.#completesQuorum(vote, at)) return;
    // The next release could be that of either hold.
    for (const hold of this.#holds.of(copy)) {
      if (hold.key === key) this.#holds.abandon(hold);
    }
    this.#holds.enter(copy, key, undefined, at);
    const release = this.#earlyReleases.find(
      (one) => one.by === copy && one.id > request && namesKey(one, key),
    );
    if (release) this.#released(release);
  }

  /**
   * Whether this vote completes a majority. Attempts may share their value, so each server counts
   * once, and only until its key goes.
   */
  #completesQuorum(vote: Vote, at: Nanos): boolean {
    if (this.#quorum === 1) return true;
    const { copy, key, node, value, request } = vote;
    const isReleased = (one: EventOf<'request'>): boolean =>
      one.by === copy && one.node === node && one.id > request && namesKey(one, key);
    if (this.#earlyReleases.some(isReleased)) return false;
    const others = (this.#votes.get(key) ?? []).filter((one) => one.node !== node && one.end > at);
    this.#votes.set(key, [...others, vote]);
    return (
      others.filter((one) => one.copy === copy && one.value === value).length + 1 === this.#quorum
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

  #asked(request: EventOf<'request'>): void {
    const { id, by, shape, at } = request;
    if (mayAcquire(this.#locks, shape)) this.#acquires.add(id);
    for (const hold of this.#holds.of(by)) {
      if (this.#interrupted.has(hold) && namesKey(request, hold.key)) {
        this.#askedAgainAt.set(hold, at);
      }
    }
  }

  #released(request: EventOf<'request'>): void {
    for (const key of request.keys ?? []) {
      this.#forgetVotes(key, ({ copy, node }) => copy === request.by && node === request.node);
    }
    const hold = this.#holds.of(request.by).find(({ key }) => namesKey(request, key));
    if (!hold) {
      this.#releasesAfterFailure ||= this.#earlyReleases.length > 0;
      if (this.#earlyReleases.push(request) > RELEASES_REMEMBERED) this.#earlyReleases.shift();
      return;
    }
    const askedAt = this.#askedAgainAt.get(hold);
    if (askedAt !== undefined && (this.#releasesAfterFailure || request.at - askedAt < CLEAN_UP)) {
      this.#holds.abandon(hold);
    } else {
      this.#holds.exit(hold, request.at);
    }
  }
}
