/**
 * Chooses the scenarios that `test` runs on a user's lock, once the preflight has found the lock's
 * traits. A scenario is a named plan of faults. Paired with a lock and a form of the servers, such
 * as one Redis or Sentinel, it is called a cell. Scenarios that only measure speed are left out,
 * and so are those whose question the trials of the data already answer.
 */

import { askedBy } from '../../model/asked-by.ts';
import { applicationOf, type CustomLock } from '../../model/custom-lock.ts';
import type { CallProfile } from '../../model/data.ts';
import { RedlockChaosError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { QuestionId } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { can } from '../../model/topology.ts';
import { figureIn } from '../../model/verdict.ts';
import { withDeadline } from '../../run/conductor/run-deadline.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { modeFor } from '../../testbed/deployment.ts';
import { slowCopyScenarios } from '../../workloads/application/stories/slow-copy.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { recordSelection } from '../run/choose-runs.ts';
import { verifiedAfterRuns } from '../run/data-preflight.ts';
import { dependsOnTiming } from '../scheduling/timed.ts';
import { cellsOf } from '../selection/cells.ts';
import type { Selection } from '../selection/selection.ts';
import type { TestContext } from './test-context.ts';
import { whyNoSweep } from './why-no-sweep.ts';

/**
 * The time limit for trying a lock on one Redis. A client that waits for a Sentinel or a cluster
 * may never give up.
 */
const FIT_LIMIT: Millis = 30_000;

/**
 * The scenarios with restarts, network cuts and clock jumps are written for one Redis. A lock for
 * Sentinel or a cluster gets them too if it also works there, which a run without faults shows. An
 * application needs no such run, since its scenarios exist for every form of the servers.
 * @returns the lock, with one Redis among its possible servers if it works there
 */
const withOneRedis = async (
  lock: LockDefinition,
  catalogue: readonly Scenario[],
  { context: { flags, say, pool }, scheduler }: TestContext,
  signal: AbortSignal,
): Promise<LockDefinition> => {
  const { on = 'other', traits } = lock.customLock ?? {};
  const story = findByName('scenario', 'baseline', catalogue).stories.single;
  const isOnRedisWithFailover = can(on, 'redis') && can(on, 'succession');
  if (!story || !isOnRedisWithFailover || traits?.waitsForReplicas || applicationOf(traits)) {
    return lock;
  }
  const { infra, publishAddress, composeFile, env: environment = {} } = flags;
  const widened: LockDefinition = { ...lock, topologies: [...lock.topologies, 'single'] };
  const deployment = {
    mode: await modeFor(infra, { say, signal, publishAddress, composeFile }),
    publishAddress,
  };
  const compose = readComposeFile(composeFile ?? composePath());
  using runner = new StoryRunner(
    { workload: workloadOf(widened), topology: 'single' },
    { compose, deployment, environment, pool },
  );
  using _ = await scheduler.admit();
  using deadline = withDeadline(FIT_LIMIT, signal);
  const result = await runner
    .run({ story, seed: 'fit', signal: deadline.signal })
    .catch((error: unknown) => {
      if (!(error instanceof RedlockChaosError)) throw error;
    });
  const grants = result && figureIn(result.checks, ['coverage', 'grants']);
  if (result?.failure === undefined && Number(grants) > 0) return widened;
  say(
    'The lock does not run on one Redis, so the scenarios that need one are left out. To get them, let it fall back on REDIS_URL.',
  );
  return lock;
};

/** What the test of the data means for the scenarios. */
export interface DataShare {
  /**
   * What a call to the service sends. If it is set, each scenario ends by checking the invariants.
   */
  readonly calls?: CallProfile;
  /** The questions of the report, such as `holder-paused`, that the trials of the data answer. */
  readonly asked?: readonly QuestionId[];
}

/** Whether the trials of the data already answer this scenario's question. */
const isAskedOfData = (
  { scenario, story, topology }: RunPlan,
  asked: readonly QuestionId[],
): boolean => {
  const question = askedBy(scenario.stories[topology] ?? story, topology)?.question;
  return question !== undefined && asked.includes(question);
};

/**
 * @param catalogue the built-in scenarios
 * @param signal also aborts at the time limit
 */
export const chooseTestRuns = async (
  customLock: CustomLock,
  catalogue: readonly Scenario[],
  test: TestContext,
  signal: AbortSignal,
  { calls, asked = [] }: DataShare,
): Promise<{ readonly lock: LockDefinition; readonly selection: Selection }> => {
  const { context } = test;
  const { flags } = context;
  const lock = verifiedAfterRuns(
    await withOneRedis(customLockDefinition(customLock), catalogue, test, signal),
    calls,
  );
  const all = await cellsOf(
    flags,
    [...catalogue, ...slowCopyScenarios(applicationOf(lock.customLock?.traits))],
    [async () => lock],
  );
  const isSwept = whyNoSweep(lock, flags) === undefined;
  // A built-in threshold measures the machine as much as the lock, and missing it is no bug. The
  // trials of the data replace a scenario only together with the lock's sweep, which checks the
  // lock's own rules under the same faults.
  const isLeftOut = (plan: RunPlan): boolean =>
    catalogue.includes(plan.scenario) &&
    (dependsOnTiming(plan.story) || (isSwept && isAskedOfData(plan, asked)));
  const cells = all.cells.filter(({ plan }) => !isLeftOut(plan));
  return { lock, selection: recordSelection({ ...all, cells }, context) };
};
