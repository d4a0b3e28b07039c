/**
 * Plans a built-in scenario for a measured application. A scenario's usual story tells each
 * contender when to take the lock, which an application does not obey. So most scenarios have a
 * separate story for applications. Any other scenario is skipped, or its usual story is adapted.
 */

import type { Application } from '../../../model/application.ts';
import { applicationOf } from '../../../model/custom-lock.ts';
import { holds } from '../../../model/expectation.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { type Objection, UnfitError } from '../../../model/objection.ts';
import type { Scenario, Story } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { withTurns } from '../../../run/planning/in-turn.ts';
import type { Overrides } from '../../../run/planning/overrides.ts';
import { withContenders, withThresholds } from '../../../run/planning/overrides.ts';
import type { StoryPlan } from '../../../run/workload.ts';
import { referenceOf } from '../../lock/planning/expected-outcome.ts';
import { checkServers } from '../../lock/planning/fit/fit.ts';
import { lockOn } from '../../lock/planning/plan-lock-run.ts';
import type { FurtherScenario } from './application-steps.ts';
import { APPLICATION_STORIES } from './application-stories.ts';
import { restartWithDataScenarios } from './restart-with-data.ts';
import { slowInstanceScenarios } from './slow-instance.ts';
import { unansweredWorkScenarios } from './unanswered-work.ts';
import { waiterStoryOfReadLock } from './waiter-story.ts';
import { waitingJobScenarios } from './waiting-job.ts';

interface ApplicationStory {
  readonly topology: TopologyKind;
  readonly story: Story;
}

const NEEDS_PROGRAM: Objection = {
  why: 'must decide when each instance asks for the lock, and an application decides that itself. Test its lock in a small program too',
  inShort: 'that needs a small test program, which `init` can write',
};

/** @param findsRepeatedWork whether the test of the data already asks what a repeated call does */
const furtherScenarios = (
  application: Application,
  findsRepeatedWork = false,
): FurtherScenario[] => [
  ...(findsRepeatedWork ? [] : unansweredWorkScenarios(application)),
  ...slowInstanceScenarios(application),
  ...waitingJobScenarios(application),
  ...restartWithDataScenarios(application),
];

/**
 * The scenarios that this lock gets beside those of the catalogue. Their `stories` are empty, since
 * those are for locks that take orders.
 */
export const furtherScenariosOf = (
  lock: LockDefinition,
  findsRepeatedWork?: boolean,
): Scenario[] => {
  const application = applicationOf(lock.customLock?.traits);
  if (!application) return [];
  return furtherScenarios(application, findsRepeatedWork).map(({ storyOn: _, ...description }) => ({
    ...description,
    sources: [],
    locks: [],
    stories: {},
  }));
};

/**
 * The application's own story, the reason why it cannot be run, or undefined if the scenario has
 * none. The topologies are tried in reverse, so that a single server is used where it will do,
 * since it starts sooner.
 */
const ownStoryOf = (
  { name, stories }: Scenario,
  lock: LockDefinition,
): ApplicationStory | Objection | undefined => {
  // Undefined if the lock is not a measured application.
  const application = applicationOf(lock.customLock?.traits);
  // The usual story of `late-turn` decides who waits, so it cannot be adapted. It is therefore the
  // one scenario with a separate story for a lock that was read, too.
  const storyOfReadLock =
    name === 'late-turn' && lock.customLock ? waiterStoryOfReadLock(lock.customLock) : undefined;
  const further = application && furtherScenarios(application).find((one) => one.name === name);
  for (const topology of lock.topologies.toReversed()) {
    const story = application
      ? (APPLICATION_STORIES[name]?.(application, topology, stories[topology]) ??
        further?.storyOn(topology))
      : storyOfReadLock;
    if (story !== undefined) return 'why' in story ? story : { topology, story };
  }
  return undefined;
};

/**
 * Whether the lock is an application, and the scenario has a story for applications on its servers.
 */
export const hasApplicationStory = (scenario: Scenario, lock: LockDefinition): boolean =>
  ownStoryOf(scenario, lock) !== undefined;

/**
 * The application's own story, or undefined if the scenario's usual story is to be adapted.
 * @param chosen whether the user has named this built-in scenario, or runs all of them. Undefined
 *   for a scenario that is not built in.
 * @throws UnfitError if the application cannot be tested with this scenario
 */
const ownStoryToRun = (
  scenario: Scenario,
  lock: LockDefinition,
  chosen: Overrides['chosen'],
): ApplicationStory | undefined => {
  const application = applicationOf(lock.customLock?.traits);
  if (chosen === undefined) return undefined;
  const ownStory = ownStoryOf(scenario, lock);
  if (ownStory && 'story' in ownStory) return ownStory;
  if (!application && ownStory) throw new UnfitError(scenario.name, ownStory);
  if (!application) return undefined;
  // The usual story is the fallback in two cases: there is no story for applications, or that story
  // does not fit an application that does not call WORK_URL.
  const canFallBack = ownStory === undefined || !application.callsWork;
  // An adapted story often proves nothing about a measured application, so it is run only if the
  // user has named the scenario.
  if (chosen === 'by-name' && canFallBack) return undefined;
  throw new UnfitError(scenario.name, ownStory ?? NEEDS_PROGRAM);
};

/**
 * Plans a run with the application's own story. That story was written for what the preflight has
 * measured, so it needs no adapter. An application is expected to show no violation. The story's
 * own `expect` only serves as the reference, which says how a correct lock would fare.
 * @returns undefined if the scenario's usual story is to be adapted instead
 * @throws UnfitError if the application cannot be tested with this scenario
 */
export const planOwnStory = (
  scenario: Scenario,
  definition: LockDefinition,
  overrides: Overrides,
): StoryPlan | undefined => {
  const ownStory = ownStoryToRun(scenario, definition, overrides.chosen);
  if (!ownStory) return undefined;
  const { topology, story: base } = ownStory;
  const lock = lockOn(topology, definition);
  const { externalServers, wantsEviction } = overrides;
  checkServers(scenario.name, { story: base, topology, lock, externalServers, wantsEviction });
  const { contract } = lock;
  const forThisLock: Story = {
    // For a story with `inTurn`, `withTurns` repeats the steps for each of the user's servers, and
    // drops that flag. Spreading `base` first keeps the flag, by which reports classify the story.
    ...base,
    ...withTurns(base, lock.customLock?.traits.serverNames ?? []),
    workload: { ...base.workload, ...(contract && { contract }) },
    expect: holds('nothing else is known of it'),
  };
  const story = withThresholds(
    withContenders(forThisLock, overrides.contenders),
    overrides.thresholds,
  );
  return {
    topology,
    story,
    expectation: overrides.expect ?? story.expect,
    reference: referenceOf(base, topology, lock),
    lockOptions: {},
  };
};
