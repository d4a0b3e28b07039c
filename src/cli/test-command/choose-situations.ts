/**
 * Decodes the names in `--only`, `--require` and `--skip` once. Afterwards `only` has groups and
 * the full names of scenarios, `require` also has failovers, and `skip` has only scenarios.
 */

import { standaloneDatabaseIn } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import {
  covers,
  failoverIn,
  fullNameOf,
  groupOf,
  isGroup,
  LAGGING_STANDBY,
  needsTest,
} from '../../model/name-tree.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { ALL, type RunFlags } from '../run-flags.ts';
import { resolveName } from '../selection/resolve-name.ts';

const unique = (names: readonly string[]): string[] => [...new Set(names)];

const isFailover = (fullName: string): boolean => needsTest(fullName) && !isGroup(fullName);

/** Also true for an unknown name, which may be that of a scenario in the user's file. */
export const isOneScenario = (name: string): boolean => !isGroup(name) && !needsTest(name);

const checkNotSkipped = (
  flag: string,
  names: readonly string[],
  skipped: readonly string[],
): void => {
  for (const name of names) {
    const skip = skipped.find((candidate) => covers(candidate, name));
    if (skip === undefined) continue;
    throw new UsageError(`${flag} ${name} asks for what --skip ${skip} leaves out`, {
      hint: 'Leave out one of them.',
    });
  }
};

/** Whether a test with these values of `--only` has at least a part of what the name means. */
export const isPartlyChosen = (name: string, only: readonly string[]): boolean =>
  only.some((chosen) => covers(chosen, name) || covers(name, chosen));

const checkRequiredAreChosen = (required: readonly string[], only: readonly string[]): void => {
  const missing = required.filter((name) => !isPartlyChosen(name, only));
  if (only.length === 0 || missing.length === 0) return;
  throw new UsageError(`--require ${missing.join()} is not among --only ${only.join()}`, {
    hint: `Use --only ${[...only, ...missing].join()}, or require less.`,
  });
};

const checkLaggingStandby = (
  names: readonly string[],
  { on, data, server, stack: composeFiles }: RunFlags,
): void => {
  const named = [on, data, standaloneDatabaseIn(server)];
  const mayHaveStandby = composeFiles || named.includes('postgresql') || named.includes('mysql');
  if (!names.some((name) => fullNameOf(name) === LAGGING_STANDBY) || mayHaveStandby) return;
  throw new UsageError(`${LAGGING_STANDBY} needs PostgreSQL or MySQL with a standby`, {
    hint: 'Give postgresql or mysql to --on or --data, or name a compose file with --stack.',
  });
};

/** `--only all` leaves nothing out. The names beside it are still asked for. */
const withoutOnlyAll = (flags: RunFlags): RunFlags => {
  const { only, ...others } = flags;
  if (!only?.includes(ALL)) return flags;
  const named = only.filter((name) => name !== ALL);
  return named.length > 0 ? { ...others, require: [...(flags.require ?? []), ...named] } : others;
};

/** @throws UsageError for an unknown name, and if the three options contradict each other */
export const withChosenSituations = (given: RunFlags, scenarios: readonly Scenario[]): RunFlags => {
  const flags = withoutOnlyAll(given);
  const { scenario = [ALL] } = flags;
  const typed = { only: flags.only ?? [], require: flags.require ?? [], skip: flags.skip ?? [] };
  const resolve = (name: string): string => resolveName(name, scenarios);
  // The scenarios of a user's file are not loaded yet, so their names are checked later.
  const resolveSkipped = scenario.some(isScenarioFile)
    ? (name: string) => fullNameOf(name) ?? name
    : resolve;
  const only = unique(typed.only.map(resolve));
  const required = unique(typed.require.map(resolve));
  const skip = unique(typed.skip.map(resolveSkipped));
  for (const option of ['only', 'require'] as const) {
    checkNotSkipped(`--${option}`, typed[option], typed.skip);
    checkLaggingStandby(typed[option], flags);
  }
  checkRequiredAreChosen(typed.require, typed.only);
  const asked = unique([...only, ...required]);
  const namedKinds = asked.filter(isFailover);
  const skippedSituations = skip.filter(isGroup);
  const toGroup = (name: string): string => (isFailover(name) && groupOf(name)) || name;
  return {
    ...flags,
    scenario: [...scenario, ...asked.filter(isOneScenario)],
    ...(flags.only && { only: unique(only.map(toGroup)) }),
    // The trials of the lagging standby are a part of those of their group.
    ...(flags.require && {
      require: unique(required.map((name) => (failoverIn(name) ? name : toGroup(name)))),
    }),
    ...(flags.skip && { skip: skip.filter(isOneScenario) }),
    ...(namedKinds.length > 0 && { namedKinds }),
    ...(skippedSituations.length > 0 && { skippedSituations }),
    recoveryKinds: {
      ...(flags.only && !only.includes('recovery') && { only: only.filter(failoverIn) }),
      skipped: skip.filter(failoverIn),
    },
    typedNames: { ...(flags.only && { only }), require: required, skip },
  };
};
