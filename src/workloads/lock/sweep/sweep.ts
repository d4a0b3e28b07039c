/**
 * The sweep learns a lock's requests, and tries each with every fault. Trials share servers and
 * processes for as long as their aftermath is clean. A bug is confirmed on fresh ones, and reported
 * once.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { reportingTo } from '../../../model/errors.ts';
import type { Story } from '../../../model/scenario.ts';
import { type Clock, type Millis, millis } from '../../../model/time.ts';
import type { RunResult } from '../../../model/verdict.ts';
import type { Batch } from '../../../search/batch.ts';
import { EarlyRun } from '../../../search/early-run.ts';
import { Repeats } from '../../../search/repeats.ts';
import { type Admit, runBatches } from '../../../search/run-batches.ts';
import type { StoryRun } from '../../../search/story-runner.ts';
import { TrialQueue } from '../../../search/trial-queue.ts';
import { claimUntilFind } from '../../../search/until-find.ts';
import { type HuntCause, idOf, isAmong, isReported } from '../hunt/cause.ts';
import { type HuntOptions, WHOLE, withLockOptions } from '../hunt/hunter.ts';
import { type Find, nameOfFind } from '../hunt/investigate.ts';
import type { HuntTally, SweepTally } from '../hunt/tally.ts';
import { causesIn, outcomeOfBatch, type Suspicion } from './batch-outcome.ts';
import { type LearnedLock, learnFrom } from './learn.ts';
import {
  earlyTrialOf,
  furtherTrials,
  type PlannedTrial,
  singleFaults,
  timeOf,
} from './plan-trials.ts';
import { learningTrials, storyOfTrials, topologyFor } from './trial-story.ts';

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
  /**
   * Bugs that are reported, but fail nothing. They explain no other failure, which could be a
   * second bug.
   */
  readonly accepted?: readonly string[];
  /**
   * Its finds are not written as scenario files, so they may come from other servers than the user
   * has named.
   */
  readonly mayUseOneRedis?: boolean;
  readonly clock: Clock;
  readonly onProgress: (progress: SweepProgress) => void;
  readonly onFind: (find: Find) => Promise<void>;
}

const PLANS = { single: singleFaults, further: furtherTrials } as const;
const NOT_BEGUN = { trials: 0, tried: 0, took: 0 };
/** Repeats of a trial in which its bug must show again. */
const CONFIRMATIONS = 2;
/** A self-driven program may need several tries to meet the same moment. */
const SELF_DRIVEN_TRIES = 6;
const PHASED_TRIES = 2;

const whyUnlearned = (
  { failure, doubts }: RunResult,
  phasesLeft: number,
  signal: AbortSignal,
): string => {
  if (signal.aborted) return "the time ran out while the sweep was learning the lock's requests";
  return (
    failure ??
    doubts[0] ??
    (phasesLeft > 0
      ? 'the lock stopped working without a fault'
      : 'the tap saw no request of the lock')
  );
};

/** Each machine learns for itself, so a trial belongs to a part by its name alone. */
export const isInShard = (
  trial: string,
  { index, total }: SweepOptions['shard'] = WHOLE,
): boolean => createHash('sha1').update(trial).digest().readUInt32BE() % total === index - 1;

export class Sweep {
  readonly #options: SweepOptions;
  /** Causes that are reported, or being confirmed. */
  readonly #known: Set<string>;
  /** The latest confirmation of each cause. */
  readonly #confirmations = new Map<HuntCause, Promise<unknown>>();
  #tally: HuntTally;
  #early: EarlyRun | undefined;
  #runs = 0;
  #renews = false;
  /** One Redis stands in for Sentinel's six servers. */
  #isOnOneRedis = false;

  constructor(options: SweepOptions) {
    this.#options = options;
    this.#tally = options.tally;
    this.#known = new Set(options.tally.sweep?.found);
  }

  run(): Promise<void> {
    return this.#runStages().catch(reportingTo(this.#options.onInternalError));
  }

  async #runStages(): Promise<void> {
    const { profile, stages, signal, shard } = this.#options;
    const learning = this.#learn();
    await using early = this.#startEarly();
    this.#early = early;
    let { lock, phasesLeft } = await learning;
    // Unless a bug explains it, a busy machine may have spoiled that run.
    if (phasesLeft > 0 && this.#known.size === 0 && !signal.aborted) {
      ({ lock, phasesLeft } = await this.#learn());
    }
    if (!lock) return;
    this.#renews = lock.renews;
    this.#isOnOneRedis = this.#options.mayUseOneRedis === true && lock.usesOneRedis === true;
    const isMine = ({ name }: PlannedTrial): boolean => isInShard(name, shard);
    const plans = stages.map(
      (stage) => [stage, PLANS[stage](lock, profile).filter(isMine)] as const,
    );
    const requests = lock.requests.filter(
      ({ roles }) => roles?.length !== 0 || stages.includes('further'),
    ).length;
    const leftOut = lock.leftOut + lock.requests.length - requests;
    this.#update({ requests, ...(leftOut > 0 && { leftOut }) });
    // A phase whose requests are not known counts as a fault that is left.
    for (const [stage, trials] of plans) {
      this.#updateStage(stage, () => ({
        trials: trials.length + phasesLeft,
        tried: trials.filter((trial) => this.#isDone(trial)).length,
      }));
    }
    for (const [stage, trials] of plans) {
      if (!signal.aborted) await this.#sweep(stage, trials, lock);
    }
  }

  #startEarly(): EarlyRun | undefined {
    const { profile, stages, shard, admit, signal } = this.#options;
    const trial = stages.includes('single') ? earlyTrialOf(profile) : undefined;
    if (!trial || !isInShard(trial.name, shard) || this.#isDone(trial)) return undefined;
    return new EarlyRun(trial, admit, (needless) =>
      this.#run([trial], { signal: AbortSignal.any([signal, needless]) }),
    );
  }

  async #learn(): Promise<{ lock?: LearnedLock; phasesLeft: number }> {
    const { profile, doing, runner, admit } = this.#options;
    using _ = await admit();
    doing("learning the lock's requests");
    const trials = learningTrials(profile);
    const result = await this.#run(trials);
    if (!result) return { phasesLeft: trials.length };
    const { judged, suspicions } = await outcomeOfBatch(result, trials);
    const lock = await learnFrom(join(result.folder, 'history.jsonl'), trials, profile.ttl);
    for (const suspicion of suspicions) await this.#confirm(suspicion, result);
    runner.discard(result);
    // A lock that fails in one phase is still swept in the others.
    const phasesLeft = trials.length - judged.length;
    if (phasesLeft > 0 || lock.requests.length === 0) {
      this.#setTally({ doubt: whyUnlearned(result, phasesLeft, this.#options.signal) });
    }
    return {
      ...(lock.requests.length > 0 && !this.#options.signal.aborted && { lock }),
      phasesLeft,
    };
  }

  async #sweep(
    stage: SweepStage,
    trials: readonly PlannedTrial[],
    lock: LearnedLock,
  ): Promise<void> {
    const { admit, signal, clock, onProgress, onInternalError } = this.#options;
    const open = trials.filter((trial) => !this.#isDone(trial));
    const queue = new TrialQueue(open, {
      timeOf: (trial) => timeOf(trial, lock),
      startTime: lock.startTime,
      warmUp: lock.warmUp,
    });
    const began = clock.now();
    const run = (batch: Batch, runsAtOnce: () => number) =>
      this.#try(stage, batch, queue, () => {
        // As in the summary, a trial whose request never came does not count.
        const { trials: total } = this.#sweepTally[stage];
        onProgress({
          stage,
          begun: total - queue.size,
          trials: total,
          timeLeft: queue.timeLeft(runsAtOnce()),
        });
      });
    await runBatches(queue, { admit, signal, run, onInternalError });
    this.#updateStage(stage, ({ took }) => ({
      took: took + Math.round(millis(clock.now() - began)),
    }));
  }

  async #try(
    stage: SweepStage,
    batch: Batch,
    queue: TrialQueue,
    onStep: () => void,
  ): Promise<'done' | 'overloaded'> {
    const { signal, runner } = this.#options;
    const isWanted = claimUntilFind(batch, (soFar) =>
      causesIn(soFar, batch.taken, false).some((cause) => this.#isNew(cause)),
    );
    const early = batch.planned.length === 1 ? this.#early?.resultOf(batch.planned[0]) : undefined;
    const result = await (early ?? this.#run(batch.planned, { onStep, isWanted }));
    batch.close();
    if (!result) return 'done';
    const { isWarm, judged, absent, failed, unreached, suspicions } = await outcomeOfBatch(
      result,
      batch.taken,
    );
    // The program may need Sentinel's variables, although it does not use them.
    if (!isWarm) this.#isOnOneRedis = false;
    queue.giveBack(unreached, failed);
    if (failed && !signal.aborted) this.#setTally({ doubt: result.failure ?? result.doubts[0] });
    const undecided = new Set<PlannedTrial | undefined>();
    // The lock has passed the same warm-up alone. If it is too slow here, so many runs at once are
    // too much for its timeouts. A broken duty has its proof all the same: no timeout excuses a
    // hang.
    const credible = suspicions.filter(
      ({ cause }) => isWarm || !cause.dependsOnTime || cause.breach,
    );
    for (const suspicion of credible) {
      if (!(await this.#confirm(suspicion, result))) undecided.add(suspicion.blamed);
    }
    const tried = judged.filter((trial) => !undecided.has(trial));
    this.#update({
      done: [...this.#sweepTally.done, ...[...tried, ...absent].map(({ name }) => name)],
    });
    this.#updateStage(stage, (before) => ({
      trials: before.trials - absent.length,
      tried: before.tried + tried.length,
    }));
    runner.discard(result);
    return isWarm ? 'done' : 'overloaded';
  }

  #isNew(cause: HuntCause): boolean {
    const { ignored, proved = [], accepted } = this.#options;
    return (
      !isAmong(cause, new Set(ignored)) &&
      !isReported(cause, new Set([...this.#known, ...proved]), accepted)
    );
  }

  /**
   * A second sighting waits for the first, and gets its own chance if that one does not repeat.
   * @returns false if there was no time
   */
  #confirm(suspicion: Suspicion, first: RunResult): Promise<boolean> {
    const confirmation = Promise.resolve(this.#confirmations.get(suspicion.cause)).then(() =>
      this.#repeat(suspicion, first),
    );
    this.#confirmations.set(
      suspicion.cause,
      confirmation.catch(() => {}),
    );
    return confirmation;
  }

  /**
   * Reports the bug if it shows again: in its trial alone, or else after the trials before it.
   * @returns false if there was no time
   */
  async #repeat({ cause, trials, blamed }: Suspicion, first: RunResult): Promise<boolean> {
    const { signal, seed, onFind, runner, profile } = this.#options;
    if (!this.#isNew(cause)) return true;
    this.#known.add(idOf(cause));
    const name = nameOfFind(cause, seed);
    const tries =
      profile.ownWork === undefined ? 1 : profile.hasPhases ? PHASED_TRIES : SELF_DRIVEN_TRIES;
    const alone = trials
      .filter((trial) => trial === blamed)
      .flatMap((trial) =>
        Array.from({ length: tries }, (_, index) => ({
          ...trial,
          name: index === 0 ? trial.name : `${trial.name}-again-${index}`,
        })),
      );
    const aloneStory = this.#storyOf(alone);
    const batchStory = this.#storyOf(trials);
    const trialsOf = (story: Story): readonly PlannedTrial[] =>
      story === aloneStory ? alone : trials;
    const repeats = new Repeats(first, [aloneStory, batchStory], {
      runner,
      signal,
      jobs: 1,
      run: (story) =>
        this.#run(trialsOf(story), { name }).catch(reportingTo(this.#options.onInternalError)),
      shows: async (result, story) =>
        (await outcomeOfBatch(result, trialsOf(story))).suspicions.some(
          (again) => again.cause === cause,
        ),
    });
    const isShrunk = await repeats.fails(aloneStory, CONFIRMATIONS, 1, 1);
    const isRepeatable = isShrunk || (trials.length > 1 && (await repeats.fails(batchStory, 1)));
    // The record proves a breach that does not depend on time, however seldom it happens.
    if (!isRepeatable && (!cause.breach || cause.dependsOnTime)) {
      this.#known.delete(idOf(cause));
      if (!signal.aborted) this.#setTally({ unconfirmed: this.#tally.unconfirmed + 1 });
      return !signal.aborted;
    }
    this.#update({ found: [...this.#sweepTally.found, idOf(cause)] });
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
      storyOfTrials(trials, this.#options.profile, this.#renews),
      this.#options.lockOptions,
    );
  }

  #run(
    trials: readonly PlannedTrial[],
    more: Partial<Pick<StoryRun, 'name' | 'onStep' | 'isWanted' | 'signal'>> = {},
  ): Promise<RunResult | undefined> {
    const { runner, seed, signal, profile } = this.#options;
    const topology = topologyFor(
      trials,
      this.#isOnOneRedis ? { ...profile, tapTopology: 'single' } : profile,
    );
    this.#runs += 1;
    return runner.run({
      name: 'sweep',
      signal,
      ...more,
      topology,
      story: this.#storyOf(trials),
      seed: `${seed}-s${this.#runs}`,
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
    this.#update({ [stage]: { ...before, ...change(before) } });
  }

  #update(change: Partial<SweepTally>): void {
    this.#setTally({ sweep: { ...this.#sweepTally, ...change } });
  }

  #setTally(change: Partial<HuntTally>): void {
    this.#tally = { ...this.#tally, ...change };
    this.#options.onTally(this.#tally);
  }
}
