/**
 * Makes one run: conducts it, judges its history from the file alone, removes the servers, and
 * writes the result.
 */

import { checkHistory } from '../../judge/check-history.ts';
import { crashesIn } from '../../judge/checkers/guarded-checker.ts';
import { BypassError, InternalError, type OnInternalError } from '../../model/errors.ts';
import { newSeed } from '../../model/random.ts';
import { type RunProgress, SILENT } from '../../model/run-progress.ts';
import { type Clock, clockFrom, millis, type Nanos, newOrigin } from '../../model/time.ts';
import type { Phase, RunResult } from '../../model/verdict.ts';
import { removeKeys } from '../../servers/kinds/redis/external/run-keys.ts';
import { type ComposeFile, readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath, packageVersion } from '../../servers/runtime/package-root.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';
import { startWatchdog } from '../../servers/runtime/watchdog.ts';
import { chooseMode, newProject, openRuntime } from '../../testbed/choose-mode.ts';
import { type Deployment, infraOf, keyPrefixOf, redisServersOf } from '../../testbed/deployment.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import { Conductor } from './conductor.ts';
import { createRunFolder, writeIn } from './folder.ts';
import { outcomeOf } from './outcome.ts';
import { writeRecipe } from './recipe.ts';
import { deadlineOf, withDeadline } from './run-deadline.ts';

/** When to leave the servers running at the end. */
export type Keep = 'never' | 'on-failure' | 'always';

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
  /** 1, 2, … where the run is repeated. */
  readonly trial?: number;
  /** Default: never. */
  readonly keep?: Keep;
  /** Gets the servers that are left running. Default: the user reads how to remove them. */
  readonly onKept?: (servers: Runtime) => void;
  /** Also gets the internal errors that the result reports. */
  readonly onInternalError?: OnInternalError;
  /** Where `.redlock-chaos/` is made. Default: the working directory. */
  readonly base?: string;
  /** Environment variables for a custom lock. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Shared with the other runs of the command. Default: nothing is shared. */
  readonly pool?: TestbedPool;
  /** Asked before each step, with the file of the history. If it says no, that step is skipped. */
  readonly isWanted?: ((step: string, history: string) => Promise<boolean>) | undefined;
  /** Its permission to start. Default: it waits for one. */
  readonly slot?: Disposable;
}

/**
 * Writes to no terminal and sets no exit code.
 * @throws where the run could not begin, and BypassError. Other errors are reported in the result,
 *   with their exit code.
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
  } = options;
  const {
    compose = readComposeFile(composePath()),
    onKept = (servers) => progress.say(keptInWords(servers)),
  } = options;
  const {
    deployment = { mode: await chooseMode('auto', { say: progress.say, signal: options.signal }) },
  } = options;
  using slot = options.slot ?? (await pool?.testbedStarts.take());
  using _ = startWatchdog();
  using deadline = withDeadline(deadlineOf(plan.story), options.signal);
  const { signal } = deadline;
  const origin = newOrigin();
  const clock = clockFrom(origin);
  const folder = createRunFolder(base, clock, [
    plan.scenario.name,
    inFileName(plan.workload.name),
    seed,
  ]);
  const infra = infraOf(deployment);
  const recipe = { seed, infra, version: packageVersion(), compose };
  writeRecipe(folder, plan, recipe);
  const wanted = new Set<string>();
  const project = newProject();
  const keyPrefix = keyPrefixOf(deployment, project);
  using conductor = new Conductor({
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
    isWanted:
      isWanted &&
      (async (step) => {
        if (await isWanted(step, folder.history)) wanted.add(step);
        return wanted.has(step);
      }),
    onStarted: () => slot?.[Symbol.dispose](),
  });

  const runErrors: unknown[] = [];
  const { mode, publishAddress } = deployment;
  const runtime = await openRuntime(mode, {
    project,
    outlivesUs: keep !== 'never',
    file: compose.path,
    say: progress.say,
    publishAddress,
  }).catch(addTo(runErrors));
  if (runtime) {
    await conductor.run(runtime).catch(addTo(runErrors));
    await conductor.keepLogs(runtime).catch(addTo(runErrors));
  }

  progress.doing('checking the history');
  const judging = clock.now();
  const judged = await checkHistory(folder.history).catch(async (error: unknown) => {
    // The command may go on without this run.
    await runtime?.[Symbol.asyncDispose]();
    throw error;
  });
  runErrors.push(...crashesIn(judged.checks).map((crash) => new InternalError(crash)));
  const checks = phase('checks', true, `${judged.events} lines`, judging, clock);

  const keepsServers =
    keep === 'always' || (keep === 'on-failure' && (runErrors.length > 0 || !judged.asExpected));
  const removing = clock.now();
  const removalErrors: unknown[] = [];
  if (runtime && keepsServers) onKept(runtime);
  else if (runtime) await removeServers(runtime, progress).catch(addTo(removalErrors));
  // Last: until its Toxiproxy has ended, a delayed request of a contender may still write a key.
  await removeKeys(redisServersOf(deployment), conductor.allKeys).catch(addTo(removalErrors));
  const isRemoved = removalErrors.length === 0;
  const removal = phase(
    'removal',
    isRemoved,
    keepsServers ? 'kept' : isRemoved ? 'nothing left' : 'something is left',
    removing,
    clock,
  );

  // A replay must make the same steps.
  if (wanted.size > 0) writeRecipe(folder, withOnly(wanted, plan), recipe);
  folder.write('schedule.json', `${JSON.stringify(conductor.schedule, null, 2)}\n`);
  const { phases, versions, images } = conductor.details;
  // The scenario's own story: adapting it to a lock may remove what shows its question.
  const result: RunResult = {
    scenario: plan.scenario.name,
    lock: plan.workload.name,
    topology: plan.topology,
    ...(deployment.usersServers?.kind === 'mysql' && { on: 'mysql' }),
    infra,
    seed,
    ...(trial !== undefined && { trial }),
    ...outcomeOf(judged, runErrors, removalErrors, folder.logs),
    phases: [...phases, checks, removal],
    versions: { 'redlock-chaos': packageVersion(), node: process.version, ...versions },
    images,
    events: judged.events,
    folder: folder.path,
  };
  writeResult(result);
  for (const error of [...runErrors, ...removalErrors]) {
    if (error instanceof InternalError) options.onInternalError?.(error);
  }
  const bypass = [...runErrors, ...removalErrors].find((error) => error instanceof BypassError);
  if (bypass) throw bypass;
  return result;
};

const withOnly = (steps: ReadonlySet<string>, { story, ...plan }: RunPlan): RunPlan => ({
  ...plan,
  story: { ...story, steps: story.steps.filter(({ name }) => steps.has(name)) },
});

/**
 * Any other error may come from a socket, a file or a server. So may a TypeError with a cause,
 * which `fetch` throws.
 */
const isProgrammingError = (error: unknown): boolean =>
  [TypeError, RangeError, ReferenceError].some(
    (kind) => error instanceof kind && error.cause === undefined,
  );

const addTo =
  (errors: unknown[]) =>
  (error: unknown): void =>
    void errors.push(isProgrammingError(error) ? new InternalError(error) : error);

/** The command of a custom lock may be long. */
const inFileName = (name: string): string => name.replaceAll(/[^\w.-]+/g, '-').slice(0, 40);

export const keptInWords = ({ hint, project }: Runtime): string =>
  `The servers are left running: ${hint}. Remove them with: redlock-chaos down ${project}`;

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
  took: millis(clock.now() - since),
});

/** @throws InfrastructureError */
export const writeResult = (result: RunResult): void =>
  writeIn(result.folder, 'result.json', `${JSON.stringify(result, null, 2)}\n`);
