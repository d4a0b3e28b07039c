/**
 * Tests whether the data of a service survives races and faults. A call is the handling of one
 * `--request` or `--load`, and its requests are the queries and commands that the service then
 * sends to its servers. Most trials (`DataCase`) hold back one request while a second call, the
 * rival, runs. Then they check the data. `test` takes three steps with this class:
 *
 * 1. `race` lets two calls overlap. That also shows where something keeps the rival out.
 * 2. `planFaults` measures how long that lasts after the first instance has died, and how soon
 *    the job of a dead worker is done again.
 * 3. `injectFaults` kills calls, loses their replies, and holds them for longer than that.
 *
 * Each pair of requests has its own plan (pair-sweep.ts). The search (src/search) runs the trials
 * of all pairs, retries them, and has their bugs confirmed.
 */

import { availableParallelism } from 'node:os';
import type { Pair } from '../../../model/app-request.ts';
import { type CallProfile, DATA_FAULTS, type DataFault, profilesIn } from '../../../model/data.ts';
import type { OnInternalError } from '../../../model/errors.ts';
import { grouped } from '../../../model/grouped.ts';
import type { PlannedWork } from '../../../model/planned-work.ts';
import type { QuestionId } from '../../../model/question.ts';
import { rolesOf } from '../../../model/roles.ts';
import { hasInvariant } from '../../../model/service.ts';
import {
  type DataFacts,
  faultsOfAllRoles,
  joinedFaults,
  type PairFacts,
  type RoleFacts,
} from '../../../model/test-facts.ts';
import type { Millis } from '../../../model/time.ts';
import { isInShard, type ShardPart } from '../../../search/planned-trial.ts';
import { type RoundOptions, Search } from '../../../search/search.ts';
import type { TrialProgress } from '../../../search/trial-queue.ts';
import { withCalls } from '../data-service.ts';
import { pairNameOf, pairsOf } from '../plan/pairs.ts';
import type { DataCase } from '../plan/plan-data.ts';
import {
  type FaultPlan,
  failedMeasurementInWords,
  injectedFaultsOf,
  type SoundRequest,
  sharedAmong,
  type Takeover,
  timeoutsOf,
} from '../plan/plan-faults.ts';
import { isLeaseTooLong, planTakeover } from '../plan/takeover.ts';
import { likelyRacesOf } from '../races/forecast.ts';
import { type DataSearchOptions, DataSearchRules } from './data-search.ts';
import type { DataTally } from './data-tally.ts';
import { PairSweep, type RoleFault } from './pair-sweep.ts';
import type { DataSuspicion, PlayedBatch } from './played-batch.ts';
import { timeOfTrial } from './trial-time.ts';

export interface DataSweepOptions extends Omit<DataSearchOptions, 'currentCalls'> {
  readonly calls: CallProfile;
  /** The bugs of `--ignore`. */
  readonly ignored: readonly string[];
  readonly shard?: ShardPart | undefined;
  /** No faults follow the races, so none count as untried. */
  readonly isRacesOnly?: boolean | undefined;
  readonly onInternalError: OnInternalError;
}

/** A trial, for the progress display. */
export interface DataWork extends PlannedWork, RoleFault {}

export class DataSweep {
  #options: DataSweepOptions;
  /** Runs the trials for the search, and keeps the latest outcome of each in `outcomes`. */
  readonly #rules: DataSearchRules;
  readonly #search: Search<DataCase, DataSuspicion, PlayedBatch>;
  /** The faults that follow the races. */
  readonly #faults: readonly DataFault[];
  /** The pairs that this machine tests. */
  readonly #pairs: PairSweep[];
  /** By the name of a trial: why its latest try got no answer. */
  readonly #doubts = new Map<string, string | undefined>();
  /** Why the latest trial without an answer has none. */
  #doubt: string | undefined;
  /**
   * For each request, how soon the rival gets in after the first instance has died. `planFaults`
   * measures it.
   */
  readonly #takeovers = new Map<number, Takeover>();
  /** Whether a run that has finished its trials may get more, and so is worth keeping. */
  #hasMoreTrials = true;
  #areDeploysPlanned = false;

  constructor(options: DataSweepOptions) {
    const { service, calls, runs, signal, ignored, shard, onInternalError } = options;
    this.#options = options;
    this.#rules = new DataSearchRules(
      { ...options, currentCalls: () => this.#options.calls },
      (dataCase) => this.#pairOf(dataCase).races,
    );
    this.#faults = options.isRacesOnly ? [] : injectedFaultsOf(service);

    // The parts of `--shard` share the pairs. A single pair is shared trial by trial.
    this.#pairs = pairsOf(calls)
      .raced.map((pair) => this.#sweepOf(pair))
      .filter(({ shardName }) => !calls.others || isInShard(shardName, shard));
    this.#search = new Search<DataCase, DataSuspicion, PlayedBatch>(this.#rules, {
      admit: runs.admit,
      signal,
      ignored,
      onInternalError,
      discard: (batch) => runs.giveBack(batch.runs, this.#hasMoreTrials),
      onDecision: (suspicion, decision) =>
        this.#pairOf(suspicion.blamed)
          .tallies.get(suspicion.blamed.trial.data.at?.worker)
          ?.addDecision(suspicion, decision, this.#rules.provingTrialsOf(suspicion)),
      onNoAnswer: ({ name }, reason) => {
        this.#doubts.set(name, reason);
        this.#doubt = reason && `In the trial ${name}, ${reason.replace(/\.$/, '')}.`;
      },
    });
  }

  #sweepOf(pair: Pair): PairSweep {
    const { service, calls, shard } = this.#options;
    const { outcomes } = this.#rules;
    return new PairSweep({
      pair,
      service,
      calls,
      outcomes,
      faults: this.#faults,
      shard: calls.others ? undefined : shard,
    });
  }

  #pairOf({ trial }: DataCase): PairSweep {
    const name = pairNameOf(trial.data.pair);
    return this.#pairs.find(({ pair }) => pairNameOf(pair) === name) as PairSweep;
  }

  /** What has been tried so far. It may be read at any time, also after an error. */
  get facts(): DataFacts {
    const { calls, service } = this.#options;
    const takeovers = [...this.#takeovers.values()];
    const unmeasured = takeovers.find((takeover) => takeover.kind === 'unmeasured');
    // The doubt tells the user why trials have no answer.
    const doubt = unmeasured
      ? `Some faults were not tried, since ${failedMeasurementInWords(unmeasured.cause)}.`
      : this.#doubt;
    const roles = this.#roleFacts;
    const faults = faultsOfAllRoles(roles);
    const leftOut = this.#tallies.reduce((sum, tally) => sum + tally.leftOut, 0);
    const [claimKeptFor] = takeovers.flatMap((takeover) => takeover.claimKeptFor ?? []);
    const { seenOnce, serialFacts, occurrences } = this.#rules;
    const searchedFor = (kind: 'race' | 'fault'): string[] =>
      [...grouped(this.#pairs, ({ route }) => route)].flatMap(([route, pairs]) =>
        pairs.every((pair) => pair.isSearchedFor(kind)) ? route : [],
      );
    const profiles = profilesIn(calls);
    return {
      requests: profiles.reduce((sum, { requests }) => sum + requests.length, 0),
      faults,
      ...(rolesOf(service.source).length > 1 && { roles }),
      ...(calls.others && { pairs: this.#pairFacts }),
      ...(service.source.service?.verifySerial && { serial: serialFacts }),
      ...(hasInvariant(service.source.service ?? {}) && { hasInvariant: true }),
      ...(!this.showsLock && { showsNoLock: true }),
      ...(leftOut > 0 && { leftOut }),
      ...(Number(faults['delay']?.held) > 0 && { heldFor: timeoutsOf(calls, service) }),
      ...(seenOnce.length > 0 && { seenOnce }),
      ...(occurrences.length > 0 && { occurrences }),
      ...(this.#options.acceptance && {
        searched: { race: searchedFor('race'), fault: searchedFor('fault') },
      }),
      ...(doubt !== undefined && { doubt }),
      ...(claimKeptFor !== undefined && { claimKeptFor }),
    };
  }

  /** How far each trial is that has been planned so far. */
  get progress(): DataWork[] {
    const faults = this.#faults;
    const queued = this.#search.progress.filter(({ trial }) => trial.trial.data.fault !== 'race');
    const queuedNames = new Set(queued.map(({ trial }) => trial.name));
    const ofLaterRounds = faults
      .flatMap((fault) => this.#tallies.flatMap((tally) => tally.casesToRun(fault)))
      .filter((trial) => !queuedNames.has(trial.name) && !this.#search.isNeedless(trial))
      .map((trial) => ({ trial, usual: this.#timeOf(trial), state: 'waiting' as const }));
    const work = [...this.#progressOfRaces, ...queued, ...ofLaterRounds].map(
      ({ trial: { trial }, usual, state }) => ({
        usual,
        state,
        fault: trial.data.fault as DataFault,
        worker: trial.data.at?.worker,
      }),
    );
    if (this.#areDeploysPlanned || !faults.includes('deploy')) return work;
    // Deploys are planned last, and aim at the same queries as the kills, which stand in for them.
    const deploys = work
      .filter(({ fault }) => fault === 'kill')
      .map((kill): DataWork => ({ ...kill, fault: 'deploy', state: 'waiting' }));
    return [...work, ...deploys];
  }

  get #progressOfRaces(): TrialProgress<DataCase>[] {
    const stateOf = (race: DataCase): PlannedWork['state'] => {
      if (this.#rules.outcomes.has(race.name)) return 'done';
      return this.#search.isNeedless(race) ? 'dropped' : 'waiting';
    };
    return likelyRacesOf(this.#pairs.map(({ races }) => races)).map((trial) => ({
      trial,
      usual: this.#timeOf(trial),
      state: stateOf(trial),
    }));
  }

  get #tallies(): DataTally[] {
    return this.#pairs.flatMap(({ tallies }) => [...tallies.values()]);
  }

  /** `undefined` for web, and then the workers that any request gives a job. */
  get #workers(): (string | undefined)[] {
    return [...new Set([undefined, ...this.#pairs.flatMap(({ tallies }) => [...tallies.keys()])])];
  }

  #nameOfRole(worker: string | undefined): string {
    return worker ?? rolesOf(this.#options.service.source)[0]?.name ?? '';
  }

  get #roleFacts(): RoleFacts[] {
    return this.#workers.map((worker) => ({
      name: this.#nameOfRole(worker),
      ...(worker !== undefined && { isWorker: true }),
      faults: this.#pairs
        .map(({ tallies }) => tallies.get(worker)?.faults ?? {})
        .reduce(joinedFaults, {}),
    }));
  }

  get #pairFacts(): PairFacts {
    const { calls } = this.#options;
    const unfinished = [...this.#selfPairs, ...this.#mixedPairs]
      .filter(({ isRaced }) => !isRaced)
      .map(({ inWords }) => inWords);
    return {
      requests: profilesIn(calls).length,
      raced: this.#pairs.length - unfinished.length,
      skipped: pairsOf(calls).skipped,
      ...(unfinished.length > 0 && { unfinished }),
    };
  }

  /** Whether two calls at once break the data without any fault. Most faults are then not tried. */
  get hasRace(): boolean {
    return this.#pairs.some(({ tally }) => tally.hasRace);
  }

  /** The lease of the service's lock, if it is longer than the test is willing to wait for. */
  get tooLongLease(): number | undefined {
    const { calls, service } = this.#options;
    return profilesIn(calls).find((profile) => isLeaseTooLong(profile, service))?.lease;
  }

  /**
   * Whether the service takes a lock of its own, or works off jobs under one. A row lock in an
   * ordinary transaction does not count, and neither does a second call that finds the work done.
   */
  get showsLock(): boolean {
    const { calls } = this.#options;
    const hasJobs = Boolean(calls.loop ?? calls.callsWork);
    const isKeptOut = ({ keptOut }: SoundRequest): boolean => keptOut !== undefined;
    return (
      profilesIn(calls).some(({ locks }) => locks) ||
      this.#selfPairs.some(
        (pair) => pair.showsLease || (hasJobs && pair.soundRequests().some(isKeptOut)),
      )
    );
  }

  get pairCount(): number {
    return this.#pairs.length;
  }

  get #selfPairs(): PairSweep[] {
    return this.#pairs.filter(({ isSelf }) => isSelf);
  }

  get #mixedPairs(): PairSweep[] {
    return this.#pairs.filter(({ isSelf }) => !isSelf);
  }

  /**
   * Most reported races are those of a request with itself, so these come first, and the
   * shortest pairs before the others. A test that is cut short has then done the most useful part.
   */
  async race(): Promise<void> {
    // Pairs of a similar size keep the user's order, and so do their findings.
    const sizeOf = ({ races }: PairSweep): number => Math.floor(races.headway.placesAhead / 10);
    const groups = [this.#selfPairs, this.#mixedPairs].map((pairs) =>
      this.#options.calls.recordedPairs
        ? pairs
        : pairs.toSorted((one, other) => sizeOf(one) - sizeOf(other)),
    );
    // The queue keeps the order only of trials that can share a run.
    const areInOrder = profilesIn(this.#options.calls).every(({ restores }) => restores);
    for (const pairs of areInOrder ? [groups.flat()] : groups) await this.#racePairs(pairs);
  }

  /** Races the pairs by which the profile of a recording has been extended. */
  async raceFurther(calls: CallProfile): Promise<void> {
    const known = pairsOf(this.#options.calls).raced.map(pairNameOf);
    this.#options = { ...this.#options, calls, service: withCalls(this.#options.service, calls) };
    const pairs = pairsOf(calls)
      .raced.filter((pair) => !known.includes(pairNameOf(pair)))
      .map((pair) => this.#sweepOf(pair));
    this.#pairs.push(...pairs);
    await this.#racePairs(pairs);
  }

  #timeOfRaces(pair: PairSweep): Millis {
    // The serial orders and the repeats of a pair take about as long again as its races.
    return 2 * likelyRacesOf([pair.races]).reduce((sum, race) => sum + this.#timeOf(race), 0);
  }

  async #racePairs(pairs: readonly PairSweep[]): Promise<void> {
    // The first race of a pair stands for all of them in the queue.
    const times = new Map(pairs.map((pair) => [pair.races.next, this.#timeOfRaces(pair)]));
    // A further run lacks the sessions that the first one has in its memory.
    const mostRuns = this.#pairs.some(({ isSticky }) => isSticky) ? 1 : availableParallelism();
    await this.#tryAll(
      [...times.keys()].filter((race) => race !== undefined),
      { mostRuns, timeOf: (race) => times.get(race) ?? this.#timeOf(race) },
    );
    await this.#tryAll(
      pairs.flatMap(({ races }) => races.fresh),
      { mostRuns },
    );
  }

  /**
   * Call it after the races.
   * @returns the questions of the report that the planned trials answer, such as `holder-paused`
   */
  async planFaults(): Promise<QuestionId[]> {
    await this.#measureTakeovers();
    // The faults stay unplanned, so that the report counts them as not tested.
    if (this.#options.signal.aborted) return [];
    // Correct data after a kill says nothing about a lock that stays with its dead holder.
    const isTakenOver = [...this.#takeovers.values()].every(({ kind }) => kind === 'after');
    return this.#faultsBeforeDeploys.flatMap((fault) => {
      const isPlanned = this.#workers
        .map((worker) => this.#planFault({ fault, worker }))
        .every(Boolean);
      // The table has the questions that each fault answers.
      return isPlanned && (fault !== 'kill' || isTakenOver) ? DATA_FAULTS[fault] : [];
    });
  }

  /** A deploy may end in a kill, so it is planned when the kills have their answers. */
  get #faultsBeforeDeploys(): DataFault[] {
    return this.#faults.filter((fault) => fault !== 'deploy');
  }

  /** Why a deploy of this role could show nothing that a kill does not. */
  #whyNoDeploy(worker: string | undefined): string | undefined {
    const name = this.#nameOfRole(worker);
    const { deafRoles = {} } = this.#options.calls;
    if (Object.hasOwn(deafRoles, name)) return `it ignores SIGTERM, because ${deafRoles[name]}`;
    const kills = this.#roleFacts.find((role) => role.name === name)?.faults['kill'];
    return kills?.isBroken && 'a crash already breaks the data, so fix that first';
  }

  /** @returns whether the fault has any trial */
  #planFault(aim: RoleFault): boolean {
    const { fault, worker } = aim;
    const skipped = fault === 'deploy' ? this.#whyNoDeploy(worker) : undefined;
    const pairs = this.#pairs.filter(({ tallies }) => tallies.has(worker));
    const profiles = profilesIn(this.#options.calls);
    // Another part of `--shard` may have measured it.
    const takeoverOf = (index: number): Takeover =>
      this.#takeovers.get(index) ?? { kind: 'after', delay: profiles[index]?.lease ?? 0 };
    const planOf = (pair: PairSweep): FaultPlan =>
      skipped === undefined ? pair.plan(aim, takeoverOf) : { cases: [], skipped };
    const plans = sharedAmong(
      fault,
      pairs.map((pair) => ({ ...planOf(pair), isLeased: pair.showsLease })),
    );
    for (const [index, plan] of plans.entries()) {
      pairs[index]?.tallies.get(worker)?.setPlan(fault, plan);
    }
    return plans.some((plan) => plan.cases.length > 0 && plan.skipped === undefined);
  }

  async #measureTakeovers(): Promise<void> {
    const { service, signal } = this.#options;
    const timings = this.#selfPairs
      .filter(({ isSticky }) => !isSticky)
      .map((pair) => ({
        pair,
        ...planTakeover(pair.soundRequests(), pair.profile, service),
      }));
    const trials = timings.flatMap(({ pair, cases }) => [
      ...cases.map((one) => pair.aimed(one)),
      ...this.#workers.flatMap((worker) => pair.timingOf(worker) ?? []),
    ]);
    await this.#tryAll(trials);
    if (signal.aborted) return;
    for (const { pair, takeoverFrom } of timings) {
      // For each timing trial: the record of its two calls, or else why it has none.
      const takeover = takeoverFrom((timing) => {
        const { name } = pair.aimed(timing);
        return this.#rules.outcomes.get(name)?.race ?? this.#doubts.get(name);
      });
      this.#takeovers.set(pair.pair[0], takeover);
    }
  }

  /** Call it after `planFaults`. */
  async injectFaults(): Promise<void> {
    const faults = this.#faults;
    if (faults.includes('deploy')) {
      // The kills decide which deploys are needed. With the pauses, they also give the best proofs.
      await this.#inject(['pause', 'kill'], { isLast: false });
      if (this.#options.signal.aborted) return;
      for (const worker of this.#workers) this.#planFault({ fault: 'deploy', worker });
      this.#areDeploysPlanned = true;
    }
    const remaining = faults.includes('deploy')
      ? faults.filter((fault) => fault !== 'pause' && fault !== 'kill')
      : faults;
    await this.#inject(remaining, { isLast: true });
  }

  async #inject(faults: readonly DataFault[], { isLast }: { isLast: boolean }): Promise<void> {
    const cases = faults.flatMap((fault) =>
      this.#tallies.flatMap((tally) => tally.casesToRun(fault)),
    );
    const onProgress = (progress: { readonly waiting: number }): void => {
      this.#hasMoreTrials = progress.waiting > 0 || !isLast;
    };
    // Many faults mostly wait, so the processors have time for one more run.
    await this.#tryAll(cases, { onProgress, mostRuns: availableParallelism() + 1 });
  }

  readonly #timeOf = ({ trial }: DataCase): Millis => {
    const { calls, runs } = this.#options;
    return timeOfTrial(trial.data, {
      calls,
      startTime: runs.startTime,
      outcomes: this.#rules.outcomes,
    });
  };

  #tryAll(cases: readonly DataCase[], options?: Partial<RoundOptions<DataCase>>): Promise<void> {
    const { runs } = this.#options;
    return this.#search.tryAll(cases, {
      timeOf: this.#timeOf,
      startTime: runs.startTime,
      hasIdleRun: () => runs.hasIdleRun,
      longestBatch: Number.POSITIVE_INFINITY,
      ...options,
    });
  }
}
