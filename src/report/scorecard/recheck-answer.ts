/** Turns the outcome of a recheck into the headline, the objections and the exit code of `test`. */

import { isBreakdown } from '../../judge/verdict/exit-code.ts';
import { EXIT, isSignalCode } from '../../model/errors.ts';
import type { Occurrence } from '../../model/occurrence.ts';
import { list } from '../../model/phrases.ts';
import type { Recheck, RecheckOutcome } from '../../model/recheck.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Headline } from './headline.ts';
import { type RecheckResult, recheckResultOf } from './recheck-outcome.ts';
import type { TestObjection } from './test-objections.ts';

interface Judgement {
  readonly exitCode: number;
  readonly objections: readonly TestObjection[];
}

interface RecheckAnswer extends Judgement {
  readonly recheck: RecheckOutcome;
  readonly headline: Headline;
  readonly method: readonly string[];
  readonly untested: readonly string[];
}

const idsIn = (found: readonly Occurrence[]): string[] => [...new Set(found.map(({ id }) => id))];

const pairsIn = (found: readonly { readonly pair: string }[]): string =>
  [...new Set(found.map(({ pair }) => pair))].join('; ');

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

/** A warning in place of a bug passes, as it would in the whole test. */
const exitCodeOf = (recheck: Recheck, { outcome, added }: RecheckResult, facts: TestFacts) => {
  if (outcome === 'undecided') return EXIT.inconclusive;
  const isMilder = hasBug(recheck.occurrences) && !hasBug(added) && !facts.failsOnWarnings;
  const passes = outcome === 'fixed' || (outcome === 'replaced' && isMilder);
  return passes ? EXIT.asExpected : EXIT.violated;
};

/**
 * Undefined unless the test is a recheck. It is also undefined if the application fails with one
 * request at a time, since the usual answer explains that.
 * @param usual how the same results would be judged in any other test
 */
export const recheckAnswerOf = (facts: TestFacts, usual: Judgement): RecheckAnswer | undefined => {
  const { recheck, data, endedBy, isOutOfTime } = facts;
  if (!recheck || endedBy !== undefined) return undefined;
  const gaps = usual.objections.filter(({ exitCode }) => exitCode === EXIT.inconclusive);
  const hasBrokenDown = isBreakdown(usual.exitCode) || isSignalCode(usual.exitCode);
  const hasAnswer = usual.exitCode !== EXIT.inconclusive && !hasBrokenDown && !isOutOfTime;
  const result = recheckResultOf(recheck, data, hasAnswer && gaps.length === 0);
  const { outcome, remaining, added, known, doubts } = result;
  const exitCode = exitCodeOf(recheck, result, facts);
  const reasons =
    exitCode === EXIT.violated ? [`It shows in: ${pairsIn([...remaining, ...added])}.`] : doubts;
  const title = `${recheck.id} is fixed`;
  const colourIfUnfixed = exitCode === EXIT.violated ? 'red' : 'yellow';
  return {
    recheck: outcome,
    exitCode: hasBrokenDown ? usual.exitCode : exitCode,
    headline: {
      colour: outcome === 'fixed' ? 'green' : colourIfUnfixed,
      parts: [outcomeInWords(recheck, result)],
    },
    objections: [...reasons.map((text) => ({ title, text, exitCode })), ...gaps],
    method: [
      `This test is only about the requests of ${recheck.id}: ${pairsIn(recheck.occurrences)}.`,
      ...(outcome === 'remains'
        ? ['If your code has a build step, make sure that it has run.']
        : []),
      ...(known.length > 0 ? [`They still have other findings: ${list(idsIn(known))}.`] : []),
    ],
    untested: [
      `${facts.isRacesOnly ? 'faults, and ' : ''}all other pairs of requests (to try them, run the whole test)`,
    ],
  };
};
