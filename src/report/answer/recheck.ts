/** A recheck asks only whether one finding is fixed, so it weighs the same problems differently. */

import { list } from '../../model/phrases.ts';
import type { RecheckOutcome } from '../../model/recheck.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import type { Recheck } from '../../model/stored/recheck.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { type ExplainedProblem, harmOfProblem, plainProblem } from './problem.ts';
import { type RecheckResult, recheckResultOf } from './recheck-outcome.ts';

export interface RecheckAnswer {
  readonly outcome: RecheckOutcome;
  readonly headline: string;
  readonly problems: readonly ExplainedProblem[];
  readonly method: readonly string[];
  readonly gap: string;
}

const idsIn = (found: readonly Occurrence[]): string[] => [...new Set(found.map(({ id }) => id))];

const hasBug = (found: readonly Pick<Occurrence, 'level'>[]): boolean =>
  found.some(({ level }) => level === 'bug');

const outcomeInWords = ({ id }: Recheck, { outcome, remaining, added }: RecheckResult): string => {
  const otherIds = idsIn(remaining).filter((other) => other !== id);
  return {
    fixed: `${id} is fixed`,
    remains: `${id} remains${otherIds.length > 0 ? `, and shows as ${list(otherIds)}` : ''}`,
    replaced: hasBug(added)
      ? `Another bug has taken the place of ${id}: ${list(idsIn(added))}`
      : `${id} no longer occurs, but its requests have a new warning: ${list(idsIn(added))}`,
    undecided: `No full answer: the test cannot tell whether ${id} is fixed`,
  }[outcome];
};

const OPEN_HARMS = ['error', 'cut-short', 'seen-once', 'unanswered'];

/**
 * Undefined unless the test is a recheck. It is also undefined if the application fails with one
 * request at a time, since the usual answer explains that.
 */
export const recheckOf = (
  facts: TestFacts | undefined,
  problems: readonly ExplainedProblem[],
): RecheckAnswer | undefined => {
  if (!facts?.recheck || facts.endedBy !== undefined) return undefined;
  const { recheck, data, isOutOfTime, isRacesOnly } = facts;
  const isOpen = problems.some((problem) => OPEN_HARMS.includes(harmOfProblem(problem)));
  const result = recheckResultOf(recheck, data, !isOpen && !isOutOfTime);
  const { outcome, remaining, added, known, doubts } = result;
  // A warning in place of a bug passes, as it would in the whole test.
  const sought = idsIn([...remaining, ...(hasBug(recheck.occurrences) ? [] : added)]);
  const weighed = (problem: ExplainedProblem): ExplainedProblem => {
    const isSought = sought.includes(problem.id);
    const isKnown = !isSought && idsIn(known).includes(problem.id);
    const excuse = isKnown ? 'known from the earlier test' : undefined;
    return { ...problem, isSought, sightings: problem.sightings.map((it) => ({ ...it, excuse })) };
  };
  const title = `The test cannot tell whether ${recheck.id} is fixed`;
  const isUndecided = outcome === 'undecided' && !isOpen;
  const pairs = [...new Set(recheck.occurrences.map(({ pair }) => pair))].join('; ');
  return {
    outcome,
    headline: outcomeInWords(recheck, result),
    problems: [
      ...problems.map(weighed),
      ...(isUndecided ? [plainProblem('recheck', 'unanswered', title, doubts)] : []),
    ],
    method: [
      `This test is only about the requests of ${recheck.id}: ${pairs}.`,
      ...(outcome === 'remains'
        ? ['If your code has a build step, make sure that it has run.']
        : []),
    ],
    gap: `${isRacesOnly ? 'faults, and ' : ''}all other pairs of requests (to try them, run the whole test)`,
  };
};
