/**
 * A run of the data whose servers and instances stay up, while the test decides which trial it
 * plays next. A real application takes long to start, so one run learns its calls, plays its
 * trials, and repeats the trials that fail.
 *
 * The run's own folder is only a workspace, and is removed with it. What the user should see is
 * saved as an excerpt.
 */

import { askedBy } from '../../../../model/asked-by.ts';
import { MOST_PROXY_BYTES_OF_DATA } from '../../../../model/conversation.ts';
import { CALLS_IN_TURN } from '../../../../model/data.ts';
import { BlindProxyError } from '../../../../model/errors.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import type { RunResult } from '../../../../model/verdict.ts';
import type { RunHandle } from '../../../../run/conductor/execute.ts';
import type { ExcerptSubject } from '../../../../run/conductor/run-excerpt.ts';
import type { PlannedTrial } from '../../../../search/planned-trial.ts';
import { planStory, type StoryRunner } from '../../../../search/story-runner.ts';
import type { FailedQuery, QueryToFail } from '../../judge/code-lines/query-failer.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import type { SharedByRuns } from '../../judge/trials/trial-player.ts';
import type { FoundTask } from '../../learn/requests/background-locks.ts';
import { failsOver } from '../../play/rounds/script.ts';
import { type DataService, withProfile } from '../../service/data-service.ts';
import type { Observation, SerialOrder } from '../../service/rows/observation.ts';
import { type DataCase, LEARNING, storyOfCases, topologyOfCases } from '../plan/plan-data.ts';
import type { DirectedRun, Director } from '../stages/data-stage.ts';
import { dataWorkload } from '../stages/data-workload.ts';
import { fitsRun } from './failover-series.ts';

const SCENARIO = 'data';
/**
 * A run takes no further trial if its last one, or its learning, has recorded more than this,
 * because those lines would stay in memory beside the new ones.
 */
const MOST_BYTES_TO_REUSE = MOST_PROXY_BYTES_OF_DATA / 2;
/** A run with a larger history takes no further trial either, so that it cannot fill the disk. */
const MOST_BYTES_ON_DISK = 2 * 1_024 ** 3;
const HISTORY_IS_FULL = 'the application sent more queries than one run can record';

interface LiveRunOptions extends Omit<Director, 'direct'>, SharedByRuns {
  /** The first trial, which decides the servers. The first run of a test has none. */
  readonly dataCase?: DataCase;
  readonly seed: string;
  /** It is disposed of when the instances are ready, or when the run has ended before that. */
  readonly turn?: Disposable;
  readonly signal: AbortSignal;
  /** Gets what the run does until it is ready for its first trial. */
  readonly onDoing?: (text: string) => void;
  readonly say?: (line: string) => void;
}

/** The outcome of a trial, with its name in the history of the run that has played it. */
export type PlayedTrial = TrialOutcome & { readonly step: string };

export class LiveRun {
  readonly #runner: StoryRunner;
  #service: DataService;
  readonly #options: LiveRunOptions;
  /** Resolves when the run has ended and its servers are gone. */
  #ended: Promise<RunResult | undefined> = Promise.resolve(undefined);
  /** Undefined if the run has ended before it could take a trial. */
  #directed: DirectedRun | undefined;
  /** Ends the run. An error becomes its failure. Undefined unless the run waits for trials. */
  #end: ((error?: unknown) => void) | undefined;
  #handle: RunHandle | undefined;
  /** What is still known of a run that has been discarded. */
  #remains: Pick<LiveRun, 'profile' | 'startTime'> | undefined;
  /** How often each trial has been played here. */
  readonly #tries = new Map<string, number>();
  /** The size of the history when the latest trial began. */
  #bytesBeforeTrial = 0;
  #hasFailedOver = false;
  /** That of the trial for which it was started, or else of its first failover. */
  #series: string | undefined;

  private constructor(runner: StoryRunner, service: DataService, options: LiveRunOptions) {
    this.#runner = runner;
    this.#service = service;
    this.#options = options;
    this.#series = options.dataCase?.series;
  }

  /** Resolves when the run can take a trial, or has failed before that. */
  static async start(
    runner: StoryRunner,
    service: DataService,
    options: LiveRunOptions,
  ): Promise<LiveRun> {
    const run = new LiveRun(runner, service, options);
    await new Promise<void>((resolve, reject) => {
      run.#ended = run.#execute(resolve).finally(() => options.turn?.[Symbol.dispose]());
      run.#ended.then(() => resolve(), reject);
    });
    return run;
  }

  #execute(onReady: () => void): Promise<RunResult | undefined> {
    const { dataCase, seed, turn, signal, onDoing, say, serialChecks, recordings, ...director } =
      this.#options;
    const direct = (directed: DirectedRun, runSignal: AbortSignal) =>
      new Promise<void>((resolve, reject) => {
        this.#directed = directed;
        // The run need not be judged as a whole, since its evidence is saved as excerpts from here
        // on.
        this.#handle?.skipJudging();
        const onAbort = (): void => this.#end?.(runSignal.reason);
        this.#end = (error) => {
          runSignal.removeEventListener('abort', onAbort);
          this.#end = undefined;
          if (error === undefined) resolve();
          else reject(error);
        };
        runSignal.throwIfAborted();
        runSignal.addEventListener('abort', onAbort);
        onReady();
      });
    return this.#runner.run({
      name: SCENARIO,
      // The first step calls `direct`, whose promise stays pending while all trials are played. The
      // second step is skipped, and only tells the run which servers it needs.
      story: storyOfCases([LEARNING, ...(dataCase ? [dataCase] : [])], this.#service),
      isWanted: async (step) => step === LEARNING.name,
      workload: dataWorkload(this.#service, {
        director: { onReady: () => turn?.[Symbol.dispose](), ...director, direct },
        serialChecks,
        recordings,
      }),
      topology: topologyOfCases(dataCase ? [dataCase] : [], this.#service),
      seed,
      signal,
      onDoing,
      say,
      mayBePartial: true,
      onBegin: (handle) => {
        this.#handle = handle;
      },
    });
  }

  get profile(): CallProfile | undefined {
    return (this.#directed ?? this.#remains)?.profile;
  }

  /** How long its servers and instances took to start. It is 0 until they have. */
  get startTime(): Millis {
    return (this.#directed ?? this.#remains)?.startTime ?? 0;
  }

  /** Whether it is still up, and can play further trials. */
  get isReusable(): boolean {
    return (
      this.#end !== undefined &&
      !this.#options.dataCase?.isAlone &&
      !this.#directed?.isOutdated &&
      !this.#hasRecorded(MOST_BYTES_TO_REUSE) &&
      this.#historyBytes < MOST_BYTES_ON_DISK
    );
  }

  get #historyBytes(): number {
    return this.#handle?.historyBytes() ?? 0;
  }

  #hasRecorded(bytes: number): boolean {
    return this.#historyBytes - this.#bytesBeforeTrial >= bytes;
  }

  /**
   * A run ends by itself when its proxy stops recording, but a trial may return just before that.
   */
  async #closeIfFull(): Promise<boolean> {
    const isFull = this.#hasRecorded(MOST_PROXY_BYTES_OF_DATA);
    if (isFull) {
      this.#end?.(new BlindProxyError(HISTORY_IS_FULL));
      await this.close();
    }
    return isFull;
  }

  canPlay(dataCase: DataCase): boolean {
    const state = { series: this.#series, hasFailedOver: this.#hasFailedOver };
    return this.isReusable && !dataCase.isAlone && fitsRun(dataCase, state, this.#service);
  }

  /** One of its trials has replaced the primary. */
  get hasFailedOver(): boolean {
    return this.#hasFailedOver;
  }

  /** An error ends the run. Undefined then, and if the run had ended before. */
  async #ask<Answer>(task: (run: DirectedRun) => Promise<Answer>): Promise<Answer | undefined> {
    if (!this.#end || !this.#directed) return undefined;
    return await task(this.#directed).catch((error: unknown) => void this.#end?.(error));
  }

  /** A trial that spoils the run ends it. */
  async play(dataCase: DataCase): Promise<PlayedTrial> {
    this.#hasFailedOver ||= failsOver(dataCase.trial);
    if (this.#hasFailedOver) this.#series ??= dataCase.series;
    const played = await this.#playOnce(dataCase);
    // Data may age at any moment, and an experiment on a cause gets no further try from the search.
    return 'hasAged' in played ? this.#playOnce(dataCase) : played;
  }

  async #playOnce({ name, trial }: DataCase): Promise<PlayedTrial> {
    const tries = (this.#tries.get(name) ?? 0) + 1;
    this.#tries.set(name, tries);
    const step = tries === 1 ? name : `${name}-try${tries}`;
    if (this.#end) this.#bytesBeforeTrial = this.#historyBytes;
    const outcome = await this.#ask((run) => run.play(step, trial));
    if (await this.#closeIfFull()) return { result: 'open', why: HISTORY_IS_FULL, step };
    if (outcome && !('spoilsRun' in outcome)) return { ...outcome, step };
    const result = await this.close();
    return { result: 'open', why: result?.failure ?? 'its run has ended', ...outcome, step };
  }

  /** Plays an order for the serial check. Undefined if the run has ended. */
  async observe(order: SerialOrder): Promise<Observation[] | undefined> {
    const observations = this.#end && (await this.#directed?.observe('serial-order', order));
    return (await this.#closeIfFull()) ? undefined : observations;
  }

  /** Lets a query fail for its stack trace. The run ends unless the application has recovered. */
  async failQuery(query: QueryToFail): Promise<FailedQuery | undefined> {
    // The finding is proved already, so no trouble with this experiment may fail the run.
    const failed = this.#end && (await this.#directed?.failQuery(query).catch(() => undefined));
    if (!failed?.hasRecovered) await this.close();
    return failed;
  }

  /**
   * Looks for further pairs of a recording, and returns the extended profile. Undefined if the run
   * has ended.
   */
  async findPairs(isAwaited: () => boolean): Promise<CallProfile | undefined> {
    const found = await this.#ask((run) => run.findPairs(isAwaited));
    if (!found || found.spoilsRun) await this.close();
    return found?.profile;
  }

  /** Waits for the scheduled tasks that take a lock. There are none if the run has ended. */
  async findTasks(): Promise<FoundTask[]> {
    return (await this.#ask((run) => run.findTasks())) ?? [];
  }

  adopt(profile: CallProfile): void {
    if (profile === this.#service.profile) return;
    this.#service = withProfile(this.#service, profile);
    if (this.#end) this.#directed?.adopt(profile);
  }

  async #saveExcerpt(
    replayed: PlannedTrial,
    name: string,
    subject: ExcerptSubject,
  ): Promise<RunResult> {
    if (!this.#handle) throw new Error('the run has no history');
    // A replay of the learning must learn again.
    const profile = replayed === LEARNING ? undefined : (this.#service.profile ?? this.profile);
    const service = withProfile(this.#service, profile);
    const story = storyOfCases([replayed], service);
    const topology = topologyOfCases([replayed], service);
    const plan = planStory(
      story,
      { workload: dataWorkload(service), topology },
      this.#options.seed,
      name,
    );
    const asked = askedBy(story, topology);
    return { ...(await this.#handle.saveExcerpt(plan, subject)), ...(asked && { asked }) };
  }

  /** Saves the evidence of a trial. It works until the run is discarded. */
  saveExcerpt(dataCase: DataCase, subject: ExcerptSubject): Promise<RunResult> {
    return this.#saveExcerpt(dataCase, SCENARIO, subject);
  }

  saveExcerptOfLearning(): Promise<RunResult> {
    return this.#saveExcerpt(LEARNING, CALLS_IN_TURN, { about: [LEARNING.name] });
  }

  /** Ends the run, and removes its servers. Its folder stays for excerpts. */
  close(): Promise<RunResult | undefined> {
    this.#end?.();
    return this.#ended;
  }

  /** Ends the run, and lets its folder outlive the test. */
  async keep(): Promise<RunResult> {
    const result = await this.close();
    if (!result) throw new Error('the run has not begun');
    this.#runner.keep(result);
    return this.#directed && this.#handle ? this.#handle.judge() : result;
  }

  async discard(): Promise<void> {
    const result = await this.close();
    // The test remembers all its runs, and `#directed` and `#handle` would keep their histories in
    // memory.
    this.#remains = { profile: this.profile, startTime: this.startTime };
    this.#directed = undefined;
    this.#handle = undefined;
    if (result) this.#runner.discard(result);
  }
}
