/**
 * The serial check: calls at once must end as they would in some order, one after the other. It
 * needs no knowledge of the application, because the application itself supplies the expected
 * results.
 *
 * Before a trial, it plays each order of the trial's calls twice. If the trial then ends
 * differently, it first looks for an innocent reason, each time by an experiment:
 * - The application may still be at work, so it waits for `--settle`.
 * - A command may send several HTTP requests, so it lets those take turns.
 * - A value may depend on the clock or on chance, so it plays the orders again.
 * - Data may expire during a long trial, so it plays them with as long a pause.
 * - A background job may have written, so it watches the idle instances.
 *
 * serial-answer.ts then decides what the result means.
 */

import type { AppRequest, Pair, Side } from '../../../model/app-request.ts';
import type { CallProfile, DataFault } from '../../../model/data.ts';
import { appRequestsOf, type ServiceOptions } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { HOMES } from '../clients/clients.ts';
import type { Observation, PlannedCall, PlayOrder, SerialOrder } from './observation.ts';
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
/** With this many samples, a single odd one can be told from an order that does not repeat. */
const SAMPLES_OF_IRREGULAR_ORDER = 6;
/**
 * A rare background job is unlikely to hit a trial that is shorter than this, and its repeat too.
 */
const SHORT_TRIAL: Millis = 1_000;
const LONGEST_WATCH: Millis = 30_000;
const NO_WAITS = { pauseFor: 0, idleFor: 0 };

/** A trial whose calls are over. */
export interface EndedTrial {
  readonly pair: Pair;
  readonly fault: DataFault;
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
  /** When each kind of mismatch was first seen, if no experiment has explained it. */
  readonly #unexplained = new Map<string, number>();
  /** The kinds of mismatch for which the idle instances have been watched at length. */
  readonly #watched = new Set<string>();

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
        .find((order) => this.#samples.countOf(order) < SAMPLES_OF_IRREGULAR_ORDER);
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
    for (const order of this.#ordersOf(pair, usual)) {
      await this.#playUntil(SAMPLES_OF_ORDER, order, play);
    }
    await this.#examineIrregularities(pair, jobTime, play);
  }

  #evidenceOf({ pair, fault }: EndedTrial, observation: Observation): Evidence {
    const reference = this.#samples.referenceOf(pair);
    return {
      observation,
      fault,
      reference,
      requests: this.#requestsOf(pair),
      options: this.#options,
    };
  }

  #isExplained(trial: EndedTrial, observation: Observation): boolean {
    return !mismatchIn(this.#evidenceOf(trial, observation));
  }

  /**
   * The observations have the same calls, and were made before and after the wait for `--settle`.
   */
  async #lookForReason(
    trial: EndedTrial,
    observations: readonly [Observation, Observation],
    { pauseFor, idleFor }: typeof NO_WAITS,
    play: PlayOrder,
  ): Promise<void> {
    const { pair } = trial;
    const [{ calls }] = observations;
    const hasSeveralSteps = calls.some(({ steps }) => steps.length > 1);
    const orders = this.#ordersOf(pair, withoutRepeatedRefusals(calls));
    const experiments = [
      ...orders.map((order) => async () => {
        const count = Math.max(SAMPLES_OF_ORDER, this.#samples.countOf(order) + 1);
        await this.#playUntil(count, order, play);
      }),
      ...(hasSeveralSteps ? interleavingsOf(calls).slice(0, MOST_ORDERS) : []).map(
        (turns) => () => this.#playUntil(1, { pair, calls, turns }, play),
      ),
      ...(pauseFor > 0 ? orders : []).map(
        (order) => () => this.#playUntil(1, { ...order, idleFor: pauseFor }, play),
      ),
      async () => (idleFor > 0 ? this.#watchJobs(pair, idleFor, play) : undefined),
    ];
    for (const experiment of experiments) {
      if (observations.some((one) => this.#isExplained(trial, one))) return;
      await experiment();
    }
  }

  /**
   * Call it after `prepare`, when the calls are over. It may play orders, which replaces the data.
   */
  async judge(trial: EndedTrial, profile: CallProfile, play: PlayOrder): Promise<SerialAnswer> {
    const { pair, fault, beganAt } = trial;
    const first = await trial.observe();
    const mismatch = mismatchIn(this.#evidenceOf(trial, first));
    if (!mismatch) return answerOn(this.#evidenceOf(trial, first));

    const lasted = this.#now() - beganAt;
    const kind = [pair, fault, mismatch.tables.toSorted(), mismatch.hasOtherReplies].join(';');
    const seenAt = this.#unexplained.get(kind);
    let last = first;
    // The same mismatch has outlasted `--settle` before.
    if (seenAt === undefined) {
      await trial.settle(async () => {
        last = await trial.observe();
        return this.#isExplained(trial, last);
      });
    }
    const settled = this.#evidenceOf(trial, last);
    const remaining = mismatchIn(settled);
    if (!remaining) return answerOn(settled);
    if (trial.isUnfinished) return { result: 'error', output: UNFINISHED };

    const jobTime = jobTimeOf(profile);
    const isWarning = warningOn(settled, remaining) !== undefined;
    if (!isWarning || seenAt === undefined) {
      const waits = isWarning ? NO_WAITS : this.#waitsFor(trial, lasted, kind);
      const idleFor = Math.max(jobTime, waits.idleFor);
      await this.#lookForReason(trial, [first, last], { ...waits, idleFor }, play);
    }
    await this.#examineIrregularities(pair, jobTime, play);

    const explained = [first, last].find((observation) => this.#isExplained(trial, observation));
    if (!explained) this.#unexplained.set(kind, seenAt ?? beganAt);
    return answerOn(this.#evidenceOf(trial, explained ?? last));
  }

  /** How long the slow experiments must wait. Only a long trial needs them. */
  #waitsFor({ fault, beganAt }: EndedTrial, lasted: Millis, kind: string): typeof NO_WAITS {
    if (lasted < SHORT_TRIAL) return NO_WAITS;
    const seenAt = this.#unexplained.get(kind);
    // If a periodic job has caused this mismatch twice, its period fits between the two trials.
    const isWatchDue = seenAt !== undefined && !this.#watched.has(kind);
    if (isWatchDue) this.#watched.add(kind);
    return {
      // Whole seconds let similar trials share their samples.
      pauseFor: fault === 'race' ? 0 : Math.min(1_000 * Math.ceil(lasted / 1_000), LONGEST_WATCH),
      idleFor: isWatchDue ? beganAt - seenAt : 0,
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
