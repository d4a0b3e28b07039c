/** Finds the objections that keep `test` from passing, and words them. */

import { basename } from 'node:path';
import { EXIT } from '../../model/errors.ts';
import { isLongOutage } from '../../model/failovers.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { list } from '../../model/phrases.ts';
import { failureInWords, type TestFacts } from '../../model/test-facts.ts';
import { OUT_OF_TIME } from '../../model/work-count.ts';
import { lacksWork } from './answer.ts';
import { namesFailover, whyUnjudged } from './data-answers.ts';
import { findingsOfTest, isOpen } from './findings.ts';
import { brokenReplaysInWords } from './recording-in-words.ts';
import { exitCodeOfFailures } from './test-exit-code.ts';
import type { TestResults } from './test-results.ts';
import type { WorkLeft } from './work-left.ts';

export interface TestObjection {
  /**
   * The name of its test case in JUnit. It states what should be true, and not what went wrong.
   */
  readonly title: string;
  readonly text: string;
  /** For an answer with little room. Absent if `text` is short. */
  readonly inShort?: string;
  /** One of the numbered problems says the same. */
  readonly isProblem?: boolean;
  /** The planned work that has no result. Only the objection that the test is incomplete has it. */
  readonly unfinished?: readonly string[];
  readonly exitCode: number;
}

export const NOT_FINISHED = 'Not finished';

/** The whole objection as a paragraph, for a format that has no lists. */
export const objectionInWords = ({ text, unfinished = [] }: TestObjection): string =>
  unfinished.length === 0 ? text : `${text} ${NOT_FINISHED}: ${unfinished.join('; ')}.`;

const unmetRequirements = ({ facts, answers, isPart }: TestResults): TestObjection[] =>
  answers.flatMap(({ id, outcome, label, effect, runs, hasOnlyCaveats, ...answer }) => {
    const isUntested = outcome === 'not-tested';
    const isMet = outcome === 'survives' || hasOnlyCaveats;
    // Another part of `--shard` may have tested the question.
    const isLeftToOtherParts = isUntested && isPart;
    if (!facts.required.includes(id) || isMet || isLeftToOtherParts) return [];
    const exitCodeIfFailed = lacksWork(answer) ? EXIT.violated : exitCodeOfFailures(runs);
    return {
      title: `${id} is required`,
      text: `--require ${id} is not met (${label}: ${effect}).`,
      exitCode: isUntested ? EXIT.inconclusive : exitCodeIfFailed,
    };
  });

/**
 * A test with `--only` has no answer if it has tested none of the chosen situations, or has not
 * finished a chosen `recovery`. `unmetRequirements` speaks for the required ones.
 */
const untestedChoices = ({ facts, answers, recovery, isPart }: TestResults): TestObjection[] => {
  const chosen = answers.filter(({ id }) => facts.only?.includes(id));
  const untested = chosen.filter(
    ({ outcome, isPartlyTested }) => outcome === 'not-tested' && !isPartlyTested,
  );
  const hasLimit = facts.recoverWithin !== undefined;
  const isLimitUnchecked = hasLimit && !isPart && recovery?.outcome === 'not-tested';
  const whyUnfinished = isLimitUnchecked ? recovery.effect : recovery?.whyUnfinished;
  const isRecoveryNamed =
    hasLimit || [...facts.required, ...(facts.only ?? [])].includes('recovery');
  const isUnmetRequirement = facts.required.includes('recovery') && !isPart;
  const objectionTo = (id: string, why: string): TestObjection => ({
    title: `${id} is tested`,
    text: `The test of ${id} is not complete (${why}).`,
    exitCode: EXIT.inconclusive,
  });
  if (isRecoveryNamed && whyUnfinished !== undefined && !isUnmetRequirement) {
    const isProblem = recovery?.rows.some(({ outcome }) => outcome === 'not-tested') === true;
    return [{ ...objectionTo('recovery', whyUnfinished), isProblem }];
  }
  if (isPart || untested.length < chosen.length) return [];
  return untested.flatMap(({ id, effect }) =>
    facts.required.includes(id) ? [] : objectionTo(id, effect),
  );
};

/** Without any run there are no answers, so no untested one could object. */
const nothingTested = ({
  facts,
  runs,
  answers,
  isPart,
  isIncomplete,
}: TestResults): TestObjection[] => {
  const unanswered = facts.only?.filter((id) => !answers.some((answer) => answer.id === id)) ?? [];
  if (runs.length > 0 || isPart || isIncomplete) return [];
  return unanswered.map((id) => ({
    title: `${id} is tested`,
    text: `No scenario has tested ${id}, since none fits your program on these servers. Try other servers with --on.`,
    exitCode: EXIT.inconclusive,
  }));
};

/** A failure that was seen keeps the test from passing, even if it could not be repeated. */
const failuresSeenOnce = (facts: TestFacts): TestObjection[] =>
  (facts.data?.seenOnce ?? [])
    .filter(({ trial }) => !trial.startsWith(LOST_WRITE) || namesFailover(facts))
    .map(({ why, folder, ...sighting }) => {
      const failure = failureInWords(sighting, ` in the trial ${sighting.trial}`);
      return {
        title: sighting.isSerial ? 'the serial check has not failed' : 'no invariant has failed',
        text: `Seen once: ${failure}, but ${why}. Its evidence: npx redlock-chaos report .redlock-chaos/${basename(folder)}`,
        isProblem: facts.data?.occurrences?.some((one) => one.folder === basename(folder)) === true,
        exitCode: EXIT.inconclusive,
      };
    });

/** Whoever has chosen `recovery` gets no pass while one of its false invariants is undecided. */
const undecidedInvariants = ({ only, recovery, isOutOfTime }: TestFacts): TestObjection[] => {
  // A second long outage seldom fits into the time, and must not cost the other kinds their answer.
  const hasOtherKinds = recovery?.planned.some((name) => !isLongOutage(name));
  const isUndecided = recovery?.unconfirmed?.some(
    ({ failover, why }) => why === OUT_OF_TIME && !(hasOtherKinds && isLongOutage(failover)),
  );
  if (!isUndecided || !only?.includes('recovery')) return [];
  const advice = isOutOfTime ? ' Give the test more time with --for.' : '';
  const text = `An invariant was false after a failover, but ${OUT_OF_TIME}.${advice}`;
  return [{ title: 'no invariant is false after a failover', text, exitCode: EXIT.inconclusive }];
};

export const forbiddenWarnings = (facts: TestFacts): TestObjection[] => {
  const ids = findingsOfTest(facts)
    .filter(({ fault }) => fault !== LOST_WRITE || facts.required.includes('failover'))
    .flatMap((finding) => (isOpen(finding) && finding.level === 'warning' ? finding.id : []));
  if (!facts.failsOnWarnings || ids.length === 0) return [];
  const text = `With --fail-on-warnings, the test fails because of ${list(ids)}.`;
  return [{ title: 'there is no warning', text, exitCode: EXIT.violated }];
};

const unjudgedRequests = ({ data }: TestFacts): TestObjection[] =>
  whyUnjudged(data).map((text) => ({
    title: 'the serial check can judge the requests',
    text,
    exitCode: EXIT.inconclusive,
  }));

const brokenReplays = ({ data }: TestFacts): TestObjection[] =>
  brokenReplaysInWords(data?.recording).map((text) => ({
    title: 'the recorded requests can be replayed',
    text,
    exitCode: EXIT.inconclusive,
  }));

const incompleteTest = ({ reason, ...rest }: WorkLeft): TestObjection => ({
  title: 'the test is complete',
  text: reason,
  ...rest,
  exitCode: EXIT.inconclusive,
});

export const objectionsOf = (
  results: TestResults,
  workLeft: WorkLeft | undefined,
): TestObjection[] => [
  ...failuresSeenOnce(results.facts),
  ...undecidedInvariants(results.facts),
  ...unjudgedRequests(results.facts),
  ...brokenReplays(results.facts),
  ...forbiddenWarnings(results.facts),
  ...unmetRequirements(results),
  ...untestedChoices(results),
  ...(workLeft === undefined ? nothingTested(results) : [incompleteTest(workLeft)]),
];
