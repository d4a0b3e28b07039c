/** Decides what each problem means for its command. No other code reads the user's rules for that. */

import { EXIT } from '../../model/errors.ts';
import { counts, HARMS, type Harm, worstHarm } from '../../model/harm.ts';
import type { BaselineEntry, Problem, ProblemState, Sighting } from '../../model/problem.ts';
import { entryFor, isAcceptable } from './baseline-entries.ts';

export interface Rules {
  readonly entries: readonly BaselineEntry[];
  /** The names of `--ignore`. */
  readonly ignored: readonly string[];
  readonly failsOnWarnings: boolean;
}

export interface Decision {
  readonly state: ProblemState;
  readonly exitCode: number;
  /** The worst harm that is not accepted, or else the worst of all. */
  readonly harm: Harm;
  /** Why some or all of its sightings are accepted. It may be empty. */
  readonly reason?: string;
  /** The sightings that are not accepted. */
  readonly remaining: readonly Sighting[];
}

const reasonFor = (problem: Problem, sighting: Sighting, rules: Rules): string | undefined => {
  if (!isAcceptable(sighting)) return undefined;
  if (rules.ignored.some((name) => name === problem.name || name === sighting.symptom))
    return '--ignore names it';
  return sighting.excuse ?? entryFor(problem, sighting, rules.entries)?.reason;
};

export const decide = (problem: Problem, rules: Rules): Decision => {
  const reasons = problem.sightings.map((sighting) => reasonFor(problem, sighting, rules));
  const reason = reasons.find((one) => one !== undefined);
  const remaining = problem.sightings.filter((_, index) => reasons[index] === undefined);
  const known = { remaining, ...(reason !== undefined && { reason }) };
  const harm = worstHarm(remaining.map((sighting) => sighting.harm));
  if (harm === 'warning' && (rules.failsOnWarnings || problem.isSought)) {
    return { ...known, state: 'fails', exitCode: EXIT.violated, harm };
  }
  if (counts(harm)) {
    const exitCode = problem.exitCode ?? HARMS[harm].exitCode;
    const isProved = exitCode === EXIT.violated || exitCode === EXIT.unavailable;
    return { ...known, state: isProved ? 'fails' : 'open', exitCode, harm };
  }
  return {
    ...known,
    state: reason === undefined ? 'note' : 'accepted',
    exitCode: EXIT.asExpected,
    harm: worstHarm(problem.sightings.map((sighting) => sighting.harm)),
  };
};
