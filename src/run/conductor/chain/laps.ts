/** Plays the laps of a chain one after the other, and keeps their histories apart. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { RunPlan } from '../../planning/plan-run.ts';
import type { HistoryIndex } from '../history-index.ts';
import { endedHistory } from '../run-excerpt.ts';
import type { RunHistory } from '../run-history.ts';
import { runStory } from '../run-story.ts';
import type { Schedule } from '../schedule.ts';
import type { StoryContext } from '../story-context.ts';
import { type Chain, endingOfLap } from './chain.ts';
import { Cure } from './cure.ts';
import { LapHistory } from './lap-history.ts';
import { makeServersWhole } from './whole-servers.ts';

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
  /** Judges a lap for `Chain.onLap`. The run goes on when this has resolved. */
  readonly onLap: (lap: FinishedLap, isCured: boolean) => Promise<void>;
  /** Lets the proxy record as much in the next lap as in a run of its own. */
  readonly renewSizeLimit: () => Promise<unknown>;
}

export class Laps {
  readonly #options: LapsOptions;
  readonly #lapHistory = new LapHistory();
  #plan: RunPlan;
  /** Set between two laps. What happens then belongs to the history of neither. */
  #finished: FinishedLap | undefined;
  #earlier: FailoverRecord[] = [];

  constructor(options: LapsOptions) {
    const { chain, history, plan } = options;
    this.#options = options;
    this.#plan = plan;
    history.watch.onEvent((event) => {
      if (event.type === 'roll-call' && event.step === 'calm') chain.onReady();
    });
  }

  /** @returns the time at which the first lap began */
  async play(ofRun: StoryContext): Promise<Nanos> {
    const context = { ...ofRun, onLate: this.#options.chain.onLate };
    if (!context.stage.beginLap) return runStory(context);
    let start: Nanos | undefined;
    for (;;) {
      let goesOn = false;
      const lap = { earlier: this.#earlier, goesOn: () => (goesOn = this.#goesOn()) };
      const ofLap = { ...context, story: this.#plan.story, lap };
      const began = await runStory(ofLap);
      start ??= began;
      const next = goesOn && (await this.#finishLap(ofLap)) && this.#options.chain.next();
      if (!next) return start;
      await this.#turnTo(next);
    }
  }

  get isChained(): boolean {
    return this.#lapHistory.isLaterLap || this.#finished !== undefined;
  }

  /** Undefined if the run has ended with its first lap, whose history is then that of the run. */
  last(): FinishedLap | undefined {
    return this.isChained ? (this.#finished ?? this.#presentLap()) : undefined;
  }

  /** A later lap that is stuck goes on in any case, since it counts only if it can be cured. */
  #goesOn(): boolean {
    const { chain, history } = this.#options;
    const ending = endingOfLap(history.watch.run);
    return (ending === 'stuck' && this.isChained) || (ending !== 'unclear' && chain.hasNext());
  }

  /** @returns whether the servers and the instances are ready for a further lap */
  async #finishLap(context: StoryContext): Promise<boolean> {
    const { chain, history, onLap } = this.#options;
    const record = history.watch.run.rollCall.afterFailover as FailoverRecord;
    const cure = endingOfLap(history.watch.run) === 'stuck' ? new Cure(context, record) : undefined;
    const needsProof = cure !== undefined && this.isChained;
    const finished = this.#presentLap();
    this.#finished = finished;
    this.#earlier = [...this.#earlier, record];

    if (!needsProof) await onLap(finished, false);
    const areServersWhole = await makeServersWhole(context, record);
    const isWanted = (): boolean => areServersWhole && chain.hasNext();
    const mayCure = needsProof ? areServersWhole : isWanted();
    const isCured = mayCure && cure !== undefined && (await cure.awaitReconnection());
    if (needsProof) await onLap(finished, isCured);
    if (!cure || !isWanted()) return isWanted();
    const startTime = nanosToMillis((this.#earlier[0] ?? record).calm.from);
    return cure.complete(startTime, () => !isWanted());
  }

  #presentLap(): FinishedLap {
    const { history, indexSoFar } = this.#options;
    const index = indexSoFar();
    const lines = this.#lapHistory.linesIn(index, history.begin);
    return {
      plan: this.#plan,
      history: endedHistory(index, {}, lines),
      schedule: history.schedule.entries,
    };
  }

  async #turnTo(next: RunPlan): Promise<void> {
    const { history, indexSoFar, beginLineOf, renewSizeLimit } = this.#options;
    const index = indexSoFar();
    this.#plan = next;
    this.#finished = undefined;
    this.#lapHistory.turn(index);
    const begin = beginLineOf(next);
    const earlierEvents = this.#lapHistory.linesIn(index, begin).map(({ event }) => event);
    history.beginLap(begin, earlierEvents);
    await renewSizeLimit();
  }
}
