/** Deals trials to runs. More runs at once wait in parallel, and each costs the processors a start. */
import type { Millis } from '../../../model/time.ts';
import type { PlannedTrial } from './plan-trials.ts';

interface QueueOptions {
  readonly timeOf: (trial: PlannedTrial) => Millis;
  /** How long a run takes to start. */
  readonly startTime: Millis;
  /** The least and the most runs at once. */
  readonly jobs: number;
  readonly mostJobs: number;
}

/** A run is judged at its end, so a longer one would delay its finds. */
const LONGEST_BATCH: Millis = 25_000;
/** If starting is slow, a batch may last this many start times. */
const STARTS_EACH_BATCH = 8;

export class TrialQueue {
  readonly runsAtOnce: number;
  readonly #options: QueueOptions;
  readonly #batchTime: Millis;
  #waiting: PlannedTrial[];
  readonly #unbegun: Map<string, PlannedTrial>;
  readonly #repeated = new Set<PlannedTrial>();

  constructor(trials: readonly PlannedTrial[], options: QueueOptions) {
    const { startTime, jobs, mostJobs } = options;
    this.#options = options;
    this.#waiting = [...trials];
    this.#unbegun = new Map(trials.map((trial) => [trial.name, trial]));
    const work = this.#timeOf(trials);
    // n runs take n × startTime + work / n, which is least at the square root.
    this.runsAtOnce = Math.min(mostJobs, Math.max(jobs, Math.round(Math.sqrt(work / startTime))));
    this.#batchTime = Math.min(work / this.runsAtOnce, Math.max(LONGEST_BATCH, STARTS_EACH_BATCH * startTime));
  }

  /** The next trials that can share a run. Empty if none is left. */
  take(): PlannedTrial[] {
    const [first, ...rest] = this.#waiting;
    if (!first) return [];
    const batch = [first];
    for (const trial of first.isAlone ? [] : rest) {
      if (this.#timeOf(batch) >= this.#batchTime) break;
      if (!trial.isAlone && trial.ttl === first.ttl) batch.push(trial);
    }
    this.#waiting = rest.filter((trial) => !batch.includes(trial));
    return batch;
  }

  /** A trial whose run has failed gets one more. */
  giveBack(unreached: readonly PlannedTrial[], failed: PlannedTrial | undefined): void {
    this.#waiting.unshift(...unreached);
    if (!failed || this.#repeated.has(failed)) return;
    this.#repeated.add(failed);
    this.#waiting.push(failed);
  }

  begin(name: string): void {
    this.#unbegun.delete(name);
  }

  get unbegun(): number {
    return this.#unbegun.size;
  }

  get timeLeft(): Millis {
    const work = this.#timeOf([...this.#unbegun.values()]);
    return work / this.runsAtOnce + (this.#timeOf(this.#waiting) / (this.#batchTime || 1) + 1) * this.#options.startTime;
  }

  #timeOf(trials: readonly PlannedTrial[]): Millis {
    return trials.reduce((sum, trial) => sum + this.#options.timeOf(trial), 0);
  }
}
