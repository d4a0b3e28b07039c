/** Chooses and plays the serial orders of one pair of requests, and adds them to the samples. */

import type { AppRequest, FollowUp, Pair } from '../../../../model/app-request.ts';
import { isStickyPair } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import { HOMES } from '../../service/clients/clients.ts';
import type { PlannedCall, PlayOrder, SerialOrder } from '../../service/rows/observation.ts';
import { type Mismatch, mayBeSameSecond } from './comparison.ts';
import { ordersWithLateJob } from './late-jobs.ts';
import {
  interleavingsOf,
  MOST_ORDERS,
  nearestFirst,
  ordersOf,
  withoutRepeatedRefusals,
} from './orders.ts';
import type { Samples } from './samples.ts';

export const SAMPLES_OF_ORDER = 2;
/** Two tokens from the same second may be equal, so some repeats lie this far apart. */
const ANOTHER_SECOND: Millis = 1_100;
/** This many samples show whether only one differs, or the order keeps giving other results. */
const SAMPLES_OF_IRREGULAR_ORDER = 6;
export const LONGEST_WATCH: Millis = 30_000;
/** The search for a rare value ends after this time. */
const LONGEST_SAMPLING: Millis = 15_000;

/** How far the slow experiments go. An experiment is skipped if its field is absent or 0. */
export interface Effort {
  /** How many samples the nearest order should have. */
  readonly repeats?: number;
  /** How many samples the orders should have in all. */
  readonly samples?: number;
  /** The pause within each serial order. */
  readonly pauseFor?: Millis;
  /**
   * How long to watch for a rare background job. If one has hit two trials, it should come again
   * within the time between them.
   */
  readonly period?: Millis;
}

/** One way to get further samples. */
type Experiment =
  /** Plays an order until it has `count` samples. */
  | { readonly kind: 'play'; readonly order: SerialOrder; readonly count: number }
  /** The same, but the last sample is from a later second than the first. */
  | { readonly kind: 'spread'; readonly order: SerialOrder; readonly count: number }
  /** Watches what the background jobs write while no request comes. */
  | { readonly kind: 'watch'; readonly idleFor: Millis };

const playOnce = (order: SerialOrder): Experiment => ({ kind: 'play', order, count: 1 });

interface SamplerOptions {
  readonly pair: Pair;
  readonly followUp: FollowUp | undefined;
  /** The requests of side 1 and side 2. */
  readonly requests: readonly AppRequest[];
  readonly samples: Samples;
  readonly profile: CallProfile;
  readonly play: PlayOrder;
  /** In milliseconds since 1970. */
  readonly now: () => number;
}

export class Sampler {
  readonly #options: SamplerOptions;
  /** A time in which each background job writes at least once. It is 0 if none writes. */
  readonly #backgroundCycle: Millis;

  constructor(options: SamplerOptions) {
    const { writesEvery } = options.profile;
    this.#options = options;
    this.#backgroundCycle = writesEvery === undefined ? 0 : Math.round(1.5 * writesEvery + 200);
  }

  #ordersOf(calls: readonly PlannedCall[]): SerialOrder[] {
    const { pair, followUp, samples, profile } = this.#options;
    // A sticky request is accepted only by the instance that has served the recorded client.
    const onlyInstance = isStickyPair(profile, pair) ? HOMES[1] : undefined;
    const planned = calls.map(({ side, instance }) => ({
      side,
      instance: onlyInstance ?? instance,
    }));
    const orders = ordersOf(planned, samples.clientsOf(pair));
    // Two calls of one recorded request have two orders, of which each is the other's mirror image.
    const distinct = samples.isSymmetric(pair) && calls.length === 2 ? orders.slice(0, 1) : orders;
    return distinct.map((order) => ({ pair, followUp, calls: order }));
  }

  #countOf(order: SerialOrder): number {
    return this.#options.samples.countOf(order);
  }

  /**
   * Every second time, HTTP requests go to the other instance. That reveals the columns that name
   * an instance, such as `handled_by`.
   * @param variation applies to these playings only, and is not kept with their samples
   */
  async #playUntil(
    count: number,
    order: SerialOrder,
    variation?: Partial<SerialOrder>,
  ): Promise<void> {
    const { requests, samples, play } = this.#options;
    const maySwap = requests.every((request) => 'http' in request);
    const calls = order.calls.map(({ side, instance }) => ({
      side,
      instance: instance === HOMES[1] ? HOMES[2] : HOMES[1],
    }));
    for (let played = this.#countOf(order); played < count; played += 1) {
      const next = maySwap && played % 2 === 1 ? { ...order, calls } : order;
      samples.add(next, await play({ ...next, ...variation }));
    }
  }

  #repeatOf(order: SerialOrder): Experiment {
    return { kind: 'play', order, count: Math.max(SAMPLES_OF_ORDER, this.#countOf(order) + 1) };
  }

  #make(experiment: Experiment): Promise<void> {
    if (experiment.kind === 'watch') return this.#watchJobs(experiment.idleFor);
    const { kind, count, order } = experiment;
    return kind === 'play' ? this.#playUntil(count, order) : this.#spreadSamples(count, order);
  }

  async #watchJobs(idleFor: Millis): Promise<void> {
    const { pair, samples, play } = this.#options;
    const order = { pair, calls: [], idleFor: Math.min(idleFor, LONGEST_WATCH) };
    samples.add(order, await play(order));
    // Only a second watch shows which values of a job's rows stay the same.
    if (samples.hasNewJob) samples.add(order, await play(order));
  }

  /** Plays again each order whose samples disagree, to see whether that was a single event. */
  async examineIrregularities(): Promise<void> {
    const { pair, samples } = this.#options;
    const irregularOrder = (): SerialOrder | undefined =>
      samples
        .referenceOf(pair)
        .irregularities.map(({ order }) => order)
        .find((order) => !order.idleFor && this.#countOf(order) < SAMPLES_OF_IRREGULAR_ORDER);
    if (this.#backgroundCycle > 0 && irregularOrder())
      await this.#watchJobs(2 * this.#backgroundCycle);
    for (let order = irregularOrder(); order; order = irregularOrder()) {
      await this.#make(this.#repeatOf(order));
    }
  }

  /**
   * Plays each order of these calls that has no sample yet. Before the first trial of a pair it
   * plays them twice, to learn which values vary, unless other pairs have shown that.
   */
  async prepare(calls: readonly PlannedCall[], isFirstTrial: boolean): Promise<void> {
    const { pair, requests, samples } = this.#options;
    while (this.#backgroundCycle > 0 && samples.watches < SAMPLES_OF_ORDER) {
      await this.#watchJobs(this.#backgroundCycle);
    }
    // An HTTP request goes to its side's usual home, since the instance seldom matters. If it does,
    // the experiments show that.
    const orders = this.#ordersOf(
      calls.map(({ side, instance }) => ({
        side,
        instance: 'http' in (requests[side - 1] ?? {}) ? HOMES[side] : instance,
      })),
    );
    for (const order of orders) await this.#playUntil(1, order);
    const ordersToRepeat = isFirstTrial && !samples.borrowRepeats(pair) ? orders : [];
    // Only a second preparation shows which values, such as ids, come from the preparation.
    for (const [index, order] of ordersToRepeat.entries()) {
      await this.#playUntil(SAMPLES_OF_ORDER, order, index === 0 ? { isPreparedAnew: true } : {});
    }
    await this.examineIrregularities();
    if (ordersToRepeat.length > 0) samples.lendRepeats(pair);
    for (const order of samples.referenceOf(pair).dueEvictions) {
      samples.add(order, await this.#options.play(order));
    }
  }

  /** Sees to it that each order of these calls has been played in two different seconds. */
  async complete(calls: readonly PlannedCall[]): Promise<void> {
    for (const order of this.#ordersOf(calls)) {
      const times = this.#options.samples.timesOf(order);
      if (Math.max(...times) - Math.min(...times) >= ANOTHER_SECOND) continue;
      await this.#spreadSamples(times.length + 1, order);
    }
    await this.examineIrregularities();
  }

  /** Gives an order so many samples, of which the last is from a later second. */
  async #spreadSamples(count: number, order: SerialOrder): Promise<void> {
    const { samples, now } = this.#options;
    await this.#playUntil(count - 1, order);
    const [firstAt = 0] = samples.timesOf(order);
    const delay = firstAt + ANOTHER_SECOND - now();
    await this.#playUntil(count, order, delay > 0 ? { delay } : {});
  }

  *#searchForRareValue(orders: readonly SerialOrder[], total: number): Generator<Experiment> {
    const { now } = this.#options;
    for (const deadline = now() + LONGEST_SAMPLING; now() < deadline;) {
      const [leastPlayed] = orders.toSorted(
        (one, other) => this.#countOf(one) - this.#countOf(other),
      );
      if (!leastPlayed || this.#countOf(leastPlayed) * orders.length >= total) return;
      yield this.#repeatOf(leastPlayed);
    }
  }

  /**
   * Adds samples until they explain how the trial has ended, or no experiment is left.
   * @param remainingMismatch compares the trial with the samples so far
   */
  async experiment(
    mismatch: Mismatch,
    effort: Effort,
    remainingMismatch: () => Mismatch | undefined,
  ): Promise<void> {
    for (const experiment of this.#experimentsOn(mismatch, effort)) {
      await this.#make(experiment);
      if (!remainingMismatch()) return;
    }
    // Repeat the nearest order. One with a late job may write a token that no other order has, and
    // a single sample cannot show that this value varies.
    const order = remainingMismatch()?.nearest.order;
    if (order && effort.repeats) await this.#playUntil(SAMPLES_OF_ORDER, order);
  }

  /** From the cheapest to the slowest. Each is chosen when the one before has added its samples. */
  *#experimentsOn(mismatch: Mismatch, effort: Effort): Generator<Experiment> {
    const { pair, profile } = this.#options;
    const { repeats = 0, samples = 0, period = 0 } = effort;
    const { calls } = mismatch.trial;
    const orders = nearestFirst(
      this.#ordersOf(withoutRepeatedRefusals(calls)),
      mismatch.nearest.calls,
    );
    const [nearest] = orders;
    const ordersToReplay = orders.filter(
      (order) => order === nearest || this.#countOf(order) <= SAMPLES_OF_ORDER,
    );
    for (const order of ordersToReplay) yield this.#repeatOf(order);

    const interleavings = calls.some(({ steps }) => steps.length > 1) ? interleavingsOf(calls) : [];
    const interleaved = [
      ...interleavings.slice(0, MOST_ORDERS).map((turns) => ({ pair, calls, turns })),
      ...ordersWithLateJob(pair, orders, profile),
    ];
    for (const order of interleaved) yield playOnce(order);

    yield { kind: 'spread', order: nearest, count: repeats };
    yield* this.#searchForRareValue(orders, samples);

    const idleFor = effort.pauseFor || (mayBeSameSecond(mismatch) ? ANOTHER_SECOND : 0);
    if (idleFor > 0) {
      for (const order of orders) yield playOnce({ ...order, idleFor });
    }
    if (this.#backgroundCycle + period > 0)
      yield { kind: 'watch', idleFor: Math.max(this.#backgroundCycle, period) };
    // A job may write only when it finds the rows of a request.
    if (period > 0) yield playOnce({ ...nearest, idleFor: period, isIdleAtEnd: true });
  }
}
