/**
 * Tracks who owns each value of a lock's key, and when that owner was done with it. residue.ts asks
 * this about every key that it sees on a server, to decide whether the key was left behind.
 *
 * A contender becomes the owner of a value (its token) with a grant, and is done with it after its
 * release or a refused attempt. A value that nobody was granted is a "stray", such as the key of an
 * attempt that reached too few servers.
 */

import type { Grant } from '../../../history/holds.ts';
import { earlyLossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { EventOf, Outcome, Stamp } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation, incarnationOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';

/** The answers after which a query may have been applied all the same, or may be applied later. */
const UNANSWERED: ReadonlySet<string> = new Set(['timeout', 'error', 'unsent']);

interface OwnershipEvent extends Stamp {
  readonly key: string;
  readonly token?: string;
}

/** One contender's ownership of a key, which begins with a grant. */
interface Owner {
  readonly contender: string;
  readonly incarnation: string;
  readonly grant: Grant;
  /** The start of the attempt that led to the grant. */
  readonly acquiringSince: Nanos;
  /**
   * When its release or a refused attempt ended, so that no key of it should be left. Undefined
   * while it holds the lock, releases it, or tries to take it again.
   */
  doneAt: Nanos | undefined;
  /** The start of a release with an unknown outcome. */
  unconfirmedReleaseAt: Nanos | undefined;
  /** When its release succeeded. Unlike `doneAt`, a new attempt does not reset this. */
  releasedAt: Nanos | undefined;
}

/** An attempt in progress. `since` includes earlier tries of a lock that retries internally. */
interface Attempt {
  readonly key: string;
  readonly since: Nanos;
}

interface StrayKey {
  readonly key: string;
  /**
   * The contenders that were acquiring the key when the value was first seen. One of them may have
   * set it.
   */
  readonly suspects: Set<string>;
  /**
   * When the last of the suspects had finished its attempt. Undefined while one is still acquiring.
   */
  settledAt: Nanos | undefined;
}

/**
 * A stray key may stem from a query of any earlier time, since clients may queue queries while a
 * server is down.
 */
const ANY_TIME: Nanos = 0;

export interface ObservedValue {
  readonly node: string;
  readonly value: string;
}

/**
 * The owner was done with the key by `at`. `since` is the start of its attempt. A node without
 * faults since then has received every command in order. On any other node, a delayed command may
 * have set the key after its release.
 */
export interface KeyDone {
  readonly since: Nanos;
  readonly at: Nanos;
}

/** Several keys may have the same value. */
const idOf = (key: string, value: string): string => `${key}\n${value}`;

export class KeyOwners {
  readonly #run: RunState;
  /**
   * By key and token. A token has several owners if the lock writes the same value for all
   * contenders.
   */
  readonly #owners = new Map<string, readonly Owner[]>();
  /** By incarnation, then by key. */
  readonly #ownersByIncarnation = new Map<string, Map<string, Owner>>();
  /** By key and value. */
  readonly #strays = new Map<string, StrayKey>();
  /** By incarnation. */
  readonly #attempts = new Map<string, Attempt>();
  /** When contenders died during an attempt. Nobody can release the keys that they set. */
  readonly #diedAcquiring = new Map<string, Nanos>();
  /**
   * Unlike `#diedAcquiring`, this includes the kills at the end of the run. They may leave a key,
   * but are not the cause of any failure.
   */
  #anyDiedAcquiring = false;
  /** By key: the start of the first attempt with a missing answer. */
  readonly #unansweredSince = new Map<string, Nanos>();

  constructor(run: RunState) {
    this.#run = run;
  }

  granted(grant: Grant): void {
    const { contender, token, key, invokedAt } = grant;
    const incarnation = holderIncarnation(grant);
    const owner: Owner = {
      contender,
      incarnation,
      grant,
      acquiringSince: this.#attempts.get(incarnation)?.since ?? invokedAt,
      doneAt: undefined,
      unconfirmedReleaseAt: undefined,
      releasedAt: undefined,
    };
    const owned = this.#ownersByIncarnation.getOrInsert(incarnation, new Map());
    owned.set(key, owner);
    const id = idOf(key, token);
    // Dead owners, which `died` has removed from `#ownersByIncarnation`, are dropped. Their keys
    // must have expired, or this grant would have been impossible.
    const otherOwners =
      this.#owners
        .get(id)
        ?.filter(
          (other) =>
            other.incarnation !== incarnation && this.#ownersByIncarnation.has(other.incarnation),
        ) ?? [];
    this.#owners.set(id, [...otherOwners, owner]);
    this.#strays.delete(id);
  }

  #ownerOf(event: OwnershipEvent): Owner | undefined {
    return this.#ownersByIncarnation.get(incarnationOf(event))?.get(event.key);
  }

  /** A contender begins an attempt, which may set its earlier value again. */
  acquiring(event: EventOf<'invoke'>): void {
    const { key, at } = event;
    const incarnation = incarnationOf(event);
    if (this.#attempts.get(incarnation)?.key !== key) {
      this.#attempts.set(incarnation, { key, since: at });
    }
    const owner = this.#ownerOf(event);
    if (owner) owner.doneAt = undefined;
  }

  /** The owner that this release is about; undefined for a late release of an earlier grant. */
  #releasingOwner(event: OwnershipEvent): Owner | undefined {
    const owner = this.#ownerOf(event);
    return event.token === undefined || event.token === owner?.grant.token ? owner : undefined;
  }

  releasing(event: EventOf<'invoke'>): void {
    const owner = this.#releasingOwner(event);
    if (owner) owner.doneAt = undefined;
  }

  released(event: Outcome): void {
    // The line with which this release began. It has the token and the start time.
    const invoked = this.#run.holds.endedOperation;
    const owner = this.#releasingOwner(invoked?.event ?? event);
    if (!owner) return;
    owner.doneAt = event.at;
    owner.unconfirmedReleaseAt =
      event.type === 'info' ? (invoked?.event.at ?? event.at) : undefined;
    if (event.type === 'ok') owner.releasedAt ??= event.at;
  }

  /**
   * An attempt got its outcome. A refusal also ends an earlier ownership of the key, except during
   * a hold.
   */
  answered(event: Outcome): void {
    const { type, key, at, answers = [] } = event;
    const incarnation = incarnationOf(event);
    const mayBeAppliedLater =
      type === 'info' || (type === 'fail' && answers.some(({ said }) => UNANSWERED.has(said)));
    if (mayBeAppliedLater) {
      const startedAt = this.#run.holds.endedOperation?.event.at ?? at;
      this.#unansweredSince.set(key, Math.min(this.#unansweredSince.get(key) ?? at, startedAt));
    }
    const owner = type === 'ok' ? undefined : this.#ownerOf(event);
    const isInside = (): boolean =>
      this.#run.holds.open(key).some((hold) => holderIncarnation(hold) === incarnation);
    if (owner && !isInside()) owner.doneAt = at;
    // A lock that retries internally (`waits`) may keep its keys between two tries.
    if (type === 'fail' && event.waits) return;
    this.#attempts.delete(incarnation);
    if (this.#strays.size === 0) return;
    for (const stray of this.#strays.values()) {
      if (stray.suspects.delete(incarnation) && stray.suspects.size === 0) stray.settledAt = at;
    }
  }

  /**
   * Keys of a dead contender expire by themselves. Stray keys that it may have set are not
   * reported.
   */
  died(event: EventOf<'death'>): void {
    const { contender } = event;
    const incarnation = endedIncarnation(event);
    if (this.#attempts.get(incarnation) !== undefined) {
      this.#anyDiedAcquiring = true;
      if (!this.#run.killedAtEnd.has(contender)) this.#diedAcquiring.set(contender, event.at);
    }
    this.#attempts.delete(incarnation);
    this.#ownersByIncarnation.delete(incarnation);
    for (const [id, { suspects }] of this.#strays) {
      if (suspects.has(incarnation)) this.#strays.delete(id);
    }
  }

  /** Forgets the strays that this reading no longer shows, and adds the new ones. */
  observed({ key, from }: EventOf<'observed'>, values: readonly ObservedValue[]): void {
    const ids = new Set(values.map(({ value }) => idOf(key, value)));
    for (const [id, stray] of this.#strays) {
      if (stray.key === key && !ids.has(id)) this.#strays.delete(id);
    }
    for (const { value } of values) {
      const id = idOf(key, value);
      // After a death during an attempt, any unknown value may be the dead contender's.
      if (this.#owners.has(id) || this.#strays.has(id) || this.#anyDiedAcquiring) continue;
      const suspects = new Set(
        [...this.#attempts.entries()].flatMap(([incarnation, attempt]) =>
          attempt.key === key ? [incarnation] : [],
        ),
      );
      this.#strays.set(id, { key, suspects, settledAt: suspects.size === 0 ? from : undefined });
    }
  }

  /**
   * When the last owner of this value was done with it; undefined if one is not done, or that is
   * unknown.
   */
  doneWith(key: string, value: string): KeyDone | undefined {
    const id = idOf(key, value);
    const owners = this.#owners.get(id);
    if (!owners) {
      const at = this.#strays.get(id)?.settledAt;
      return at === undefined ? undefined : { since: ANY_TIME, at };
    }
    let last: KeyDone | undefined;
    for (const { doneAt: at, acquiringSince: since } of owners) {
      if (at === undefined) return undefined;
      if (!last || at > last.at) last = { since, at };
    }
    return last;
  }

  /** The only owner of this value, if the outcome of its release is unknown. */
  unconfirmedReleaseOf(
    key: string,
    value: string,
  ): { readonly contender: string; readonly since: Nanos } | undefined {
    const [owner, ...otherOwners] = this.#owners.get(idOf(key, value)) ?? [];
    return owner?.unconfirmedReleaseAt === undefined || otherOwners.length > 0
      ? undefined
      : { contender: owner.contender, since: owner.unconfirmedReleaseAt };
  }

  /**
   * The contenders that died while acquiring, and so may have set this value. Empty if the value
   * was granted, or if any of those deaths came after `before`.
   */
  deadOwnersOf(key: string, value: string, before: Nanos): readonly string[] {
    const isRecent = [...this.#diedAcquiring.values()].some((at) => at > before);
    return this.#owners.has(idOf(key, value)) || isRecent ? [] : [...this.#diedAcquiring.keys()];
  }

  /**
   * Whether a value that was `age` old at this reading certainly has no owner: it was never
   * granted, every attempt of that time has an outcome, and no holder can have changed its own key
   * to this value.
   */
  isOwnerless({ key, from }: EventOf<'observed'>, value: string, age: Nanos): boolean {
    const id = idOf(key, value);
    const setAt = from - age;
    if (this.#owners.has(id) || this.#anyDiedAcquiring) return false;
    const isBeingAcquired = [...this.#attempts.values()].some(
      (attempt) => attempt.key === key && attempt.since <= setAt,
    );
    // A holder may change its key's value for as long as it has neither released the key nor lost
    // it.
    const mayBeRewritten = [...this.#ownersByIncarnation.values()].some((owners) => {
      const owner = owners.get(key);
      if (!owner) return false;
      const { hold } = owner.grant;
      const lostAt = (hold && earlyLossOf(hold, this.#run)?.at) ?? NEVER;
      return Math.min(owner.releasedAt ?? NEVER, lostAt) > from;
    });
    return !isBeingAcquired && !mayBeRewritten;
  }

  /**
   * Whether a query for this key was unanswered at `moment`, so that it may have been applied
   * later.
   */
  wasUnanswered(key: string, moment: Nanos): boolean {
    return (this.#unansweredSince.get(key) ?? Number.POSITIVE_INFINITY) <= moment;
  }

  ownerInWords(key: string, value: string): string {
    const owners = this.#owners.get(idOf(key, value));
    if (owners) {
      return `set by ${[...new Set(owners.map(({ contender }) => contender))].join(' or ')}`;
    }
    const died = [...this.#diedAcquiring.keys()];
    return died.length > 0
      ? `set by an instance that died while acquiring: ${list(died)}`
      : 'no instance was granted it';
  }
}
