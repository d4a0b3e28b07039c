/**
 * Tests whether the data of a service survives races and faults. `test` takes three steps with this
 * class:
 *
 * 1. `race` lets two calls overlap. That also shows where something keeps the rival out.
 * 2. `planFaults` measures how long that lasts after the first instance has died, and how soon the
 *    job of a dead worker is done again. It also looks for scheduled tasks that take a lock.
 * 3. `injectFaults` plays the planned trials, in the order of fault-order.ts.
 *
 * The trials `lost-write` need no result of the races, so `loseWritesEarly` may start them sooner.
 */

import type { Pair } from '../../../../model/app-request.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import {
  DATA_FAULTS,
  type DataFault,
  INTERRUPTED_WRITE,
  isServerFault,
} from '../../../../model/data.ts';
import type { OnInternalError } from '../../../../model/errors.ts';
import { grouped } from '../../../../model/grouped.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import { isChosen, type QuestionId } from '../../../../model/question.ts';
import { isRechecked } from '../../../../model/recheck.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { DataFacts } from '../../../../model/stored/data-facts.ts';
import type { Recheck } from '../../../../model/stored/recheck.ts';
import { sum } from '../../../../model/sum.ts';
import type { Millis } from '../../../../model/time.ts';
import { isInShard, type ShardPart } from '../../../../search/planned-trial.ts';
import { type RoundOptions, Search } from '../../../../search/search.ts';
import type { PairSearch } from '../../learn/recording/pair-search.ts';
import type { FoundTask } from '../../learn/requests/background-locks.ts';
import { withProfile } from '../../service/data-service.ts';
import type { FaultPlan } from '../plan/fault-plan.ts';
import { pairNameOf, pairsOf } from '../plan/pairs.ts';
import { type DataCase, isPairSearch, ON_ANY_RUN, PAIR_SEARCH } from '../plan/plan-data.ts';
import {
  hasTrials,
  injectedFaultsOf,
  type SafePlace,
  sharedAmong,
  type Takeover,
} from '../plan/plan-faults.ts';
import { placeOfTask, taskLossesOf } from '../plan/plan-leader-loss.ts';
import { serversThatMayLag } from '../plan/plan-lost-writes.ts';
import { isLeaseTooLong, planTakeover, type TimingOutcome } from '../plan/takeover.ts';
import { likelyRacesOf } from '../races/forecast.ts';
import { type DataSearchOptions, DataSearchRules } from './data-search.ts';
import { FaultOrder } from './fault-order.ts';
import { mostRunsFor } from './live-runs.ts';
import { PairSweep, type RoleFault, workersAmong } from './pair-sweep.ts';
import type { DataSuspicion, PlayedBatch } from './played-batch.ts';
import { factsOfSweep, roleFactsOf } from './sweep-facts.ts';
import { type DataWork, progressOfSweep } from './sweep-progress.ts';
import { timeOfTrial } from './trial-time.ts';

export interface DataSweepOptions extends Omit<DataSearchOptions, 'currentProfile'> {
  readonly profile: CallProfile;
  /** Undefined unless a client is recorded, whose mixed pairs are found during the races. */
  readonly pairSearch?: Pick<PairSearch, 'likelyPairsLeft'> | undefined;
  /** The bugs of `--ignore`. */
  readonly ignored: readonly string[];
  readonly shard?: ShardPart | undefined;
  /** Only the pairs of its finding are tested. */
  readonly recheck?: Recheck | undefined;
  /** No faults follow the races, so none count as untried. */
  readonly isRacesOnly?: boolean | undefined;
  /** The situations of `--only`. The races run in any case, since they show where faults matter. */
  readonly only?: readonly string[] | undefined;
  /** The user has asked for a standby of PostgreSQL or MySQL that lags. */
  readonly mayStandbyLag?: boolean | undefined;
  /** The trials that lose a lock or a write in a failover then share their runs, where they can. */
  readonly areStartsCostly?: boolean | undefined;
  readonly onInternalError: OnInternalError;
}

export class DataSweep {
  #options: DataSweepOptions;
  readonly #rules: DataSearchRules;
  readonly #search: Search<DataCase, DataSuspicion, PlayedBatch>;
  /** The faults that follow the races, and hold a query back. */
  readonly #faults: readonly DataFault[];
  /** Those, and last `lost-write` if the servers have a replica that can lag. */
  readonly #allFaults: readonly DataFault[];
  /** The pairs that this machine tests. */
  readonly #pairs: PairSweep[];
  readonly #whyNoAnswerByTrial = new Map<string, string | undefined>();
  /** Why the latest trial without an answer has none. */
  #latestDoubt: string | undefined;
  /** The first race of each pair stands for all in the queue, and has their estimated time. */
  readonly #pairTimes = new Map<DataCase, Millis>();
  /** By the position of the request. */
  readonly #takeovers = new Map<number, Takeover>();
  readonly #order: FaultOrder;
  #areDeploysPlanned = false;
  #hasTaskLosses = false;

  constructor(options: DataSweepOptions) {
    const { service, profile, runs, signal, ignored, shard, onInternalError } = options;
    this.#options = options;
    this.#rules = new DataSearchRules(
      { ...options, currentProfile: () => this.#options.profile },
      {
        racesOf: (dataCase) => this.#pairOf(dataCase).races,
        extend: (extended) => this.#extend(extended),
        retire: (dataCase) => this.#retire(this.#pairOf(dataCase)),
      },
    );
    this.#faults = options.isRacesOnly
      ? []
      : injectedFaultsOf(service).filter((fault) =>
          DATA_FAULTS[fault].some((id) => isChosen(id, options.only)),
        );

    const losesWrites = this.#faults.includes('failover') && serversThatMayLag(service).length > 0;
    this.#allFaults = losesWrites ? [...this.#faults, LOST_WRITE] : this.#faults;
    // `--shard` divides the pairs among the machines. If there is only one request, every machine
    // keeps its pair, and the trials are divided instead.
    this.#pairs = this.#sweepsOf(pairsOf(profile, options.recheck !== undefined).raced).filter(
      ({ shardName }) => !profile.others || isInShard(shardName, shard),
    );
    this.#order = new FaultOrder({
      ...options,
      pairs: this.#pairs,
      faults: this.#faults,
      tryAll: (cases, round) => this.#tryAll(cases, round),
      planDeploys: () => this.#planDeploys(),
      takeoverOf: this.#takeoverOf,
    });
    this.#search = new Search<DataCase, DataSuspicion, PlayedBatch>(this.#rules, {
      admit: runs.admit,
      signal,
      ignored,
      onInternalError,
      discard: (batch) => runs.giveBack(batch.runs, this.#order.hasMoreTrials),
      onDecision: (suspicion, decision) =>
        this.#pairOf(suspicion.blamed)
          .tallies.get(suspicion.blamed.trial.data.at?.worker)
          ?.addDecision(suspicion, decision, this.#rules.provingTrialsOf(suspicion)),
      onNoAnswer: ({ name }, reason) => {
        this.#whyNoAnswerByTrial.set(name, reason);
        this.#latestDoubt = reason && `In the trial ${name}, ${reason.replace(/\.$/, '')}.`;
      },
    });
  }

  #sweepsOf(pairs: readonly Pair[]): PairSweep[] {
    const { recheck } = this.#options;
    return pairs
      .map((pair) => this.#sweepOf(pair))
      .filter(({ route }) => !recheck || isRechecked(recheck, route));
  }

  #sweepOf(pair: Pair): PairSweep {
    const { service, profile, shard } = this.#options;
    const { outcomes } = this.#rules;
    return new PairSweep({
      pair,
      service,
      profile,
      outcomes,
      faults: this.#allFaults,
      shard: profile.others ? undefined : shard,
    });
  }

  #pairOf({ trial }: DataCase): PairSweep {
    const name = pairNameOf(trial.data.pair);
    return this.#pairs.find(({ pair }) => pairNameOf(pair) === name) as PairSweep;
  }

  /** What has been tried so far. It may be read at any time, also after an error. */
  get facts(): DataFacts {
    const { profile, service } = this.#options;
    return factsOfSweep({
      profile,
      service,
      pairs: this.#pairs,
      rules: this.#rules,
      takeovers: [...this.#takeovers.values()],
      doubt: this.#latestDoubt,
      showsLock: this.#hasTaskLosses || this.showsLock,
    });
  }

  get progress(): DataWork[] {
    return progressOfSweep({
      pairs: this.#pairs,
      faults: this.#allFaults,
      search: this.#search,
      outcomes: this.#rules.outcomes,
      areDeploysPlanned: this.#areDeploysPlanned,
      timeOf: this.#timeOf,
    });
  }

  /** Whether two calls at once break the data without any fault. Most faults are then not tried. */
  get hasRace(): boolean {
    return this.#pairs.some(({ tally }) => tally.hasRace);
  }

  /** The lease of the service's lock, if it is longer than the test is willing to wait for. */
  get tooLongLease(): number | undefined {
    const { profile, service } = this.#options;
    return profilesIn(profile).find((ofRequest) => isLeaseTooLong(ofRequest, service))?.lease;
  }

  /**
   * Whether the service takes a lock of its own, or works off jobs under one. A row lock in an
   * ordinary transaction does not count, and neither does a second call that finds the work done.
   */
  get showsLock(): boolean {
    const { profile } = this.#options;
    const hasJobs = Boolean(profile.loop ?? profile.callsWork);
    const isKeptOut = ({ keptOut }: SafePlace): boolean => keptOut !== undefined;
    return (
      profilesIn(profile).some(({ locks }) => locks) ||
      this.#selfPairs.some(
        (pair) => pair.showsLease || (hasJobs && pair.safePlaces().some(isKeptOut)),
      )
    );
  }

  /** An estimate for the pairs of recorded requests that are yet to be found. */
  get timeOfLaterPairs(): Millis {
    const timePerPair = sum([...this.#pairTimes.values()]) / Math.max(1, this.#pairTimes.size);
    return (this.#options.pairSearch?.likelyPairsLeft ?? 0) * timePerPair;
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
    const { profile } = this.#options;
    // The pairs of a recording are sorted already, with the most promising first.
    if (profile.recordedPairs) {
      await this.#tryRaces(this.#withPairSearch(this.#pairs));
      return await this.#racePairs(this.#pairs.filter(({ isRoutine }) => isRoutine));
    }
    // Pairs of a similar size keep the user's order, and so do their findings.
    const sizeOf = ({ races }: PairSweep): number => Math.floor(races.headway.placesAhead / 10);
    const groups = [this.#selfPairs, this.#mixedPairs].map((pairs) =>
      pairs.toSorted((pair, other) => sizeOf(pair) - sizeOf(other)),
    );
    // The search's queue keeps trials in order only if they can share a run. Otherwise the second
    // group must wait until the first is done.
    const canShareRuns = profilesIn(profile).every(({ restores }) => restores);
    for (const pairs of canShareRuns ? [groups.flat()] : groups) await this.#racePairs(pairs);
  }

  /** The first races of these recorded pairs, and the search for more. Routine writes must wait. */
  #withPairSearch(pairs: readonly PairSweep[]): DataCase[] {
    const races = this.#firstRacesOf(pairs.filter(({ isRoutine }) => !isRoutine));
    const { pairSearch, runs, service, profile } = this.#options;
    const mayShareLock = profilesIn(profile).some(({ locks }) => locks);
    if (!pairSearch?.likelyPairsLeft || (service.isOnlyFailovers && !mayShareLock)) return races;
    // The search takes as long as a pair, so it begins while each other run still has one to race.
    return races.toSpliced(Math.max(0, races.length - (runs.count - 1)), 0, PAIR_SEARCH);
  }

  #extend(profile: CallProfile): DataCase[] {
    const known = pairsOf(this.#options.profile).raced.map(pairNameOf);
    this.#options = {
      ...this.#options,
      profile,
      service: withProfile(this.#options.service, profile),
    };
    const pairs = this.#sweepsOf(
      pairsOf(profile).raced.filter((pair) => !known.includes(pairNameOf(pair))),
    );
    this.#pairs.push(...pairs);
    return this.#withPairSearch(pairs);
  }

  #retire(pair: PairSweep): void {
    if (!pair.isRaced) return;
    const { outcomes } = this.#rules;
    for (const { name } of pair.races.finish()) {
      const outcome = outcomes.get(name);
      if (outcome?.trace) outcomes.set(name, { ...outcome, trace: undefined });
    }
    const mayGetFaults = this.#faults.length > 0 && (pair.isSelf || pair.profile.locks);
    if (!mayGetFaults) this.#options.serialChecks?.forget(pair.pair);
  }

  /** Only the first race of a pair is queued, and the others follow it. */
  #firstRacesOf(pairs: readonly PairSweep[]): DataCase[] {
    return pairs.flatMap(({ races }) => {
      const { next } = races;
      if (next) this.#pairTimes.set(next, sum(likelyRacesOf([races]).map(this.#timeOf)));
      return next ?? [];
    });
  }

  #tryRaces(races: readonly DataCase[]): Promise<void> {
    // A sticky request needs the sessions in the memory of the first run, so no other run may start.
    const isSticky = profilesIn(this.#options.profile).some(({ recorded }) => recorded?.isSticky);
    return this.#tryAll(races, {
      mostRuns: isSticky ? 1 : mostRunsFor('races'),
      timeOf: (race) => {
        const ofPairs = isPairSearch(race) ? this.timeOfLaterPairs : this.#pairTimes.get(race);
        // The serial orders and the repeats of a pair take about as long again as its races.
        return ofPairs === undefined ? this.#timeOf(race) : 2 * ofPairs;
      },
    });
  }

  async #racePairs(pairs: readonly PairSweep[]): Promise<void> {
    await this.#tryRaces(this.#firstRacesOf(pairs));
    await this.#tryRaces(pairs.flatMap(({ races }) => races.fresh));
  }

  /**
   * Call it after the races.
   * @returns the questions that the planned trials answer
   */
  async planFaults(): Promise<QuestionId[]> {
    // A fault of a server takes the lock away, so it need not outlast one.
    const needsNoTakeover = (fault: DataFault) =>
      isServerFault(fault) || fault === INTERRUPTED_WRITE;
    if (!this.#faults.every(needsNoTakeover)) await this.#measureTakeovers();
    const tasks = await this.#findTasks();
    // The faults stay unplanned, so that the report counts them as not tested.
    if (this.#options.signal.aborted) return [];
    // Kills answer their question only if each lock was taken over. Correct data says nothing about
    // a lock that stays with its dead holder.
    const isTakenOver = [...this.#takeovers.values()].every(({ kind }) => kind === 'after');
    const answered = this.#faultsBeforeDeploys
      .filter((fault) => fault !== INTERRUPTED_WRITE)
      .flatMap((fault) => {
        const isPlanned = workersAmong(this.#pairs)
          .map((worker) => this.#planFault({ fault, worker }))
          .every(Boolean);
        return isPlanned && (fault !== 'kill' || isTakenOver) ? DATA_FAULTS[fault] : [];
      });
    this.#planTaskLosses(tasks);
    const interruptsWrites =
      this.#faults.includes(INTERRUPTED_WRITE) &&
      this.#planFault({ fault: INTERRUPTED_WRITE, worker: undefined });
    // Those trials take no lock away, so a service with a lock still needs its scenario.
    const isFailoverAnswered = (this.#planLostWrites() || interruptsWrites) && !this.showsLock;
    return isFailoverAnswered ? [...new Set([...answered, 'failover' as const])] : answered;
  }

  /** The scheduled tasks that take a lock. A run that is up has seen most of their rounds already. */
  async #findTasks(): Promise<FoundTask[]> {
    const { runs, service, profile, signal } = this.#options;
    const canFailOver = service.servers.some(({ failingTopology }) => failingTopology);
    // The loop of a self-driven application is its call.
    const mayLoseTask = canFailOver && !profile.loop;
    if (!this.#faults.includes('failover') || !mayLoseTask || signal.aborted) return [];
    using _ = await runs.admit();
    const run = await runs.take(ON_ANY_RUN);
    const tasks = await run.findTasks();
    await runs.giveBack([run], true);
    return tasks;
  }

  /** A task may do the work of any request, so each of them gets a trial. */
  #planTaskLosses(tasks: readonly FoundTask[]): void {
    const { service } = this.#options;
    for (const pair of this.#selfPairs.filter(({ isSticky }) => !isSticky)) {
      const losses = tasks.flatMap((task) => taskLossesOf(task, pair.profile, service));
      if (losses.length === 0 || pair.tally.hasRace) continue;
      this.#hasTaskLosses = true;
      // While a leader is held, the next job waits for it, as if the request had a lock of its own.
      const waitsForLeader =
        !pair.profile.locks && tasks.some((task) => placeOfTask(task, pair.profile));
      for (const [worker, cases] of grouped(losses, ({ trial }) => trial.data.at?.worker)) {
        const tally = pair.tallies.get(worker);
        if (waitsForLeader) tally?.setPlan('failover', { cases: [] });
        tally?.extendPlan(
          'failover',
          cases.map((loss) => pair.aimed(loss)),
        );
      }
    }
  }

  /**
   * Plays the trials `lost-write` beside all others, since they need no result of the races. Call it
   * after `race` has taken the first run. `injectFaults` waits for them.
   */
  async loseWritesEarly(): Promise<void> {
    // Recorded requests may depend on sessions in the first run, which such a trial would end.
    if (!this.#options.profile.recordedPairs && this.#planLostWrites()) {
      await this.#order.loseWritesEarly();
    }
  }

  /** @returns whether there is any such trial */
  #planLostWrites(): boolean {
    if (!this.#allFaults.includes(LOST_WRITE)) return false;
    const mayStandbyLag = this.#options.mayStandbyLag === true;
    const plans = new Map(this.#pairs.map((pair) => [pair, pair.planLostWrites(mayStandbyLag)]));
    const withTrials = [...plans.values()].filter(hasTrials);
    // A server is untried only if no request at all gets a trial on it.
    const triesAllServers = withTrials.some(({ untried }) => !untried);
    for (const [{ tally }, plan] of plans) {
      const { untried: _, ...tried } = plan;
      tally.setPlan(LOST_WRITE, triesAllServers ? tried : plan);
    }
    return withTrials.length > 0;
  }

  /** A deploy may end in a kill, so it is planned when the kills have their answers. */
  get #faultsBeforeDeploys(): DataFault[] {
    return this.#faults.filter((fault) => fault !== 'deploy');
  }

  /** Why a deploy of this role could show nothing that a kill does not. */
  #whyNoDeploy(worker: string | undefined): string | undefined {
    const { name, faults } = roleFactsOf(worker, this.#pairs, this.#options.service);
    const { deafRoles = {} } = this.#options.profile;
    if (Object.hasOwn(deafRoles, name)) return `it ignores SIGTERM, because ${deafRoles[name]}`;
    return faults['kill']?.isBroken && 'a crash already breaks the data, so fix that first';
  }

  /**
   * A takeover is missing if no fault must outlast the lock, or if another part of `--shard`
   * measures it. The lease then stands in, unless it is too long to wait for.
   */
  readonly #takeoverOf = (index: number): Takeover => {
    const { profile, service } = this.#options;
    const ofRequest = profilesIn(profile)[index] ?? profile;
    const ofLease: Takeover = isLeaseTooLong(ofRequest, service)
      ? { kind: 'never' }
      : { kind: 'after', delay: ofRequest.lease ?? 0 };
    return this.#takeovers.get(index) ?? ofLease;
  };

  /** @returns whether the fault has any trial */
  #planFault(aim: RoleFault): boolean {
    const { fault, worker } = aim;
    const skipped = fault === 'deploy' ? this.#whyNoDeploy(worker) : undefined;
    const pairs = this.#pairs.filter(({ tallies }) => tallies.has(worker));
    const planOf = (pair: PairSweep): FaultPlan =>
      skipped === undefined ? pair.plan(aim, this.#takeoverOf) : { cases: [], skipped };
    const plans = sharedAmong(
      fault,
      pairs.map((pair) => ({ ...planOf(pair), isLeased: pair.showsLease })),
    );
    for (const [index, plan] of plans.entries()) {
      pairs[index]?.tallies.get(worker)?.setPlan(fault, plan);
    }
    return plans.some(hasTrials);
  }

  async #measureTakeovers(): Promise<void> {
    const { service, signal } = this.#options;
    const timings = this.#selfPairs
      .filter(({ isSticky }) => !isSticky)
      .map((pair) => ({
        pair,
        ...planTakeover(pair.safePlaces(), pair.profile, service),
      }));
    const trials = timings.flatMap(({ pair, cases }) => [
      ...cases.map((dataCase) => pair.aimed(dataCase)),
      ...workersAmong(this.#pairs).flatMap((worker) => pair.timingOf(worker) ?? []),
    ]);
    await this.#tryAll(trials);
    if (signal.aborted) return;
    for (const { pair, takeoverFrom } of timings) {
      const takeover = takeoverFrom((timing) => this.#timingOutcomeOf(pair.aimed(timing)));
      this.#takeovers.set(pair.pair[0], takeover);
    }
  }

  #timingOutcomeOf({ name }: DataCase): TimingOutcome {
    const race = this.#rules.outcomes.get(name)?.race;
    if (race) return { kind: 'played', race };
    return {
      kind: 'failed',
      cause: this.#whyNoAnswerByTrial.get(name) ?? 'its run gave no answer',
    };
  }

  /** Call it after `planFaults`. */
  injectFaults(): Promise<void> {
    return this.#order.playAll();
  }

  #planDeploys(): void {
    for (const worker of workersAmong(this.#pairs)) this.#planFault({ fault: 'deploy', worker });
    this.#areDeploysPlanned = true;
  }

  readonly #timeOf = ({ trial }: DataCase): Millis => {
    const { profile, runs } = this.#options;
    return timeOfTrial(trial.data, {
      profile,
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
