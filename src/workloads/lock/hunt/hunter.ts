/**
 * The random part of `hunt`. It runs one randomly drawn schedule of faults after another, and
 * investigates each failure of the lock: it repeats the failure, and shrinks its story.
 *
 * A violation, such as two holders at once, ends the hunt if it can be repeated. After a
 * standstill, in which the lock only keeps contenders waiting, the hunt goes on, since a violation
 * would matter more.
 */

import { type OnInternalError, reportingTo } from '../../../model/errors.ts';
import type { Story } from '../../../model/scenario.ts';
import { type ShardPart, WHOLE } from '../../../search/planned-trial.ts';
import { onWorkers } from '../../../search/workers.ts';
import { realHistoryOf } from '../../../testbed/privacy/private-folders.ts';
import { type HuntCause, huntCauseOf, idOf, isAmong, isReported } from './cause.ts';
import {
  type Failure,
  type Find,
  type InvestigationOptions,
  investigate,
  RELIABLE,
} from './investigate.ts';
import { nearestCallIn } from './nearest-call.ts';
import type { HuntProfile } from './profile.ts';
import { drawSchedule } from './schedule.ts';
import { storyOf } from './schedule-story.ts';
import { type HuntTally, withRun } from './tally.ts';

export interface HuntOptions extends InvestigationOptions {
  readonly profile: HuntProfile;
  readonly seed: string;
  /** The user's options of the lock. They override those of a schedule's story. */
  readonly lockOptions: Readonly<Record<string, string>>;
  /** The causes of `hunt --ignore`, which are neither investigated nor reported. */
  readonly ignored: readonly string[];
  /** What an earlier hunt has done, if this one resumes it. */
  readonly tally: HuntTally;
  /** The part of the hunt that this machine makes. Default: all of it. */
  readonly shard?: ShardPart | undefined;
  readonly onInternalError: OnInternalError;
  readonly onTally: (tally: HuntTally) => void;
}

/** A hunt gives up after this many runs without a single verdict. */
const MAX_RUNS_WITHOUT_VERDICT = 20;

/** After this many shrunk stories of one cause, the best is reported even if it is not reliable. */
const MAX_SHRUNK_STORIES = 3;

/**
 * A shrunk find ranks first. Next comes the share of its `runs` that failed (`count`). One is added
 * to the runs, so that 3 of 4 ranks above 1 of 1.
 */
const rankOf = ({ count, runs, isShrunk }: Find): number => Number(isShrunk) + count / (runs + 1);
const bestOf = (finds: readonly Find[]): Find =>
  finds.reduce((best, find) => (rankOf(find) > rankOf(best) ? find : best));

/** Whether to stop looking for a better story of the same cause. */
const isGoodEnough = (latest: Find, finds: readonly Find[]): boolean =>
  latest.count >= RELIABLE || finds.filter(({ isShrunk }) => isShrunk).length >= MAX_SHRUNK_STORIES;

/** Investigates a failure. If that yields no find, it notes the reason in the tally. */
const investigateAndTally = async (
  failure: DrawnFailure,
  search: RandomSearch,
  options: HuntOptions,
): Promise<Find | undefined> => {
  const find = await investigate(failure, options).catch(reportingTo(options.onInternalError));
  if (find === 'shared') {
    // The built-in lock fails in the same way, so this lock is not to blame.
    search.dismiss('shared');
    return undefined;
  }
  // The investigation itself has failed, and that has been reported.
  if (!find) return undefined;
  // A failure that a busy machine can cause counts only if it repeats. Any other counts at once.
  if (find.isRepeatable || !failure.cause.dependsOnTime) return find;
  // The time may have run out before it could repeat.
  if (find.isCutShort) search.postpone(failure);
  else search.dismiss('unconfirmed');
  return undefined;
};

/**
 * Yields a find as soon as its story fails reliably. The unreliable finds follow at the end, since
 * a violation is real even if it never happens again.
 */
export async function* hunt(options: HuntOptions): AsyncGenerator<Find> {
  const search = new RandomSearch(options);
  // By cause, the finds that are not yet good enough to report.
  const pending = new Map<HuntCause, readonly Find[]>();
  for (let failure = await search.next(); failure; failure = await search.next()) {
    const { cause } = failure;
    const find = await investigateAndTally(failure, search, options);
    if (!find) continue;
    const finds = [...(pending.get(cause) ?? []), find];
    pending.set(cause, finds);
    if (!isGoodEnough(find, finds)) continue;
    pending.delete(cause);
    search.ignore(cause);
    yield bestOf(finds);
    if (!cause.isStandstill) break;
  }
  for (const finds of pending.values()) yield bestOf(finds);
}

export const withLockOptions = (story: Story, options: Readonly<Record<string, string>>): Story =>
  Object.keys(options).length === 0
    ? story
    : { ...story, options: { ...story.options, ...options } };

interface DrawnFailure extends Failure {
  /** The number of its schedule. */
  readonly index: number;
}

/** Draws and runs schedules, several at once. */
class RandomSearch {
  readonly #options: HuntOptions;
  readonly #ignored: ReadonlySet<string>;
  readonly #reported: Set<string>;
  /** Failures that wait for their investigation. */
  #failures: DrawnFailure[] = [];
  #tally: HuntTally;

  constructor(options: HuntOptions) {
    this.#options = options;
    this.#ignored = new Set(options.ignored);
    // The sweep may have reported bugs already.
    this.#reported = new Set(options.tally.sweep?.found);
    this.#tally = options.tally;
  }

  /** Resolves to the next failure of the lock, or to undefined when the hunt is over. */
  async next(): Promise<DrawnFailure | undefined> {
    if (this.#failures.length > 0) return this.#failures.shift();
    // Schedules whose runs were cut short come first.
    const unfinished = [...this.#tally.unfinished];
    await onWorkers(this.#options.jobs, this.#options.signal, async (signal, stop) => {
      await this.#run(unfinished.shift() ?? this.#takeNextIndex(), signal).catch(
        reportingTo((error) => {
          this.#options.onInternalError(error);
          this.#update({ ...this.#tally, runs: this.#tally.runs + 1, doubt: error.sentence });
        }),
      );
      if (this.#failures.length > 0) stop();
      const hasHadVerdict = this.#tally.judged > 0;
      const runsSinceStart = this.#tally.runs - this.#options.tally.runs;
      return hasHadVerdict || runsSinceStart < MAX_RUNS_WITHOUT_VERDICT;
    });
    return this.#failures.shift();
  }

  /** Call it when a cause has been reported. Further failures of that cause are passed over. */
  ignore(cause: HuntCause): void {
    this.#reported.add(idOf(cause));
    this.#failures = this.#failures.filter((failure) => failure.cause !== cause);
  }

  dismiss(reason: 'shared' | 'unconfirmed'): void {
    this.#update({ ...this.#tally, [reason]: this.#tally[reason] + 1 });
  }

  /** Leaves a failure to the hunt that resumes this one. */
  postpone({ index }: DrawnFailure): void {
    const { unfinished, undecided } = this.#tally;
    this.#update({
      ...this.#tally,
      unfinished: [index, ...unfinished],
      undecided: [...undecided, index],
    });
  }

  /**
   * The schedule counts as unfinished until its run has a result, so that a resumed hunt repeats
   * it.
   */
  #takeNextIndex(): number {
    const { next, unfinished } = this.#tally;
    this.#tally = { ...this.#tally, next: next + 1, unfinished: [...unfinished, next] };
    return next;
  }

  async #run(index: number, signal: AbortSignal): Promise<void> {
    const {
      profile,
      seed,
      lockOptions,
      runner,
      scope,
      shard: { index: part, total } = WHOLE,
    } = this.#options;
    // Machines share the schedules in turn: part 2 of 4 gets the numbers 1, 5, 9, …
    const schedule = drawSchedule(profile, seed, index * total + part - 1);
    const story = withLockOptions(storyOf(schedule, profile), lockOptions);
    const result = await runner.run({ story, seed: `${seed}-${index}`, signal });
    // The run was cut short.
    if (!result) return;
    const nearest =
      result.verdict === 'holds' ? await nearestCallIn(realHistoryOf(result.folder)) : {};
    const tally = withRun(this.#tally, schedule, result, nearest);
    const isAnotherSchedule = (number: number): boolean => number !== index;
    this.#update({
      ...tally,
      unfinished: tally.unfinished.filter(isAnotherSchedule),
      undecided: tally.undecided.filter(isAnotherSchedule),
    });
    const cause = huntCauseOf(result, scope);
    if (cause && !isAmong(cause, this.#ignored) && !isReported(cause, this.#reported)) {
      this.#failures.push({ story, result, cause, index });
    } else {
      runner.discard(result);
    }
  }

  #update(tally: HuntTally): void {
    this.#tally = tally;
    this.#options.onTally(tally);
  }
}
