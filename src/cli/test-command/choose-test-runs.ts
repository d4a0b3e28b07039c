/**
 * Chooses the scenarios that `test` runs on a custom lock, once its traits are known. A built-in
 * scenario is left out if it only measures speed, or if the test of the data covers its situation.
 */

import { askedBy } from '../../model/asked-by.ts';
import { applicationOf, type CustomLock } from '../../model/custom-lock.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { scenarioIn } from '../../model/name-tree.ts';
import { isOnlyFailovers, type QuestionId } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import { hasAbility } from '../../model/topology.ts';
import { figureIn, type RunResult } from '../../model/verdict.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import { modeFor } from '../../testbed/deployment.ts';
import { furtherScenariosOf } from '../../workloads/application/stories/for-application.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { recordSelection } from '../run/choose-runs.ts';
import { withInvariantChecks } from '../run/data-preflight.ts';
import { dependsOnTiming } from '../scheduling/timed.ts';
import { cellsOf } from '../selection/cells.ts';
import type { Selection } from '../selection/selection.ts';
import type { TestContext } from './test-context.ts';
import { whyNoSweep } from './why-no-sweep.ts';

/**
 * What shows that the lock does not work on one Redis, as a clause. That takes servers that were
 * up, and no grant. A failure after a grant is a finding for the scenarios, and a run without
 * servers has shown nothing.
 */
export const whyNotOnOneRedis = ({ phases, checks, failure }: RunResult): string | undefined => {
  const hadServers = phases.some(({ name, ok }) => name === 'topology' && ok);
  const hadGrant = Number(figureIn(checks, ['coverage', 'grants'])) > 0;
  if (!hadServers || hadGrant) return undefined;
  return failure ?? 'no attempt succeeded';
};

/**
 * The scenarios with restarts, network cuts and clock jumps are written for one Redis. A lock for
 * Sentinel or a cluster gets them too, unless a run without faults shows that it does not work
 * there. An application needs no such run, since its scenarios exist for every form of the servers.
 * @returns the lock, with one Redis among its possible servers if it works there
 */
const withOneRedis = async (
  lock: LockDefinition,
  catalogue: readonly Scenario[],
  { context: { flags, say, pool }, scheduler }: TestContext,
  signal: AbortSignal,
): Promise<LockDefinition> => {
  const { on = 'other', traits } = lock.customLock ?? {};
  const faultlessStory = findByName('scenario', 'baseline', catalogue).stories.single;
  const isOnRedisWithFailover = hasAbility(on, 'redis') && hasAbility(on, 'succession');
  if (!faultlessStory || !isOnRedisWithFailover) return lock;
  if (isOnlyFailovers(flags.only)) return lock;
  // One Redis has no replicas to wait for.
  if (traits?.waitsForReplicas) return lock;
  const isApplication = applicationOf(traits) !== undefined;
  if (isApplication) return lock;
  const widened: LockDefinition = { ...lock, topologies: [...lock.topologies, 'single'] };
  // A program gets nothing but one address of a managed Redis, just as of one Redis.
  if (on === 'managed') return widened;
  const { infra, publishAddress, env: environment = {} } = flags;
  const deployment = {
    mode: await modeFor(infra, { ...flags, say, signal }),
    publishAddress,
    storedOptions: flags.storedOptions,
  };
  const compose = readBuiltInServers(flags);
  using runner = new StoryRunner(
    { workload: workloadOf(widened), topology: 'single' },
    { compose, deployment, environment, pool },
  );
  using _ = await scheduler.admit();
  const result = await runner.run({ story: faultlessStory, seed: 'fit', signal });
  const why = result && whyNotOnOneRedis(result);
  if (why === undefined) return widened;
  say(
    `No instance got the lock on one Redis (${why.replace(/\.$/, '')}), so the scenarios that need one are left out. To get them, let your program fall back on REDIS_URL.`,
  );
  return lock;
};

/** What the test of the user's data passes on to the scenarios. */
export interface DataTestCoverage {
  /** If this is set, each scenario ends by checking the invariants. */
  readonly profile?: CallProfile;
  /** The situations, such as `holder-paused`, that the test of the data covers. */
  readonly coveredSituations?: readonly QuestionId[];
  /**
   * The test of the data already looks for work that is done twice. It kills an instance after each
   * call to the work address, and loses the answers to those calls.
   */
  readonly findsRepeatedWork?: boolean;
}

const isCoveredByDataTest = (
  { scenario, story, topology }: RunPlan,
  coveredSituations: readonly QuestionId[],
): boolean => {
  const question = askedBy(scenario.stories[topology] ?? story, topology)?.question;
  return question !== undefined && coveredSituations.includes(question);
};

/** @param signal also aborts at the time limit */
export const chooseTestRuns = async (
  customLock: CustomLock,
  catalogue: readonly Scenario[],
  test: TestContext,
  signal: AbortSignal,
  { profile, coveredSituations = [], findsRepeatedWork }: DataTestCoverage,
): Promise<{ readonly lock: LockDefinition; readonly selection: Selection }> => {
  const { context } = test;
  const { flags } = context;
  const lock = withInvariantChecks(
    await withOneRedis(customLockDefinition(customLock), catalogue, test, signal),
    profile,
  );
  const candidates = await cellsOf(
    flags,
    [...catalogue, ...furtherScenariosOf(lock, findsRepeatedWork)],
    [async () => lock],
  );
  const getsFaultAtEachQuery = whyNoSweep(lock, flags) === undefined;
  const asked = [...(flags.only ?? []), ...(flags.require ?? [])];
  const isLeftOut = (plan: RunPlan): boolean => {
    if (asked.some((name) => scenarioIn(name) === plan.scenario.name)) return false;
    if (whyLeftOut(plan.workload.traitsIn(plan).asked?.question, flags)) return true;
    const isBuiltIn = catalogue.includes(plan.scenario);
    if (!isBuiltIn) return false;
    // A built-in speed threshold measures the machine as much as the lock, so missing it is no bug.
    if (dependsOnTiming(plan.story)) return true;
    // The test of the data checks only the invariants. It replaces a scenario only if the lock's
    // own rules are checked under the same faults too, by trying each fault at each of its queries.
    return getsFaultAtEachQuery && isCoveredByDataTest(plan, coveredSituations);
  };
  const cells = candidates.cells.filter(({ plan }) => !isLeftOut(plan));
  return { lock, selection: recordSelection({ ...candidates, cells }, context) };
};
