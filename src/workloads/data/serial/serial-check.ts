/**
 * The serial check: calls at once must end as they would in some order, one after the other. It
 * needs no knowledge of the application, because the application itself supplies the expected
 * results.
 *
 * Before a trial, it plays each order of the trial's calls. If the trial then ends
 * differently, it first looks for an innocent reason, each time by an experiment:
 * - The application may still be at work, so it waits for `--settle`.
 * - A command may send several HTTP requests, so it lets those take turns.
 * - A job may have waited in its queue, so it lets the other request come first.
 * - A value may depend on the clock or on chance, so it plays the orders again. The more
 *   rounds it took to see the difference twice, the more often it does that.
 * - Data may expire during a long trial, so it plays them with as long a pause.
 * - A background job may have written, so it watches the idle instances, before and after calls.
 *
 * serial-answer.ts then decides what the result means.
 */

import { polledTablesOf } from '../../../history/background.ts';
import type { AppRequest, Pair, Side } from '../../../model/app-request.ts';
import { type CallProfile, type DataFault, profilesIn } from '../../../model/data.ts';
import { appRequestsOf, type ServiceOptions } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { HOMES } from '../clients/clients.ts';
import type { Mismatch } from './comparison.ts';
import { ordersWithLateJob } from './late-jobs.ts';
import type {
  Observation,
  ObservedCall,
  PlannedCall,
  PlayOrder,
  SerialOrder,
} from './observation.ts';
import { interleavingsOf, MOST_ORDERS, ordersOf, withoutRepeatedRefusals } from './orders.ts';
import { Samples } from './samples.ts';
import {
  answerOn,
  type Evidence,
  mismatchIn,
  type SerialAnswer,
  warningOn,
} from './serial-answer.ts';
import { UNFINISHED } from './serial-words.ts';

const SAMPLES_OF_ORDER = 2;
/** This many samples show whether only one differs, or the order keeps giving other results. */
const SAMPLES_OF_IRREGULAR_ORDER = 6;
/**
 * A rare background job is unlikely to hit a trial that is shorter than this, and its repeat too.
 */
const SHORT_TRIAL: Millis = 1_000;
const LONGEST_WATCH: Millis = 30_000;
/** A value that chance gave once in so many rounds of a trial will hardly stay away from these. */
const SAMPLES_PER_ROUND = 6;
/** The search for such a value ends after this time. */
const LONGEST_SAMPLING: Millis = 15_000;

/** How far the slow experiments go. Each is left out if its figure is 0. */
interface Effort {
  /** How many samples the orders should have in all. */
  readonly samples: number;
  /** The pause within each serial order. */
  readonly pauseFor: Millis;
  /** A time in which a job that has hit two trials must come again. */
  readonly period: Millis;
}

const NO_EFFORT: Effort = { samples: 0, pauseFor: 0, period: 0 };

/** When a mismatch was first seen: the start of its trial, and the number of its round. */
interface Sighting {
  readonly at: number;
  readonly round: number;
}

/** A trial whose calls are over. */
export interface EndedTrial {
  readonly pair: Pair;
  readonly fault: DataFault;
  /** The role of the worker that was held back, if one was. */
  readonly worker?: string | undefined;
  /** What was held back is a call to the work address, or its answer. */
  readonly hitsWork?: boolean;
  readonly isProbe?: boolean | undefined;
  /** The proxy has seen no write that a background job could have made. */
  readonly hasOnlyUsualWrites?: boolean;
  /** In milliseconds since 1970. */
  readonly beganAt: number;
  /** The work after a reply was still going on when the test stopped waiting for it. */
  readonly isUnfinished: boolean;
  observe(): Promise<Observation>;
  /** Repeats a check until it passes, or `--settle` is over. */
  settle(passes: () => Promise<boolean>): Promise<unknown>;
}

export class SerialCheck {
  readonly #options: ServiceOptions;
  /** In milliseconds since 1970. */
  readonly #now: () => number;
  readonly #samples: Samples;
  /** The kinds of mismatch that no experiment has explained. */
  readonly #unexplained = new Map<string, Sighting>();
  /** The kinds of mismatch for which the slowest experiments have been made. */
  readonly #examined = new Set<string>();
  /**
   * For each column of a pair, in how many races no experiment has explained its difference. All
   * experiments have been made by the second.
   */
  readonly #harmCounts = new Map<string, number>();
  /** How many rounds have been judged for each pair. */
  readonly #rounds = new Map<string, number>();

  constructor(options: ServiceOptions, now: () => number) {
    this.#options = options;
    this.#now = now;
    this.#samples = new Samples(options, now);
  }

  #requestsOf(pair: Pair): AppRequest[] {
    return pair.flatMap((index) => appRequestsOf(this.#options)[index] ?? []);
  }

  #ordersOf(pair: Pair, calls: readonly PlannedCall[]): SerialOrder[] {
    const planned = calls.map(({ side, instance }) => ({ side, instance }));
    return ordersOf(planned, this.#samples.clientsOf(pair)).map((order) => ({
      pair,
      calls: order,
    }));
  }

  /**
   * Every second time, HTTP requests go to the other instance. That reveals the columns that name
   * an instance, such as `handled_by`.
   */
  async #playUntil(count: number, order: SerialOrder, play: PlayOrder): Promise<void> {
    const maySwap = this.#requestsOf(order.pair).every((request) => 'http' in request);
    const calls = order.calls.map(({ side, instance }) => ({
      side,
      instance: instance === HOMES[1] ? HOMES[2] : HOMES[1],
    }));
    for (let played = this.#samples.countOf(order); played < count; played += 1) {
      const next = maySwap && played % 2 === 1 ? { ...order, calls } : order;
      this.#samples.add(next, await play(next));
    }
  }

  async #watchJobs(pair: Pair, idleFor: Millis, play: PlayOrder): Promise<void> {
    const order = { pair, calls: [], idleFor: Math.min(idleFor, LONGEST_WATCH) };
    this.#samples.add(order, await play(order));
  }

  /** Plays again each order whose samples disagree, to see whether that was a single event. */
  async #examineIrregularities(pair: Pair, jobTime: Millis, play: PlayOrder): Promise<void> {
    const irregularOrder = (): SerialOrder | undefined =>
      this.#samples
        .referenceOf(pair)
        .irregularities.map(({ order }) => order)
        .find(
          (order) => !order.idleFor && this.#samples.countOf(order) < SAMPLES_OF_IRREGULAR_ORDER,
        );
    if (jobTime > 0 && irregularOrder()) await this.#watchJobs(pair, 2 * jobTime, play);
    for (let order = irregularOrder(); order; order = irregularOrder()) {
      await this.#playUntil(this.#samples.countOf(order) + 1, order, play);
    }
  }

  /** Takes the samples that a trial with these calls needs, unless an earlier trial has. */
  async prepare(
    pair: Pair,
    calls: readonly PlannedCall[],
    profile: CallProfile,
    play: PlayOrder,
  ): Promise<void> {
    const jobTime = jobTimeOf(profile);
    while (jobTime > 0 && this.#samples.watches < SAMPLES_OF_ORDER) {
      await this.#watchJobs(pair, jobTime, play);
    }
    // It seldom matters which instance gets an HTTP request. If it does, `judge` makes up for that.
    const usual = calls.map(({ side, instance }) => ({
      side,
      instance: 'http' in (this.#requestsOf(pair)[side - 1] ?? {}) ? HOMES[side] : instance,
    }));
    const orders = this.#ordersOf(pair, usual);
    // The first orders of a pair show what varies. Others are repeated only if a trial differs.
    const repeated = this.#rounds.has(pair.join()) ? [] : orders;
    for (const order of orders) await this.#playUntil(1, order, play);
    // Only a second preparation shows which values, such as ids, come from the preparation.
    for (const [index, order] of repeated.entries()) {
      const playNext: PlayOrder = (next) =>
        play(index === 0 ? { ...next, isPreparedAnew: true } : next);
      await this.#playUntil(SAMPLES_OF_ORDER, order, playNext);
    }
    await this.#examineIrregularities(pair, jobTime, play);
  }

  /** Each experiment adds samples, which may explain how these calls have ended. */
  *#experimentsOn(
    pair: Pair,
    calls: readonly ObservedCall[],
    { samples, pauseFor, period }: Effort,
    profile: CallProfile,
    play: PlayOrder,
  ): Generator<Promise<void>> {
    const jobTime = jobTimeOf(profile);
    const orders = this.#ordersOf(pair, withoutRepeatedRefusals(calls));
    const countOf = (order: SerialOrder): number => this.#samples.countOf(order);
    const playAgain = (order: SerialOrder): Promise<void> =>
      this.#playUntil(Math.max(SAMPLES_OF_ORDER, countOf(order) + 1), order, play);
    for (const order of orders) yield playAgain(order);
    const interleavings = calls.some(({ steps }) => steps.length > 1) ? interleavingsOf(calls) : [];
    const interleaved = [
      ...interleavings.slice(0, MOST_ORDERS).map((turns) => ({ pair, calls, turns })),
      ...ordersWithLateJob(pair, orders, profile),
    ];
    for (const order of interleaved) yield this.#playUntil(1, order, play);
    const deadline = this.#now() + LONGEST_SAMPLING;
    const lacksSamples = (order: SerialOrder): boolean =>
      countOf(order) * orders.length < samples && this.#now() < deadline;
    while (orders.some(lacksSamples)) {
      yield playAgain(
        orders.toSorted((one, other) => countOf(one) - countOf(other))[0] as SerialOrder,
      );
    }
    for (const order of pauseFor > 0 ? orders : []) {
      yield this.#playUntil(1, { ...order, idleFor: pauseFor }, play);
    }
    if (jobTime + period > 0) yield this.#watchJobs(pair, Math.max(jobTime, period), play);
    // A job may write only when it finds the rows of a request.
    for (const order of period > 0 ? orders.slice(0, 1) : []) {
      yield this.#playUntil(1, { ...order, idleFor: period, isIdleAtEnd: true }, play);
    }
  }

  #evidenceOf(
    { pair, fault, worker, hitsWork }: EndedTrial,
    profile: CallProfile,
    observation: Observation,
  ): Evidence {
    return {
      observation,
      fault,
      worker,
      hitsWork,
      reference: this.#samples.referenceOf(pair),
      requests: this.#requestsOf(pair),
      options: this.#options,
      queues: queuesIn(profile, pair),
    };
  }

  /**
   * Call it after `prepare`, when the calls are over. It may play orders, which replaces the data.
   */
  async judge(trial: EndedTrial, profile: CallProfile, play: PlayOrder): Promise<SerialAnswer> {
    const { pair, fault, isProbe } = trial;
    const first = await trial.observe();
    const evidence = this.#evidenceOf(trial, profile, first);
    const atFirstSight = answerOn(evidence);
    if (isProbe) return atFirstSight;
    this.#rounds.set(pair.join(), (this.#rounds.get(pair.join()) ?? 0) + 1);
    const namesOf = ({ harm = [] }: SerialAnswer): string[] =>
      fault === 'race' ? harm.map((name) => `${pair} ${name}`) : [];
    const counts = namesOf(atFirstSight).map((name) => this.#harmCounts.get(name) ?? 0);
    const mismatch = mismatchIn(evidence);
    if (!mismatch || (counts.length > 0 && Math.min(...counts) >= 2)) return atFirstSight;
    const answer = await this.#examine(trial, { first, mismatch }, profile, play);
    for (const name of namesOf(answer)) {
      this.#harmCounts.set(name, (this.#harmCounts.get(name) ?? 0) + 1);
    }
    return answer;
  }

  /** Looks for an innocent reason for the mismatch that the `first` observation has. */
  async #examine(
    trial: EndedTrial,
    { first, mismatch }: { readonly first: Observation; readonly mismatch: Mismatch },
    profile: CallProfile,
    play: PlayOrder,
  ): Promise<SerialAnswer> {
    const { pair, fault, beganAt } = trial;
    const sighting = { at: beganAt, round: this.#rounds.get(pair.join()) ?? 0 };
    const evidenceOf = (observation: Observation) => this.#evidenceOf(trial, profile, observation);
    const isExplained = (observation: Observation): boolean => !mismatchIn(evidenceOf(observation));
    const lasted = this.#now() - beganAt;
    const kind = [
      pair,
      fault,
      trial.worker,
      mismatch.tables.toSorted(),
      mismatch.hasOtherReplies,
    ].join(';');
    const earlier = this.#unexplained.get(kind);
    let last = first;
    // There is no need to wait if the same mismatch has outlasted `--settle` before.
    if (!earlier) {
      await trial.settle(async () => {
        last = await trial.observe();
        return isExplained(last);
      });
    }
    const remaining = mismatchIn(evidenceOf(last));
    if (!remaining) return answerOn(evidenceOf(last));
    if (trial.isUnfinished) return { result: 'error', output: UNFINISHED };

    const jobTime = jobTimeOf(profile);
    const isWarning = warningOn(evidenceOf(last), remaining) !== undefined;
    const effort = isWarning ? NO_EFFORT : this.#effortFor(kind, trial, lasted, sighting);
    const experiments = this.#experimentsOn(pair, first.calls, effort, profile, play);
    for (const experiment of isWarning && earlier ? [] : experiments) {
      await experiment;
      if ([first, last].some(isExplained)) break;
    }
    await this.#examineIrregularities(pair, jobTime, play);

    const explained = [first, last].find(isExplained);
    if (!explained) this.#unexplained.set(kind, earlier ?? sighting);
    return answerOn(evidenceOf(explained ?? last));
  }

  /** The slowest experiments are made once, when a mismatch shows for the second time. */
  #effortFor(
    kind: string,
    { fault, hasOnlyUsualWrites }: EndedTrial,
    lasted: Millis,
    latest: Sighting,
  ): Effort {
    const earlier = this.#examined.has(kind) ? undefined : this.#unexplained.get(kind);
    if (earlier) this.#examined.add(kind);
    const samples = earlier ? SAMPLES_PER_ROUND * (latest.round - earlier.round) : 0;
    if (lasted < SHORT_TRIAL) return { ...NO_EFFORT, samples };
    return {
      samples,
      // Whole seconds let similar trials share their samples.
      pauseFor: fault === 'race' ? 0 : Math.min(1_000 * Math.ceil(lasted / 1_000), LONGEST_WATCH),
      period: earlier && !hasOnlyUsualWrites ? Math.min(latest.at - earlier.at, LONGEST_WATCH) : 0,
    };
  }

  /** Whether this side's request fails, as with a 500, even when nothing overlaps it. */
  failsInTurn(pair: Pair, side: Side): boolean {
    return this.#samples
      .referenceOf(pair)
      .serial.some(({ calls }) =>
        calls.some((call) => call.side === side && call.outcome === 'unknown'),
      );
  }

  /** What the check has left out for this pair: columns, and tables that background jobs write. */
  uncomparedFor(pair: Pair): { columns: readonly string[]; tablesOfJobs: readonly string[] } {
    return {
      columns: this.#samples.referenceOf(pair).varying,
      tablesOfJobs: this.#samples.tablesOfJobs,
    };
  }
}

/** A time in which each background job writes at least once. It is 0 if none writes. */
const jobTimeOf = ({ writesEvery }: CallProfile): Millis =>
  writesEvery === undefined ? 0 : Math.round(1.5 * writesEvery + 200);

/** The tables in which a worker looks for the jobs of these requests. */
const queuesIn = (profile: CallProfile, pair: Pair): string[] =>
  pair.some((index) => profilesIn(profile)[index]?.isAsync) ? polledTablesOf(profile) : [];
