/**
 * Decides which trials a run plays.
 *
 * The steps of a run are fixed when it starts, but several runs work on the same queue. So each run
 * lists every trial that it could play, and claims a trial only when it reaches that step. For
 * example, two runs both list t2. The first to get there claims it, and the other skips it.
 */

import type { Millis } from '../model/time.ts';
import type { PlannedTrial } from './planned-trial.ts';

interface BatchOptions<Trial> {
  /** The trials that no run has taken. All batches share this set. */
  readonly waiting: Set<Trial>;
  readonly timeOf: (trial: Trial) => Millis;
  /** The batch takes no further trial once the estimated times of its trials add up to this. */
  readonly longest: Millis;
  readonly onClose: () => void;
}

export class Batch<Trial extends PlannedTrial = PlannedTrial> {
  /** The trials that the run lists as its steps, in order. */
  readonly planned: readonly Trial[];
  /**
   * The trials that it has claimed. The first is taken at once, so that a run which fails to start
   * uses up a try of that trial.
   */
  readonly taken: Trial[] = [];
  readonly #options: BatchOptions<Trial>;
  /** The planned trials that the run has not reached yet. */
  #ahead: readonly Trial[];
  #estimatedTime: Millis = 0;
  #hasEnded = false;

  constructor(planned: readonly [Trial, ...Trial[]], options: BatchOptions<Trial>) {
    this.planned = planned;
    this.#options = options;
    this.#ahead = planned;
    this.#take(planned[0]);
  }

  /** The trial that its run is playing or confirming. */
  get current(): Trial | undefined {
    return this.#hasEnded ? undefined : this.taken.at(-1);
  }

  canTake(trial: Trial): boolean {
    return this.#options.waiting.has(trial) && this.#ahead.includes(trial);
  }

  /**
   * Call it when the run reaches a step.
   * @returns whether to play the step. A step that is no trial, such as the warm-up, is always
   *   played.
   */
  claim(step: string): boolean {
    const trial = this.planned.find(({ name }) => name === step);
    if (trial && this.canTake(trial)) this.#take(trial);
    return !trial || this.taken.includes(trial);
  }

  /** Makes the batch take no further trial, so that its run ends after the current one. */
  close(): void {
    this.#ahead = [];
    this.#options.onClose();
  }

  /** Call it when its run has ended, and every suspicion from that run is decided. */
  end(): void {
    this.#hasEnded = true;
    this.close();
  }

  #take(trial: Trial): void {
    const { waiting, timeOf, longest } = this.#options;
    waiting.delete(trial);
    this.taken.push(trial);
    this.#estimatedTime += timeOf(trial);
    this.#ahead = this.#ahead.slice(this.#ahead.indexOf(trial) + 1);
    if (this.#estimatedTime >= longest) this.close();
  }
}
