/**
 * Shares a recording among the runs of one command. A further run restores the recorded data on its
 * own servers, so the client runs only once. It runs again if a replay breaks, for example because
 * a token has expired.
 */

import { UsageError } from '../../../../model/errors.ts';
import { withRoutesLeftOut } from '../../../../model/recording.ts';
import { recordsClient, type ServiceOptions } from '../../../../model/service.ts';
import type { RecordingFacts, RouteLeftOut } from '../../../../model/stored/recording.ts';
import type { Nanos } from '../../../../model/time.ts';
import { Slots } from '../../../../testbed/slots.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { endOfLoadingAll } from '../../service/calls/readiness.ts';
import type { Candidates } from './candidate-pairs.ts';
import { JobFollower } from './job-follower.ts';
import { PairSearch } from './pair-search.ts';
import type { RacePlan } from './race-plan.ts';
import { type OnClientEnd, type RecordingTerminal, recordClient } from './recorder.ts';
import type { Recording } from './recording.ts';
import { runPrepare } from './run-client.ts';
import { type RecordingScope, scopeOfShard } from './scope.ts';

/** A route is given up when its replay has broken in this many recordings, with no trial in between. */
const MOST_BREAKS = 3;

interface RecordingOfRun {
  readonly recording: Recording;
  /** Until then, the run's instances were idle. */
  readonly busySince: Nanos;
}

interface ChosenRaces {
  readonly plan: RacePlan;
  readonly candidates: Candidates;
  readonly facts: Omit<RecordingFacts, 'pairs'>;
}

export class Recordings {
  readonly scope: RecordingScope;
  readonly #terminal: RecordingTerminal;
  readonly #ofRuns = new WeakMap<DataBed, RecordingOfRun>();
  readonly #loadedRuns = new WeakSet<DataBed>();
  /**
   * The client runs only once at a time, because two of its processes may disturb each other, for
   * example by writing the same files.
   */
  readonly #turns = new Slots(1);
  /** For each route, the recordings in which it has broken. Many runs may notice one break. */
  readonly #breaks = new Map<string, Set<Recording>>();
  readonly #outdated = new WeakSet<Recording>();
  readonly #givenUp = new Map<string, string>();
  #usable: Recording | undefined;

  #learned: (Pick<ChosenRaces, 'facts'> & { readonly search: PairSearch }) | undefined;

  constructor(terminal: RecordingTerminal, scope: RecordingScope) {
    this.#terminal = terminal;
    this.scope = scope;
  }

  /** Takes over what the first run has learned. */
  begin({ plan, candidates, facts }: ChosenRaces): void {
    this.#learned = { facts, search: new PairSearch(plan, candidates, this.scope) };
  }

  get search(): PairSearch {
    if (!this.#learned) throw new Error('the recorded requests are not known yet');
    return this.#learned.search;
  }

  /** Undefined until the first run has learned the requests. */
  get facts(): RecordingFacts | undefined {
    const broken = [...this.#givenUp].map(
      ([route, why]): RouteLeftOut => ({ route, why: `later in the test, ${why}`, isBroken: true }),
    );
    return (
      this.#learned &&
      withRoutesLeftOut(
        { ...this.#learned.facts, pairs: this.search.counts, hosts: this.search.plan.hosts },
        broken,
      )
    );
  }

  /** Waits until the instances of a run have loaded the application. It does so once for each run. */
  async awaitLoading(bed: DataBed): Promise<void> {
    if (!this.#loadedRuns.has(bed)) await endOfLoadingAll(bed);
    this.#loadedRuns.add(bed);
  }

  async #provide(
    bed: DataBed,
    needsSessions: boolean,
    onClientEnd?: OnClientEnd,
  ): Promise<RecordingOfRun> {
    await this.awaitLoading(bed);
    using _ = await this.#turns.take();
    const recording = this.#usable;
    // Sessions in an instance's memory cannot be restored, so they need a new recording. But with
    // `--record` the client is a person, who is not asked to record again.
    if (recording && (!needsSessions || bed.options.record)) {
      await bed.stores.advanceGenerators(recording.generators);
      await bed.stores.restore(recording.end);
      return { recording, busySince: bed.now };
    }
    await runPrepare(bed);
    const jobs = await JobFollower.start(bed);
    const busySince = bed.now;
    this.#usable = await recordClient(bed, jobs, this.#terminal, onClientEnd);
    return { recording: this.#usable, busySince };
  }

  /**
   * A run keeps its first recording to its end. Call it when all instances are ready.
   * @param needsSessions the run's first instance must have served the client itself
   * @throws UsageError
   */
  async forRun(
    bed: DataBed,
    needsSessions: boolean,
    onClientEnd?: OnClientEnd,
  ): Promise<RecordingOfRun> {
    const ofRun = this.#ofRuns.get(bed) ?? (await this.#provide(bed, needsSessions, onClientEnd));
    this.#ofRuns.set(bed, ofRun);
    return ofRun;
  }

  /** Whether a replay of this run's recording has broken, here or in another run. */
  isOutdated(bed: DataBed): boolean {
    const recording = this.#ofRuns.get(bed)?.recording;
    return recording !== undefined && this.#outdated.has(recording);
  }

  whyGivenUp(route: string): string | undefined {
    return this.#givenUp.get(route);
  }

  noteTrial(route: string): void {
    this.#breaks.delete(route);
  }

  /** @returns whether a new run, with a new recording, is worth a try */
  noteBreak(bed: DataBed, route: string, why: string): boolean {
    const { recording } = this.#ofRuns.get(bed) as RecordingOfRun;
    const breaks = this.#breaks.getOrInsert(route, new Set()).add(recording);
    // With `--record`, there is no second recording: nobody wants to click through the application
    // again in the middle of a test.
    if (breaks.size < MOST_BREAKS && !bed.options.record) {
      if (this.#usable === recording) this.#usable = undefined;
      if (!this.isOutdated(bed))
        this.#terminal.say(`${route} no longer replays, so the test runs your client again.`);
      this.#outdated.add(recording);
      return true;
    }
    this.#givenUp.set(route, why);
    return false;
  }
}

/** @throws UsageError if a client is to be recorded, and the command cannot do that */
export const recordingsFor = (
  options: ServiceOptions | undefined,
  terminal: RecordingTerminal | undefined,
  scope = scopeOfShard(undefined),
): Recordings | undefined => {
  if (!options || !recordsClient(options)) return undefined;
  if (terminal) return new Recordings(terminal, scope);
  throw new UsageError('this run must record its client again', {
    hint: 'Repeat it with `run --replay`.',
  });
};
