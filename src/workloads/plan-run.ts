/** Makes a run plan of a scenario and a lock, or refuses the pair before anything starts. */

import { checkFault } from '../faults/catalogue.ts';
import type { FaultNeeds } from '../faults/fault.ts';
import { LOCKS } from '../locks/built-in/catalogue.ts';
import { serviceOptionsOf } from '../model/custom-lock.ts';
import { UsageError } from '../model/errors.ts';
import { type Expectation, holds, type Reference } from '../model/expectation.ts';
import type { LockDefinition } from '../model/lock.ts';
import {
  contenderNames,
  faultsOf,
  type Scenario,
  type Story,
  testsData,
} from '../model/scenario.ts';
import { hasInvariant } from '../model/service.ts';
import type { TopologyKind } from '../model/topology.ts';
import { withDrawnFaults } from '../run/planning/drawn-faults.ts';
import { findByName } from '../run/planning/find-by-name.ts';
import { withTurns } from '../run/planning/in-turn.ts';
import {
  checkLease,
  lockOptionsOf,
  type Overrides,
  withContenders,
  withThresholds,
} from '../run/planning/overrides.ts';
import {
  type ApplicationStory,
  applicationStoryOf,
} from './application/stories/for-application.ts';
import { chooseStory } from './lock/planning/choose-story.ts';
import { expectationOf, referenceOf } from './lock/planning/expected-outcome.ts';
import { checkFit, checkServers } from './lock/planning/fit/fit.ts';
import { contractOf, forContract, withDeathAtEntry } from './lock/planning/for-contract.ts';
import {
  forCustomLock,
  withNewcomer,
  withRequestedLease,
} from './lock/planning/for-custom-lock.ts';
import { forServerCount } from './lock/planning/for-server-count.ts';
import { withHoldTime, withTtl } from './lock/planning/hold-time.ts';
import { forKeptLock } from './lock/planning/kept-lock.ts';

/** One run, ready to be executed. */
export interface RunPlan {
  readonly scenario: Scenario;
  readonly lock: LockDefinition;
  readonly topology: TopologyKind;
  readonly story: Story;
  readonly expectation: Expectation;
  /** The expectation for the built-in lock of the same kind. Absent in replays of old runs. */
  readonly reference?: Reference;
  readonly lockOptions: Readonly<Record<string, string>>;
  /** What its faults need from the machine and from the links. */
  readonly needs: Pick<
    FaultNeeds,
    'nodesWithOwnLinks' | 'outages' | 'processControls' | 'contenderClocks' | 'throttleCounts'
  > & {
    readonly contenders: readonly string[];
  };
}

/** @throws UsageError if the scenario can never run with this lock */
export const planRun = (
  scenario: Scenario,
  lockOrName: string | LockDefinition,
  overrides: Overrides,
  seed: string,
): RunPlan => {
  const { externalServers, holdTime, ttl } = overrides;
  // The story of a replay was adapted to its lock in the first run.
  const isReplay = overrides.reference !== undefined;
  const definition =
    typeof lockOrName === 'string' ? findByName('lock', lockOrName, LOCKS) : lockOrName;
  const ofApplication = isReplay
    ? undefined
    : applicationStoryOf(scenario, definition, overrides.chosen);
  if (ofApplication) return planForApplication(scenario, definition, ofApplication, overrides);
  const { topology, story: chosen } = chooseStory(scenario, definition, externalServers);
  if (testsData(chosen)) return planForData(scenario, definition, { topology, story: chosen });
  const contract = contractOf(definition, overrides.contract, chosen.workload.contract);
  // These adapters come first: they decide whether the story fits.
  const original = isReplay
    ? chosen
    : forKeptLock(
        withDeathAtEntry(chosen, contract, definition),
        scenario.name,
        definition,
        overrides.chosen,
      );
  checkFit(scenario.name, {
    story: original,
    topology,
    lock: definition,
    contract,
    externalServers,
    holdTime,
    isReplay,
  });
  // With `--on zookeeper`, a custom lock also runs on a single ZooKeeper where the scenario needs
  // one.
  const customLock = definition.customLock && { ...definition.customLock, on: topology };
  const lock = customLock ? { ...definition, customLock } : definition;
  const servers = externalServers ?? customLock?.traits.servers;

  let story = original;
  if (topology === 'independent' && servers !== undefined) story = forServerCount(story, servers);
  if (customLock && !isReplay) {
    story = withTurns(
      forCustomLock(story, customLock, ttl, scenario.name),
      customLock.traits.serverNames ?? [],
    );
  }
  if (customLock && isReplay) story = withRequestedLease(story, customLock, ttl);
  const lockOptions = lockOptionsOf(story, lock, overrides.lockOptions);
  story = withDrawnFaults(story, seed);
  story = withContenders(story, overrides.contenders);
  if (!customLock && ttl !== undefined) story = withTtl(story, ttl);
  checkLease(story.workload.ttl, original.workload.ttl, lock, lockOptions);
  if (customLock && !isReplay) story = withNewcomer(story);
  if (holdTime !== undefined) {
    story = withHoldTime(story, holdTime, customLock?.traits.extends ?? true);
  }
  story = forContract(story, contract, lock);
  story = withThresholds(story, overrides.thresholds);

  const expectation = overrides.expect ?? expectationOf(scenario, story, lock);
  const reference = isReplay ? overrides.reference : referenceOf(original, topology, lock);
  return {
    scenario,
    lock,
    topology,
    story,
    expectation,
    ...(reference && { reference }),
    lockOptions,
    needs: needsOf(story),
  };
};

/**
 * Its story was written for what the preflight has measured, so it needs no adapter. An application
 * is expected to hold.
 */
const planForApplication = (
  scenario: Scenario,
  definition: LockDefinition,
  { topology, story: base }: ApplicationStory,
  overrides: Overrides,
): RunPlan => {
  const lock = {
    ...definition,
    ...(definition.customLock && { customLock: { ...definition.customLock, on: topology } }),
  };
  checkServers(scenario.name, {
    story: base,
    topology,
    lock,
    externalServers: overrides.externalServers,
  });
  const { contract } = lock;
  const expected: Story = {
    // It keeps `inTurn`, which decides its question.
    ...base,
    ...withTurns(base, lock.customLock?.traits.serverNames ?? []),
    workload: { ...base.workload, ...(contract && { contract }) },
    expect: holds('nothing else is known of it'),
  };
  const story = withThresholds(
    withContenders(expected, overrides.contenders),
    overrides.thresholds,
  );
  const reference = referenceOf(base, topology, lock);
  return {
    scenario,
    lock,
    topology,
    story,
    expectation: overrides.expect ?? story.expect,
    reference,
    lockOptions: {},
    needs: needsOf(story),
  };
};

/** Nothing need be known of the lock, so the story is not adapted. */
const planForData = (
  scenario: Scenario,
  definition: LockDefinition,
  { topology, story }: ApplicationStory,
): RunPlan => {
  const { customLock, name } = definition;
  if (
    !customLock ||
    customLock.traits.service ||
    !hasInvariant(serviceOptionsOf(customLock.source))
  ) {
    throw new UsageError(
      `${scenario.name} has a trial of the data, which only \`test\` and --replay can run`,
    );
  }
  const lock = { ...definition, customLock: { ...customLock, on: topology } };
  const expectation = story.expect;
  return {
    scenario,
    lock,
    topology,
    story,
    expectation,
    reference: { lock: name, expectation },
    lockOptions: {},
    needs: needsOf(story),
  };
};

const needsOf = (story: Story): RunPlan['needs'] => {
  const each = faultsOf(story).map((fault) => checkFault(fault).needs);
  const everyone = each.some(({ contenders }) => contenders === 'all');
  const named = each.flatMap(({ contenders }) => contenders);
  return {
    nodesWithOwnLinks: [...new Set(each.flatMap(({ nodesWithOwnLinks }) => nodesWithOwnLinks))],
    contenders: everyone ? contenderNames(story.workload.contenders) : [...new Set(named)],
    outages: each.some(({ outages }) => outages),
    processControls: each.some(({ processControls }) => processControls),
    contenderClocks: each.some(({ contenderClocks }) => contenderClocks),
    throttleCounts: each.some(({ throttleCounts }) => throttleCounts),
  };
};
