/**
 * The trials of one run. Its story lists the compatible trials, and the run skips a trial if
 * another run has taken it.
 */

import type { Millis } from '../model/time.ts';
import type { PlannedTrial } from './planned-trial.ts';

interface BatchOptions<Trial> {
  /** The trials that no run has taken. All batches share this set. */
  readonly waiting: Set<Trial>;
  readonly timeOf: (trial: Trial) => Millis;
  /** It takes no further trial once its trials last this long. */
  readonly longest: Millis;
  readonly onClose: () => void;
}

export class Batch<Trial extends PlannedTrial = PlannedTrial> {
  readonly planned: readonly Trial[];
  /** The first trial is taken at once, so a run that fails to start counts against it. */
  readonly taken: Trial[] = [];
  readonly #options: BatchOptions<Trial>;
  #ahead: readonly Trial[];
  #length: Millis = 0;

  constructor(planned: readonly [Trial, ...Trial[]], options: BatchOptions<Trial>) {
    this.planned = planned;
    this.#options = options;
    this.#ahead = planned;
    this.#take(planned[0]);
  }

  canTake(trial: Trial): boolean {
    return this.#options.waiting.has(trial) && this.#ahead.includes(trial);
  }

  /**
   * Call it when the story reaches a step.
   * @returns whether to run the step. The warm-up always runs.
   */
  claim(step: string): boolean {
    const trial = this.planned.find(({ name }) => name === step);
    if (trial && this.canTake(trial)) this.#take(trial);
    return !trial || this.taken.includes(trial);
  }

  /** It takes no further trial. */
  close(): void {
    this.#ahead = [];
    this.#options.onClose();
  }

  #take(trial: Trial): void {
    const { waiting, timeOf, longest } = this.#options;
    waiting.delete(trial);
    this.taken.push(trial);
    this.#length += timeOf(trial);
    this.#ahead = this.#ahead.slice(this.#ahead.indexOf(trial) + 1);
    if (this.#length >= longest) this.close();
  }
}
