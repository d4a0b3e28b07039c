/**
 * Deals trials to runs. Starting the servers and processes of a run takes seconds, so a run keeps
 * them and takes the next trial whenever it is free. The queue asks for another run only if that
 * saves more time than it costs.
 *
 * Trials can share a run if they need the same lease, and are either all plain or all of one
 * series. A trial is plain if it has no series, and does not need a run to itself (`isAlone`).
 */

import { availableParallelism } from 'node:os';
import type { PlannedWork } from '../model/planned-work.ts';
import type { Millis } from '../model/time.ts';
import { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';

/** The queue weighs these times to decide whether another run is worth starting. */
export interface TimeEstimates<Trial> {
  readonly timeOf: (trial: Trial) => Millis;
  /** How long a run takes to start. */
  readonly startTime: Millis;
  /**
   * Whether a run of an earlier round is still up and free. It saves the start for plain trials.
   */
  readonly hasIdleRun?: () => boolean;
  /** How long a run waits after its start, before its first trial. */
  readonly warmUp?: Millis;
  /**
   * The most runs that may share one group of trials. Set it if the trials keep a processor busy.
   */
  readonly mostRuns?: number;
  /** The estimated time of trials after which a run takes no more. Default: two minutes. */
  readonly longestBatch?: Millis;
}

export interface TrialProgress<Trial> extends PlannedWork {
  readonly trial: Trial;
}

interface QueueOptions<Trial> extends TimeEstimates<Trial> {
  readonly processors?: number;
}

/** These two limit the size of a run's story and of its history. */
const MOST_STEPS = 200;
const LONGEST_BATCH: Millis = 120_000;
/** How often a trial is run at most, if it gets no answer. */
const TRIES = 3;
/**
 * A run starts its servers and its programs side by side, and so keeps about this many processors
 * busy.
 */
const STARTING_PROCESSORS = 2;

/** How many runs are reserved for plain trials at the beginning, since those find most bugs. */
const EARLY_RUNS = 5;

/** Waiting trials that can share a run. This is unrelated to the groups that a workload defines. */
interface SharingGroup<Trial> {
  readonly trials: readonly [Trial, ...Trial[]];
  /** How many runs work on them, now or after finishing a series. */
  readonly runs: number;
  /**
   * How much sooner they would be done with one more run. If they have no run yet, it is their
   * whole time.
   */
  readonly gain: Millis;
}

const isPlain = ({ isAlone, series }: PlannedTrial): boolean => !isAlone && series === undefined;

const canShare = (first: PlannedTrial, second: PlannedTrial): boolean =>
  !first.isAlone && !second.isAlone && first.ttl === second.ttl && first.series === second.series;
/** A run that has finished a series goes on with plain trials. */
const canFollow = (first: PlannedTrial, later: PlannedTrial): boolean =>
  first.series !== undefined && !first.isAlone && isPlain(later) && first.ttl === later.ttl;

export class TrialQueue<Trial extends PlannedTrial = PlannedTrial> {
  readonly #options: QueueOptions<Trial>;
  /** All trials, beginning with those that are most likely to find a bug. */
  #trials: readonly Trial[];
  readonly #waiting: Set<Trial>;
  readonly #unansweredTries = new Map<Trial, number>();
  readonly #batches: Batch<Trial>[] = [];
  #onClose = (): void => {};

  constructor(trials: readonly Trial[], options: QueueOptions<Trial>) {
    this.#options = options;
    this.#trials = trials;
    this.#waiting = new Set(trials);
  }

  /** The number of trials that no run has taken. */
  get size(): number {
    return this.#waiting.size;
  }

  get progress(): TrialProgress<Trial>[] {
    const taken = new Set(this.#batches.flatMap((batch) => batch.taken));
    const running = new Set(this.#batches.map((batch) => batch.current));
    const stateOf = (trial: Trial): PlannedWork['state'] => {
      if (this.#waiting.has(trial)) return 'waiting';
      if (running.has(trial)) return 'running';
      return taken.has(trial) ? 'done' : 'dropped';
    };
    const { timeOf } = this.#options;
    return this.#trials.map((trial) => ({ trial, usual: timeOf(trial), state: stateOf(trial) }));
  }

  get needsRun(): boolean {
    return this.#groupsInNeed().length > 0;
  }

  /**
   * Resolves when a batch takes no more trials. Its run may go on for long, to confirm a bug. Only
   * the promise of the latest call resolves.
   */
  nextClose(): Promise<void> {
    return new Promise((resolve) => {
      this.#onClose = resolve;
    });
  }

  /** The batch of another run, if one is needed. End it when that run ends. */
  open(): Batch<Trial> | undefined {
    const groups = this.#groupsInNeed().toSorted((first, second) => second.gain - first.gain);
    // Two aims alternate: to start early on the plain trials, and to leave no group without a run.
    // The 1st, 3rd, … 9th run go to plain trials. The 2nd, 4th, … go to a group that has no run
    // yet. In all other cases, the run goes to the group that gains most from it.
    const startedRuns = this.#batches.length;
    const isPreferred = ({ trials: [first], runs }: SharingGroup<Trial>): boolean =>
      startedRuns % 2 === 1 ? runs === 0 : startedRuns < 2 * EARLY_RUNS && isPlain(first);
    const group = groups.find(isPreferred) ?? groups[0];
    if (!group) return undefined;
    const [first, ...rest] = group.trials;
    const followers = this.#trials.filter(
      (trial) => this.#waiting.has(trial) && canFollow(first, trial),
    );
    const { timeOf } = this.#options;
    const batch = new Batch([first, ...[...rest, ...followers].slice(0, MOST_STEPS)], {
      waiting: this.#waiting,
      timeOf,
      longest: this.#options.longestBatch ?? LONGEST_BATCH,
      onClose: () => this.#onClose(),
    });
    this.#batches.push(batch);
    return batch;
  }

  /**
   * Takes back the trials that a run has not answered. The `failed` ones began, and so have used up
   * one of their tries. The `unreached` ones have not.
   */
  giveBack(unreached: readonly Trial[], failed: readonly Trial[]): void {
    for (const trial of unreached) this.#waiting.add(trial);
    for (const trial of failed) this.#retry(trial);
  }

  #retry(failed: Trial): void {
    const unansweredTries = (this.#unansweredTries.get(failed) ?? 0) + 1;
    this.#unansweredTries.set(failed, unansweredTries);
    if (unansweredTries >= TRIES) return;
    // The trial may make its next run end early too, so it goes last. A series keeps its order.
    const keepsItsPlace = failed.series !== undefined && this.#trials.includes(failed);
    if (keepsItsPlace) this.#waiting.add(failed);
    else this.addLast([failed]);
  }

  addFirst(trials: readonly Trial[]): void {
    this.#trials = [...new Set([...trials, ...this.#trials])];
    this.giveBack(trials, []);
  }

  addLast(trials: readonly Trial[]): void {
    this.#trials = [...this.#trials.filter((trial) => !trials.includes(trial)), ...trials];
    this.giveBack(trials, []);
  }

  /** Takes trials back, and gives each of them a run of its own. */
  separate(trials: readonly Trial[]): void {
    const alone = trials.map((trial) => ({ ...trial, isAlone: true }));
    this.drop((trial) => trials.includes(trial));
    this.#trials = [...this.#trials, ...alone];
    this.giveBack(alone, []);
  }

  /** Removes waiting trials for good. */
  drop(isNeedless: (trial: Trial) => boolean): void {
    for (const trial of this.#waiting) {
      if (isNeedless(trial)) this.#waiting.delete(trial);
    }
  }

  timeLeft(runsAtOnce: number): Millis {
    return this.#timeOf([...this.#waiting]) / Math.max(1, runsAtOnce) + this.#options.startTime;
  }

  /**
   * The groups that have no run, or would gain enough from another. A start takes processor time
   * from all other runs, so the gain must be larger than that cost.
   */
  #groupsInNeed(): SharingGroup<Trial>[] {
    const { hasIdleRun, warmUp = 0, processors = availableParallelism() } = this.#options;
    const startTimeOf = ([first]: readonly [Trial, ...Trial[]]): Millis =>
      isPlain(first) && hasIdleRun?.() ? 0 : this.#options.startTime;
    const { mostRuns = Number.POSITIVE_INFINITY } = this.#options;
    const groups = this.#groupWaitingTrials();
    // A run that stays up comes back for the trials that were added after its batch began.
    const comesBackFor = (trial: Trial, { current }: Batch<Trial>): boolean =>
      hasIdleRun !== undefined && current !== undefined && canShare(current, trial);
    const batchesOn = ([first]: (typeof groups)[number]) =>
      this.#batches.filter((batch) => batch.canTake(first) || comesBackFor(first, batch));
    return groups
      .map((trials) => {
        const batches = batchesOn(trials);
        if (batches.length === 0) return { trials, runs: 0, gain: this.#timeOf(trials) };
        // A run goes on with plain trials after its series. So a waiting series adds its work to
        // this group, and adds a run too if it has none yet.
        const precedingSeries = groups.filter(([first]) => canFollow(first, trials[0]));
        const runs =
          batches.length +
          precedingSeries.filter((series) => batchesOn(series).length === 0).length;
        const work = this.#timeOf([
          ...trials,
          ...precedingSeries.flat(),
          ...batches.flatMap(({ taken }) => taken.slice(-1)), // the trials that are running now
        ]);
        // For example, 60 s of work take 30 s on two runs. If a third needs 6 s to get ready, they
        // take (60 + 6) / 3 = 22 s, which gains 8 s.
        const timeNow = work / runs;
        const timeWithAnotherRun = (work + startTimeOf(trials) + warmUp) / (runs + 1);
        return { trials, runs, gain: timeNow - timeWithAnotherRun };
      })
      .filter(
        ({ trials, runs, gain }) =>
          runs === 0 ||
          (runs < mostRuns && gain > (startTimeOf(trials) * STARTING_PROCESSORS) / processors),
      );
  }

  #groupWaitingTrials(): [Trial, ...Trial[]][] {
    const groups: [Trial, ...Trial[]][] = [];
    for (const trial of this.#trials.filter((candidate) => this.#waiting.has(candidate))) {
      const group = groups.find(([first]) => canShare(first, trial));
      if (group) group.push(trial);
      else groups.push([trial]);
    }
    return groups;
  }

  #timeOf(trials: readonly Trial[]): Millis {
    return trials.reduce((sum, trial) => sum + this.#options.timeOf(trial), 0);
  }
}
