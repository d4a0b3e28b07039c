/**
 * Decides for each round whether its clients must prepare, or a prepared state will do. A restore
 * brings back no session in an instance's memory, and does not make a token younger. So the test
 * *replays* a request on its oldest state. If that writes the same rows as after a fresh
 * preparation, the age of that state is *proven*, and younger states may be used.
 *
 * For example, the first state is 30 s old, and the request does its usual work on it. Later states
 * then serve for 18 s, which is two thirds of that, less 2 s for the round. When one of them gets
 * older, the first state is tried again.
 */

import { doesWorkOf } from '../../../../history/call-queries.ts';
import type { Pair } from '../../../../model/app-request.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import { type RowChange, rowChangesOf } from '../../learn/facts/row-changes.ts';
import {
  commandsOf,
  makeState,
  type PreparedState,
  prepareAnew,
  type Restoring,
  restoreState,
} from '../../service/calls/prepared-state.ts';
import { HOMES, type Homes } from '../../service/clients/clients.ts';
import type { Lifetimes } from './lifetimes.ts';
import { Lifetime } from './lifetimes.ts';

/** A state serves for this share of its proven age, less the time that the round itself needs. */
const USED_SHARE = 2 / 3;
const ROUND_TIME: Millis = 2_000;
/** Two fresh preparations show which values vary anyway. */
const FRESH_SAMPLES = 2;

export interface RoundStart {
  readonly step: string;
  readonly pair: Pair;
  readonly homes: Homes;
  /** For how long the round may hold a call back, or wait. */
  readonly waitsFor: Millis;
}

export class Preparations {
  readonly #restoring: Restoring;
  readonly #profiles: readonly CallProfile[];
  /** The oldest state of each preparation, on which the replays are made. */
  readonly #oldest = new Map<string | undefined, PreparedState>();
  readonly #lifetimes: Lifetimes;
  #latest: PreparedState | undefined;

  /** @param knownStates the states that the run has made while it learned the requests */
  constructor(
    restoring: Restoring,
    profile: CallProfile,
    knownStates: readonly PreparedState[],
    lifetimes: Lifetimes,
  ) {
    this.#lifetimes = lifetimes;
    this.#restoring = restoring;
    this.#profiles = profilesIn(profile);
    for (const state of knownStates) this.#oldest.set(state.commands, state);
  }

  /** Makes the next round prepare. */
  renew(): void {
    this.#latest = undefined;
  }

  /**
   * Sends the request to the instance that has not prepared, which has nothing in its memory.
   * @returns undefined if it has not made its usual writes
   */
  async #changesOfCall(step: string, requestIndex: number): Promise<RowChange[] | undefined> {
    const { bed, calls } = this.#restoring;
    const { first, requests: places, background } = this.#profiles[requestIndex] as CallProfile;
    const readChanges = await bed.comparedData.watchRows();
    const call = await calls.begin(step, { instance: HOMES[2], side: 1 });
    await calls.finish(call);
    if (!doesWorkOf(first, call.signatures())) return undefined;
    const isOfCall = ({ table }: RowChange): boolean =>
      background.length === 0 || places.some(({ touches }) => touches?.includes(table));
    return rowChangesOf(await readChanges(), bed.options.ignoredData).filter(isOfCall);
  }

  async #replayToProveAge(step: string, requestIndex: number, state: PreparedState): Promise<void> {
    const restoring = this.#restoring;
    const lifetime = this.#lifetimes.getOrInsert(requestIndex, new Lifetime());
    await restoreState(restoring, [requestIndex, requestIndex], state);
    const age = restoring.bed.since(state.madeAt);
    const changes = await this.#changesOfCall(step, requestIndex);
    const isAsFresh = (): boolean =>
      changes !== undefined && lifetime.isAsFresh(changes, restoring.bed.wallClock());
    for (let samples = 0; changes && samples < FRESH_SAMPLES && !isAsFresh(); samples += 1) {
      await prepareAnew(restoring, [requestIndex, requestIndex]);
      lifetime.fresh.push((await this.#changesOfCall(step, requestIndex)) ?? []);
    }
    if (isAsFresh()) lifetime.proven = Math.max(lifetime.proven, age);
    else lifetime.hasEnded = true;
  }

  async #ensureAgeIsProven(step: string, requestIndex: number, age: Millis): Promise<boolean> {
    const { bed } = this.#restoring;
    const commands = commandsOf(bed, [requestIndex, requestIndex]);
    const lifetime = this.#lifetimes.getOrInsert(requestIndex, new Lifetime());
    const isProved = (): boolean => age + ROUND_TIME < USED_SHARE * lifetime.proven;
    if (commands === undefined || isProved()) return true;
    if (lifetime.hasEnded) return false;
    const oldest =
      this.#oldest.get(commands) ??
      (await makeState(this.#restoring, [requestIndex, requestIndex]));
    this.#oldest.set(commands, oldest);
    // A replay is worth its time only if it lets the state serve for a good while longer.
    if (age + ROUND_TIME < bed.since(oldest.madeAt) / 2)
      await this.#replayToProveAge(step, requestIndex, oldest);
    return isProved();
  }

  /**
   * Restores the data, and gets both clients ready.
   * @throws PreparationError, StoreError, TooLateError
   */
  async start({ step, pair, homes, waitsFor }: RoundStart): Promise<void> {
    const restoring = this.#restoring;
    const commands = commandsOf(restoring.bed, pair);
    if (
      commands === undefined ||
      pair.some((requestIndex) => this.#profiles[requestIndex]?.needsPreparing)
    ) {
      this.renew();
      await prepareAnew(restoring, pair, homes);
      return;
    }
    const latest = this.#latest;
    if (latest?.commands === commands) {
      const age = restoring.bed.since(latest.madeAt) + waitsFor;
      const lasts =
        (await this.#ensureAgeIsProven(step, pair[0], age)) &&
        (await this.#ensureAgeIsProven(step, pair[1], age));
      if (lasts) return restoreState(restoring, pair, latest);
    }
    this.#latest = await makeState(restoring, pair, homes);
  }
}
