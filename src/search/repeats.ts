/** Runs a story again to see whether a failure repeats, and counts how often it does. */

import type { Story } from '../model/scenario.ts';
import type { RunResult } from '../model/verdict.ts';
import type { StoryRunner } from './story-runner.ts';
import { onWorkers } from './workers.ts';

/** The story failed in `count` of `runs` runs. */
export interface Score {
  readonly story: Story;
  /**
   * The run that serves as proof: usually the latest that showed the failure, or else the original
   * one, even if `count` is 0.
   */
  readonly result: RunResult;
  readonly count: number;
  readonly runs: number;
}

interface RepeatsOptions {
  readonly runner: Pick<StoryRunner, 'discard'>;
  /** How many repeats may run at once. */
  readonly jobs: number;
  readonly signal: AbortSignal;
  /** Resolves to undefined if the run was cut short. */
  readonly run: (story: Story, signal: AbortSignal) => Promise<RunResult | undefined>;
  /** Whether a run shows the failure again. */
  readonly shows: (result: RunResult, story: Story) => boolean | Promise<boolean>;
}

export class Repeats {
  readonly #first: RunResult;
  readonly #options: RepeatsOptions;
  readonly #scores = new Map<Story, Score>();

  /**
   * `first` is the run that showed the failure. It counts as one failed run of each of
   * `creditedStories`.
   */
  constructor(first: RunResult, creditedStories: readonly Story[], options: RepeatsOptions) {
    this.#first = first;
    this.#options = options;
    for (const story of creditedStories) {
      this.#scores.set(story, { story, result: first, count: 1, runs: 1 });
    }
  }

  scoreOf(story: Story): Score {
    return this.#scores.get(story) ?? { story, result: this.#first, count: 0, runs: 0 };
  }

  /**
   * Forgets the earlier runs of a story. A story that was chosen because those runs failed would
   * otherwise seem to fail more often than it does.
   */
  reset(story: Story): void {
    this.#scores.set(story, { ...this.scoreOf(story), count: 0, runs: 0 });
  }

  /**
   * Runs the story up to `runs` times, and tells whether it failed at least `minFailures` times. It
   * stops early when that is out of reach, or after `enoughFailures`. A run without a result counts
   * as not failing, unless it was aborted.
   */
  async fails(
    story: Story,
    runs: number,
    minFailures = runs,
    enoughFailures = runs,
  ): Promise<boolean> {
    const { runner, jobs, run, shows } = this.#options;
    let runsLeft = runs;
    let failed = 0;
    let notFailed = 0;
    await onWorkers(Math.min(jobs, runs), this.#options.signal, async (signal, stop) => {
      if (runsLeft === 0) return false;
      runsLeft -= 1;
      const result = await run(story, signal);
      if (!result && signal.aborted) return false;
      if (result && (await shows(result, story))) {
        this.#addToScore(story, result);
        failed += 1;
      } else {
        this.#addToScore(story, undefined);
        if (result) runner.discard(result);
        notFailed += 1;
      }
      const mostPossibleFailures = runs - notFailed;
      if (mostPossibleFailures < minFailures || failed >= enoughFailures) stop();
      return true;
    });
    return failed >= minFailures;
  }

  /** `failedRun` is undefined if the failure did not show. */
  #addToScore(story: Story, failedRun: RunResult | undefined): void {
    const { result, count, runs } = this.scoreOf(story);
    // `failure` is an error of the test's infrastructure, not the bug. A run that was cut short by
    // one is poor evidence, and is kept only if there is no other.
    const isBetterProof = failedRun && (failedRun.failure === undefined || count === 0);
    this.#scores.set(story, {
      story,
      result: isBetterProof ? failedRun : result,
      count: count + (failedRun ? 1 : 0),
      runs: runs + 1,
    });
  }
}
