/**
 * The stage of a run that tests the data. It starts the instances, and plays the trials.
 *
 * A replay has its trial as a step of the run. A run of `test` has a single step, in which it first
 * learns what a call does, unless an earlier run has. Then it hands over to its director.
 */

import { profilesIn } from '../../../../model/call-profile.ts';
import { UsageError } from '../../../../model/errors.ts';
import { openTogether } from '../../../../model/open-together.ts';
import { appRequestsOf } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { type Millis, millisToNanos } from '../../../../model/time.ts';
import type { Trial } from '../../../../model/trial.ts';
import type { TrialRunner, TrialsOptions } from '../../../../run/nemesis/trial-runner.ts';
import type { Stage } from '../../../../run/stage.ts';
import type { WorkloadContext } from '../../../../run/workload.ts';
import { tlsWarningsOf } from '../../../../servers/tls-trouble.ts';
import { asStoreError } from '../../../../testbed/stores.ts';
import type { FailedQuery, QueryToFail } from '../../judge/code-lines/query-failer.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { SharedByRuns } from '../../judge/trials/trial-player.ts';
import { TrialPlayer } from '../../judge/trials/trial-player.ts';
import {
  type Extension,
  learnRecording,
  withMorePairs,
} from '../../learn/recording/learn-recording.ts';
import type { FoundTask } from '../../learn/requests/background-locks.ts';
import { learnDeafRoles } from '../../learn/requests/deaf-roles.ts';
import { type Learned, learnCalls } from '../../learn/requests/learn-calls.ts';
import { learnLoop } from '../../learn/requests/learn-loop.ts';
import { migrationIn } from '../../learn/requests/start-migration.ts';
import { warnOfOtherDatabases, withUnusedDatabase } from '../../learn/requests/unused-database.ts';
import { backgroundOf, findTasks } from '../../learn/requests/watch-tasks.ts';
import type { StoredTrial } from '../../play/rounds/steps.ts';
import {
  type Caller,
  loopCaller,
  type OnReady,
  requestCaller,
  startInstances,
} from '../../service/calls/callers.ts';
import { Calls } from '../../service/calls/calls.ts';
import { DataBed } from '../../service/calls/data-bed.ts';
import { type DataService, withRecordedRoutes } from '../../service/data-service.ts';
import type { Observation, SerialOrder } from '../../service/rows/observation.ts';
import { workTraitsOf } from '../../service/rows/work-calls.ts';

/** What a run offers to its director. */
export interface DirectedRun {
  /** Undefined in a spare run, which gets it through `adopt`. */
  readonly profile: CallProfile | undefined;
  /** How long the run took to start its servers and instances. */
  readonly startTime: Millis;
  /** Its recording no longer replays, so further trials would only use up their tries here. */
  readonly isOutdated?: boolean | undefined;
  /** @param step the trial's name in the run's history, which must be unique in the run */
  play(step: string, trial: StoredTrial): Promise<TrialOutcome>;
  observe(step: string, order: SerialOrder): Promise<Observation[]>;
  failQuery(query: QueryToFail): Promise<FailedQuery>;
  /**
   * Looks for further pairs among the requests of a recorded client.
   * @param isAwaited whether another run has nothing to race
   */
  findPairs(isAwaited: () => boolean): Promise<Extension>;
  findTasks(): Promise<FoundTask[]>;
  /** Goes on with a profile that `findPairs` has extended, in this run or in another. */
  adopt(profile: CallProfile): void;
}

export interface Director {
  /**
   * Plays the trials, and ends the run by resolving. It must resolve when `signal` aborts. It is
   * not called if the application fails while it is learned.
   */
  direct(run: DirectedRun, signal: AbortSignal): Promise<void>;
  /** Gets a remark that the user should read, perhaps more than once. */
  readonly onWarning: (warning: string) => void;
  readonly onReady?: OnReady | undefined;
  /** The position of the `--request` to learn first, if the calls are not known. Default: 0. */
  readonly learns?: number | undefined;
  /** Gets the number of requests that the run is about to learn. */
  readonly onLearning?: ((requestCount: number) => void) | undefined;
  /**
   * Called if each request has worked, and the rest of the learning will mostly wait for the work that
   * calls leave behind. Other runs can start meanwhile without distorting what is learned.
   */
  readonly onSlowLearning?: (() => void) | undefined;
  /** Another run is learning the calls, so this one only starts its instances. */
  readonly isSpare?: true | undefined;
}

/** What connects a run with the other runs of its command. */
export interface RunCompany extends SharedByRuns {
  /** With it, a run plays the trials that it is given one by one, and not its own steps. */
  readonly director?: Director | undefined;
}

/** A replayed trial without an answer must not count as a pass, so its milestone says why. */
const milestoneOf = (outcome: TrialOutcome): ['settled' | 'missed' | 'stuck', string] => {
  if (outcome.result === 'holds' || outcome.result === 'broken') {
    return ['settled', 'the requests have ended'];
  }
  if ('spoilsRun' in outcome) return ['stuck', outcome.why];
  return [
    'missed',
    outcome.race
      ? outcome.why
      : `${outcome.why} (if your fix has changed the queries, run the test again)`,
  ];
};

/** Starts the instances of one run when they are first needed, and plays its trials on them. */
class DataRun implements DirectedRun, AsyncDisposable {
  startTime: Millis = 0;
  readonly #bed: DataBed;
  readonly #service: DataService;
  readonly #shared: RunCompany;
  #caller: Caller | undefined;
  #calls: Calls | undefined;
  #learned: Learned | undefined;
  #player: TrialPlayer | undefined;
  #nemesis!: TrialsOptions;

  constructor(bed: DataBed, service: DataService, shared: RunCompany) {
    this.#bed = bed;
    this.#service = service;
    this.#shared = shared;
  }

  get profile(): CallProfile | undefined {
    return this.#learned?.profile;
  }

  get isOutdated(): boolean | undefined {
    return this.#shared.recordings?.isOutdated(this.#bed);
  }

  get #known(): Learned {
    if (!this.#learned) throw new Error('the requests are not known yet');
    return this.#learned;
  }

  /** @param loop the query with which a self-driven application begins each round */
  async #start(loop?: CallQuery): Promise<Caller> {
    if (this.#caller) return this.#caller;
    const bed = this.#bed;
    const caller = await (loop ? loopCaller(bed, loop) : requestCaller(bed));
    this.#caller = caller;
    await startInstances(bed, caller, this.#shared.director?.onReady);
    this.startTime = bed.since(0);
    return caller;
  }

  /** Does all that needs no profile, while another run learns that. */
  async #startAsSpare(): Promise<void> {
    await this.#start();
    const { recordings } = this.#shared;
    if (!recordings) return;
    await recordings.awaitLoading(this.#bed);
    // The first read of all rows is slow, and later ones fetch only what has changed.
    await this.#bed.stores.save().catch(asStoreError);
  }

  /** Undefined if the invariants fail even for calls that are made one after the other. */
  async #learn(step: string, index?: number): Promise<Learned | undefined> {
    const bed = this.#bed;
    if (bed.isSelfDriven && bed.workers.length > 0) {
      throw new UsageError('an application of several processes needs a request to test', {
        hint: "Add one that enqueues a job, as in --request 'POST /orders'.",
      });
    }
    const learning = bed.isSelfDriven ? this.#learnLoop(step) : this.#learnRequests(step, index);
    const { learned, deaf: deafRoleTraits } = await learning.catch((error) =>
      withUnusedDatabase(bed, error),
    );
    const requests = appRequestsOf(bed.options);
    const hasLearnedOne = learned && profilesIn(learned.profile).length < requests.length;
    warnOfOtherDatabases(bed, hasLearnedOne ? requests[index ?? 0]?.name : undefined);
    if (!learned) return undefined;
    for (const warning of tlsWarningsOf(bed.testbed.proxy.tlsSigns)) bed.warn(warning);
    const workTraits = workTraitsOf(bed.workCalls.all, learned.profile);
    return { ...learned, profile: { ...learned.profile, ...workTraits, ...deafRoleTraits } };
  }

  /**
   * `learnLoop` starts one instance by itself. That instance is never idle, so the check for roles
   * that ignore SIGTERM (`deaf`) must not try the signal on it.
   */
  async #learnLoop(step: string) {
    const learned = await learnLoop(this.#bed, step);
    return { learned, deaf: await learnDeafRoles(this.#bed, { mayEnd: false }) };
  }

  /**
   * The check for roles that ignore SIGTERM restarts instances. It comes first, so that they stay
   * warm after the calls. A test without deploys spares itself those further starts.
   */
  async #learnRequests(step: string, index: number | undefined) {
    const bed = this.#bed;
    const caller = await this.#start();
    const migration = migrationIn(backgroundOf(bed).sent);
    if (migration) await bed.testbed.keepMigratedDatabase(bed.stores, migration);
    const deafRoleTraits = await learnDeafRoles(bed, { mayEnd: !this.#service.isDeployLeftOut });
    const restarted = bed.instances.filter((instance) => bed.lifeOf(instance) > 0);
    await Promise.all(restarted.map((instance) => caller.ready(instance)));
    const { recordings, director } = this.#shared;
    if (!recordings) director?.onLearning?.(appRequestsOf(bed.options).length);
    const learned = await (recordings
      ? learnRecording(bed, caller, step, { recordings, onLearning: director?.onLearning })
      : learnCalls(bed, caller, { step, index, onSlowLearning: director?.onSlowLearning }));

    return { learned, deaf: deafRoleTraits };
  }

  async findPairs(isAwaited: () => boolean): Promise<Extension> {
    const { recordings } = this.#shared;
    if (!recordings) throw new Error('only a recording has further pairs');
    const { profile } = this.#known;
    return withMorePairs(this.#bed, await this.#start(), profile, { recordings, isAwaited });
  }

  async findTasks(): Promise<FoundTask[]> {
    await this.#start();
    return findTasks(this.#bed, this.#known.profile, millisToNanos(this.startTime));
  }

  async #readyPlayer(): Promise<TrialPlayer> {
    if (this.#player) return this.#player;
    const bed = this.#bed;
    const learned = this.#known;
    const calls = new Calls(
      bed,
      await this.#start(learned.profile.loop),
      profilesIn(learned.profile),
    );
    this.#calls = calls;
    this.#player = new TrialPlayer({ bed, calls }, learned, this.#nemesis, this.#shared);
    return this.#player;
  }

  async play(step: string, trial: StoredTrial): Promise<TrialOutcome> {
    await this.#bed.beginTrial();
    return (await this.#readyPlayer()).play(step, trial);
  }

  async observe(step: string, order: SerialOrder): Promise<Observation[]> {
    return (await this.#readyPlayer()).observe(step, order);
  }

  async failQuery(query: QueryToFail): Promise<FailedQuery> {
    return (await this.#readyPlayer()).queryFailer.fail(query);
  }

  adopt(profile: CallProfile): void {
    const bed = this.#bed;
    this.#learned = { saved: undefined, ...this.#learned, profile };
    bed.options = withRecordedRoutes(bed.options, profile);
    this.#player?.adopt(profile);
    bed.write({ type: 'call-profile', profile });
  }

  runnerFor(nemesis: TrialsOptions): TrialRunner {
    this.#nemesis = nemesis;
    if (this.#service.profile) this.adopt(this.#service.profile);
    return { run: (step, trial) => this.#runStep(step, trial) };
  }

  async #runStep(step: string, trial: Trial): Promise<boolean> {
    if (!trial.data) throw new Error(`${step} is no trial of the data`);
    if (trial.data.fault !== 'learn') {
      // Only a replay has its trial as a step of the run.
      const outcome = await this.play(step, trial as StoredTrial);
      this.#nemesis.log.milestone(step, ...milestoneOf(outcome));
      return !('spoilsRun' in outcome);
    }
    const { director } = this.#shared;
    if (director?.isSpare) {
      await this.#startAsSpare();
    } else if (!this.#service.profile || !director) {
      this.#learned = await this.#learn(step, director?.learns);
      if (this.#learned) this.adopt(this.#learned.profile);
    }
    if (this.#learned || director?.isSpare) await director?.direct(this, this.#bed.signal);
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#calls?.[Symbol.dispose]();
    await this.#caller?.[Symbol.asyncDispose]();
  }
}

/** Call this once the supervising processes know which command to start. */
export const openDataStage = (
  service: DataService,
  context: WorkloadContext,
  company: RunCompany,
): Promise<Stage & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const { source, on, profile } = service;
    const hasWorkedBefore = profile !== undefined;
    const onWarning = company.director?.onWarning;
    const bed = open(await DataBed.open({ ...context, source, on, hasWorkedBefore, onWarning }));
    const run = open(new DataRun(bed, service, company));
    // Calls to the work address are answered at once.
    context.bed.work.onCall = (call) => {
      bed.workCalls.add(call.instance, call, bed.now);
      call.answer(bed.options.callAnswer ?? '{}');
    };
    return { trialsOf: (nemesis) => run.runnerFor(nemesis), [Symbol.asyncDispose]: close };
  });
