/**
 * The first run of a command with an invariant, a condition that the user's data must always meet.
 * It calls the user's service a few times, one call after the other and without faults. That shows
 * which queries a call sends to the servers (the `CallProfile`), and that the invariant holds when
 * nothing goes wrong. Nothing needs to be known of the service's lock for this.
 */

import { join, relative } from 'node:path';
import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { CALLS_IN_TURN, type CallProfile } from '../../model/data.ts';
import { CrashError, EXIT, UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { hasInvariant } from '../../model/service.ts';
import type { RunResult } from '../../model/verdict.ts';
import { writeResult } from '../../run/conductor/execute.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import { type DataService, DEFAULT_TTL } from '../../workloads/data/data-service.ts';
import { dataWorkload } from '../../workloads/data/data-workload.ts';
import { limitsInWords } from '../../workloads/data/learn/limits-in-words.ts';
import { topologyOfCases } from '../../workloads/data/plan/plan-data.ts';
import { LiveRun } from '../../workloads/data/sweep/live-run.ts';
import { CUSTOM_LOCK_SERVERS, checkProgram, serversFor } from '../custom-lock/load-lock.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { seedIn } from '../selection/cells.ts';
import { deploymentOf } from './prepare-runs.ts';
import type { CommandContext } from './run-context.ts';

/** Disposing of it ends the first run, and removes the folders of all runs of `runner`. */
export interface LearnedData extends AsyncDisposable {
  /** The user's service, with its calls. */
  readonly service: DataService;
  readonly calls: CallProfile;
  /** The calls that were made one after the other, as a run with a folder of its own. */
  readonly result: RunResult;
  /** Its servers and instances are still up, so that trials can use them. */
  readonly firstRun: LiveRun;
  /** Makes further runs of the data. */
  readonly runner: StoryRunner;
  readonly deployment: Deployment;
  /** Remarks for the user, which fail nothing. Later runs add theirs. */
  readonly warnings: Set<string>;
}

/**
 * Undefined without an invariant.
 * @throws UsageError, InfrastructureError, and StoppedWorkError if calls in turn break the
 *   invariant
 */
export const preflightOfData = async (
  source: Source,
  context: CommandContext,
  signal: AbortSignal,
): Promise<LearnedData | undefined> => {
  if (!hasInvariant(serviceOptionsOf(source)) || source.kind !== 'program') return undefined;
  const { flags, progress, pool, onInternalError } = context;
  const { infra, composeFile, ttl, env: environment = {} } = flags;
  checkProgram(source.command[0] ?? '');
  const usersServers = usersServersIn(flags, source);
  // `other` is the kind of any server that the user supplies.
  const on = usersServers
    ? 'other'
    : await serversFor(source, environment, CUSTOM_LOCK_SERVERS, flags.on);
  using line = progress.ofRun('data');
  line.doing('making calls in turn');
  const deployment = await deploymentOf({ infra, usersServers, composeFile }, context);
  const execution = {
    compose: readComposeFile(composeFile ?? composePath()),
    deployment,
    environment,
    pool,
    onInternalError,
  };
  const service: DataService = { source, on, ttl: ttl ?? DEFAULT_TTL };
  // Without faults to inject (the empty list), the smallest arrangement of these servers will do.
  const subject = { workload: dataWorkload(service), topology: topologyOfCases([], service) };
  const runner = new StoryRunner(subject, execution);
  const warnings = new Set<string>();
  const firstRun = await LiveRun.start(runner, service, {
    seed: seedIn(flags),
    signal,
    onDoing: line.doing,
    onWarning: (warning) => warnings.add(warning),
  });
  const close = async (): Promise<void> => {
    using _ = runner;
    await firstRun.discard();
  };
  try {
    signal.throwIfAborted();
    const calls = firstRun.profile ?? throwFailureOf(await firstRun.keep(), context);
    // Tell the user what the test cannot do with this service, such as restore its data.
    for (const sentence of limitsInWords(calls)) context.say(sentence);
    const result = await firstRun.snapshotOfLearning();
    const learned = { service: { ...service, calls }, calls, result, deployment, warnings };
    return { ...learned, firstRun, runner, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
};

/**
 * The first run has ended without a profile. If no error cut it short (`failure`), the service
 * itself went wrong without any fault, and the error carries that result to the reports.
 */
const throwFailureOf = (run: RunResult, { say }: CommandContext): never => {
  const result = { ...run, scenario: CALLS_IN_TURN };
  writeResult(result);
  if (result.failure === undefined) throw new StoppedWorkError(result);
  say(`Your program's output is in ${relative('.', join(result.folder, 'logs'))}.`);
  throw result.exitCode === EXIT.usage
    ? new UsageError(result.failure)
    : new CrashError(result.failure, result.lastLines ?? []);
};

/**
 * Adds the profile of a call to the traits of the user's lock, which are the facts known about it.
 * A lock with such a profile has its invariants checked at the end of each scenario.
 */
export const verifiedAfterRuns = (
  lock: LockDefinition,
  calls: CallProfile | undefined,
): LockDefinition =>
  lock.customLock && calls
    ? { ...lock, customLock: { ...lock.customLock, traits: { ...lock.customLock.traits, calls } } }
    : lock;
