/**
 * The sweep of a lock. It first learns which queries the lock sends to its servers, from one run
 * without faults. It then plans a trial for each fault at each query, such as "hold back the
 * release until the lease has ended".
 *
 * The search (src/search) runs those trials and retries them. This file tells it how a lock's runs
 * are made and judged, and how a suspected bug is repeated. It also keeps the tally: the counts of
 * what was done and found, from which a hunt can be resumed.
 */

import { reportingTo } from '../../../model/errors.ts';
import type { PlannedWork } from '../../../model/planned-work.ts';
import type { Story } from '../../../model/scenario.ts';
import { stretchOf } from '../../../model/stretch.ts';
import { slowestOf } from '../../../model/test-facts.ts';
import { type Clock, type Millis, nanosToMillis } from '../../../model/time.ts';
import { caveatsIn, type RunResult, SLOW } from '../../../model/verdict.ts';
import { hasRepeatedStall } from '../../../run/conductor/repeated-stall.ts';
import { isInShard, type PlannedTrial } from '../../../search/planned-trial.ts';
import { Repeats } from '../../../search/repeats.ts';
import type { Admit } from '../../../search/run-batches.ts';
import { type BatchOutcome, Search, type SearchRules } from '../../../search/search.ts';
import type { StoryRun } from '../../../search/story-runner.ts';
import { realHistoryOf } from '../../../testbed/privacy/private-folders.ts';
import { CAUSES, type HuntCause, idOf, isAmong, isReported } from '../hunt/cause.ts';
import { type HuntOptions, withLockOptions } from '../hunt/hunter.ts';
import { type Find, nameOfFind } from '../hunt/investigate.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import type { HuntTally, SweepTally } from '../hunt/tally.ts';
import { NEEDS_FREE_LOCK } from '../planning/kept-lock.ts';
import { causesIn, type LockSuspicion, outcomeOfBatch } from './batch-outcome.ts';
import { type LearnedLock, learnFrom } from './learn.ts';
import { furtherTrials, singleFaults, timeOf } from './plan-trials.ts';
import { type NeedsProof, withSituationProofs } from './situation-proofs.ts';
import { learningTrials, storyOfTrials, topologyFor } from './trial-story.ts';

/** `single`: one fault at one query. `further`: pairs of faults, long waits, server faults. */
export type SweepStage = 'single' | 'further';

export interface SweepProgress {
  readonly stage: SweepStage;
  readonly begun: number;
  readonly trials: number;
  readonly timeLeft: Millis;
}

export interface SweepOptions extends Omit<HuntOptions, 'jobs' | 'scope'> {
  readonly stages: readonly SweepStage[];
  readonly admit: Admit;
  /** The names of bugs that other runs of the command have proved so far. */
  readonly proved?: ReadonlySet<string>;
  /** Without it, each bug is proved only once. */
  readonly needsProof?: NeedsProof;
  /**
   * The bugs of `test --ignore`, which are reported but fail nothing. In contrast, the causes in
   * `ignored`, which come from `hunt --ignore`, are not reported at all.
   */
  readonly accepted?: readonly string[];
  /**
   * Lets one Redis stand in for Sentinel where the lock allows it. That is only right if the
   * findings are not written as scenario files, which must name the user's own kind of servers.
   */
  readonly mayUseOneRedis?: boolean;
  readonly preflightStall?: Millis;
  readonly clock: Clock;
  readonly onProgress?: (progress: SweepProgress) => void;
  /**
   * Is called in place of any trial if the lock works, but sends nothing that a fault could hit.
   */
  readonly onNoQueries?: (why: string) => void;
  readonly onFind: (find: Find) => Promise<void>;
}

const PLANS = { single: singleFaults, further: furtherTrials } as const;
const NOT_BEGUN = { trials: 0, tried: 0, took: 0 };
/** A suspected bug must show again in one of this many repeats of its trial. */
const CONFIRMATIONS = 2;
/** If the trial alone does not show the bug again, its whole run is repeated this many times. */
const BATCH_CONFIRMATIONS = 1;
/**
 * A program that decides for itself when to lock may need several tries to meet the same moment
 * again. It needs fewer if a trial can choose whether it acquires, waits, holds or releases.
 */
const SELF_DRIVEN_TRIES = 6;
const PHASED_TRIES = 2;

const ONLY_HEARTBEATS = 'the test saw no query during the work, except for any heartbeats';

const triesPerRepeat = ({ ownWork, hasPhases }: SweepOptions['profile']): number => {
  const isSelfDriven = ownWork !== undefined;
  if (!isSelfDriven) return 1;
  return hasPhases ? PHASED_TRIES : SELF_DRIVEN_TRIES;
};

/** Tells the user why the lock's queries are not all known. */
const whyUnlearned = (
  { failure, doubts }: RunResult,
  phasesLeft: number,
  signal: AbortSignal,
): string => {
  if (signal.aborted) return "the test ended before it had seen the lock's requests";
  return (
    failure ??
    doubts[0] ??
    (phasesLeft > 0
      ? 'the lock stopped working without a fault'
      : 'the proxy saw no request of the lock')
  );
};

/** A run answers only one situation, so it cannot serve if it has the bugs of several trials. */
const showsOnly = (cause: HuntCause, run: RunResult): boolean => {
  const [first, ...others] = causesIn(run, [], false);
  return first === cause && others.length === 0;
};

export class Sweep {
  readonly #options: SweepOptions;
  /** That of the options, with a longer lease on a slow machine. */
  #profile: HuntProfile;
  /** With the present lease, a stall of the machine has left a trial without an answer. */
  #hasStalled = false;
  readonly #search: Search<PlannedTrial, LockSuspicion>;
  #tally: HuntTally;
  /** Gives each run its own seed. */
  #runCount = 0;
  /** The learning run has shown that a holder renews its lease. */
  #renews = false;
  /** One Redis stands in for Sentinel's six servers. */
  #isOnOneRedis = false;

  constructor(options: SweepOptions) {
    const { admit, signal, runner, tally, proved, accepted = [], onInternalError } = options;
    this.#options = options;
    this.#profile = options.profile;
    this.#tally = tally;
    const rules: SearchRules<PlannedTrial, LockSuspicion> = {
      run: (trials, hooks) => this.#run(trials, hooks),
      bugsSoFar: (findings, trials) =>
        // `false`: while the run goes on, no trial is known to have left the lock stuck.
        causesIn(findings, trials, false)
          .filter((cause) => this.#isSought(cause))
          .map(idOf),
      outcomeOf: (result, trials) => this.#outcomeOf(result, trials),
      confirm: (suspicion, firstRun) => this.#confirmIfNeeded(suspicion, firstRun),
      isExplainedBy: (bug, knownBugs) =>
        CAUSES.some((cause) => idOf(cause) === bug && isReported(cause, knownBugs)),
    };
    this.#search = new Search(rules, {
      admit,
      signal,
      ignored: accepted,
      reported: tally.sweep?.found,
      provedElsewhere: proved,
      onInternalError,
      discard: (result) => runner.discard(result),
      onNoAnswer: (_, doubt) => this.#updateTally({ doubt }),
      onDecision: (_, decision) => {
        if (decision === 'not-repeated') {
          this.#updateTally({ unconfirmed: this.#tally.unconfirmed + 1 });
        }
      },
    });
  }

  /** How far each trial is. Empty while the lock's queries are being learned. */
  get progress(): PlannedWork[] {
    return this.#search.progress;
  }

  run(): Promise<void> {
    return this.#runUntilAnswered().catch(reportingTo(this.#options.onInternalError));
  }

  /** The trials that a slow machine has left without an answer are tried with a longer lease. */
  async #runUntilAnswered(): Promise<void> {
    const { profile, preflightStall = 0, stages, signal } = this.#options;
    for (let spoiledTries = 0; !signal.aborted; spoiledTries += 1) {
      const stretch = profile.mayChangeTtl
        ? stretchOf(profile.ttl, preflightStall, spoiledTries)
        : 1;
      if (spoiledTries > 0 && stretch * profile.ttl === this.#profile.ttl) return;
      this.#profile = { ...profile, ttl: stretch * profile.ttl };
      this.#hasStalled = false;
      await this.#runStages();
      const { requests, ...counts } = this.#sweepTally;
      const isAnswered =
        requests > 0 && stages.every((stage) => counts[stage].tried === counts[stage].trials);
      if (isAnswered || !this.#hasStalled) return;
    }
  }

  async #runStages(): Promise<void> {
    const { stages, signal, shard } = this.#options;
    let { lock, phasesLeft } = await this.#learn();
    // If phases did not finish and no bug explains that, a busy machine may have spoiled the run.
    // So it is tried once more.
    if (phasesLeft > 0 && !this.#search.knowsAnyBug && !signal.aborted) {
      ({ lock, phasesLeft } = await this.#learn());
    }
    if (!lock) return;
    this.#renews = lock.renews;
    this.#isOnOneRedis = this.#options.mayUseOneRedis === true && lock.usesOneRedis === true;
    const isInThisShard = ({ name }: PlannedTrial): boolean => isInShard(name, shard);
    const plans = stages.map((stage) => ({
      stage,
      trials: PLANS[stage](lock, this.#profile).filter(isInThisShard),
    }));
    // Counts the queries that get faults. An application's query has an empty list of `senders` if
    // it concerns neither the lock nor the job, and then only the stage `further` aims at it.
    const queries = lock.queries.filter(
      ({ senders }) => senders?.length !== 0 || stages.includes('further'),
    ).length;
    const leftOut = lock.leftOut + lock.queries.length - queries;
    this.#updateSweepTally({ requests: queries, ...(leftOut > 0 && { leftOut }) });
    // Each phase whose queries are not known counts as one more trial that was not tried.
    for (const { stage, trials } of plans) {
      this.#updateStage(stage, () => ({
        trials: trials.length + phasesLeft,
        tried: trials.filter((trial) => this.#isDone(trial)).length,
      }));
    }
    for (const { stage, trials } of plans) {
      if (!signal.aborted) await this.#sweep(stage, trials, lock);
    }
  }

  /**
   * Runs each phase of the lock, such as acquiring or waiting, without a fault.
   * @returns the lock unless nothing was learned, and the number of phases that did not finish
   */
  async #learn(): Promise<{ lock?: LearnedLock; phasesLeft: number }> {
    const { doing, runner, admit, onNoQueries } = this.#options;
    const profile = this.#profile;
    using _ = await admit();
    doing("learning the lock's requests");
    const trials = learningTrials(profile);
    const result = await this.#run(trials);
    if (!result) return { phasesLeft: trials.length };
    // `judged` has the phases that finished. Even without a fault, the run may have shown a bug.
    const { judged, suspicions } = await outcomeOfBatch(result, trials);
    const lock = await learnFrom(realHistoryOf(result.folder), trials, profile.ttl);
    for (const suspicion of suspicions) {
      if (this.#isSought(suspicion.cause)) await this.#search.decide(suspicion, result);
    }
    runner.discard(result);
    // A lock that fails in one phase is still swept in the others.
    const phasesLeft = trials.length - judged.length;
    this.#noteStall(result, phasesLeft);
    // Having no queries is not always a reason for doubt. A leader and its candidates may send only
    // heartbeats for as long as nothing disturbs them.
    const isQuiet =
      profile.isApplication &&
      phasesLeft === 0 &&
      lock.queries.length === 0 &&
      (result.verdict === 'holds' || suspicions.length > 0 || hasRepeatedStall(result));
    const isKept = profile.keepsLock && result.verdict === 'unavailable';
    if ((isQuiet || isKept) && onNoQueries) {
      onNoQueries(isKept ? NEEDS_FREE_LOCK : ONLY_HEARTBEATS);
    } else if (phasesLeft > 0 || lock.queries.length === 0) {
      this.#updateTally({ doubt: whyUnlearned(result, phasesLeft, this.#options.signal) });
    }
    return {
      ...(lock.queries.length > 0 && !this.#options.signal.aborted && { lock }),
      phasesLeft,
    };
  }

  async #sweep(
    stage: SweepStage,
    trials: readonly PlannedTrial[],
    lock: LearnedLock,
  ): Promise<void> {
    const { clock, onProgress } = this.#options;
    const remainingTrials = trials.filter((trial) => !this.#isDone(trial));
    const began = clock.now();
    await this.#search.tryAll(remainingTrials, {
      timeOf: (trial) => timeOf(trial, lock),
      startTime: lock.startTime,
      warmUp: lock.warmUp,
      onProgress: ({ waiting, timeLeft }) => {
        // As in the summary, a trial whose query never came does not count.
        const { trials: total } = this.#sweepTally[stage];
        onProgress?.({ stage, begun: total - waiting, trials: total, timeLeft });
      },
      onDone: ({ tried, absent }) => {
        const names = [...tried, ...absent].map(({ name }) => name);
        this.#updateSweepTally({ done: [...this.#sweepTally.done, ...names] });
        this.#updateStage(stage, (before) => ({
          trials: before.trials - absent.length,
          tried: before.tried + tried.length,
        }));
      },
    });
    this.#updateStage(stage, ({ took }) => ({
      took: took + Math.round(nanosToMillis(clock.now() - began)),
    }));
  }

  async #outcomeOf(
    result: RunResult,
    trials: readonly PlannedTrial[],
  ): Promise<BatchOutcome<PlannedTrial, LockSuspicion>> {
    const { isWarm, suspicions, ...outcome } = await outcomeOfBatch(result, trials);
    this.#noteSlowRecovery(result);
    this.#noteStall(result, outcome.failed.length);
    // If the lock has failed its warm-up, later runs go back to Sentinel: the program may need the
    // environment variables that name the sentinels, although it never asks one.
    if (!isWarm) this.#isOnOneRedis = false;
    // The lock has passed the same warm-up in the learning run. If it is too slow here, the cause
    // is probably the load of many runs at once. A breach counts all the same: no timeout excuses a
    // hang.
    const isCredible = ({ dependsOnTime, breach }: HuntCause): boolean =>
      isWarm || !dependsOnTime || breach !== undefined;
    const credibleOutcome = {
      ...outcome,
      suspicions: suspicions.filter(({ cause }) => isCredible(cause) && this.#isSought(cause)),
      whyNoAnswer: result.failure ?? result.doubts[0],
      isOverloaded: !isWarm,
    };
    const { needsProof } = this.#options;
    return needsProof ? withSituationProofs(credibleOutcome, result, needsProof) : credibleOutcome;
  }

  #noteStall({ longestStall }: RunResult, unansweredTrials: number): void {
    this.#hasStalled ||= unansweredTrials > 0 && longestStall !== undefined;
  }

  /** A run without a bug is discarded, so only the tally can tell the user that it was slow. */
  #noteSlowRecovery({ checks }: RunResult): void {
    const recoveries = caveatsIn(checks).flatMap(({ caveat, text, from = 0, to = 0 }) =>
      caveat === SLOW ? { millis: Math.round(nanosToMillis(to - from)), text } : [],
    );
    const slowest = slowestOf([this.#sweepTally.slowest, ...recoveries]);
    if (slowest) this.#updateSweepTally({ slowest });
  }

  /** False for a cause that `hunt --ignore` leaves out. */
  #isSought(cause: HuntCause): boolean {
    return !isAmong(cause, new Set(this.#options.ignored));
  }

  async #confirmIfNeeded(suspicion: LockSuspicion, firstRun: RunResult): Promise<boolean> {
    const { bug, subject: situation } = suspicion;
    const { proved, needsProof } = this.#options;
    if (situation) {
      // The bug's first proof may have answered the situation meanwhile.
      if (!needsProof?.(bug, situation)) return true;
      // What did not repeat, or is only the symptom of another bug, must not become a bug here.
      if (!proved?.has(bug) && !this.#sweepTally.found.includes(bug)) return false;
    }
    return await this.#confirm(suspicion, firstRun);
  }

  /**
   * Reports the bug if it shows again: first in a run of the blamed trial alone, or else in a run
   * of all trials up to the one in which it showed. The latter is left out for a further
   * situation, since the faults of the other trials belong to other situations.
   * @returns whether it was reported
   */
  async #confirm(suspicion: LockSuspicion, firstRun: RunResult): Promise<boolean> {
    const { bug, cause, trials, blamed, subject: situation } = suspicion;
    const { signal, seed, onFind, runner, profile } = this.#options;
    const name = nameOfFind(cause, seed);
    // A probe waits long enough for its query to come, so one try is enough.
    const tries = blamed?.trial.probe ? 1 : triesPerRepeat(profile);
    const triesOfBlamedTrial = trials
      .filter((trial) => trial === blamed)
      .flatMap((trial) =>
        Array.from({ length: tries }, (_, index) => ({
          ...trial,
          name: index === 0 ? trial.name : `${trial.name}-again-${index}`,
        })),
      );
    const aloneStory = this.#storyOf(triesOfBlamedTrial);
    const batchStory = this.#storyOf(trials);
    const trialsOf = (story: Story): readonly PlannedTrial[] =>
      story === aloneStory ? triesOfBlamedTrial : trials;
    // A run that knew the bug would not wait until its stall is proved.
    const runOptions = { name, ...(situation && { knownBugs: new Set<string>() }) };
    const repeats = new Repeats(firstRun, [aloneStory, batchStory], {
      runner,
      signal,
      jobs: 1,
      run: (story) =>
        this.#run(trialsOf(story), runOptions).catch(reportingTo(this.#options.onInternalError)),
      shows: async (result, story) =>
        (await outcomeOfBatch(result, trialsOf(story))).suspicions.some(
          (shown) => shown.cause === cause,
        ),
    });
    // The repeats stop at the first one that fails. The find then counts as shrunk, since its story
    // has only the blamed trial.
    const neededFailures = 1;
    const isShrunk = await repeats.fails(aloneStory, CONFIRMATIONS, neededFailures, neededFailures);
    const mayRepeatBatch = !situation && trials.length > 1;
    const isRepeatable =
      isShrunk || (mayRepeatBatch && (await repeats.fails(batchStory, BATCH_CONFIRMATIONS)));
    // A breach that does not depend on time is reported even without a repeat, since the history
    // proves it.
    const needsRepeat =
      !cause.breach || cause.dependsOnTime || (situation && !showsOnly(cause, firstRun));
    if (needsRepeat && !isRepeatable) return false;
    this.#updateSweepTally({ found: [...new Set([...this.#sweepTally.found, bug])] });
    await onFind({
      ...repeats.scoreOf(isShrunk ? aloneStory : batchStory),
      cause,
      name,
      isRepeatable,
      isShrunk,
      ...(!isShrunk && { blamed: blamed?.name }),
      isCutShort: signal.aborted,
    });
    return true;
  }

  #storyOf(trials: readonly PlannedTrial[]): Story {
    return withLockOptions(
      storyOfTrials(trials, this.#profile, this.#renews),
      this.#options.lockOptions,
    );
  }

  #run(
    trials: readonly PlannedTrial[],
    runOptions: Partial<Pick<StoryRun, 'name' | 'onStep' | 'isWanted' | 'knownBugs'>> = {},
  ): Promise<RunResult | undefined> {
    const { runner, seed, signal, profile } = this.#options;
    const topology = topologyFor(
      trials,
      this.#isOnOneRedis ? { ...profile, proxyTopology: 'single' } : profile,
    );
    this.#runCount += 1;
    return runner.run({
      name: 'sweep',
      signal,
      ...runOptions,
      topology,
      story: this.#storyOf(trials),
      seed: `${seed}-s${this.#runCount}`,
      mayBePartial: true,
      // A batch usually outlasts the scenarios, so it starts before them.
      isUrgent: true,
    });
  }

  #isDone({ name }: PlannedTrial): boolean {
    return this.#sweepTally.done.includes(name);
  }

  get #sweepTally(): SweepTally {
    return (
      this.#tally.sweep ?? {
        requests: 0,
        single: NOT_BEGUN,
        further: NOT_BEGUN,
        done: [],
        found: [],
      }
    );
  }

  #updateStage(
    stage: SweepStage,
    change: (before: SweepTally[SweepStage]) => Partial<SweepTally[SweepStage]>,
  ): void {
    const before = this.#sweepTally[stage];
    this.#updateSweepTally({ [stage]: { ...before, ...change(before) } });
  }

  #updateSweepTally(change: Partial<SweepTally>): void {
    this.#updateTally({ sweep: { ...this.#sweepTally, ...change } });
  }

  #updateTally(change: Partial<HuntTally>): void {
    this.#tally = { ...this.#tally, ...change };
    this.#options.onTally(this.#tally);
  }
}
