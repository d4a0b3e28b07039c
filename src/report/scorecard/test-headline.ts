/** Words the headline of `test`, such as "No bugs found. Your lock survives …". */

import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { harmOf } from '../../judge/verdict/mistakes.ts';
import { EXIT } from '../../model/errors.ts';
import { RISKS } from '../../model/failures.ts';
import { anyOf, list, plural } from '../../model/phrases.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Answer } from './answer.ts';
import { isDataBug, isJobBug, uncomparedInWords, unconfirmedInWords } from './data-answers.ts';
import { risksOf } from './effects.ts';
import { findingsOfTest, isOpen } from './findings.ts';
import type { Headline } from './headline.ts';
import { recoveryInHeadline } from './recovery-answer.ts';
import { overlapsInHeadline } from './recovery-overlaps.ts';
import type { ScoredRun } from './scored-run.ts';
import { exitCodeOfFailures } from './test-exit-code.ts';
import { withoutInvariants } from './test-gaps.ts';
import { forbiddenWarnings } from './test-objections.ts';
import type { TestResults } from './test-results.ts';

/** Claims that the data survives only for the situations in which the invariants were checked. */
const survivalInWords = (
  tested: readonly Answer[],
  areAllTested: boolean,
  { facts: { data }, subject: { judged } }: TestResults,
): string => {
  const dataCount = tested.filter(({ isOfData }) => isOfData).length;
  const situations = `${areAllTested ? 'all' : 'the'} ${plural(tested.length, 'tested situation')}`;
  if (dataCount === tested.length) return `Your data survives ${situations}`;
  if (dataCount > 0) {
    return `Your data survives ${plural(dataCount, 'situation')}, and your ${judged} ${tested.length - dataCount} more`;
  }
  return `Your ${judged} survives ${situations}${data && withoutInvariants(tested).length === 0 ? ', and your invariants held' : ''}`;
};

/** For a test that passed: what can still happen to the work. Empty if no question was tested. */
const risksInWords = (results: TestResults): string[] => {
  const { situations: rows } = results;
  const runs = results.runs.filter(({ result }) => !result.recovery);
  const tested = rows.filter(({ outcome }) => outcome !== 'not-tested');
  const harmed = tested.filter(({ outcome }) => outcome !== 'survives');
  if (results.facts.isRacesOnly) {
    const hasWarnings = harmed.some(({ hasOnlyCaveats }) => hasOnlyCaveats);
    return [...(hasWarnings ? ['There are warnings'] : []), 'The test tried races, and no faults'];
  }
  const situations = plural(tested.length, 'tested situation');
  const risks = risksOf(harmed.length > 0 ? harmed.flatMap((row) => row.runs) : runs);
  const canHappen = `Work can ${RISKS.filter((risk) => risks.includes(risk)).join(' or ') || 'go wrong'}`;
  // The test passed, so a row of the data that does not survive has only warnings.
  if (harmed.length > 0 && harmed.every(({ isOfData }) => isOfData)) {
    return [`There are warnings for ${harmed.length} of ${situations}`];
  }
  if (harmed.length > 0) return [`${canHappen} in ${harmed.length} of ${situations}`];
  const survives = survivalInWords(tested, tested.length === rows.length, results);
  return [
    ...(tested.length > 0 ? [survives] : []),
    ...(risks.length > 0 ? [`${canHappen} in other scenarios`] : []),
  ];
};

/** A lost job passes as a limit, but a reader of only the last line must still learn of it. */
const lostWorkInWords = ({ situations }: TestResults): string[] => {
  const questions = situations.flatMap(({ losesWork, question }) => (losesWork ? question : []));
  return questions.length > 0 ? [`Confirmed work is lost if ${anyOf(questions)}`] : [];
};

const bugsInWords = (bugs: readonly ScoredRun[], { facts, subject }: TestResults): string => {
  const { ignored } = facts;
  const mistakes = bugs
    .flatMap((run) => run.mistakes)
    .filter(({ name }) => !ignored.includes(name));
  // Runs with the same mistake count as one bug. A run whose mistake is unknown counts by itself.
  const unnamed = bugs.filter((run) => run.mistakes.length === 0);
  const count = plural(
    new Set(mistakes.map(({ title, breach }) => breach?.label?.id ?? title)).size + unnamed.length,
    'bug',
  );
  if (mistakes.some(isDataBug)) return `Your data can go wrong: your ${subject.noun} has ${count}`;
  const runWithJobBug = bugs.find((run) => run.mistakes.some(isJobBug));
  if (runWithJobBug) {
    return `Your jobs can ${harmOf(runWithJobBug.result).risk}: the application or its queue has ${count}`;
  }
  return `Your ${subject.judged} ${exitCodeOfFailures(bugs) === EXIT.violated ? subject.isUnsafe : 'can stop working'}: it has ${count}`;
};

const exceptionsInWords = (ignored: readonly string[], facts: TestFacts): string => {
  const accepted = findingsOfTest(facts).filter(
    (finding) => finding.level === 'bug' && !isOpen(finding),
  );
  const exceptions = [
    ...(ignored.length > 0 ? [`the ignored ${list(ignored)}`] : []),
    ...(accepted.length > 0 ? [`${accepted.length} that the baseline accepts`] : []),
  ];
  return exceptions.length > 0 ? `, except ${exceptions.join(', and ')}` : '';
};

export const headlineOfTest = (results: TestResults, exitCode: number): Headline => {
  const { runs, answers, facts, subject, isIncomplete, isPart } = results;
  // Runs that do not pass, by the class of their failure. A run without a class proved nothing.
  const failing = (wanted: FailureClass | undefined): ScoredRun[] =>
    runs.filter(({ status, failureClass }) => status !== 'passed' && failureClass === wanted);
  const bugs = failing('bug');
  const unexplained = failing('cause-unknown');
  const slow = failing('too-slow');
  const unproved = failing(undefined);
  const unmetRequirements = answers.filter(
    ({ id, outcome, hasOnlyCaveats }) =>
      facts.required.includes(id) &&
      !hasOnlyCaveats &&
      outcome !== 'survives' &&
      outcome !== 'not-tested',
  );
  const failures = [
    bugs.length > 0 && bugsInWords(bugs, results),
    forbiddenWarnings(facts).length > 0 && `Your ${subject.noun} has warnings`,
    unexplained.length > 0 && `${plural(unexplained.length, 'run')} failed for an unknown cause`,
    slow.length > 0 && `Your ${subject.judged} is too slow in ${plural(slow.length, 'run')}`,
    unmetRequirements.length > 0 &&
      `Your ${subject.judged} fails --require ${unmetRequirements.map(({ id }) => id).join(',')}`,
  ].filter(Boolean);
  if (failures.length > 0) return { colour: 'red', parts: [failures.join('. ')] };
  const ignored = facts.ignored.filter((name) =>
    runs.some(({ mistakes }) => mistakes.some((mistake) => mistake.name === name)),
  );
  const except = exceptionsInWords(ignored, facts);
  if (exitCode === EXIT.asExpected) {
    return {
      colour: 'green',
      parts: [
        [
          `No bugs found${isPart ? ' in this part' : ''}${except}`,
          ...risksInWords(results),
          ...lostWorkInWords(results),
          ...uncomparedInWords(facts.data),
          ...recoveryInHeadline(results.recovery),
          ...overlapsInHeadline(results.recovery),
        ].join('. '),
      ],
    };
  }
  if (facts.data?.seenOnce) {
    return {
      colour: 'yellow',
      parts: [`No full answer: ${unconfirmedInWords(facts.data.seenOnce)}`],
    };
  }
  const whyIncomplete = isIncomplete
    ? 'not all runs could be made'
    : unproved.length > 0 && `${plural(unproved.length, 'run')} proved nothing`;
  // Without any result, "No bugs found so far" would be a false reassurance.
  const hasAnyResult =
    results.situations.some(({ outcome }) => outcome !== 'not-tested') ||
    runs.some(({ result }) => result.verdict !== 'inconclusive');
  const soFar = hasAnyResult
    ? `No bugs found so far${except}`
    : 'Nothing has been tested to the end, so this says nothing about bugs';
  return {
    colour: 'yellow',
    parts: [`No full answer${whyIncomplete ? `: ${whyIncomplete}` : ''}. ${soFar}`],
  };
};
