/**
 * Keeps the runs of the data up between two batches of trials, so that the next batch need not
 * start servers and instances again.
 *
 * A *slot* is the scheduler's permission for one run, and `--jobs` sets their number. A batch holds
 * one while it works. An idle run needs one too, so it keeps the slot of its last batch, and hands
 * it to the next.
 */

import { availableParallelism } from 'node:os';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Admit } from '../../../../search/run-batches.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { LiveRun } from './live-run.ts';
import type { SpareRuns } from './spare-runs.ts';

/**
 * A run sends one query at a time and often waits, as for `--settle`, so it does not fill a
 * processor. Faults get fewer runs than races, because their timing suffers on a busy machine.
 * In the failover test of a costly application, the recovery keeps about three processors busy.
 */
export const mostRunsFor = (trials: 'races' | 'faults' | 'costly-failovers'): number =>
  Math.max(1, availableParallelism() + { races: 2, faults: 1, 'costly-failovers': -3 }[trials]);

interface LiveRunsOptions {
  /**
   * The run that has learned the calls. It has no slot at first, since it began before any other
   * run.
   */
  readonly first: LiveRun;
  /** The runs that were started ahead, and the profile that they lack. They have no slots either. */
  readonly spare?: { readonly runs: SpareRuns; readonly profile: CallProfile } | undefined;
  /** Waits for a slot of the command's scheduler. */
  readonly admit: Admit;
  /** Starts a run for this trial. `number` counts the runs. */
  readonly start: (
    dataCase: DataCase,
    number: number,
    extendedProfile?: CallProfile,
  ) => Promise<LiveRun>;
}

export class LiveRuns implements AsyncDisposable {
  readonly #options: LiveRunsOptions;
  readonly #idle: LiveRun[];
  /** The slots that idle runs keep. */
  readonly #keptSlots: Disposable[] = [];
  /** The batches that wait for a slot. */
  readonly #waiting: ((slot: Disposable) => void)[] = [];
  readonly #all: LiveRun[];
  readonly #wasFirstIdle: boolean;
  #extendedProfile: CallProfile | undefined;

  constructor(options: LiveRunsOptions) {
    this.#options = options;
    this.#all = [options.first];
    this.#wasFirstIdle = options.first.isReusable;
    this.#idle = this.#wasFirstIdle ? [options.first] : [];
  }

  /** The quickest start so far. The first run may have made a slow setup that later runs skip. */
  get startTime(): Millis {
    const times = this.#all.map(({ startTime }) => startTime).filter((time) => time > 0);
    return times.length > 0 ? Math.min(...times) : 0;
  }

  /** How many runs can take trials, or are starting ahead. */
  get count(): number {
    const spares = this.#options.spare?.runs.count ?? 0;
    return spares + this.#all.filter(({ isReusable }) => isReusable).length;
  }

  get hasIdleRun(): boolean {
    const spareCount = this.#options.spare?.runs.count ?? 0;
    return spareCount > 0 || this.#idle.some(({ isReusable }) => isReusable);
  }

  /** Waits for a slot for a batch: the slot of an idle run, or else a new one. */
  readonly admit: Admit = async () => {
    const slot =
      this.#keptSlots.pop() ??
      (await new Promise<Disposable>((resolve) => {
        this.#waiting.push(resolve);
        void this.#options.admit().then((granted) => this.#handOn(granted));
      }));
    return { [Symbol.dispose]: () => this.#handOn(slot) };
  };

  #handOn(slot: Disposable): void {
    const isNeededByIdleRun = this.#keptSlots.length < this.#idle.length;
    const next = this.#waiting.shift();
    if (next) next(slot);
    else if (isNeededByIdleRun) this.#keptSlots.push(slot);
    else slot[Symbol.dispose]();
  }

  /** A run for this trial. The caller must hold a slot, and have no other run up. */
  async take(dataCase: DataCase): Promise<LiveRun> {
    const index = this.#idle.findIndex((run) => run.canPlay(dataCase));
    const [idle] = index === -1 ? [] : this.#idle.splice(index, 1);
    if (this.#keptSlots.length > this.#idle.length) this.#keptSlots.pop()?.[Symbol.dispose]();
    if (idle) return this.#upToDate(idle);
    // The caller's slot may be that of an idle run. That run must then end before a new one starts.
    if (this.#idle.length > this.#keptSlots.length) await this.#idle.pop()?.discard();
    // A first run that could not be reused, as when its history is full, may still be up.
    if (!this.#wasFirstIdle) await this.#options.first.close();
    const run =
      (await this.#spareFor(dataCase)) ??
      (await this.#options.start(dataCase, this.#all.length, this.#extendedProfile));
    this.#all.push(run);
    return run;
  }

  /** If a spare run cannot play this trial, it makes way for one that can. */
  async #spareFor(dataCase: DataCase): Promise<LiveRun | undefined> {
    const { spare } = this.#options;
    const run = await spare?.runs.take();
    if (spare && run?.canPlay(dataCase)) {
      run.adopt(this.#extendedProfile ?? spare.profile);
      return run;
    }
    await run?.discard();
    return undefined;
  }

  /** @param isWanted whether more trials may follow, for which a run is worth keeping */
  async giveBack(runs: readonly LiveRun[], isWanted: boolean): Promise<void> {
    for (const run of runs) {
      if (isWanted && run.isReusable) this.#idle.push(run);
      else await run.discard();
    }
  }

  #upToDate(run: LiveRun): LiveRun {
    if (this.#extendedProfile) run.adopt(this.#extendedProfile);
    return run;
  }

  /**
   * Lets this run look for further pairs of a recording. The others learn of those when they are
   * taken next.
   * @returns the extended profile, or undefined if the run has failed
   */
  async findPairs(run: LiveRun): Promise<CallProfile | undefined> {
    const profile = await this.#upToDate(run).findPairs(() => this.#idle.length > 0);
    this.#extendedProfile = profile ?? this.#extendedProfile;
    return profile;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#idle.length = 0;
    await using _ = this.#options.spare?.runs;
    // Errors are ignored here, since a run that has failed has reported that to its batch.
    await Promise.allSettled(this.#all.map((run) => run.discard()));
    for (const slot of this.#keptSlots.splice(0)) slot[Symbol.dispose]();
  }
}
