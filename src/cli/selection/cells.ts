/**
 * Turns the options of `run` into a list of cells. For example,
 * `run failover,latency --lock sentinel,redlock` has up to four.
 */

import { acceptingLosses } from '../../judge/verdict/accepted-losses.ts';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { onManaged } from '../../locks/built-in/on-managed.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import { groupOf } from '../../model/name-tree.ts';
import { newSeed } from '../../model/random.ts';
import type { Scenario } from '../../model/scenario.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { planRun } from '../../run/planning/plan-run.ts';
import { filesInFolder } from '../../testbed/project-files.ts';
import { hasApplicationStory } from '../../workloads/application/stories/for-application.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { OWN_SERVERS_HINT } from '../../workloads/lock/planning/choose-story.ts';
import { UnsupportedFaultError } from '../../workloads/lock/planning/fit/fit.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { ALL, type RunFlags, trialsOf } from '../run-flags.ts';
import { chooseScenarios, sequelsOf } from './choose-scenarios.ts';
import { evictsKeys } from './project-eviction.ts';
import { type Cell, overridesOf, type Selection, seedOf, withExpectation } from './selection.ts';
import {
  fatalError,
  maySkipAfterPlanning,
  maySkipInPlanning,
  pairOf,
  type RequestedPairs,
  type UnfitPair,
} from './unfit-pairs.ts';

/**
 * When all scenarios are run, `--work` (the time that a holder keeps the lock) changes only this
 * one.
 */
const WORK_SCENARIO = 'long-work';

export type Preflight = (scenarios: readonly Scenario[]) => Promise<LockDefinition>;

/** @throws UsageError if `--work` is given for an application that decides its own work */
const checkWorkApplies = ({ work }: RunFlags, customLocks: readonly LockDefinition[]): void => {
  // A lock that takes `orders` is told by the test when to acquire, and how long to work.
  const selfDriven = customLocks.find(
    ({ customLock }) => steeringOf(customLock?.traits) !== 'orders',
  );
  if (work !== undefined && selfDriven) {
    throw new UsageError(`--work has no effect on ${selfDriven.name}, which does its own work`, {
      hint: 'Leave out --work.',
    });
  }
};

interface PlanningContext {
  readonly flags: RunFlags;
  readonly catalogue: readonly Scenario[];
  /** The scenarios that the user named. The others come from `all` or a group. */
  readonly named: readonly Scenario[];
  /** Undefined if the user named no lock, so that each scenario runs its default locks. */
  readonly namedLocks: readonly LockDefinition[] | undefined;
  readonly wrongNames: ReadonlyMap<Scenario, UsageError>;
  readonly overrides: Cell['overrides'];
  readonly seed: string;
}

/**
 * The locks to pair the scenario with. If a scenario of `all` is about servers that a custom lock
 * does not use, they form no pair, so the report does not even list it as skipped.
 */
const locksToPair = (
  scenario: Scenario,
  { flags, named, namedLocks }: PlanningContext,
): LockDefinition[] =>
  (namedLocks ?? defaultLocksOf(scenario, named, flags).map(builtInLock)).filter((lock) => {
    if (!lock.customLock || named.includes(scenario)) return true;
    const hasStepsForServers = lock.topologies.some((kind) => scenario.stories[kind]);
    // Some scenarios have separate steps for a whole application that is tested as it is.
    return hasStepsForServers || hasApplicationStory(scenario, lock);
  });

const overridesFor = (
  scenario: Scenario,
  { flags, catalogue, named, overrides }: PlanningContext,
): Cell['overrides'] => {
  // `holdTime` is the value of `--work`.
  const { holdTime: _, ...withoutHoldTime } = overrides;
  const ignoresWork = (flags.scenario ?? [ALL]).includes(ALL) && scenario.name !== WORK_SCENARIO;
  // Some built-in scenarios are planned or judged differently if the user has not named them.
  const chosen = named.includes(scenario) ? 'by-name' : 'with-all';
  return {
    ...(ignoresWork ? withoutHoldTime : overrides),
    ...(catalogue.includes(scenario) && { chosen }),
  };
};

const planPair = (
  scenario: Scenario,
  lock: LockDefinition,
  context: PlanningContext,
): Cell | UnfitPair => {
  const { flags, seed, wrongNames: fileErrorsByScenario } = context;
  try {
    return cellOf(scenario, lock, { overrides: overridesFor(scenario, context), seed }, flags);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // If a fault does not fit the servers, a wrong name in the scenario's file may be the reason.
    const fileError =
      error instanceof UnsupportedFaultError ? fileErrorsByScenario.get(scenario) : undefined;
    return { scenario, lock: lock.name, error, fileError };
  }
};

/** The Redis of `--stack` runs in the test, so the preflight reads the policy from that server. */
const evictionOverride = (
  { scenario = [], only = [], require = [], stack }: RunFlags,
  customLocks: readonly LockDefinition[],
) => {
  if (customLocks.length === 0) return {};
  const isNamed = [...scenario, ...only, ...require].some((name) => groupOf(name) === 'eviction');
  return isNamed || (!stack && evictsKeys(filesInFolder('.')))
    ? { wantsEviction: true as const }
    : {};
};

const isOfFailover = (pair: Cell | UnfitPair): pair is Cell =>
  'plan' in pair && pair.plan.workload.traitsIn(pair.plan).asked?.question === 'failover';

/**
 * `preflights` has one function for each custom lock.
 * @throws UsageError for a wrong name, if nothing can run, or if a named file cannot run
 */
export const cellsOf = async (
  flags: RunFlags,
  catalogue: readonly Scenario[],
  preflights: readonly Preflight[] = [],
): Promise<Selection> => {
  const seed = seedIn(flags);
  const hasCustomLock = preflights.length > 0;
  if (!flags.scenario && !hasCustomLock) {
    throw new UsageError('nothing to run', {
      hint: 'Name a scenario (--scenario failover, or all) or a run (--replay FOLDER).',
    });
  }
  const {
    scenarios,
    named,
    wrongNames: fileErrorsByScenario,
  } = await chooseScenarios({ ...flags, hasCustomLock }, catalogue);
  // `findByName` throws if `--accept` names an unknown scenario.
  for (const name of Object.keys(flags.accept ?? {})) {
    findByName('scenario', name, [...catalogue, ...scenarios]);
  }
  const customLocks: LockDefinition[] = [];
  const sequels = sequelsOf(scenarios, { ...flags, hasCustomLock }, catalogue);
  for (const preflight of preflights) customLocks.push(await preflight([...scenarios, ...sequels]));
  const usersServers = usersServersIn(flags, customLocks[0]?.customLock?.source);
  checkWorkApplies(flags, customLocks);
  const namedLocks = hasCustomLock ? customLocks : builtInLocksIn(flags);
  if (!namedLocks) {
    for (const scenario of named) checkDefaultLocks(scenario, fileErrorsByScenario.get(scenario));
  }

  const overrides = {
    ...overridesOf(flags, usersServers),
    ...evictionOverride(flags, customLocks),
  };
  const context = {
    flags,
    catalogue,
    named,
    namedLocks,
    wrongNames: fileErrorsByScenario,
    overrides,
    seed,
  };
  const pairsOf = (scenario: Scenario) =>
    locksToPair(scenario, context).map((lock) => planPair(scenario, lock, context));
  const pairs = scenarios.flatMap(pairsOf);
  const cells = pairs.filter((pair) => 'plan' in pair);
  const skipped = pairs.filter((pair) => 'error' in pair);
  if (cells.length === 0 && named.length === 0) {
    throw new UsageError('nothing to run: every scenario was skipped', {
      hint: skipped[0]?.error.message ?? 'Name a scenario.',
    });
  }
  const requestedPairs: RequestedPairs = {
    named,
    files: named.filter((scenario) => !catalogue.includes(scenario)),
    isList: scenarios.length > 1 || (namedLocks?.length ?? 0) > 1,
    namesLocks: namedLocks !== undefined,
    isOnExternalServers: usersServers?.kind === 'external',
  };
  const error = fatalError(maySkipInPlanning(requestedPairs), cells.map(pairOf), skipped);
  if (error) throw error;
  return {
    // Nobody has asked for a sequel, so one that does not fit the lock is not listed as skipped.
    cells: [...cells, ...sequels.flatMap(pairsOf).filter(isOfFailover)],
    skipped,
    maySkip: maySkipAfterPlanning(requestedPairs),
    infra: flags.infra,
    usersServers,
    topologyFile: flags.topologyFile,
    wrongNames: fileErrorsByScenario,
  };
};

export const seedIn = ({ seed = newSeed() }: RunFlags): string => {
  if (/^[\w.-]{1,40}$/.test(seed)) return seed;
  throw new UsageError(`--seed ${seed}: not a seed`, {
    hint: 'Up to 40 letters, digits, dots or dashes.',
  });
};

/** @throws UsageError if the scenario does not fit the lock */
const cellOf = (
  scenario: Scenario,
  lock: LockDefinition,
  { overrides, seed }: Omit<Cell, 'plan'>,
  flags: RunFlags,
): Cell => {
  // With `--trials`, a cell is run several times. Its plan is that of the first time.
  const firstSeed = seedOf(seed, 1, trialsOf(flags));
  const cell = {
    plan: planRun(scenario, workloadOf(lock), overrides, firstSeed),
    overrides,
    seed,
  };
  // `--accept` lets the run pass with the failures that faults cause in every lock of this kind.
  const reason = flags.accept?.[scenario.name];
  return reason === undefined ? cell : withExpectation(cell, acceptingLosses(cell.plan, reason));
};

const builtInLock = (name: string): LockDefinition => findByName('lock', name, LOCKS);

/** Undefined if each scenario is to run its default locks. */
const builtInLocksIn = ({ lock, on }: RunFlags): LockDefinition[] | undefined =>
  on === 'managed' ? (lock ?? [on]).map(builtInLock).map(onManaged) : lock?.map(builtInLock);

/** The names of a scenario's correct locks, and of the broken ones that it must catch. */
const locksOf = ({ locks, broken = [] }: Scenario): string[] => [
  ...new Set([...locks, ...broken.map(({ lock }) => lock)]),
];

/**
 * Whoever names a built-in scenario or group wants to see how real locks fare. Locks that are broken on
 * purpose only test the checks, so they run with `all`, and for the user's own file.
 */
const defaultLocksOf = (
  scenario: Scenario,
  named: readonly Scenario[],
  flags: RunFlags,
): readonly string[] => {
  const comesWithAll = flags.scenario?.includes(ALL) && !named.includes(scenario);
  return comesWithAll || scenario.isFromFile ? locksOf(scenario) : scenario.locks;
};

/**
 * Looks up each lock that the scenario names, only to see that it exists.
 * @param fileError lists all wrong names of the scenario's file, and is thrown instead of the error
 * about one name
 * @throws UsageError if the scenario has no locks, or names an unknown lock
 */
const checkDefaultLocks = (scenario: Scenario, fileError: UsageError | undefined): void => {
  if (locksOf(scenario).length === 0) {
    throw new UsageError(`${scenario.name} has no built-in lock`, { hint: OWN_SERVERS_HINT });
  }
  try {
    for (const name of [...locksOf(scenario), ...Object.keys(scenario.expect ?? {})]) {
      builtInLock(name);
    }
  } catch (error) {
    throw fileError ?? error;
  }
};
