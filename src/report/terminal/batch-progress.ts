/**
 * Tracks the progress of all runs of the command `run`, and shows it through `Progress`, as in
 * `7 of 21 runs done, about 40 s left, 1 failed: failover`. The caller adds every planned run
 * first, and then reports when each starts and finishes.
 */
import { isUnfit } from '../../judge/verdict/exit-code.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { shortTitleOf } from '../outcome/run-in-words.ts';
import { testStatusOf } from '../outcome/test-status.ts';
import { verdictWord } from '../outcome/verdict-in-words.ts';
import type { Progress } from './progress.ts';
import { type RunTimes, roughly, timeLeft } from './time-left.ts';

/**
 * The handle of one planned run. A run that proves nothing is retried, so it may have several
 * tries.
 */
export interface CountedRun {
  /** Starts a try, and returns its line of progress. */
  start(title: string): RunProgress;
  /** `result` is undefined if the run was not needed after all. */
  finish(result: RunResult | undefined): void;
}

type PlannedRun = { -readonly [Key in keyof RunTimes]: RunTimes[Key] };

const NAMES_SHOWN = 3;

/** Shows nothing for a single run: its report follows at once. */
export class BatchProgress implements Disposable {
  readonly #progress: Progress;
  readonly #plannedRuns = new Set<PlannedRun>();
  /** The line for the whole command. It is undefined until one of several runs has started. */
  #overall: Disposable | undefined;
  #finished = 0;
  /** The scenario of each run that failed. */
  readonly #failed: string[] = [];
  /** How many runs ended with an error or proved nothing. */
  #unanswered = 0;
  #skipped = 0;

  constructor(progress: Progress) {
    this.#progress = progress;
  }

  /**
   * Plans one run. The estimate of the time left needs its `usual` duration, and whether it must
   * run `alone` on the machine.
   */
  add(times: Pick<RunTimes, 'usual' | 'alone'>): CountedRun {
    const planned: PlannedRun = { ...times };
    this.#plannedRuns.add(planned);
    return {
      start: (title) => {
        planned.began ??= this.#now();
        if (this.#plannedRuns.size > 1) {
          this.#overall ??= this.#progress.showOverall(() => this.#inWords());
        }
        return this.#progress.ofRun(title);
      },
      finish: (result) => {
        if (!result) this.#plannedRuns.delete(planned);
        else if (isUnfit(result)) this.#skip(planned, result);
        else this.#finish(planned, result);
      },
    };
  }

  [Symbol.dispose](): void {
    this.#overall?.[Symbol.dispose]();
  }

  #now(): Millis {
    return nanosToMillis(this.#progress.clock.now());
  }

  /**
   * Drops a run which found that its scenario does not fit the lock. The reports do not count it
   * either.
   */
  #skip(planned: PlannedRun, result: RunResult): void {
    this.#plannedRuns.delete(planned);
    this.#skipped += 1;
    if (this.#overall) {
      this.#progress.log(
        `${shortTitleOf(result)}: skipped, which leaves ${plural(this.#plannedRuns.size, 'run')} in all`,
      );
    }
  }

  #finish(planned: PlannedRun, result: RunResult): void {
    const now = this.#now();
    planned.ended = now;
    this.#finished += 1;
    const took = now - (planned.began ?? now);
    const status = testStatusOf(result);
    if (status === 'failed') this.#failed.push(result.scenario);
    if (status === 'error') this.#unanswered += 1;
    if (!this.#overall) return;
    const outcome = `${verdictWord(result)} in ${duration(took)}`;
    const remarks = [
      ...this.#timeLeft(),
      ...(this.#failed.length > 0 ? [`${this.#failed.length} failed so far`] : []),
    ];
    this.#progress.log(
      `[${this.#count()}] ${shortTitleOf(result)}: ${outcome}${remarks.length > 0 ? ` (${remarks.join(', ')})` : ''}`,
    );
  }

  #count(): string {
    return `${this.#finished} of ${this.#plannedRuns.size}`;
  }

  #timeLeft(): string[] {
    const left = timeLeft([...this.#plannedRuns], this.#now());
    return left ? [`about ${roughly(left)} left`] : [];
  }

  #inWords(): string {
    const names = [...new Set(this.#failed)];
    const failed = `${this.#failed.length} failed: ${names.slice(0, NAMES_SHOWN).join(', ')}${names.length > NAMES_SHOWN ? ', ...' : ''}`;
    return [
      `${this.#count()} runs done`,
      ...this.#timeLeft(),
      ...(this.#skipped > 0 ? [`${this.#skipped} skipped`] : []),
      ...(this.#unanswered > 0 ? [`${this.#unanswered} without an answer`] : []),
      ...(names.length > 0 ? [failed] : []),
    ].join(', ');
  }
}
