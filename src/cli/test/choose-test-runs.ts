/** Chooses the scenarios of `test`, each on the form of the servers that it needs. */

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

/** A client that waits for a Sentinel or a cluster may never give up. */
const FIT_LIMIT: Millis = 30_000;

/**
 * Restarts, cuts and clock jumps are asked on one Redis. A lock for Sentinel or a cluster gets them
 * if it also works there, which a run without faults shows. An application has stories for every
 * form.
 */
const withOneRedis = async (
  lock: LockDefinition,
  catalogue: readonly Scenario[],
  { context: { flags, say, pool }, scheduler }: TestContext,
  signal: AbortSignal,
): Promise<LockDefinition> => {
  const { on = 'other', traits } = lock.customLock ?? {};
  const story = findByName('scenario', 'baseline', catalogue).stories.single;
  if (
    !story ||
    !can(on, 'redis') ||
    !can(on, 'succession') ||
    traits?.waitsForReplicas ||
    applicationOf(traits)
  ) {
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
  /** Each scenario ends with the invariants. */
  readonly calls?: CallProfile;
  /** Its trials answer these questions. */
  readonly asked?: readonly QuestionId[];
}

/** The sweep judges the duties under these faults, and the outcome the rest. */
const isAskedOfData = (
  { scenario, story, topology }: RunPlan,
  asked: readonly QuestionId[],
): boolean => {
  const question = askedBy(scenario.stories[topology] ?? story, topology)?.question;
  return question !== undefined && asked.includes(question);
};

/** `signal`: also aborts at the time limit. */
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
  // A built-in threshold measures the machine as much as the lock, and a missed one is no bug.
  const cells = all.cells.filter(
    ({ plan }) =>
      !(
        catalogue.includes(plan.scenario) &&
        (dependsOnTiming(plan.story) || (isSwept && isAskedOfData(plan, asked)))
      ),
  );
  return { lock, selection: recordSelection({ ...all, cells }, context) };
};
