/** Deals trials to runs. More runs at once wait in parallel, and each costs the processors a start. */

import type { Millis } from '../../../model/time.ts';
import type { PlannedTrial } from './plan-trials.ts';
import type { RunningBatch } from './running-batch.ts';

interface QueueOptions {
  readonly timeOf: (trial: PlannedTrial) => Millis;
  /** How long a run takes to start. */
  readonly startTime: Millis;
}

/** The first trials have the faults that find most bugs. A run is judged at its end, so the first runs are short. */
const EARLY_BATCHES = 3;
/** A batch lasts at least this many start times. */
const SHORTEST_BATCH = 5;
/** Batches find more and last longer than trials that run alone, so they get most of the early starts. */
const RUNS_PER_LONE_TRIAL = 3;
/** Another run must also warm up and end, so it pays only if a batch has this much more left than the shortest one. */
const WORTH_SPLITTING: Millis = 10_000;
/** How often a trial is run until it has an answer. */
const TRIES = 3;

export class TrialQueue {
  readonly #options: QueueOptions;
  #waiting: PlannedTrial[];
  readonly #unbegun: Map<string, PlannedTrial>;
  readonly #failures = new Map<PlannedTrial, number>();
  readonly #running = new Set<RunningBatch<PlannedTrial>>();
  #batches = 0;
  #runs = 0;

  constructor(trials: readonly PlannedTrial[], options: QueueOptions) {
    this.#options = options;
    this.#waiting = [...trials];
    this.#unbegun = new Map(trials.map((trial) => [trial.name, trial]));
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0 && !this.#straggler;
  }

  /** Until the result is disposed of, a machine with room may move trials of this batch to another run. */
  offer(batch: RunningBatch<PlannedTrial>): Disposable {
    this.#running.add(batch);
    return { [Symbol.dispose]: () => void this.#running.delete(batch) };
  }

  /** The running batch that will end last, if it is worth splitting. */
  get #straggler(): RunningBatch<PlannedTrial> | undefined {
    const least = SHORTEST_BATCH * this.#options.startTime + WORTH_SPLITTING;
    return [...this.#running]
      .filter(({ unbegun }) => unbegun.length > 1 && this.#timeOf(unbegun) > least)
      .toSorted((one, other) => this.#timeOf(other.unbegun) - this.#timeOf(one.unbegun))[0];
  }

  /** The next trials that can share a run. Empty if none is left. */
  take(): PlannedTrial[] {
    this.#runs += 1;
    const first = this.#waiting.find(({ isAlone = false }) => isAlone === (this.#runs % RUNS_PER_LONE_TRIAL === 0)) ?? this.#waiting[0];
    if (!first) return this.#straggler?.giveUpHalf() ?? [];
    const rest = this.#waiting.filter((trial) => trial !== first);
    const batch = [first];
    const batchTime = first.isAlone ? 0 : this.#nextBatchTime();
    for (const trial of rest) {
      if (this.#timeOf(batch) >= batchTime) break;
      if (!trial.isAlone && trial.ttl === first.ttl) batch.push(trial);
    }
    this.#waiting = rest.filter((trial) => !batch.includes(trial));
    return batch;
  }

  /** `failed`: the trial in which the run ended without an answer. */
  giveBack(unreached: readonly PlannedTrial[], failed: PlannedTrial | undefined): void {
    this.#waiting.unshift(...unreached);
    if (!failed) return;
    const failures = (this.#failures.get(failed) ?? 0) + 1;
    this.#failures.set(failed, failures);
    if (failures < TRIES) this.#waiting.push(failed);
  }

  /** Takes trials back, to deal each of them alone. */
  separate(trials: readonly PlannedTrial[]): void {
    const others = this.#waiting.filter((trial) => !trials.includes(trial));
    this.#waiting = [...others, ...trials.map((trial) => ({ ...trial, isAlone: true as const }))];
  }

  begin(name: string): void {
    this.#unbegun.delete(name);
  }

  get unbegun(): number {
    return this.#unbegun.size;
  }

  timeLeft(runsAtOnce: number): Millis {
    return this.#timeOf([...this.#unbegun.values()]) / Math.max(1, runsAtOnce) + this.#options.startTime;
  }

  /**
   * Runs start one after the other, and should end together. If one starts every s, and all end after T, they do T² / 2s of work.
   * So with 200 s of trials and starts of 1 s, the batches last 20 s, 19 s, 18 s and so on.
   */
  #nextBatchTime(): Millis {
    const { startTime } = this.#options;
    this.#batches += 1;
    const untilEnd = this.#batches <= EARLY_BATCHES ? 0 : Math.sqrt(2 * startTime * this.#timeOf(this.#waiting));
    return Math.max(SHORTEST_BATCH * startTime, untilEnd);
  }

  #timeOf(trials: readonly PlannedTrial[]): Millis {
    return trials.reduce((sum, trial) => sum + this.#options.timeOf(trial), 0);
  }
}
