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
 */

import type { AppRequest, Pair, Side } from '../../../model/app-request.ts';
import type { CallProfile, DataFault, InvariantReading } from '../../../model/data.ts';
import type { Difference } from '../../../model/duty.ts';
import { appRequestsOf, hasInvariant, type ServiceOptions } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { HOMES } from '../clients/clients.ts';
import { type Mismatch, mayBeStray, mismatchOf, unfinishedWriterOf } from './comparison.ts';
import { differenceInWords, differenceOf } from './difference.ts';
import type { Observation, PlannedCall, PlayOrder, SerialOrder } from './observation.ts';
import { interleavingsOf, MOST_ORDERS, ordersOf, withoutRepeatedRefusals } from './orders.ts';
import { Samples, THE_REPLIES } from './samples.ts';
import * as words from './serial-words.ts';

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

export interface SerialAnswer extends InvariantReading {
  /** Set if the result is `broken`. */
  readonly difference?: Difference;
  /** The tables that differ. */
  readonly tables?: readonly string[];
  /** A rare background job may have made the difference, so the trial should be played again. */
  readonly mayBeStray?: true;
  /** A difference that proves no bug. */
  readonly warning?: string;
  /** Why this pair of requests cannot pass, although no bug is proved. */
  readonly unjudged?: string;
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

  #namerOf(pair: Pair): (side: Side) => string {
    return (side) => this.#requestsOf(pair)[side - 1]?.name ?? '';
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

  /**
   * Undefined if a serial order explains the observation, also one of interleaved HTTP requests.
   */
  #mismatchOf(pair: Pair, observation: Observation): Mismatch | undefined {
    const { serial, interleaved, clientOf, resultOf } = this.#samples.referenceOf(pair);
    const result = resultOf(observation);
    return mismatchOf(result, [...serial, ...interleaved], clientOf);
  }

  /**
   * The observations have the same calls, and were made before and after the wait for `--settle`.
   */
  async #lookForReason(
    pair: Pair,
    observations: readonly [Observation, Observation],
    { pauseFor, idleFor }: typeof NO_WAITS,
    play: PlayOrder,
  ): Promise<void> {
    const isExplained = (): boolean => observations.some((one) => !this.#mismatchOf(pair, one));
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
      if (isExplained()) return;
      await experiment();
    }
  }

  /**
   * Call it after `prepare`, when the calls are over. It may play orders, which replaces the data.
   */
  async judge(trial: EndedTrial, profile: CallProfile, play: PlayOrder): Promise<SerialAnswer> {
    const { pair, fault, beganAt } = trial;
    const first = await trial.observe();
    const mismatch = this.#mismatchOf(pair, first);
    if (!mismatch) return this.#answerIfExplained(pair, first);

    const lasted = this.#now() - beganAt;
    const kind = [pair, fault, mismatch.tables.toSorted(), mismatch.hasOtherReplies].join(';');
    const seenAt = this.#unexplained.get(kind);
    let last = first;
    // The same mismatch has outlasted `--settle` before.
    if (seenAt === undefined) {
      await trial.settle(async () => {
        last = await trial.observe();
        return !this.#mismatchOf(pair, last);
      });
    }
    if (this.#mismatchOf(pair, last) && trial.isUnfinished) {
      return { result: 'error', output: words.UNFINISHED };
    }
    const jobTime = jobTimeOf(profile);
    const isWarning = this.#excuseOf(trial, last) !== undefined;
    if (!isWarning || seenAt === undefined) {
      const waits = isWarning ? NO_WAITS : this.#waitsFor(trial, lasted, kind);
      const idleFor = Math.max(jobTime, waits.idleFor);
      await this.#lookForReason(pair, [first, last], { ...waits, idleFor }, play);
    }
    await this.#examineIrregularities(pair, jobTime, play);

    const explained = [first, last].find((observation) => !this.#mismatchOf(pair, observation));
    if (explained) return this.#answerIfExplained(pair, explained);
    this.#unexplained.set(kind, seenAt ?? beganAt);
    return this.#answerIfUnexplained(trial, last);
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

  #describe(pair: Pair, observation: Observation, mismatch: Mismatch) {
    const result = this.#samples.referenceOf(pair).resultOf(observation);
    const showsValues = this.#options.showValues === true;
    const difference = differenceOf(result, mismatch, { nameOf: this.#namerOf(pair), showsValues });
    return { difference, what: differenceInWords(difference, mismatch) };
  }

  /** Why a pair cannot pass, whatever its trials show. */
  #whyUnjudged(pair: Pair, leastOddSamples: number): string | undefined {
    const { irregularities, serial, hasChanges } = this.#samples.referenceOf(pair);
    const names = this.#requestsOf(pair).map(({ name }) => name);
    const irregular = irregularities.filter(({ oddSamples }) => oddSamples >= leastOddSamples);
    if (irregular.length > 0) return words.doesNotRepeat(names, irregular);
    const isBlind =
      !hasChanges &&
      serial.every(({ calls }) => calls.every(({ outcome }) => outcome === 'accepted'));
    return isBlind && !hasInvariant(this.#options) ? words.nothingToCompare(names) : undefined;
  }

  #answerIfExplained(pair: Pair, observation: Observation): SerialAnswer {
    const unjudged = this.#whyUnjudged(pair, 2);
    if (unjudged !== undefined) return { result: 'error', output: unjudged, unjudged };
    const { serial, clientOf, resultOf } = this.#samples.referenceOf(pair);
    const withWholeCalls = mismatchOf(resultOf(observation), serial, clientOf);
    if (!withWholeCalls) return { result: 'holds', output: words.AS_IN_TURN };
    const { what } = this.#describe(pair, observation, withWholeCalls);
    const names = this.#requestsOf(pair).map(({ name }) => name);
    return { result: 'holds', output: words.AS_IN_TURN, warning: words.interleaves(names, what) };
  }

  /**
   * Why a mismatch proves no bug, as a function of what differs. Undefined if it does prove one.
   */
  #excuseOf(
    { pair, fault }: EndedTrial,
    observation: Observation,
  ): ((what: string) => string) | undefined {
    const { serial, clientOf, resultOf } = this.#samples.referenceOf(pair);
    const mismatch = this.#mismatchOf(pair, observation);
    const requests = this.#requestsOf(pair);
    const nameOf = this.#namerOf(pair);
    if (!mismatch) return undefined;
    if (fault === 'kill') return (what) => words.afterKill(nameOf(1), what);
    const writer = unfinishedWriterOf(resultOf(observation), serial, mismatch, clientOf);
    if (writer) return (what) => words.leftBehind(nameOf(writer.side), writer, fault, what);
    // HTTP promises only that a repeated DELETE has no further effect, and not how it is answered.
    const areDeletions = requests.every((one) => 'http' in one && one.http.method === 'DELETE');
    return areDeletions && mismatch.tables.length === 0
      ? () => words.deletedTwice(requests.map(({ name }) => name))
      : undefined;
  }

  #answerIfUnexplained(trial: EndedTrial, observation: Observation): SerialAnswer {
    const { pair } = trial;
    const { serial, irregularities, resultOf } = this.#samples.referenceOf(pair);
    const mismatch = this.#mismatchOf(pair, observation) as Mismatch;
    const isIrregular = (name: string): boolean => irregularities.some(({ what }) => what === name);
    const isInDoubt =
      isIrregular(THE_REPLIES) || (!mismatch.hasOtherReplies && mismatch.tables.every(isIrregular));
    const unjudged = isInDoubt ? this.#whyUnjudged(pair, 1) : undefined;
    if (unjudged !== undefined) return { result: 'error', output: unjudged, unjudged };

    const { difference, what } = this.#describe(pair, observation, mismatch);
    const output = words.differs(what);
    const warning = this.#excuseOf(trial, observation)?.(what);
    if (warning !== undefined) return { result: 'holds', output: warning, warning };
    const hasSeveralSteps = observation.calls.some(({ steps }) => steps.length > 1);
    if (hasSeveralSteps && interleavingsOf(observation.calls).length > MOST_ORDERS) {
      return { result: 'error', output: words.tooManySteps(what) };
    }
    const isStray = mayBeStray(resultOf(observation), serial, mismatch);
    const { tables } = mismatch;
    const labelled =
      trial.fault === 'race' ? difference : { ...difference, hasFault: true as const };
    return {
      result: 'broken',
      output,
      difference: labelled,
      tables,
      ...(isStray && { mayBeStray: true }),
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
