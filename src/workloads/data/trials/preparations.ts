/**
 * Decides for each round whether its clients must prepare, or a prepared state will do. A restore
 * brings back no session in an instance's memory, and does not make a token younger. So a state is
 * used only at an age at which a replay has shown that its requests still work.
 *
 * For example, the first state is 30 s old, and the request does its usual work on it. Later states
 * then serve for 20 s. When one of them gets older, the first state is tried again.
 */

import { doesWorkOf } from '../../../history/call-requests.ts';
import type { Pair } from '../../../model/app-request.ts';
import { type CallProfile, profilesIn } from '../../../model/data.ts';
import type { Millis } from '../../../model/time.ts';
import {
  commandsOf,
  makeState,
  type PreparedState,
  prepareAnew,
  type Restoring,
  restoreState,
} from '../calls/prepared-state.ts';
import { HOMES, type Homes } from '../clients/clients.ts';

/** The rest of the proven age is left for the round itself. */
const USED_SHARE = 2 / 3;

/** What the replays of one request have shown. */
interface Lifetime {
  readonly proven: Millis;
  /** A replay on an older state has failed. */
  readonly hasEnded: boolean;
}

export interface RoundStart {
  /** The round's name in the run's history. */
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
  /** By the position of the request. */
  readonly #lifetimes = new Map<number, Lifetime>();
  #latest: PreparedState | undefined;

  /** @param known the states that the run has made while it learned the requests */
  constructor(restoring: Restoring, profile: CallProfile, known: readonly PreparedState[]) {
    this.#restoring = restoring;
    this.#profiles = profilesIn(profile);
    for (const state of known) this.#oldest.set(state.commands, state);
  }

  /** Makes the next round prepare. */
  renew(): void {
    this.#latest = undefined;
  }

  /** The replay goes to the instance that has not prepared, which has nothing in its memory. */
  async #replay(step: string, index: number, proven: Millis): Promise<Lifetime> {
    const { bed, calls } = this.#restoring;
    const pair = [index, index] as const;
    const state =
      this.#oldest.get(commandsOf(bed, pair)) ?? (await makeState(this.#restoring, pair));
    this.#oldest.set(state.commands, state);
    await restoreState(this.#restoring, pair, state);
    const age = bed.since(state.madeAt);
    const call = await calls.begin(step, { instance: HOMES[2], side: 1 });
    await calls.finish(call);
    const works = doesWorkOf(this.#profiles[index]?.first ?? [], call.signatures());
    return { proven: works ? age : proven, hasEnded: !works };
  }

  async #lasts(step: string, index: number, age: Millis): Promise<boolean> {
    const { bed } = this.#restoring;
    const commands = commandsOf(bed, [index, index]);
    if (commands === undefined) return true;
    let lifetime = this.#lifetimes.get(index) ?? { proven: 0, hasEnded: false };
    const oldest = this.#oldest.get(commands);
    // A replay is worth its time only if it lets the state serve for a good while longer.
    const mayBeProved = !lifetime.hasEnded && (!oldest || age < bed.since(oldest.madeAt) / 2);
    if (age >= USED_SHARE * lifetime.proven && mayBeProved) {
      lifetime = await this.#replay(step, index, lifetime.proven);
      this.#lifetimes.set(index, lifetime);
    }
    return age < USED_SHARE * lifetime.proven;
  }

  /**
   * Restores the data, and gets both clients ready.
   * @throws PreparationError, StoreError, TooLateError
   */
  async start({ step, pair, homes, waitsFor }: RoundStart): Promise<void> {
    const restoring = this.#restoring;
    const commands = commandsOf(restoring.bed, pair);
    if (commands === undefined || pair.some((index) => this.#profiles[index]?.needsPreparing)) {
      this.renew();
      await prepareAnew(restoring, pair, homes);
      return;
    }
    const latest = this.#latest;
    if (latest?.commands === commands) {
      const age = restoring.bed.since(latest.madeAt) + waitsFor;
      const lasts =
        (await this.#lasts(step, pair[0], age)) && (await this.#lasts(step, pair[1], age));
      if (lasts) return restoreState(restoring, pair, latest);
    }
    this.#latest = await makeState(restoring, pair, homes);
  }
}
