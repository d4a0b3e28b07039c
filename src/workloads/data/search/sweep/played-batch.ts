/** What a batch of trials leaves behind, with the runs on which its failures can be repeated. */

import type { Suspicion } from '../../../../search/search.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { onRunWithoutFailover } from './failover-series.ts';
import type { LiveRun, PlayedTrial } from './live-run.ts';

export type Failure = Extract<PlayedTrial, { readonly result: 'broken' }>;

export interface DataSuspicion extends Suspicion<DataCase> {
  /** The trial after which a check has failed. */
  readonly blamed: DataCase;
  /** Its pair of requests, and the worker that its fault has hit. Each is a finding of its own. */
  readonly subject: string;
  readonly failure: Failure;
}

/** A trial as it was played for a confirmation. */
export type Replayed = PlayedTrial & { readonly run: LiveRun };

export class PlayedBatch {
  /**
   * The run that has played the batch, and any later run of its repeats. Only the last can still be
   * up.
   */
  readonly runs: [LiveRun, ...LiveRun[]];
  readonly outcomes = new Map<DataCase, PlayedTrial>();
  /**
   * The races whose probes gave no answer, or showed new harm. They are played again as full trials
   * if the search of their pair goes on.
   */
  readonly undecidedProbes: DataCase[] = [];
  /** The result of this trial does not count after an earlier failover, so it needs fresh servers. */
  troubledTrial: DataCase | undefined;
  /** Set if the batch has searched for pairs. `trials` is undefined if that has failed. */
  search: { readonly task: DataCase; readonly trials: readonly DataCase[] | undefined } | undefined;
  readonly #takeRun: (dataCase: DataCase) => Promise<LiveRun>;

  constructor(run: LiveRun, takeRun: (dataCase: DataCase) => Promise<LiveRun>) {
    this.runs = [run];
    this.#takeRun = takeRun;
  }

  /** The latest run, or a fresh one if that cannot be used again. */
  async runFor(dataCase: DataCase): Promise<LiveRun> {
    const latest = this.runs.at(-1) as LiveRun;
    // An earlier failover must have no part in the repeat or the control of another.
    const wanted = onRunWithoutFailover(dataCase);
    if (latest.canPlay(wanted)) return latest;
    await latest.close();
    const run = await this.#takeRun(wanted);
    this.runs.push(run);
    return run;
  }

  async playAgain(dataCase: DataCase): Promise<Replayed> {
    const run = await this.runFor(dataCase);
    return { ...(await run.play(dataCase)), run };
  }

  /** Undefined unless the latest run has had a failover, and may go on with this trial of its series. */
  async playAfterFailover(dataCase: DataCase): Promise<Replayed | undefined> {
    const run = this.runs.at(-1) as LiveRun;
    if (!run.hasFailedOver || !run.canPlay(dataCase)) return undefined;
    return { ...(await run.play(dataCase)), run };
  }
}
