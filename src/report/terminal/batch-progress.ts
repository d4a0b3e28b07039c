/**
 * The progress of all runs of a command: how many are done, the time left, and what has failed so
 * far.
 */
import { isUnfit } from '../../judge/verdict/exit-code.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import { type Millis, millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { shortTitleOf } from '../outcome/run-in-words.ts';
import { type TestStatus, testStatusOf } from '../outcome/test-status.ts';
import { verdictWord } from '../outcome/verdict-in-words.ts';
import type { Progress } from './progress.ts';
import { type RunTimes, roughly, timeLeft } from './time-left.ts';

/** One run of the batch, with all its tries. */
export interface CountedRun {
  /** Starts a try, and returns its line of progress. */
  start(title: string): RunProgress;
  /** `result`: undefined if the run was not needed after all. */
  finish(result: RunResult | undefined): void;
}

export interface RunOutcome {
  readonly status: TestStatus;
  readonly words: string;
}

const verdictOf = (result: RunResult): RunOutcome => ({
  status: testStatusOf(result),
  words: verdictWord(result),
});

type Entry = { -readonly [Key in keyof RunTimes]: RunTimes[Key] };

const NAMES_SHOWN = 3;

/** Shows nothing for a single run: its report follows at once. */
export class BatchProgress implements Disposable {
  readonly #progress: Progress;
  readonly #outcomeOf: typeof verdictOf;
  readonly #knowsTimeLeft: boolean;
  readonly #entries = new Set<Entry>();
  #overall: Disposable | undefined;
  #finished = 0;
  /** The scenario of each run that failed. */
  readonly #failed: string[] = [];
  #unanswered = 0;
  #skipped = 0;

  /** `knowsTimeLeft`: the command has no other work than these runs. */
  constructor(progress: Progress, { outcomeOf = verdictOf, knowsTimeLeft = true } = {}) {
    this.#knowsTimeLeft = knowsTimeLeft;
    this.#outcomeOf = outcomeOf;
    this.#progress = progress;
  }

  add(times: Pick<RunTimes, 'usual' | 'alone'>): CountedRun {
    const entry: Entry = { ...times };
    this.#entries.add(entry);
    return {
      start: (title) => {
        entry.began ??= this.#now();
        if (this.#entries.size > 1) {
          this.#overall ??= this.#progress.showOverall(() => this.#inWords());
        }
        return this.#progress.ofRun(title);
      },
      finish: (result) => {
        if (!result) this.#entries.delete(entry);
        else if (isUnfit(result)) this.#skip(entry, result);
        else this.#finish(entry, result);
      },
    };
  }

  [Symbol.dispose](): void {
    this.#overall?.[Symbol.dispose]();
  }

  #now(): Millis {
    return millis(this.#progress.clock.now());
  }

  /**
   * The run showed that the scenario does not fit the lock. It leaves the count, as it does in the
   * reports.
   */
  #skip(entry: Entry, result: RunResult): void {
    this.#entries.delete(entry);
    this.#skipped += 1;
    if (this.#overall) {
      this.#progress.log(
        `${shortTitleOf(result)}: skipped, which leaves ${plural(this.#entries.size, 'run')} in all`,
      );
    }
  }

  #finish(entry: Entry, result: RunResult): void {
    const now = this.#now();
    entry.ended = now;
    this.#finished += 1;
    const took = now - (entry.began ?? now);
    const { status, words } = this.#outcomeOf(result);
    if (status === 'failed') this.#failed.push(result.scenario);
    if (status === 'error') this.#unanswered += 1;
    if (!this.#overall) return;
    const outcome = `${words} in ${duration(took)}`;
    const rest = [
      ...this.#timeLeft(),
      ...(this.#failed.length > 0 ? [`${this.#failed.length} failed so far`] : []),
    ];
    this.#progress.log(
      `[${this.#count()}] ${shortTitleOf(result)}: ${outcome}${rest.length > 0 ? ` (${rest.join(', ')})` : ''}`,
    );
  }

  #count(): string {
    return `${this.#finished} of ${this.#entries.size}`;
  }

  #timeLeft(): string[] {
    const left = this.#knowsTimeLeft && timeLeft([...this.#entries], this.#now());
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
