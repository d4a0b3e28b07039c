/** Lists and numbers the problems of a test. The same stored facts always give the same numbers. */

import type { TestFacts } from '../../model/test-facts.ts';
import type { ScorecardEntry } from '../scorecard/entries.ts';
import { isFailoverTest } from '../scorecard/failovers-in-words.ts';
import { isOpen } from '../scorecard/findings.ts';
import type { GroupName } from '../scorecard/groups.ts';
import type { Group, Scorecard } from '../scorecard/scorecard.ts';
import { failoverProblemsOf } from './failover-problems.ts';
import { PROBLEM_LEVELS, type Problem, type UnnumberedProblem } from './problem.ts';
import {
  furtherProblemsOfFailoverTest,
  problemOfEntry,
  problemOfFinding,
} from './situation-problems.ts';
import { namesIn } from './trouble-problem.ts';

const BAD_NEWS: readonly GroupName[] = [
  'bugs',
  'cause-unknown',
  'precautions',
  'slow',
  'unproved',
  'limits',
];

/** Leaves out the failovers, which have their own problems, and the bugs of `--ignore`. */
export const listedEntriesOf = ({ entries }: Group, { ignored }: TestFacts): ScorecardEntry[] =>
  entries.flatMap(({ mistake, runs }) => {
    const isIgnored = mistake?.kind === 'bug' && ignored.includes(mistake.name);
    const ofScenarios = runs.filter(({ result }) => !result.recovery);
    const shownBy = mistake?.shownBy.filter(({ result }) => !result.recovery) ?? ofScenarios;
    if (isIgnored || shownBy.length === 0) return [];
    return { runs: ofScenarios, ...(mistake && { mistake: { ...mistake, shownBy } }) };
  });

const worstFirst = (problems: readonly UnnumberedProblem[]): UnnumberedProblem[] =>
  problems.toSorted(
    (one, other) => PROBLEM_LEVELS.indexOf(one.level) - PROBLEM_LEVELS.indexOf(other.level),
  );

/**
 * The answer of a test of all situations draws its findings and bugs first, so those get the first
 * numbers there, and what a scenario shows without a bug gets none.
 */
export const problemsOf = (card: Scorecard, facts: TestFacts): Problem[] => {
  const isOfFailovers = isFailoverTest(facts);
  const findings = (card.test?.findings ?? [])
    .filter(isOpen)
    .map((one) => problemOfFinding(one, facts));
  const ofScenarios = card.remainingGroups
    .filter(({ name, needsAction }) =>
      isOfFailovers ? BAD_NEWS.includes(name) : name === 'bugs' && needsAction,
    )
    .flatMap((group) => listedEntriesOf(group, facts).map((entry) => problemOfEntry(group, entry)));
  const known = [...findings, ...ofScenarios];
  const ofFailovers = failoverProblemsOf(
    card.recovery?.rows ?? [],
    namesIn(card),
    facts.recovery?.vanishing,
  );
  const problems = isOfFailovers
    ? worstFirst([
        ...known.filter(({ level }) => level === 'failure'),
        // Work that goes wrong in any failover is worse than work that needs a replica to lag.
        ...ofFailovers.filter(({ topic }) => topic),
        ...known.filter(({ level, topic }) => level !== 'failure' && topic),
        ...furtherProblemsOfFailoverTest(card, facts, known),
        ...ofFailovers.filter(({ topic }) => !topic),
        ...known.filter(({ level, topic }) => level !== 'failure' && !topic),
      ])
    : [...known, ...worstFirst(ofFailovers)];
  return problems.map((problem, index) => ({ ...problem, number: index + 1 }));
};
