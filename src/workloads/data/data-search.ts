/**
 * Tells the search (src/search) how to run and judge the trials of the data. The search runs
 * several trials on the same servers, retries those without an answer, and has each suspected bug
 * confirmed.
 *
 * A trial, here called a case, holds back one request of a call to the user's service while a
 * second instance makes the same call, and then checks the user's invariants. A broken invariant is
 * a suspected bug, and counts only if it breaks again on fresh servers.
 */

import { type CallProfile, isServerFault } from '../../model/data.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { Repeats } from '../../search/repeats.ts';
import type { BatchHooks, BatchOutcome, SearchRules, Suspicion } from '../../search/search.ts';
import type { StoryRun, StoryRunner } from '../../search/story-runner.ts';
import type { RunFindings } from '../../search/until-find.ts';
import { type CaseOutcome, outcomesIn } from './case-outcomes.ts';
import type { DataService } from './data-service.ts';
import { controlOf, type DataCase, storyOfCases, topologyOfCases } from './plan-data.ts';

/** A suspected bug must show again in one of this many repeats. */
const CONFIRMATIONS = 2;

export interface DataSuspicion extends Suspicion<DataCase> {
  /** The trial after which an invariant was false. */
  readonly blamed: DataCase;
  /** The judge could say what the application does wrong, such as releasing before it commits. */
  readonly namesMistake: boolean;
}

export interface DataSearchOptions {
  readonly service: DataService;
  /** The requests that one call sends. */
  readonly calls: CallProfile;
  readonly runner: Pick<StoryRunner, 'run' | 'keep' | 'discard'>;
  readonly seed: string;
  readonly signal: AbortSignal;
  /** The run that has learned which requests a call sends. */
  readonly preflight: RunResult;
  /** Gets the run that proves a bug, and the name of its trial. */
  readonly onFind: (result: RunResult, trialName: string) => void;
}

/**
 * How long a run takes to start. Its first phase starts the servers and runs the setup. The
 * instances take about as long again.
 */
const startTimeOf = ({ phases: [start] }: RunResult): Millis => 2 * (start?.took ?? 0);

export class DataSearchRules implements SearchRules<DataCase, DataSuspicion> {
  /** The latest outcome of each trial, by its name. Repeats and controls are not among them. */
  readonly outcomes = new Map<string, CaseOutcome>();
  readonly #options: DataSearchOptions;
  #runs = 0;
  #startTime: Millis;

  constructor(options: DataSearchOptions) {
    this.#options = options;
    this.#startTime = startTimeOf(options.preflight);
  }

  /** The quickest start so far. The preflight may have run a slow setup that later runs skip. */
  get startTime(): Millis {
    return this.#startTime;
  }

  /**
   * The search drops the rest of a group after its first bug. One bug shows that the data does not
   * survive a fault.
   */
  groupOf({ trial }: DataCase): string {
    return trial.data.fault;
  }

  run(cases: readonly DataCase[], hooks: BatchHooks): Promise<RunResult | undefined> {
    return this.#run(cases, { ...hooks, mayBePartial: true });
  }

  /** A finding's `breach` is the bug that the judge has named, such as `data:race`. */
  bugsSoFar({ checks }: RunFindings): string[] {
    return checks
      .flatMap(({ findings }) => findings)
      .flatMap(({ check, breach }) => (check === 'data' && breach ? breach.name : []));
  }

  async outcomeOf(
    result: RunResult,
    cases: readonly DataCase[],
  ): Promise<BatchOutcome<DataCase, DataSuspicion>> {
    const { cases: outcomes } = await outcomesIn(result);
    const judged: DataCase[] = [];
    const failed: DataCase[] = [];
    const unreached: DataCase[] = [];
    const suspicions: DataSuspicion[] = [];
    for (const [index, dataCase] of cases.entries()) {
      const outcome = outcomes.get(dataCase.name);
      if (outcome) this.outcomes.set(dataCase.name, outcome);
      if (hasAnswer(dataCase, outcome)) {
        judged.push(dataCase);
        suspicions.push(...suspicionsIn(dataCase, outcome));
      } else if (outcome || index === 0) {
        // A run that does not start counts against its first trial, or it would be retried forever.
        failed.push(dataCase);
      } else {
        unreached.push(dataCase);
      }
    }
    suspicions.sort((first, second) => this.#rankOf(first) - this.#rankOf(second));
    // The search retries the `failed` and `unreached` trials, and drops `absent` ones, whose
    // request never comes. None is absent here: every call sends the same requests, so a retry may
    // succeed.
    return { judged, absent: [], failed, unreached, suspicions };
  }

  /**
   * A fault of a server may destroy data by itself, and no lock is to blame for that. So the same
   * fault is also injected between two calls. Undefined if that run gives no answer.
   */
  async control({ blamed }: DataSuspicion): Promise<'passes' | 'fails' | undefined> {
    if (!isServerFault(blamed.trial.data.fault)) return 'passes';
    const { outcome } = await this.#runAlone(controlOf(blamed));
    if (outcome?.result === 'broken') return 'fails';
    return outcome?.result === 'holds' ? 'passes' : undefined;
  }

  /**
   * Repeats the trial as the very first call on fresh servers, so that restoring the data cannot be
   * the cause. `isCold` asks for that, by skipping the calls that warm the instances up.
   */
  async confirm({ bug, blamed }: DataSuspicion, firstRun: RunResult): Promise<boolean> {
    const { runner, service, signal, onFind } = this.#options;
    // A burst is traffic that the proxy cannot read, and is identified only by its number in a
    // call. That number was learned after a warm-up, so such a trial must keep its warm-up.
    const isAtBurst = blamed.trial.data.at?.shape === 'burst';
    let nextCase: DataCase = isAtBurst ? blamed : { ...blamed, isCold: true };
    let latestBug: string | undefined;
    const story = storyOfCases([nextCase], service);
    const repeats = new Repeats(firstRun, [], {
      runner,
      signal,
      jobs: 1,
      run: async () => {
        const { result, outcome } = await this.#runAlone(nextCase);
        latestBug = outcome?.breach?.name;
        // A very first call may be too slow for its lease, or send other requests. So unless this
        // repeat has clearly passed, the next one gets the warm-up of the original trial.
        if (outcome?.result !== 'holds') nextCase = blamed;
        return result;
      },
      shows: () => latestBug === bug,
    });
    const failuresNeeded = 1;
    const stopAfterFailures = 1;
    if (!(await repeats.fails(story, CONFIRMATIONS, failuresNeeded, stopAfterFailures))) {
      return false;
    }
    const { result } = repeats.scoreOf(story);
    runner.keep(result);
    onFind(result, blamed.name);
    return true;
  }

  /**
   * The lowest rank makes the best proof. That is one which names the mistake, and next a race at
   * the last commit, which repeats most reliably.
   */
  #rankOf({ blamed, namesMistake }: DataSuspicion): number {
    const { fault, at } = blamed.trial.data;
    // Only a commit has `followedBy`. `at` is the request that the trial holds back.
    const lastCommit = this.#options.calls.requests.findLast(({ followedBy }) => followedBy);
    const isRaceAtLastCommit = fault === 'race' && at === lastCommit;
    return (namesMistake ? 0 : 2) + (isRaceAtLastCommit ? 0 : 1);
  }

  async #runAlone(dataCase: DataCase) {
    const result = await this.#run([dataCase]);
    const outcome = result && (await outcomesIn(result)).cases.get(dataCase.name);
    return { result, outcome };
  }

  async #run(
    cases: readonly DataCase[],
    more: BatchHooks & Pick<StoryRun, 'mayBePartial'> = {},
  ): Promise<RunResult | undefined> {
    const { runner, service, seed, signal } = this.#options;
    this.#runs += 1;
    const result = await runner.run({
      name: 'data',
      story: storyOfCases(cases, service),
      topology: topologyOfCases(cases, service),
      seed: `${seed}-d${this.#runs}`,
      signal,
      ...more,
    });
    if (result?.phases[0]?.ok) this.#startTime = Math.min(this.#startTime, startTimeOf(result));
    return result;
  }
}

/**
 * A trial has an answer if its invariants held, or if the judge has named a bug. A trial with
 * `timesTakeover` only measures how soon a second call gets in after a kill. It needs just `race`,
 * the record of its two calls.
 */
const hasAnswer = ({ timesTakeover }: DataCase, outcome: CaseOutcome | undefined): boolean =>
  timesTakeover
    ? outcome?.race !== undefined
    : outcome?.result === 'holds' || outcome?.breach !== undefined;

/**
 * A kill that only times a takeover raises no suspicion: the regular trials of a kill judge the
 * data.
 */
const suspicionsIn = (blamed: DataCase, outcome: CaseOutcome | undefined): DataSuspicion[] => {
  const breach = outcome?.breach;
  if (!breach || blamed.timesTakeover) return [];
  return [{ bug: breach.name, blamed, namesMistake: Boolean(breach.title) }];
};
