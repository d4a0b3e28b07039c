/**
 * Tests whether the data of a service survives races and faults at each request of one call. A call
 * is one run of `--load`, and its requests are the queries and commands that the service then sends
 * to its servers. Every trial (`DataCase`) holds back a request while a second instance, the rival,
 * makes the same call, and then checks the user's invariants. `test` takes three steps with it:
 *
 * 1. `race` holds each request for a moment. That shows where something keeps the rival out.
 * 2. `planFaults` measures how long that lasts after the first instance has died.
 * 3. `injectFaults` holds those requests for longer than that, with a pause or another fault.
 *
 * The search (src/search) runs the trials, retries them, and confirms their bugs.
 */

import { DATA_FAULTS } from '../../model/data.ts';
import type { OnInternalError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import type { DataFacts } from '../../model/test-facts.ts';
import type { ShardPart } from '../../search/planned-trial.ts';
import type { Admit } from '../../search/run-batches.ts';
import { type RoundOptions, Search } from '../../search/search.ts';
import { type DataSearchOptions, DataSearchRules, type DataSuspicion } from './data-search.ts';
import { DataTally } from './data-tally.ts';
import { casesAt, type DataCase, topologyOfCases } from './plan-data.ts';
import {
  failedMeasurementInWords,
  INJECTED_FAULTS,
  planFault,
  RIVAL_DELAY,
  type SoundRequest,
  type Takeover,
} from './plan-faults.ts';
import { isLeaseTooLong, measureTakeover } from './takeover.ts';

export interface DataSweepOptions extends DataSearchOptions {
  /** Waits until the command's scheduler has room for another run. */
  readonly admit: Admit;
  /** The bugs of `--ignore`. */
  readonly ignored: readonly string[];
  readonly shard?: ShardPart | undefined;
  /** Shows a line of progress. */
  readonly doing: (text: string) => void;
  readonly onInternalError: OnInternalError;
}

export class DataSweep {
  readonly #options: DataSweepOptions;
  /** Runs the trials for the search, and keeps the latest outcome of each in `outcomes`. */
  readonly #rules: DataSearchRules;
  readonly #search: Search<DataCase, DataSuspicion>;
  /** Counts the planned trials and their answers, for the report. */
  readonly #tally: DataTally;
  readonly #races: readonly DataCase[];
  /** By the name of a trial: why its latest try got no answer. */
  readonly #doubts = new Map<string, string | undefined>();
  /** How soon the rival gets in after the first instance has died. `planFaults` measures it. */
  #takeover: Takeover | undefined;

  constructor(options: DataSweepOptions) {
    const { calls, runner, admit, signal, ignored, shard, onInternalError } = options;
    this.#options = options;
    this.#rules = new DataSearchRules(options);
    this.#tally = new DataTally(this.#rules.outcomes, shard);
    this.#races = casesAt('race', calls.requests, calls);
    this.#search = new Search<DataCase, DataSuspicion>(this.#rules, {
      admit,
      signal,
      ignored,
      onInternalError,
      discard: (result) => runner.discard(result),
      onDecision: (suspicion, decision) => this.#tally.addDecision(suspicion, decision),
      onNoAnswer: ({ name }, reason) => {
        this.#doubts.set(name, reason);
        this.#tally.doubt = reason;
      },
    });
  }

  /** What has been tried so far. It may be read at any time, also after an error. */
  get facts(): DataFacts {
    const takeover = this.#takeover;
    // The doubt tells the user why trials have no answer.
    const doubt =
      takeover?.kind === 'unmeasured'
        ? `Some faults were not tried, since ${failedMeasurementInWords(takeover.cause)}.`
        : this.#tally.doubt;
    return {
      requests: this.#options.calls.requests.length,
      faults: this.#tally.faults,
      ...(doubt !== undefined && { doubt }),
      ...(takeover?.claimKeptFor !== undefined && { claimKeptFor: takeover.claimKeptFor }),
    };
  }

  /** Whether two calls at once break the data without any fault. Most faults are then not tried. */
  get hasRace(): boolean {
    return this.#tally.hasRace;
  }

  /** Whether the service's lock has a longer lease than the test is willing to wait for. */
  get isLeaseTooLong(): boolean {
    return isLeaseTooLong(this.#options.calls, this.#options.service);
  }

  /**
   * Whether something, such as a lock, has kept the rival out in a race. The server at which that
   * happened is the barrier.
   */
  get hasBarrier(): boolean {
    return [...this.#rules.outcomes.values()].some(({ race }) => race?.barrier !== undefined);
  }

  /** Every part of `--shard` runs all races, since it needs them to plan the faults. */
  async race(): Promise<void> {
    this.#tally.setPlan('race', { cases: this.#races });
    await this.#tryAll(this.#races, this.#showProgress);
  }

  /**
   * Call it after the races.
   * @returns the questions of the report that the planned trials answer, such as `holder-paused`
   */
  async planFaults(): Promise<QuestionId[]> {
    const { calls, service, signal, doing } = this.#options;
    const sound = this.#soundRequests();
    const guarded = sound.filter(({ barrier }) => barrier !== undefined);
    // The measurement chooses its trials, and this function runs them through the search.
    const takeover = await measureTakeover(guarded, calls, service, async (timingTrials) => {
      if (timingTrials.length > 0) doing("timing the takeover of a dead copy's work");
      await this.#tryAll(timingTrials);
      // For each timing trial: the record of its two calls, or else why it has none.
      return ({ name }) => this.#rules.outcomes.get(name)?.race ?? this.#doubts.get(name);
    });
    signal.throwIfAborted();
    this.#takeover = takeover;

    const planning = {
      service,
      calls,
      // One server, where that can stand in for a cluster.
      fewestServers: topologyOfCases([], service),
      barriers: guarded.flatMap(({ barrier }) => barrier ?? []),
      sound,
      hasRace: this.hasRace,
      takeover,
    };
    const questions: QuestionId[] = [];
    for (const fault of INJECTED_FAULTS) {
      const plan = planFault(fault, planning);
      this.#tally.setPlan(fault, plan);
      // Correct data after a kill says nothing about a lock that stays with its dead holder.
      const isTakenOver = takeover.kind === 'after';
      const answersQuestions = fault !== 'kill' || isTakenOver;
      // The table has the questions that each fault answers.
      if (plan.skipped === undefined && answersQuestions) questions.push(...DATA_FAULTS[fault]);
    }
    return questions;
  }

  /** Call it after `planFaults`. */
  async injectFaults(): Promise<void> {
    const cases = INJECTED_FAULTS.flatMap((fault) => this.#tally.casesToRun(fault));
    await this.#tryAll(cases, this.#showProgress);
  }

  /** The requests at which a race left the invariants true, each with what the rival met there. */
  #soundRequests(): SoundRequest[] {
    return this.#races.flatMap(({ name, trial }) => {
      const { at } = trial.data;
      const { result, race } = this.#rules.outcomes.get(name) ?? {};
      if (result !== 'holds' || !at) return [];
      return { at, barrier: race?.barrier, foundDone: race?.foundDone };
    });
  }

  readonly #showProgress = ({ waiting }: { readonly waiting: number }): void =>
    this.#options.doing(
      waiting > 0 ? plural(waiting, 'more trial') : 'waiting for its last trials',
    );

  #tryAll(
    cases: readonly DataCase[],
    onProgress: RoundOptions<DataCase>['onProgress'] = () => {},
  ): Promise<void> {
    const { gap } = this.#options.calls;
    return this.#search.tryAll(cases, {
      // An estimate of a trial's duration. `patience` is how long its rival keeps trying, and `gap`
      // is the longest time between two requests of a call.
      timeOf: ({ trial }) => (trial.data.patience ?? 0) + 2 * gap + RIVAL_DELAY / 3,
      startTime: this.#rules.startTime,
      onProgress,
    });
  }
}
