/** Plays the laps of a chain one after the other, and keeps their histories apart. */

import type { Begin } from '../../../model/event.ts';
import type { Nanos } from '../../../model/time.ts';
import type { RunPlan } from '../../planning/plan-run.ts';
import type { HistoryIndex } from '../history-index.ts';
import { endedHistory } from '../run-excerpt.ts';
import type { RunHistory } from '../run-history.ts';
import { runStory } from '../run-story.ts';
import type { Schedule } from '../schedule.ts';
import type { Lap, StoryContext } from '../story-context.ts';
import { type Chain, hasLapEndedWell } from './chain.ts';
import { linesOfLap } from './lap-history.ts';

export interface FinishedLap {
  readonly plan: RunPlan;
  /** The text of its own history. */
  readonly history: string;
  readonly schedule: Schedule['entries'];
}

interface LapsOptions {
  readonly chain: Chain;
  readonly plan: RunPlan;
  readonly history: RunHistory;
  readonly indexSoFar: () => HistoryIndex;
  readonly beginLineOf: (plan: RunPlan) => Begin;
  /** Gets each lap but the last. The run goes on when this has resolved. */
  readonly onLap: (lap: FinishedLap) => Promise<void>;
  /** Lets the proxy record as much in the next lap as in a run of its own. */
  readonly renewSizeLimit: () => Promise<unknown>;
}

export class Laps {
  readonly #options: LapsOptions;
  #plan: RunPlan;
  /** Where the present lap begins in the history of the chain. */
  #firstPosition = 0;

  constructor(options: LapsOptions) {
    const { chain, history, plan } = options;
    this.#options = options;
    this.#plan = plan;
    history.watch.onEvent((event) => {
      if (event.type === 'roll-call' && event.step === 'calm') chain.onReady();
      if (event.type === 'roll-call' && event.step === 'experiment') chain.onHeldUp();
    });
  }

  /** @returns the time at which the first lap began */
  async play(context: StoryContext): Promise<Nanos> {
    const { chain, history } = this.#options;
    if (!context.stage.beginLap) return runStory(context);
    let start: Nanos | undefined;
    let earlier: Lap['earlier'] = [];
    for (;;) {
      let next: RunPlan | undefined;
      const goesOn = (): boolean => {
        next = hasLapEndedWell(history.watch.run) ? chain.next() : undefined;
        return next !== undefined;
      };
      const began = await runStory({
        ...context,
        story: this.#plan.story,
        lap: { earlier, goesOn },
      });
      start ??= began;
      if (!next) return start;
      const record = history.watch.run.rollCall.failover;
      const cluster = context.cluster.server(this.#plan.story.recovery.server);
      if (record) earlier = [...earlier, { record, cluster }];
      await this.#turnTo(next);
    }
  }

  get isChained(): boolean {
    return this.#firstPosition > 0;
  }

  /** Undefined if the run has had only one lap, whose history is that of the run. */
  last(): FinishedLap | undefined {
    return this.isChained ? this.#presentLap(this.#options.indexSoFar()) : undefined;
  }

  #presentLap(index: HistoryIndex): FinishedLap {
    const { begin, schedule } = this.#options.history;
    const lines = linesOfLap(index, begin, this.#firstPosition);
    return {
      plan: this.#plan,
      history: endedHistory(index, {}, lines),
      schedule: schedule.entries,
    };
  }

  async #turnTo(next: RunPlan): Promise<void> {
    const { history, indexSoFar, beginLineOf, onLap, renewSizeLimit } = this.#options;
    const index = indexSoFar();
    const finished = this.#presentLap(index);
    this.#plan = next;
    this.#firstPosition = index.lineCount;
    const begin = beginLineOf(next);
    const earlierEvents = linesOfLap(index, begin, this.#firstPosition).map(({ event }) => event);
    history.beginLap(begin, earlierEvents);
    await onLap(finished);
    await renewSizeLimit();
  }
}
