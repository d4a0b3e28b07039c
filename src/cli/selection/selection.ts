/**
 * The result of reading a command line: which scenarios will run on which locks, which pairs were
 * skipped, and on which servers.
 */

import type { UsageError } from '../../model/errors.ts';
import type { Expectation } from '../../model/expectation.ts';
import { failsOccasionally } from '../../model/expectation.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { Overrides } from '../../run/planning/overrides.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import type { UsersServers } from '../../testbed/users-servers.ts';
import { contractIn } from '../contract-options.ts';
import type { Infra, RunFlags } from '../run-flags.ts';
import type { MaySkip, UnfitPair } from './unfit-pairs.ts';

export interface Cell {
  /** The plan of the first trial. Each later trial gets its own, with its own seed. */
  readonly plan: RunPlan;
  /** The settings of the command line that replace those of the scenario. */
  readonly overrides: Overrides;
  /** The random seed of the command, from which `seedOf` derives that of each trial. */
  readonly seed: string;
  /** The trials to make here, if `--shard` leaves others to other machines. Default: all. */
  readonly trials?: readonly number[];
}

/**
 * The same cell with another expected outcome. It also goes into `overrides`, from which later
 * trials are planned.
 */
export const withExpectation = (cell: Cell, expect: Expectation): Cell => ({
  ...cell,
  plan: { ...cell.plan, expectation: expect },
  overrides: { ...cell.overrides, expect },
});

export interface Selection {
  readonly cells: readonly Cell[];
  readonly skipped: readonly UnfitPair[];
  /** Decides whether a pair that turns out later not to fit is skipped, or ends the command. */
  readonly maySkip: MaySkip;
  readonly infra: Infra;
  /** The user's own servers, or undefined if the built-in ones are started. */
  readonly usersServers: UsersServers | undefined;
  /** The compose file that replaces the built-in one. */
  readonly topologyFile: string | undefined;
  /** The error for each scenario whose file names unknown locks or servers. */
  readonly wrongNames?: ReadonlyMap<Scenario, UsageError>;
}

export const overridesOf = (flags: RunFlags, usersServers: UsersServers | undefined): Overrides => {
  const { contenders, ttl, work, expect, threshold, lockOption } = flags;
  const contract = contractIn(flags);
  return {
    ...(contract && { contract }),
    ...(contenders !== undefined && { contenders }),
    ...(ttl !== undefined && { ttl }),
    ...(work !== undefined && { holdTime: work }),
    ...(expect !== undefined && { expect: parseExpect(expect) }),
    ...(threshold && { thresholds: threshold }),
    ...(usersServers?.kind === 'external' && { externalServers: usersServers.servers.length }),
    lockOptions: lockOption,
  };
};

/** The random seed of one trial. Passing it to `--seed` repeats that trial. */
export const seedOf = (seed: string, trial: number, trials: number): string =>
  trials === 1 ? seed : `${seed}-${trial}`;

/** The scenarios that even a correct lock of this kind fails in some runs. */
export const occasionalAmong = (cells: readonly Cell[]): string[] =>
  cells.flatMap(({ plan }) =>
    failsOccasionally(plan.reference?.expectation) ? plan.scenario.name : [],
  );
