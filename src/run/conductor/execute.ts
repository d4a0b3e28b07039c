/**
 * Makes one run from start to end. Every command gets its runs through here.
 *
 * It creates the run's folder, lets the `Conductor` play the story on real servers, and judges the
 * history from its file alone. Then it removes the servers and writes `result.json`. An error on
 * the way does not lose the run: the history so far is still judged, and the error becomes part of
 * the result.
 */

import { statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { checkHistory } from '../../judge/check-history.ts';
import { crashesIn } from '../../judge/checkers/guarded-checker.ts';
import { BypassError, InternalError, type OnInternalError } from '../../model/errors.ts';
import { newSeed } from '../../model/random.ts';
import { type RunProgress, SILENT } from '../../model/run-progress.ts';
import { type Clock, clockFrom, type Nanos, nanosToMillis, newOrigin } from '../../model/time.ts';
import type { Phase, RunResult } from '../../model/verdict.ts';
import { DOCUMENT_VERSION } from '../../report/report.ts';
import { removeKeys } from '../../servers/kinds/redis/external/run-keys.ts';
import { type ComposeFile, readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath, packageVersion } from '../../servers/runtime/package-root.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';
import { startWatchdog } from '../../servers/runtime/watchdog.ts';
import { chooseMode, newProject, openRuntime } from '../../testbed/choose-mode.ts';
import { type Deployment, infraOf, keyPrefixOf, redisServersOf } from '../../testbed/deployment.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { removeRun } from '../../testbed/privacy/private-folders.ts';
import { copyLogs } from '../../testbed/privacy/stored-logs.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import type { Chain } from './chain/chain.ts';
import type { FinishedLap } from './chain/laps.ts';
import { Conductor } from './conductor.ts';
import { createRunFolder, type RunFolder, writeIn } from './folder.ts';
import type { HistoryIndex } from './history-index.ts';
import { writeRecipe } from './recipe.ts';
import { deadlineOf, withDeadline } from './run-deadline.ts';
import { endedHistory, type SaveExcerpt } from './run-excerpt.ts';
import { type ResultSource, type RunEnding, resultOf } from './run-result.ts';

/** When to leave the servers running at the end. */
export type Keep = 'never' | 'on-failure' | 'always';

/**
 * Lets a test of the data take evidence from its one long run. The handle works during the run, and
 * afterwards for as long as the run's folder exists.
 */
export interface RunHandle {
  readonly saveExcerpt: SaveExcerpt;
  historyBytes(): number;
  /**
   * Lets the run end without being judged, because judging a long history takes seconds. The result
   * then has no checks and is not stored, but its `failure` still reports any error.
   */
  skipJudging(): void;
  /** Judges a run that has ended after `skipJudging`, and stores its result. */
  judge(): Promise<RunResult>;
}

export interface ExecuteOptions {
  /** Ends the run early. The history is judged up to that point. */
  readonly signal: AbortSignal;
  /** Default: silent. */
  readonly progress?: RunProgress;
  /** Default: in Docker where an engine answers, else as local processes. */
  readonly deployment?: Deployment;
  /** Default: the servers that come with redlock-chaos. */
  readonly compose?: ComposeFile;
  /** Default: a new one. */
  readonly seed?: string;
  /** The number of this repetition in `run --trials`, from 1. */
  readonly trial?: number;
  /** Default: never. */
  readonly keep?: Keep;
  /**
   * Gets the servers that are left running. Default: a message tells the user how to remove them.
   */
  readonly onKept?: (servers: Runtime) => void;
  /** Called with each bug of our own that the run has met. The result reports it too. */
  readonly onInternalError?: OnInternalError;
  /** Where `.redlock-chaos/` is made. Default: the working directory. */
  readonly base?: string;
  /** Environment variables for a custom lock. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Shared with the other runs of the command. Default: nothing is shared. */
  readonly pool?: TestbedPool;
  /**
   * The bugs that other runs have proved. If one of them stalls this run too, it ends as a skip.
   */
  readonly knownBugs?: ReadonlySet<string>;
  /** Asked before each step, with the file of the history. If it says no, that step is skipped. */
  readonly isWanted?: ((step: string, history: string) => Promise<boolean>) | undefined;
  /** Hands out further failovers for the same processes. The result is then that of the last. */
  readonly chain?: Chain;
  readonly onBegin?: ((run: RunHandle) => void) | undefined;
  /**
   * Only a few runs may start their servers at once. This is the run's permission, if the caller
   * already has it. Default: the run waits for one.
   */
  readonly slot?: Disposable;
}

/**
 * Writes to no terminal and sets no exit code.
 * @throws an error that keeps the run from beginning or from being judged, and BypassError. Other
 * errors are reported in the result, with their exit code.
 */
export const execute = async (plan: RunPlan, options: ExecuteOptions): Promise<RunResult> => {
  const {
    progress = SILENT,
    seed = newSeed(),
    keep = 'never',
    base = process.cwd(),
    environment = {},
    trial,
    pool,
    isWanted,
    chain,
  } = options;
  const {
    compose = readComposeFile(composePath()),
    onKept = (servers) => progress.say(keptInWords(servers)),
  } = options;
  const {
    deployment = { mode: await chooseMode('auto', { say: progress.say, signal: options.signal }) },
  } = options;
  using startPermit = options.slot ?? (await pool?.testbedStarts.take());
  // A second process, which removes the servers if this one is killed.
  using _watchdog = startWatchdog();
  using deadline = withDeadline(
    deadlineOf(plan.story, plan.workload) * (chain?.mostLaps ?? 1),
    options.signal,
  );
  const { signal } = deadline;
  const origin = newOrigin();
  const clock = clockFrom(origin);
  const recipe = {
    seed,
    infra: infraOf(deployment),
    version: packageVersion(),
    compose,
    options: deployment.storedOptions,
  };
  const createFolderFor = (folderPlan: RunPlan): RunFolder => {
    const { scenario, workload } = folderPlan;
    const created = createRunFolder(base, clock, [
      scenario.name,
      safeForFileName(commandMask.text(workload.name)),
      seed,
    ]);
    writeRecipe(created, folderPlan, recipe);
    return created;
  };
  const folder = createFolderFor(plan);
  const saveLap = (lap: FinishedLap): RunFolder => {
    const lapFolder = createFolderFor(lap.plan);
    lapFolder.writeHistory(lap.history);
    writeSchedule(lapFolder, lap.schedule);
    copyLogs(folder.logs, lapFolder.logs);
    return lapFolder;
  };

  const wantedSteps = new Set<string>();
  // The name under which this run's servers are started and removed.
  const project = newProject();
  const keyPrefix = keyPrefixOf(deployment, project);
  using conductor: Conductor = new Conductor({
    plan,
    compose,
    deployment,
    keyPrefix,
    folder,
    seed,
    origin,
    clock,
    signal,
    progress,
    environment,
    pool,
    knownBugs: options.knownBugs,
    isWanted:
      isWanted &&
      (async (step) => {
        if (await isWanted(step, folder.history)) wantedSteps.add(step);
        return wantedSteps.has(step);
      }),
    chain,
    async onLap(lap, isCured) {
      if (runtime) await conductor.keepLogs(runtime);
      const lapFolder = saveLap(lap);
      await lapFolder.store();
      const result = await judgeAndStore({ ...run, plan: lap.plan, folder: lapFolder });
      await chain?.onLap(result, isCured);
    },
    onStarted: () => startPermit?.[Symbol.dispose](),
  });

  const runErrors: unknown[] = [];
  const { mode, publishAddress } = deployment;
  const runtime = await openRuntime(mode, {
    project,
    outlivesUs: keep !== 'never',
    file: compose.path,
    redisVersion: compose.redisVersion,
    say: progress.say,
    publishAddress,
  }).catch(collectIn(runErrors));

  let run: ResultSource = { plan, folder, deployment, seed, trial, conductor };
  // The handle and the rest of this function both use the next three variables.
  let isRunning = true;
  let skipsJudging = false;
  let ending: RunEnding = {};
  const handleOf = (indexSoFar: () => HistoryIndex): RunHandle => ({
    async saveExcerpt(replayPlan, subject) {
      // A run that has ended has saved the logs of its servers already.
      if (runtime && isRunning) await conductor.keepLogs(runtime);
      const excerptFolder = createFolderFor(replayPlan);
      excerptFolder.writeHistory(endedHistory(indexSoFar(), subject));
      copyLogs(folder.logs, excerptFolder.logs);
      await excerptFolder.store();
      return judgeAndStore({ ...run, plan: replayPlan, folder: excerptFolder });
    },
    historyBytes: () => statSync(folder.history).size,
    skipJudging() {
      skipsJudging = true;
    },
    judge: () => judgeAndStore(run, ending),
  });
  options.onBegin?.(handleOf(conductor.indexHistory()));

  // Without a runtime nothing is played, and the result reports why it could not be opened.
  if (runtime) {
    await conductor.run(runtime).catch(collectIn(runErrors));
    isRunning = false;
    await conductor.keepLogs(runtime).catch(collectIn(runErrors));
  }

  const lastLap = conductor.lastLap();
  if (lastLap) {
    run = { ...run, plan: lastLap.plan, folder: saveLap(lastLap) };
    // Each lap has a copy of all that matters in the folder of its chain.
    removeRun(folder.path);
  }
  // A cancelled CI job has only seconds left, so the evidence is stored before the servers go.
  await run.folder.store().catch(collectIn(runErrors));
  progress.doing('checking the history');
  const judgingBegan = clock.now();
  // Judging an empty history takes no time, and still gives all fields that a result needs.
  const history = skipsJudging ? Readable.from([]) : run.folder.history;
  const judged = await checkHistory(history).catch(async (error: unknown) => {
    // The command may go on without this run, so its servers must not stay behind.
    await runtime?.[Symbol.asyncDispose]();
    throw error;
  });
  // A check that threw an exception is a bug of ours.
  runErrors.push(...crashesIn(judged.checks).map((crash) => new InternalError(crash)));
  const checksPhase = phase('checks', true, `${judged.events} lines`, judgingBegan, clock);

  const keepsServers = mustKeep(keep, runErrors.length > 0 || !judged.asExpected);
  const removalBegan = clock.now();
  const removalErrors: unknown[] = [];
  if (runtime && keepsServers) onKept(runtime);
  else if (runtime) await removeServers(runtime, progress).catch(collectIn(removalErrors));
  // The keys on the user's own servers are removed last, because a delayed query may still write
  // one until Toxiproxy has ended.
  await removeKeys(redisServersOf(deployment), conductor.allKeys).catch(collectIn(removalErrors));
  const isRemoved = removalErrors.length === 0;
  const summary = keepsServers ? 'kept' : removalInWords(isRemoved);
  const removalPhase = phase('removal', isRemoved, summary, removalBegan, clock);

  // If steps were skipped, a replay must skip them too.
  if (wantedSteps.size > 0) writeRecipe(folder, withOnlySteps(wantedSteps, plan), recipe);
  writeSchedule(run.folder, conductor.schedule);
  ending = { errors: runErrors, removalErrors, lastPhases: [checksPhase, removalPhase] };
  const result = resultOf(run, judged, ending);
  if (!skipsJudging) writeResult(result);
  passOnErrors([...runErrors, ...removalErrors], options.onInternalError);
  return result;
};

const mustKeep = (keep: Keep, hasFailed: boolean): boolean =>
  keep === 'always' || (keep === 'on-failure' && hasFailed);

const writeSchedule = (folder: RunFolder, schedule: FinishedLap['schedule']): void =>
  folder.write('schedule.json', `${JSON.stringify(schedule, null, 2)}\n`);

const judgeAndStore = async (run: ResultSource, ending?: RunEnding): Promise<RunResult> => {
  const result = resultOf(run, await checkHistory(run.folder.history), ending);
  writeResult(result);
  return result;
};

/**
 * Passes on the errors that concern the whole command.
 * @throws BypassError, because no later run could count either
 */
const passOnErrors = (errors: readonly unknown[], onInternalError?: OnInternalError): void => {
  for (const error of errors) {
    if (error instanceof InternalError) onInternalError?.(error);
  }
  const bypass = errors.find((error) => error instanceof BypassError);
  if (bypass) throw bypass;
};

const removalInWords = (isRemoved: boolean): string =>
  isRemoved ? 'nothing left' : 'something is left';

const withOnlySteps = (steps: ReadonlySet<string>, { story, ...plan }: RunPlan): RunPlan => ({
  ...plan,
  story: { ...story, steps: story.steps.filter(({ name }) => steps.has(name)) },
});

/**
 * Whether the error is a mistake in our own code. Errors of other classes may come from a socket, a
 * file or a server. So may a TypeError that has a cause, which is how `fetch` fails.
 */
const isProgrammingError = (error: unknown): boolean =>
  [TypeError, RangeError, ReferenceError].some(
    (kind) => error instanceof kind && error.cause === undefined,
  );

const collectIn =
  (errors: unknown[]) =>
  (error: unknown): void => {
    errors.push(isProgrammingError(error) ? new InternalError(error) : error);
  };

/** The name of a custom lock is its command, which may be long and have any characters. */
const safeForFileName = (name: string): string => name.replaceAll(/[^\w.-]+/g, '-').slice(0, 40);

export const keptInWords = ({ hint, project }: Runtime): string =>
  `The servers are left running: ${hint}. Remove them with: npx redlock-chaos down ${project}`;

const removeServers = async (runtime: Runtime, progress: RunProgress): Promise<void> => {
  progress.doing('removing the servers');
  await runtime[Symbol.asyncDispose]();
};

const phase = (
  name: Phase['name'],
  ok: boolean,
  summary: string,
  since: Nanos,
  clock: Clock,
): Phase => ({
  name,
  ok,
  summary,
  took: nanosToMillis(clock.now() - since),
});

/** @throws InfrastructureError */
export const writeResult = (result: RunResult): void =>
  writeIn(
    result.folder,
    'result.json',
    `${JSON.stringify({ schema: DOCUMENT_VERSION, ...result }, null, 2)}\n`,
  );
