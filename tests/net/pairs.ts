/** The pairs of scenario and built-in lock that have a recorded history. */

import { SCENARIOS } from '../../chaos/catalogue.ts';
import { SOUND_LOCKS } from '../../src/locks/built-in/catalogue.ts';
import { UsageError } from '../../src/model/errors.ts';
import type { Scenario } from '../../src/model/scenario.ts';
import { planRun } from '../../src/workloads/plan-run.fixture.ts';

export interface Pair {
  readonly scenario: string;
  readonly lock: string;
}

export const SEED = 'net';

export const nameOf = ({ scenario, lock }: Pair): string => `built-in/${scenario}.${lock}`;

/** A lock that promises more than a mutex is recorded only in these. */
const FOR_EVERY_PROMISE = ['baseline', 'pause-holder', 'failover', 'holder-power-loss'];

/** Only a run shows that these do not fit: their locks never expire, or need several replies. */
const SKIPPED_IN_RUN = [
  ...['late-release', 'delayed-release'].flatMap((scenario) =>
    ['postgres-row', 'postgres-session'].map((lock) => `built-in/${scenario}.${lock}`),
  ),
  'built-in/ignore-validity.redlock-fenced',
];

/**
 * Each scenario with the locks that it names, and with every other sound lock that fits, unless
 * their history is among `recorded`.
 */
export const missingPairs = (recorded: readonly string[]): Pair[] =>
  SCENARIOS.flatMap((scenario) => {
    const isMissing = (lock: string): boolean =>
      ![recorded, SKIPPED_IN_RUN].some((names) =>
        names.includes(nameOf({ scenario: scenario.name, lock })),
      );
    const named = [...scenario.locks, ...(scenario.broken ?? []).map(({ lock }) => lock)];
    const sound = SOUND_LOCKS.filter(
      ({ contract }) => !contract || FOR_EVERY_PROMISE.includes(scenario.name),
    ).map(({ name }) => name);
    return [...new Set([...named, ...sound])]
      .filter((lock) => isMissing(lock) && (named.includes(lock) || fits(scenario, lock)))
      .map((lock) => ({ scenario: scenario.name, lock }));
  });

const fits = (scenario: Scenario, lock: string): boolean => {
  try {
    planRun(scenario, lock, { lockOptions: {} }, SEED);
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
};
