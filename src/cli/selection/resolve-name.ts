/** Looks up a name that the user has written in the tree of names. */

import { UsageError } from '../../model/errors.ts';
import { fullNameOf, TREE_NAMES } from '../../model/name-tree.ts';
import type { Scenario } from '../../model/scenario.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { ALL } from '../run-flags.ts';

/**
 * @param scenarios may include those of the user's files, whose names are returned as they are
 * @returns the full name
 * @throws UsageError that suggests a similar name, or a scenario whose description has the word
 */
export const resolveName = (typed: string, scenarios: readonly Scenario[]): string => {
  const fullName = fullNameOf(typed);
  if (fullName !== undefined) return fullName;
  if (typed === ALL) {
    throw new UsageError('only --scenario and --only take `all`', {
      hint: 'Name groups or scenarios. `npx redlock-chaos list` lists them.',
    });
  }
  const others = TREE_NAMES.filter(
    (name) => !scenarios.some((scenario) => scenario.name === name),
  ).map((name) => ({ name }));
  return findByName('scenario', typed, [...scenarios, ...others]).name;
};
