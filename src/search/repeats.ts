/** Repeats a failure to confirm it, and keeps the score of each story that is tried for it. */
import type { Story } from '../model/scenario.ts';
import type { RunResult } from '../model/verdict.ts';
import type { StoryRunner } from './story-runner.ts';
import { onWorkers } from './workers.ts';

/** The story failed in `count` of `runs` runs. */
export interface Score {
  readonly story: Story;
  /** The latest run that showed the failure. */
  readonly result: RunResult;
  readonly count: number;
  readonly runs: number;
}

interface RepeatsOptions {
  readonly runner: Pick<StoryRunner, 'discard'>;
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

  /** `first`: the run that failed. It counts for each of `stories`. */
  constructor(first: RunResult, stories: readonly Story[], options: RepeatsOptions) {
    this.#first = first;
    this.#options = options;
    for (const story of stories) {
      this.#scores.set(story, { story, result: first, count: 1, runs: 1 });
    }
  }

  scoreOf(story: Story): Score {
    return this.#scores.get(story) ?? { story, result: this.#first, count: 0, runs: 0 };
  }

  /**
   * Forgets the earlier runs of a story. It was chosen because they failed, so they would bias its
   * rate.
   */
  reset(story: Story): void {
    this.#scores.set(story, { ...this.scoreOf(story), count: 0, runs: 0 });
  }

  /**
   * Whether the story fails in at least `least` of `runs` runs. It stops when that is out of reach,
   * or after `enough` failures.
   */
  async fails(story: Story, runs: number, least = runs, enough = runs): Promise<boolean> {
    const { runner, jobs, run, shows } = this.#options;
    let left = runs;
    let failed = 0;
    let passed = 0;
    await onWorkers(Math.min(jobs, runs), this.#options.signal, async (signal, stop) => {
      if (left === 0) return false;
      left -= 1;
      const result = await run(story, signal);
      if (!result && signal.aborted) return false;
      const hit = result && (await shows(result, story)) ? result : undefined;
      const score = this.scoreOf(story);
      // A run that was cut short makes a poorer proof than an earlier one.
      const proof = hit && (hit.failure === undefined || score.count === 0) ? hit : score.result;
      this.#scores.set(story, {
        story,
        result: proof,
        count: score.count + (hit ? 1 : 0),
        runs: score.runs + 1,
      });
      if (result && !hit) runner.discard(result);
      if (hit) failed += 1;
      else passed += 1;
      if (runs - passed < least || failed >= enough) stop();
      return true;
    });
    return failed >= least;
  }
}
