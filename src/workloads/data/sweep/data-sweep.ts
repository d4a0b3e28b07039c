/**
 * Tests whether the data of a service survives races and faults. A call is one run of `--load`, and
 * its requests are the queries and commands that the service then sends to its servers. Most trials
 * (`DataCase`) hold back one request while a second call, the rival, runs. Then they check the
 * user's invariants. `test` takes three steps with this class:
 *
 * 1. `race` lets two calls overlap. That also shows where something keeps the rival out.
 * 2. `planFaults` measures how long that lasts after the first instance has died.
 * 3. `injectFaults` kills calls, loses their replies, and holds them for longer than that.
 *
 * The search (src/search) runs the trials, retries them, and has their bugs confirmed.
 */

import { availableParallelism } from 'node:os';
import { DATA_FAULTS } from '../../../model/data.ts';
import type { OnInternalError } from '../../../model/errors.ts';
import { plural } from '../../../model/phrases.ts';
import type { QuestionId } from '../../../model/question.ts';
import type { DataFacts } from '../../../model/test-facts.ts';
import type { ShardPart } from '../../../search/planned-trial.ts';
import { type RoundOptions, Search } from '../../../search/search.ts';
import { type DataCase, topologyOfCases } from '../plan/plan-data.ts';
import {
  failedMeasurementInWords,
  INJECTED_FAULTS,
  planFault,
  type SoundRequest,
  type Takeover,
  timeoutsOf,
} from '../plan/plan-faults.ts';
import { planRaces, type RacePlan, ROUND_OVERHEAD } from '../plan/plan-races.ts';
import { isLeaseTooLong, measureTakeover } from '../plan/takeover.ts';
import {
  type DataSearchOptions,
  DataSearchRules,
  type DataSuspicion,
  type PlayedBatch,
} from './data-search.ts';
import { DataTally } from './data-tally.ts';

export interface DataSweepOptions extends DataSearchOptions {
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
  readonly #search: Search<DataCase, DataSuspicion, PlayedBatch>;
  /** Counts the planned trials and their answers, for the report. */
  readonly #tally: DataTally;
  readonly #races: RacePlan;
  /** By the name of a trial: why its latest try got no answer. */
  readonly #doubts = new Map<string, string | undefined>();
  /** How soon the rival gets in after the first instance has died. `planFaults` measures it. */
  #takeover: Takeover | undefined;
  /** Whether a run that has finished its trials may get more, and so is worth keeping. */
  #hasMoreTrials = true;

  constructor(options: DataSweepOptions) {
    const { calls, runs, signal, ignored, shard, onInternalError } = options;
    this.#options = options;
    this.#rules = new DataSearchRules(options);
    this.#tally = new DataTally(this.#rules.outcomes, shard);
    this.#races = planRaces(calls);
    this.#search = new Search<DataCase, DataSuspicion, PlayedBatch>(this.#rules, {
      admit: runs.admit,
      signal,
      ignored,
      onInternalError,
      discard: (batch) => runs.giveBack(batch.runs, this.#hasMoreTrials),
      onDecision: (suspicion, decision) => this.#tally.addDecision(suspicion, decision),
      onNoAnswer: ({ name }, reason) => {
        this.#doubts.set(name, reason);
        this.#tally.doubt = reason && `In the trial ${name}, ${reason.replace(/\.$/, '')}.`;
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
    const { calls, service } = this.#options;
    const { leftOut, faults } = this.#tally;
    const { seenOnce } = this.#rules;
    return {
      requests: calls.requests.length,
      faults,
      ...(!this.showsLock && { showsNoLock: true }),
      ...(leftOut > 0 && { leftOut }),
      ...(Number(faults['delay']?.held) > 0 && { heldFor: timeoutsOf(calls, service) }),
      ...(seenOnce.length > 0 && { seenOnce }),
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
   * Whether the service takes a lock of its own, or works off jobs under one. A row lock in an
   * ordinary transaction does not count, and neither does a second call that finds the work done.
   */
  get showsLock(): boolean {
    const { locks, loop, callsWork } = this.#options.calls;
    const isLock = ({ keptOut, foundDone }: SoundRequest): boolean =>
      keptOut !== undefined &&
      (Boolean(loop ?? callsWork) || (keptOut !== 'blocked' && !foundDone));
    return locks === true || this.#soundRequests().some(isLock);
  }

  /** Every part of `--shard` runs all races, since it needs them to plan the faults. */
  async race(): Promise<void> {
    const { first, later, leftOut } = this.#races;
    this.#tally.setPlan('race', { cases: [...first, ...later], leftOut });
    // The start of further instances would only slow down the races that find most bugs.
    await this.#tryAll(first, { mostRuns: 1 });
    await this.#tryAll(later, { mostRuns: availableParallelism() });
  }

  /**
   * Call it after the races.
   * @returns the questions of the report that the planned trials answer, such as `holder-paused`
   */
  async planFaults(): Promise<QuestionId[]> {
    const { calls, service, signal } = this.#options;
    const sound = this.#soundRequests();
    const takeover = await this.#measureTakeover(sound);
    // The faults stay unplanned, so that the report counts them as not tested.
    if (signal.aborted) return [];
    this.#takeover = takeover;

    const planning = {
      service,
      calls,
      // One server, where that can stand in for a cluster.
      fewestServers: topologyOfCases([], service),
      barriers: sound.flatMap(({ barrier }) => barrier ?? []),
      sound,
      hasRace: this.hasRace,
      areRacesCutShort: this.#tally.faults['race']?.isBroken === true,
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

  /** The measurement chooses its trials, and this method runs them through the search. */
  #measureTakeover(sound: readonly SoundRequest[]): Promise<Takeover> {
    const { calls, service, doing } = this.#options;
    return measureTakeover(sound, calls, service, async (timingTrials) => {
      if (timingTrials.length > 0) doing("timing the takeover of a dead instance's work");
      await this.#tryAll(timingTrials, { onProgress() {} });
      // For each timing trial: the record of its two calls, or else why it has none.
      return ({ name }) => this.#rules.outcomes.get(name)?.race ?? this.#doubts.get(name);
    });
  }

  /** Call it after `planFaults`. */
  async injectFaults(): Promise<void> {
    const cases = INJECTED_FAULTS.flatMap((fault) => this.#tally.casesToRun(fault));
    const onProgress = (progress: { readonly waiting: number }): void => {
      this.#hasMoreTrials = progress.waiting > 0;
      this.#showProgress(progress);
    };
    await this.#tryAll(cases, { onProgress, mostRuns: availableParallelism() });
  }

  /**
   * The requests at which a race with the other instance left the invariants true, each with what
   * the rival met there. They are in the order of the call.
   */
  #soundRequests(): SoundRequest[] {
    const { first, later } = this.#races;
    const races = [...first, ...later].filter(
      ({ trial: { data } }) => !data.oneInstance && !data.beforeCommit,
    );
    return this.#options.calls.requests.flatMap((at) => {
      const name = races.find(({ trial }) => trial.data.at === at)?.name ?? '';
      const { result, race } = this.#rules.outcomes.get(name) ?? {};
      return result === 'holds' && race ? { ...race, at } : [];
    });
  }

  readonly #showProgress = ({ waiting }: { readonly waiting: number }): void =>
    this.#options.doing(
      waiting > 0 ? plural(waiting, 'more trial') : 'waiting for its last trials',
    );

  #tryAll(cases: readonly DataCase[], options: Partial<RoundOptions<DataCase>>): Promise<void> {
    const { calls, runs } = this.#options;
    const { startTime } = runs;
    const roundTime = 2 * (calls.duration ?? 0) + ROUND_OVERHEAD;
    return this.#search.tryAll(cases, {
      // An estimate of a trial's duration. After a kill, an instance starts again.
      timeOf: ({ trial: { data } }) =>
        (data.rounds ?? 1) * roundTime +
        (data.fault === 'kill' ? startTime / 2 : 0) +
        (data.holdsFor ?? (calls.locks || data.fault === 'delay' ? (data.patience ?? 0) : 0)),
      startTime,
      onProgress: this.#showProgress,
      ...options,
    });
  }
}
