/**
 * Decodes the names in `--only`, `--require` and `--skip` once. Afterwards the first two hold only
 * situations, and the third only scenarios.
 */

import { standaloneDatabaseIn } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { SITUATION_IDS } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import {
  covers,
  isKind,
  LAGGING_STANDBY,
  situationIn,
  situationNamed,
  skipsSituation,
} from '../../model/situation-names.ts';
import { findByName, similarName } from '../../run/planning/find-by-name.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import type { RunFlags } from '../run-flags.ts';

const unique = (names: readonly string[]): string[] => [...new Set(names)];

/** @throws UsageError unless each value of `--skip` is a situation, a kind or one of `scenarios` */
export const checkSkippedNames = (
  skip: readonly string[],
  scenarios: readonly Scenario[],
): void => {
  const scenarioNames = scenarios.map(({ name }) => name);
  for (const name of skip) {
    if (skipsSituation(name) || isKind(name)) {
      situationNamed('--skip')(name);
      continue;
    }
    const similar = similarName(name, [...scenarioNames, ...SITUATION_IDS]);
    if (similar !== undefined && !scenarioNames.includes(similar)) {
      throw new UsageError(`--skip ${name}: not known`, { hint: `Did you mean ${similar}?` });
    }
    findByName('scenario', name, scenarios);
  }
};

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

const isOfRecovery = (name: string): boolean => situationIn(name) === 'recovery';

/**
 * `--require` judges all rows of `recovery` together. So it may name kinds only if the test plays
 * exactly those.
 */
const checkRequiredKinds = (required: readonly string[], only: readonly string[] = []): void => {
  const kinds = required.filter((name) => isOfRecovery(name) && isKind(name));
  const chosen = only.filter(isOfRecovery);
  const missing = kinds.filter((kind) => !only.some((name) => covers(name, kind)));
  if (only.length > 0 && missing.length > 0) {
    throw new UsageError(`--require ${missing.join()} is not among --only ${only.join()}`, {
      hint: `Use --only ${[...only, ...missing].join()}, or require less.`,
    });
  }
  const isAllRequired =
    required.includes('recovery') ||
    (chosen.length > 0 && chosen.every((name) => kinds.some((kind) => covers(kind, name))));
  if (kinds.length === 0 || isAllRequired) return;
  throw new UsageError(
    `--require ${kinds.join()}: the test can require only all the kinds of recovery that it plays`,
    { hint: 'Use --require recovery, and choose the kinds with --only or --skip.' },
  );
};

const checkLaggingStandby = (
  flag: string,
  names: readonly string[],
  { on, data, server, stack: composeFiles }: RunFlags,
): void => {
  const named = [on, data, standaloneDatabaseIn(server)];
  const mayHaveStandby = composeFiles || named.includes('postgresql') || named.includes('mysql');
  if (!names.includes(LAGGING_STANDBY) || mayHaveStandby) return;
  throw new UsageError(`${flag} ${LAGGING_STANDBY} needs PostgreSQL or MySQL with a standby`, {
    hint: 'Give postgresql or mysql to --on or --data, or name a compose file with --stack.',
  });
};

/** @throws UsageError for an unknown name, and if the three options contradict each other */
export const withChosenSituations = (flags: RunFlags, scenarios: readonly Scenario[]): RunFlags => {
  const { only, require: required = [], skip = [], scenario = [] } = flags;
  // The scenarios of a user's file are not loaded yet, so their names are checked later.
  if (!scenario.some(isScenarioFile)) checkSkippedNames(skip, scenarios);
  const skipped = unique(skip.filter(skipsSituation).map(situationNamed('--skip')));
  const asked = { '--only': only ?? [], '--require': required };
  for (const [flag, names] of Object.entries(asked)) {
    checkNotSkipped(flag, names, skipped);
    checkLaggingStandby(flag, names, flags);
  }
  checkRequiredKinds(required, only);
  const namedKinds = unique(Object.values(asked).flat().filter(isKind));
  const skippedSituations = skipped.filter((name) => !isKind(name));
  return {
    ...flags,
    ...(only && { only: unique(only.map(situationIn)) }),
    ...(flags.require && { require: unique(required.map(situationIn)) }),
    ...(flags.skip && { skip: skip.filter((name) => !skipsSituation(name)) }),
    ...(namedKinds.length > 0 && { namedKinds }),
    ...(skippedSituations.length > 0 && { skippedSituations }),
    recoveryKinds: {
      ...(only && !only.includes('recovery') && { only: only.filter(isOfRecovery) }),
      skipped: skipped.filter((name) => isOfRecovery(name) && isKind(name)),
    },
    typedNames: { ...(only && { only }), require: required, skip },
  };
};
