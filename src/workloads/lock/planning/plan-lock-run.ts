/**
 * Plans one run of a scenario with a lock. Stories are written for a built-in mutex. This file
 * picks the story, checks that it fits the lock, and passes it through a series of adapters. Each
 * accounts for one difference, such as a fixed lease, three servers instead of five, or an option
 * on the command line.
 */

import { UsageError } from '../../../model/errors.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { profileOf } from '../../../model/lock-profile.ts';
import { type Scenario, type Story, testsData } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { withDrawnFaults } from '../../../run/planning/drawn-faults.ts';
import { withTurns } from '../../../run/planning/in-turn.ts';
import {
  checkLease,
  lockOptionsOf,
  type Overrides,
  withContenders,
  withThresholds,
} from '../../../run/planning/overrides.ts';
import type { StoryPlan } from '../../../run/workload.ts';
import { chooseStory } from './choose-story.ts';
import { expectationOf, referenceOf } from './expected-outcome.ts';
import { checkFit } from './fit/fit.ts';
import { contractOf, forContract, withDeathAtEntry } from './for-contract.ts';
import {
  forCustomLock,
  type StepAdapter,
  withNewcomer,
  withRequestedLease,
} from './for-custom-lock.ts';
import { forServerCount } from './for-server-count.ts';
import { withHoldTime, withLateRival, withTtl } from './hold-time.ts';
import { forKeptLock } from './kept-lock.ts';
import { stretched } from './stretch.ts';

export interface LockRunOptions {
  readonly scenario: Scenario;
  readonly overrides: Overrides;
  readonly seed: string;
  readonly adaptSteps: StepAdapter;
}

/**
 * The lock as it runs on these servers. They may differ from those that the user has named: with
 * `--on zookeeper`, a lock runs on a single ZooKeeper where the scenario needs that.
 */
export const lockOn = (topology: TopologyKind, lock: LockDefinition): LockDefinition =>
  lock.customLock ? { ...lock, customLock: { ...lock.customLock, on: topology } } : lock;

/** Whether this repeats a stored run, whose story was already adapted to its lock. */
export const isReplay = ({ replay }: Overrides): boolean => replay !== undefined;

/** @throws UsageError if the scenario can never run with this lock */
export const planLockRun = (namedLock: LockDefinition, options: LockRunOptions): StoryPlan => {
  const { scenario, overrides, seed } = options;
  const { externalServers, holdTime, ttl, extraTopology } = overrides;
  const definition = extraTopology
    ? { ...namedLock, topologies: [...namedLock.topologies, extraTopology] }
    : namedLock;
  const { topology, story: chosenStory } = chooseStory(scenario, definition, externalServers);
  if (testsData(chosenStory)) {
    throw new UsageError(
      `${scenario.name} has a trial of the data, which only \`test\` and --replay can run`,
    );
  }
  const contract = contractOf(definition, overrides.contract, chosenStory.workload.contract);

  // These two adapters come before `checkFit`, since they may replace steps that the lock could not
  // play.
  let baseStory = chosenStory;
  if (!isReplay(overrides)) {
    baseStory = withDeathAtEntry(baseStory, contract, definition);
    baseStory = forKeptLock(baseStory, scenario.name, definition, overrides.chosen);
  }
  checkFit(scenario.name, {
    story: baseStory,
    topology,
    lock: definition,
    contract,
    externalServers,
    holdTime,
    wantsEviction: overrides.wantsEviction,
    isReplay: isReplay(overrides),
  });

  const lock = lockOn(topology, definition);
  const { customLock } = lock;
  let story = forServersAndTraits(stretched(baseStory, lock, overrides), topology, lock, options);
  const lockOptions = lockOptionsOf(story, lock, overrides.lockOptions);
  story = withDrawnFaults(story, seed);
  story = withContenders(story, overrides.contenders);
  // A custom lock has already got its lease in `forServersAndTraits`.
  if (!customLock && ttl !== undefined) story = withTtl(story, ttl);
  checkLease(story.workload.ttl, baseStory.workload.ttl, lock, lockOptions);
  if (customLock && !isReplay(overrides)) story = withNewcomer(story);
  if (holdTime !== undefined) {
    const renewsOnDemand = customLock?.traits.extends ?? true;
    story = withHoldTime(story, holdTime, renewsOnDemand);
  }
  story = forContract(story, contract, lock);
  // Work whose length the user has stated is never prolonged.
  const mayProlongWork = !isReplay(overrides) && overrides.holdTime === undefined;
  if (customLock && mayProlongWork) story = withLateRival(story, profileOf(customLock));
  story = withThresholds(story, overrides.thresholds);

  const expectation = overrides.expect ?? expectationOf(scenario, story, lock);
  const reference = overrides.replay
    ? overrides.replay.reference
    : referenceOf(baseStory, topology, lock);
  return { topology, story, expectation, ...(reference && { reference }), lockOptions };
};

const forServersAndTraits = (
  baseStory: Story,
  topology: TopologyKind,
  { customLock }: LockDefinition,
  { scenario, overrides, adaptSteps }: LockRunOptions,
): Story => {
  const servers = overrides.externalServers ?? customLock?.traits.servers;
  const story =
    topology === 'independent' && servers !== undefined
      ? forServerCount(baseStory, servers)
      : baseStory;
  if (!customLock) return story;
  if (isReplay(overrides)) return withRequestedLease(story, customLock, overrides.ttl);
  const adapted = forCustomLock(story, customLock, overrides.ttl, scenario.name, adaptSteps);
  // A story that hits the user's servers in turn gets its steps once for each of them.
  return withTurns(adapted, customLock.traits.serverNames ?? []);
};
