/**
 * Reconstructs how an application used its lock. An application reports only its holds, so this
 * file infers the rest from its recorded queries. The judge can then apply the same rules as to a
 * program that reports everything. These are two turns:
 *
 *     SET NX → nil      SET NX → OK    enter … exit    DEL → 1
 *     └─ refused ─┘     └───────────────── held ─────────────┘
 *
 * A grant shows as an entry. Queries do not show which thread sent them, or what an instance does
 * beside its work. So every doubt is resolved in the application's favour: a hold gets any grant
 * that can explain it, and an instance may use its grant until it sends a release.
 */

import { lockNameOf } from '../../model/postgres-lock.ts';
import type { FoundLock } from '../../model/stored/found-lock.ts';
import type { Nanos } from '../../model/time.ts';
import { BACKOFF, OUTPUT_DELAY, RECORDING_LAG, ROUND_TRIP } from '../../model/tolerances.ts';
import { type Entry, releaseOf, renewalShapesOf } from '../entries.ts';
import { countBefore, SpanIndex } from '../span-index.ts';
import { type Moment, NEVER } from '../time-span.ts';
import { type Exchange, shapesOf } from '../traffic.ts';
import { type HeldTurn, type Turn, wasHeld } from '../turn.ts';
import { type Attempt, attemptsIn, settledAt } from './attempts.ts';
import {
  activitiesOf,
  type Evidence,
  firstQueryOf,
  type KeyActivity,
  lastGrantOf,
} from './key-activity.ts';
import { serverKeysOf } from './server-keys.ts';

/**
 * Whether the process could believe at that time that it had this grant. Either the entry was still
 * on the server, or the process had got the reply and had not released it, although it may have
 * expired.
 */
const mayRelyOn = (entry: Entry, at: Nanos): boolean => {
  const { earliestAt: sentAt, exchange } = entry.created;
  const isAnswered = exchange?.reply !== undefined;
  // A fault may hold a query up for seconds, and until it arrives it grants nothing.
  const isOnItsWay = entry.from > at + 2 * RECORDING_LAG && (exchange?.reply?.at ?? NEVER) > at;
  if (sentAt > at || isOnItsWay) return false;
  return entry.to >= at || (isAnswered && (releaseOf(entry)?.earliestAt ?? NEVER) > at);
};

/**
 * A `SpanIndex` groups its spans by name, and the turns of one process and key need only one group.
 */
const ONLY_GROUP = '';

/** Whether the entry is more than a place in a queue, and its process has got the reply. */
const isAnsweredGrant = ({ created }: Entry): boolean =>
  !created.queued && created.exchange?.reply !== undefined;

class TurnInference {
  readonly #lock: FoundLock;
  readonly #evidence: Evidence;
  readonly #releaseShapes: ReadonlySet<string>;
  readonly #renewalShapes: ReadonlySet<string>;
  readonly #attemptsWithHold = new Set<Attempt>();
  readonly all: Turn[] = [];
  /** For each reported hold: the inferred turn that replaces it. */
  readonly ofHold = new Map<HeldTurn, HeldTurn>();

  constructor(lock: FoundLock, evidence: Evidence) {
    this.#lock = lock;
    this.#evidence = evidence;
    // Queries with these shapes begin no attempt. So a shape that also takes the lock
    // (`lock.acquires`) is left out of both sets.
    this.#releaseShapes = shapesOf(evidence.entries.all.map(releaseOf), lock.acquires);
    this.#renewalShapes = renewalShapesOf(evidence.entries.all, lock.acquires);
  }

  add(activity: KeyActivity): void {
    // A client of PostgreSQL announces the end of its connection with the query `disconnect`.
    const mayAcquire = ({ shape, unlocks }: Exchange): boolean =>
      !unlocks &&
      shape !== 'disconnect' &&
      !this.#releaseShapes.has(shape) &&
      !this.#renewalShapes.has(shape);
    const attempts = attemptsIn(activity, mayAcquire, this.#evidence.traffic);
    const held = this.#addHeldTurns(attempts, activity);
    this.#addTurnsWithoutHold(attempts, held, activity);
  }

  /** Matches each hold with the attempt that led to it, and returns the resulting turns. */
  #addHeldTurns(attempts: readonly Attempt[], activity: KeyActivity): SpanIndex<Turn> {
    const held: HeldTurn[] = [];
    // The attempts that may have led to the present hold.
    let candidates: Attempt[] = [];
    let seenCount = 0;
    for (const hold of activity.holds) {
      const begunCount = Math.max(seenCount, countBefore(attempts, hold.from));
      // An unused grant stays a candidate, since it may wait for its hold while another thread
      // enters. A refused attempt can only explain the next hold.
      const isUnusedGrant = (attempt: Attempt): boolean =>
        !this.#attemptsWithHold.has(attempt) && this.#isGrantAt(attempt, hold.from, activity);
      const newAttempts = attempts.slice(seenCount, begunCount);
      candidates = [...candidates.filter(isUnusedGrant), ...newAttempts];
      seenCount = begunCount;
      const turn = this.#turnOf(hold, held.at(-1), candidates, activity);
      if (turn !== held.at(-1)) held.push(turn);
      this.ofHold.set(hold, turn);
    }
    const spans = new SpanIndex<Turn>();
    for (const [index, turn] of held.entries()) {
      this.#addGranted(turn, turn.entered.at, held[index + 1]?.from ?? NEVER, activity);
      spans.add(ONLY_GROUP, turn);
    }
    return spans;
  }

  #isUnreleased(turn: HeldTurn, at: Nanos, activity: KeyActivity): boolean {
    return !this.#releaseAfter(turn, turn.entered.at, at, activity) && !this.#deathAfter(turn, at);
  }

  #isGrantAt({ entries }: Attempt, at: Nanos, activity: KeyActivity): boolean {
    return entries.some(
      (entry) => mayRelyOn(entry, at) || this.#isReleasedOnlyBySibling(entry, at, activity),
    );
  }

  /**
   * Whether the only release of this grant so far may be that of another thread. For example, job A
   * overruns its lease, job B of the same process gets the key, and A's `DEL` removes it. That
   * looks like B's own release, but B still believes that it has the lock.
   */
  #isReleasedOnlyBySibling(entry: Entry, at: Nanos, activity: KeyActivity): boolean {
    const release = releaseOf(entry)?.exchange;
    if (!release || !isAnsweredGrant(entry)) return false;
    const isOtherRelease = (query: Exchange): boolean =>
      query !== release && query.shape === release.shape && query.node === release.node;
    const grantedAt = entry.created.earliestAt;
    // A hold that has just ended still has a release to send, unless it released before its work.
    const owesRelease = (hold: HeldTurn): boolean => {
      if (hold.to > grantedAt) return true;
      const ownGrant = lastGrantOf(activity, hold.from);
      return (
        ownGrant !== undefined &&
        releaseOf(ownGrant) === undefined &&
        !firstQueryOf(activity, hold.to - OUTPUT_DELAY, release.at, isOtherRelease)
      );
    };
    const sibling = this.#evidence.turns
      .ofProcess(activity.process, grantedAt - ROUND_TRIP, grantedAt)
      .filter(wasHeld)
      .filter((hold) => hold.to - OUTPUT_DELAY <= release.at && activity.holds.includes(hold))
      .find(owesRelease);
    if (!sibling || this.#deathAfter(sibling, at)) return false;
    return firstQueryOf(activity, release.at, at, isOtherRelease) === undefined;
  }

  /** Makes a turn of each remaining attempt, unless it began during a turn in `held`. */
  #addTurnsWithoutHold(
    attempts: readonly Attempt[],
    held: SpanIndex<Turn>,
    activity: KeyActivity,
  ): void {
    const unused = attempts.filter((attempt) => !this.#attemptsWithHold.has(attempt));
    for (const { queries, entries, to } of unused) {
      const [{ at, line }] = queries;
      if (held.touching(ONLY_GROUP, at).length > 0) continue;
      const { process, key } = activity;
      const turn: Turn = {
        asker: process,
        process,
        key,
        isInferred: true,
        asked: { at, line },
        earliestGrant: at,
        from: at,
        to,
      };
      // An instance may take the lock, and then find no work to do. Its entry then outlasts the
      // attempt.
      const isGranted = entries.some((entry) => isAnsweredGrant(entry) && entry.to > to);
      if (isGranted) {
        this.#addGranted(
          Object.assign(turn, { grantedAt: to }),
          to,
          Math.max(...entries.map((entry) => entry.to)),
          activity,
        );
      } else {
        this.#add(turn);
      }
    }
  }

  /**
   * Builds the turn of a hold from the best of the `candidates`: a granted attempt, or else the
   * latest one.
   * @returns `previous`, extended, if the hold is further work of that turn
   */
  #turnOf(
    hold: HeldTurn,
    previous: HeldTurn | undefined,
    candidates: readonly Attempt[],
    activity: KeyActivity,
  ): HeldTurn {
    const { process, key } = activity;
    const { at } = hold.entered;
    const grants = candidates.filter((attempt) => this.#isGrantAt(attempt, at, activity));
    const overlapsPrevious = previous !== undefined && previous.to > at;
    // A grant that is still on the server is preferred to one that has expired.
    const grant =
      grants.findLast(({ entries }) => entries.some(({ to }) => to >= at)) ?? grants.at(-1);
    const isUnreleased = previous && this.#isUnreleased(previous, at, activity);
    if (!grant && isUnreleased && this.#isFurtherWorkOf(previous, hold, activity)) {
      return Object.assign(
        previous,
        hold.to >= previous.to && {
          exited: hold.exited,
          died: hold.died,
          confirmedAt: hold.confirmedAt ?? at,
          to: hold.to,
        },
      );
    }

    // While the previous turn has no release, this hold may be further work under its expired
    // grant. A refused attempt is then not taken for the start of this turn, unless the two turns
    // overlap.
    const isNewAttempt = (!isUnreleased || overlapsPrevious) && !this.#isHandedOver(hold, key);
    const attempt = grant ?? (isNewAttempt ? candidates.at(-1) : undefined);
    const turn: HeldTurn = {
      ...hold,
      // The name of a thread is only needed to tell overlapping turns of one process apart.
      asker: overlapsPrevious ? hold.asker : process,
      key,
      isInferred: true,
    };
    if (!attempt) return turn;
    this.#attemptsWithHold.add(attempt);
    const [{ at: from, line }] = attempt.queries;
    // If no entry shows when the lock was granted, assume an early time, in the application's
    // favour: the start of the attempt, but at most `BACKOFF` before the hold.
    const grantedAt =
      attempt.entries.find(({ created }) => !created.queued)?.from ?? Math.max(from, at - BACKOFF);
    return { ...turn, asked: { at: from, line }, earliestGrant: from, from, grantedAt };
  }

  #isFurtherWorkOf(
    previous: HeldTurn,
    { key: work, from: at }: HeldTurn,
    { key, process }: KeyActivity,
  ): boolean {
    const { entries, turns } = this.#evidence;
    const overlapsSameWork = turns
      .ofProcess(process, at, at)
      .some((turn) => turn.key === work && turn.from < at && turn.to > at);
    // The same work twice at once needs two grants.
    if (overlapsSameWork) return false;
    const present = entries.ofKey(key, at);
    const keepsEarlierGrant = present.some(
      ({ owner, from }) => owner === process && from <= previous.entered.at + RECORDING_LAG,
    );
    if (keepsEarlierGrant) return true;
    const isWatchedThroughout = entries.stores.every(
      (store) => entries.watchedSince(store, at) <= previous.from,
    );
    // A leader, whose grant covers many holds, may work on after another process has taken its key.
    return (
      this.#lock.tenure === 'term' &&
      isWatchedThroughout &&
      present.every(({ owner }) => owner !== undefined && owner !== process)
    );
  }

  /**
   * Whether another process took the lock for this hold. The sender of a job may take the lock,
   * while another instance does the work. The sender then has a grant and no hold.
   */
  #isHandedOver({ process, from: at }: HeldTurn, key: string): boolean {
    const { entries, turns } = this.#evidence;
    return entries.ofKey(key, at - BACKOFF, at).some((entry) => {
      const { owner = process, created, to } = entry;
      return (
        owner !== process &&
        !created.queued &&
        mayRelyOn(entry, at) &&
        turns.ofProcess(owner, created.earliestAt, to).length === 0
      );
    });
  }

  /**
   * The query that gave up the grant that the turn had at `heldAt`, or else the first one that
   * tried to.
   */
  #releaseAfter(
    turn: Turn,
    heldAt: Nanos,
    before: Nanos,
    activity: KeyActivity,
  ): Exchange | undefined {
    const grant = lastGrantOf(activity, heldAt);
    const removal = grant && releaseOf(grant)?.exchange;
    if (removal && removal.at <= before && removal.at >= heldAt) return removal;
    // A PostgreSQL lock may end with its transaction, so that its release is a COMMIT. Other
    // transactions end in the same way, so only a query on the lock's own connection counts.
    const isPostgresLock = lockNameOf(turn.key) !== undefined;
    const ownConnection =
      isPostgresLock && grant?.created.ephemeral ? grant.created.exchange?.connection : undefined;
    const isRelease = ({ shape, unlocks, connection }: Exchange): boolean =>
      unlocks === true ||
      (this.#releaseShapes.has(shape) && connection === (ownConnection ?? connection));
    // The release follows the end of the hold, which is recorded up to `OUTPUT_DELAY` late. With
    // `left`, that end is unknown.
    const since = turn.exited?.how === 'left' ? heldAt : turn.to - OUTPUT_DELAY;
    return firstQueryOf(activity, Math.max(heldAt, since), before, isRelease);
  }

  /**
   * Sets the end of a turn that has a grant, and adds the turn. It ends with its release, and by
   * `latestEnd` at the latest. Without a release, the instance may still be busy under its lock, or
   * keep it on purpose. The turn then lasts as long as its entry, but with the tenure `work` at
   * most `BACKOFF` longer than its hold.
   */
  #addGranted(turn: Turn, heldAt: Nanos, latestEnd: Nanos, activity: KeyActivity): void {
    const release = this.#releaseAfter(turn, heldAt, latestEnd, activity);
    const keptUntil = lastGrantOf(activity, heldAt)?.to ?? turn.to;
    const endWithoutRelease = Math.min(
      keptUntil,
      this.#lock.tenure === 'work' ? turn.to + BACKOFF : NEVER,
    );
    turn.to = Math.max(
      turn.to,
      Math.min(latestEnd, release ? settledAt(release, this.#evidence.traffic) : endWithoutRelease),
    );
    this.#add(Object.assign(turn, release && { release }));
  }

  #deathAfter({ process, from }: Turn, until: Nanos): Moment | undefined {
    const death = this.#evidence.turns.firstDeathAfter(process, from);
    return death && death.at <= until ? death : undefined;
  }

  /** Adds the turn, cut short if its process died during it. */
  #add(turn: Turn): void {
    const died = this.#deathAfter(turn, turn.to);
    this.all.push(
      Object.assign(turn, died && { died: { at: died.at, line: died.line }, to: died.at }),
    );
  }
}

/**
 * Replaces the turns in `evidence`, which have only holds, by complete ones. Call it after the last
 * line, since a change may be recorded after the hold that it granted.
 */
export const inferTurns = (
  lock: FoundLock,
  processes: readonly string[],
  evidence: Evidence,
): void => {
  const { turns } = evidence;
  const { held } = turns;
  const serverKeys = serverKeysOf(held, lock, evidence);
  const inference = new TurnInference(lock, evidence);
  // A job queue hands out its keys, so there are no attempts at a particular key to infer.
  if (!lock.isQueue) {
    for (const activity of activitiesOf(processes, serverKeys, evidence)) inference.add(activity);
  }
  const { all, ofHold } = inference;
  // A hold for which nothing was inferred becomes a turn without an attempt.
  for (const hold of held.filter((turn) => !ofHold.has(turn))) {
    const turn = { ...hold, key: serverKeys.get(hold) ?? hold.key, isInferred: true } as const;
    all.push(turn);
    ofHold.set(hold, turn);
  }
  turns.replace(all, ofHold);
};
