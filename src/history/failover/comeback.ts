/**
 * Follows one instance after a failover, and decides when it works again.
 *
 * One piece of work would prove too little. A worker may have fetched that job before the fault,
 * and a pool may still have broken connections beside a good one. So the instance must first have
 * been served by each new primary that it needs. Then each part of its work must come back, and go
 * on for a while without a failed request or an error such as READONLY.
 */

import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY, STEADY_WORK, TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import { NEVER } from '../time-span.ts';
import { isSlow, type Part, type Routine } from './routine.ts';
import { isState, sightingOfRequest } from './sightings.ts';

/**
 * A part is back when it has been seen for this long. Once is not enough, since a client may still
 * send a queued command after its error has ended the loop that it came from.
 */
const REPEATS_FOR: Nanos = STEADY_WORK / 2;

/**
 * A timer may send its command only now and then, as when it renews the leases of running jobs. A
 * few such commands in a row look regular. If one comes so long after the reconnection, it has not
 * been queued since the failover, so its timer is alive, and need not fire a second time.
 */
const isOccasional = (part: Part, backSince: Nanos, reconnectedAt: Nanos): boolean =>
  isSlow(part) && backSince - reconnectedAt > TIME_TO_FOLLOW;

interface ComebackOptions {
  readonly routine: Routine;
  /** For each shard that it needs, the nodes that may serve it, with its primary last. */
  readonly shards: readonly (readonly string[])[];
  readonly since: Nanos;
  /** It is 0 for the election of a leader whose log shows nothing after that. */
  readonly steadyTime: Nanos;
  /** Whether it has this subscription or ephemeral key now, or waits in this blocking read. */
  readonly hasState: (part: Part) => boolean;
  /** Whether its last such attempt has succeeded, so that it need not try again. */
  readonly hasLock: (part: Part) => boolean;
}

export class Comeback {
  readonly routine: Routine;
  /** Counts how often it has shown all of its work. */
  roundCount = 0;
  /** When the last of the servers that it needs had served it. */
  reconnectedAt: Nanos | undefined;
  /** When its steady work began. */
  workedAt: Nanos | undefined;
  /** When that had gone on for long enough to count. */
  provedAt: Nanos | undefined;
  /** By id: when it has shown each part, even without having reconnected. */
  readonly #sightings = new Map<string, Nanos[]>();
  readonly #options: ComebackOptions;
  #unreachedShards: readonly (readonly string[])[];
  #ownParts: readonly Part[];
  #roleParts: readonly Part[];
  #partsById = new Map<string, Part>();
  /** By id: when each part was first seen after the last failure. */
  readonly #backSince = new Map<string, Nanos>();
  readonly #idsOfRound = new Set<string>();
  #failureTimes: Nanos[] = [];

  constructor(options: ComebackOptions) {
    this.#options = options;
    this.routine = options.routine;
    this.#unreachedShards = options.shards;
    this.#ownParts = options.routine.parts;
    this.#roleParts = [];
    this.roleParts = options.routine.roleParts;
  }

  /** All that it owes now. */
  get parts(): Part[] {
    return [...this.#partsById.values()];
  }

  get roleParts(): readonly Part[] {
    return this.#roleParts;
  }

  set roleParts(parts: readonly Part[]) {
    for (const { id } of parts) this.#backSince.delete(id);
    this.#roleParts = parts;
    this.#partsById = new Map([...this.#ownParts, ...parts].map((part) => [part.id, part]));
  }

  /** It is 0 if the part was not seen between the start of the roll call and `until`. */
  lastSeenAt(id: string, until: Nanos = NEVER): Nanos {
    return this.#sightings.get(id)?.findLast((at) => at <= until) ?? 0;
  }

  /** The parts that it has not shown since `latelyFrom`, or for longer than their usual pause. */
  missingParts(latelyFrom: Nanos, now: Nanos): Part[] {
    return this.parts.filter(({ id, pause }) => {
      const dueSince = Math.min(latelyFrom, now - pause - BUSY_DELAY);
      return this.lastSeenAt(id, now) < Math.max(this.#options.since, dueSince);
    });
  }

  /** What only an accepted request does. One that is rightly refused need not show it. */
  partsOfRequest(request: string): Part[] {
    return this.parts.filter((part) => part.request === request);
  }

  /** The new primaries that it needs, and that have not served it. */
  get unreachedPrimaries(): string[] {
    return this.#unreachedShards.flatMap((shard) => shard.at(-1) ?? []);
  }

  servedBy(node: string, at: Nanos): void {
    this.#unreachedShards = this.#unreachedShards.filter((shard) => !shard.includes(node));
    if (this.#unreachedShards.length === 0) this.reconnectedAt ??= at;
  }

  /** @param id may name something that it does not owe */
  show(id: string, at: Nanos): void {
    const part = this.#partsById.get(id);
    if (!part) return;
    this.#note(id, at);
    // A hold may be for a job from before the fault. But a service that answers from its cache
    // meanwhile is not slow for asking Redis late.
    if (this.reconnectedAt === undefined && part.kind === 'hold') return;
    if (!this.#backSince.has(id)) this.#backSince.set(id, at);
    this.#idsOfRound.add(id);
    this.#checkStates(at);
    if (this.reconnectedAt === undefined) return;
    this.#countRound(at);
    if (this.workedAt === undefined) this.#conclude(at, this.reconnectedAt);
  }

  /** What comes only rarely has not failed with it, and need not be awaited once more. */
  fail(at: Nanos): void {
    this.#failureTimes.push(at);
    this.#idsOfRound.clear();
    for (const part of this.parts) if (!isSlow(part)) this.#backSince.delete(part.id);
  }

  /** These refusals had counted as failures, and have turned out to be right. */
  excuse(refusals: readonly { request: string; at: Nanos }[], now: Nanos): void {
    const times = new Set(refusals.map(({ at }) => at));
    this.#failureTimes = this.#failureTimes.filter((at) => !times.has(at));
    for (const { request, at } of refusals) {
      for (const { id } of [sightingOfRequest(request), ...this.partsOfRequest(request)]) {
        this.#note(id, at);
      }
    }
    const lastFailure = Math.max(0, ...this.#failureTimes);
    for (const { id } of this.parts) {
      const sightings = this.#sightings.get(id)?.sort((one, other) => one - other);
      const first = sightings?.find((at) => at > lastFailure);
      if (first === undefined) continue;
      this.#backSince.set(id, Math.min(first, this.#backSince.get(id) ?? NEVER));
    }
    const { workedAt = NEVER, provedAt, reconnectedAt } = this;
    if (reconnectedAt !== undefined) this.#conclude(provedAt ?? now, reconnectedAt);
    // A failure after its recovery must not move that to a later time.
    if (this.workedAt !== undefined) this.workedAt = Math.min(this.workedAt, workedAt);
  }

  /** It had seemed to work, but has failed since. It now owes these commands too. */
  relapse(failed: readonly Part[], at: Nanos): void {
    this.#failureTimes.push(at);
    this.#ownParts = [...this.#ownParts, ...failed];
    this.roleParts = this.#roleParts;
    this.#backSince.clear();
    this.workedAt = undefined;
    this.provedAt = undefined;
  }

  #note(id: string, at: Nanos): void {
    this.#sightings.getOrInsert(id, []).push(at);
  }

  #checkStates(at: Nanos): void {
    for (const { id } of this.parts.filter(
      (part) => part.isAttempt && this.#options.hasLock(part),
    )) {
      this.#note(id, at);
      this.#idsOfRound.add(id);
      if (!this.#backSince.has(id)) this.#backSince.set(id, at);
    }
    for (const part of this.parts.filter(isState)) {
      const { id, kind } = part;
      if (this.#options.hasState(part)) {
        this.#note(id, at);
        if (!this.#backSince.has(id)) this.#backSince.set(id, at);
      }
      // A worker leaves its blocking read for each job, whereas a subscription must last.
      const mayBeAway = kind === 'wait' ? REPEATS_FOR : 0;
      if (at - this.lastSeenAt(id) > mayBeAway) this.#backSince.delete(id);
    }
  }

  #countRound(at: Nanos): void {
    const isInRound = (part: Part): boolean => {
      if (!this.#backSince.has(part.id)) return false;
      if (isSlow(part)) return at - this.lastSeenAt(part.id) <= 2 * part.pause + BUSY_DELAY;
      return isState(part) || this.#idsOfRound.has(part.id);
    };
    if (!this.parts.every(isInRound)) return;
    this.#idsOfRound.clear();
    this.roundCount += 1;
  }

  #conclude(now: Nanos, reconnectedAt: Nanos): void {
    const { since, steadyTime } = this.#options;
    let workedAt = since;
    for (const part of this.#partsById.values()) {
      const backSince = this.#backSince.get(part.id);
      if (backSince === undefined) return;
      const seenFor = this.lastSeenAt(part.id) - backSince;
      const isRepeated = seenFor >= Math.min(steadyTime, REPEATS_FOR);
      if (part.mustRepeat && !isRepeated && !isOccasional(part, backSince, reconnectedAt)) return;
      // A job that runs every five seconds is not late until it has missed its turn.
      workedAt = Math.max(workedAt, isSlow(part) ? backSince - part.pause : backSince);
    }
    const hasOnlySlowParts = this.parts.every((part) => isSlow(part) || isState(part));
    if (!hasOnlySlowParts && now - Math.max(workedAt, reconnectedAt) < steadyTime) return;
    this.workedAt = workedAt;
    this.provedAt = now;
  }
}
