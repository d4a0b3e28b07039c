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
import { type ExecuteOptions, execute } from '../../run/conductor/execute.ts';
import { planStory } from '../../search/story-runner.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import { outcomesIn } from '../../workloads/data/case-outcomes.ts';
import { type DataService, DEFAULT_TTL } from '../../workloads/data/data-service.ts';
import { dataWorkload } from '../../workloads/data/data-workload.ts';
import { limitsInWords } from '../../workloads/data/limits-in-words.ts';
import { LEARNING, storyOfCases, topologyOfCases } from '../../workloads/data/plan-data.ts';
import { CUSTOM_LOCK_SERVERS, checkProgram, serversFor } from '../custom-lock/load-lock.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { seedIn } from '../selection/cells.ts';
import { deploymentOf } from './prepare-runs.ts';
import type { CommandContext } from './run-context.ts';

export interface LearnedData {
  /** The user's service, with its calls. */
  readonly service: DataService;
  readonly calls: CallProfile;
  readonly result: RunResult;
  /** The servers and variables with which later runs of the data must be made. */
  readonly execution: Omit<ExecuteOptions, 'signal'> & { readonly deployment: Deployment };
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
  // The run has a single step, `LEARNING`, which makes the calls.
  const story = storyOfCases([LEARNING], service);
  // Without faults to inject (the empty list), the smallest arrangement of these servers will do.
  const topology = topologyOfCases([], service);
  const seed = seedIn(flags);
  const result = await execute(
    planStory(story, { workload: dataWorkload(service), topology }, seed, CALLS_IN_TURN),
    {
      ...execution,
      seed,
      signal,
    },
  );
  signal.throwIfAborted();
  const { profile: calls } = await outcomesIn(result);
  // Tell the user what the test cannot do with this service, such as restore its data.
  for (const sentence of calls ? limitsInWords(calls) : []) context.say(sentence);
  if (calls) return { service: { ...service, calls }, calls, result, execution };
  // The run gave no profile. If no error cut it short (`failure`), the service itself went wrong
  // without any fault, and this error carries that result to the reports.
  if (result.failure === undefined) throw new StoppedWorkError(result);
  context.say(`Your program's output is in ${relative('.', join(result.folder, 'logs'))}.`);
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
