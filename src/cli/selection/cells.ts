/** Pairs the scenarios of a command line with their locks, and plans each pair. */

import { acceptingLosses } from '../../judge/baseline/baseline.ts';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import { newSeed } from '../../model/random.ts';
import type { Scenario } from '../../model/scenario.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { planRun } from '../../run/planning/plan-run.ts';
import { asksApplication } from '../../workloads/application/stories/for-application.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { OWN_SERVERS_HINT } from '../../workloads/lock/planning/choose-story.ts';
import { UnsupportedFaultError } from '../../workloads/lock/planning/fit/fit.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { ALL, type RunFlags, trialsOf } from '../run-flags.ts';
import { chooseScenarios } from './choose-scenarios.ts';
import { type Cell, overridesOf, type Selection, seedOf, withExpectation } from './selection.ts';
import {
  fatalError,
  maySkipAfterPlanning,
  maySkipInPlanning,
  pairOf,
  type RequestedPairs,
  type UnfitPair,
} from './unfit-pairs.ts';

/** With `all`, `--work` changes only this scenario. */
const WORK_SCENARIO = 'long-work';

/** Runs the preflight of a custom lock, once the scenarios are known. */
export type Preflight = (scenarios: readonly Scenario[]) => Promise<LockDefinition>;

/** @throws UsageError for a wrong name, if nothing can run, or if a named file cannot run */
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
  const { scenarios, named, wrongNames } = await chooseScenarios(
    { ...flags, hasCustomLock },
    catalogue,
  );
  for (const name of Object.keys(flags.accept ?? {})) {
    findByName('scenario', name, [...catalogue, ...scenarios]);
  }
  const customLocks: LockDefinition[] = [];
  for (const preflight of preflights) customLocks.push(await preflight(scenarios));
  const usersServers = usersServersIn(flags, customLocks[0]?.customLock?.source);
  const selfDriven = customLocks.find(
    ({ customLock }) => steeringOf(customLock?.traits) !== 'orders',
  );
  if (flags.work !== undefined && selfDriven) {
    throw new UsageError(`--work has no effect on ${selfDriven.name}, which does its own work`, {
      hint: 'Leave out --work.',
    });
  }
  const namedLocks = hasCustomLock ? customLocks : flags.lock?.map(builtInLock);
  if (!namedLocks) {
    for (const scenario of named) checkOwnLocks(scenario, wrongNames.get(scenario));
  }

  const overrides = overridesOf(flags, usersServers);
  const { holdTime: _, ...withoutHoldTime } = overrides;
  const cells: Cell[] = [];
  const skipped: UnfitPair[] = [];
  for (const scenario of scenarios) {
    // `all` does not list scenarios for servers that a custom lock does not use.
    const isListed = (lock: LockDefinition): boolean =>
      !lock.customLock ||
      named.includes(scenario) ||
      lock.topologies.some((kind) => scenario.stories[kind]) ||
      asksApplication(scenario, lock);
    const chosen =
      catalogue.includes(scenario) &&
      ({ chosen: named.includes(scenario) ? 'by-name' : 'with-all' } as const);
    const keepsHolds = (flags.scenario ?? [ALL]).includes(ALL) && scenario.name !== WORK_SCENARIO;
    for (const lock of (namedLocks ?? locksOf(scenario).map(builtInLock)).filter(isListed)) {
      try {
        cells.push(
          cellOf(
            scenario,
            lock,
            { overrides: { ...(keepsHolds ? withoutHoldTime : overrides), ...chosen }, seed },
            flags,
          ),
        );
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        const fileError =
          error instanceof UnsupportedFaultError ? wrongNames.get(scenario) : undefined;
        skipped.push({ scenario, lock: lock.name, error, fileError });
      }
    }
  }

  if (cells.length === 0 && named.length === 0) {
    throw new UsageError('nothing to run: every scenario was skipped', {
      hint: skipped[0]?.error.message ?? 'Name a scenario.',
    });
  }
  const request: RequestedPairs = {
    named,
    files: named.filter((scenario) => !catalogue.includes(scenario)),
    isList: scenarios.length > 1 || (namedLocks?.length ?? 0) > 1,
    namesLocks: namedLocks !== undefined,
    isOnExternalServers: usersServers?.kind === 'external',
  };
  const error = fatalError(maySkipInPlanning(request), cells.map(pairOf), skipped);
  if (error) throw error;
  return {
    cells,
    skipped,
    maySkip: maySkipAfterPlanning(request),
    infra: flags.infra,
    usersServers,
    composeFile: flags.composeFile,
    wrongNames,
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
  const cell = {
    plan: planRun(scenario, workloadOf(lock), overrides, seedOf(seed, 1, trialsOf(flags))),
    overrides,
    seed,
  };
  const reason = flags.accept?.[scenario.name];
  return reason === undefined ? cell : withExpectation(cell, acceptingLosses(cell.plan, reason));
};

const builtInLock = (name: string): LockDefinition => findByName('lock', name, LOCKS);

const locksOf = ({ locks, broken = [] }: Scenario): string[] => [
  ...new Set([...locks, ...broken.map(({ lock }) => lock)]),
];

/**
 * @throws UsageError if the scenario has no locks, or one that does not exist. `fileError` lists
 *   all wrong names of its file.
 */
const checkOwnLocks = (scenario: Scenario, fileError: UsageError | undefined): void => {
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
