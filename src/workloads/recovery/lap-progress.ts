/** The line of progress of a run, which has the title of its present lap. */

import type { RunProgress } from '../../model/run-progress.ts';
import type { PlannedFailover } from './plan-failovers.ts';

export class LapProgress implements RunProgress {
  #line: RunProgress;
  readonly #onStep: () => void;

  constructor({ counted, plan }: PlannedFailover, onStep: () => void) {
    this.#line = counted.start(plan.scenario.name);
    this.#onStep = onStep;
  }

  turnTo({ counted, plan }: PlannedFailover): void {
    this.#line[Symbol.dispose]();
    this.#line = counted.start(plan.scenario.name);
  }

  readonly doing = (text: string, step?: string): void => {
    this.#line.doing(text, step);
    if (step !== undefined) this.#onStep();
  };
  readonly happened = (text: string): void => this.#line.happened(text);
  readonly granted = (): void => this.#line.granted();
  readonly say = (line: string): void => this.#line.say(line);

  [Symbol.dispose](): void {
    this.#line[Symbol.dispose]();
  }
}
