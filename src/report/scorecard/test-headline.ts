/** Words the headline of `test`, such as "No bugs found. Your lock survives …". */

import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { harmOf } from '../../judge/verdict/mistakes.ts';
import { EXIT, isSignalCode } from '../../model/errors.ts';
import { asSentence, list, plural } from '../../model/phrases.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Answer } from './answer.ts';
import { isDataBug, isJobBug, uncomparedInWords, unconfirmedInWords } from './data-answers.ts';
import { asksOnlyAboutFailovers, isFailoverTest } from './failovers-in-words.ts';
import { findingsOfTest, isOpen } from './findings.ts';
import type { Headline } from './headline.ts';
import type { ScoredRun } from './scored-run.ts';
import { exitCodeOfFailures } from './test-exit-code.ts';
import { withoutInvariants } from './test-gaps.ts';
import { gravestNewsOf, lesserNewsOf } from './test-news.ts';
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

/** What has gone well, for a test that has no other news. */
const passesInWords = (results: TestResults): string[] => {
  const { situations: rows, recovery, facts } = results;
  const tested = rows.filter(({ outcome }) => outcome !== 'not-tested');
  // The table of a failover test has a row for the work and one for the lock.
  const survivesAll =
    !facts.isRacesOnly &&
    !isFailoverTest(facts) &&
    tested.length > 0 &&
    tested.every(({ outcome }) => outcome === 'survives');
  return [
    ...(survivesAll ? [survivalInWords(tested, tested.length === rows.length, results)] : []),
    ...(recovery?.outcome === 'survives' ? [asSentence(recovery.effect)] : []),
  ];
};

/** What a pass must not be taken for. */
const limitsInWords = ({ facts, recovery }: TestResults): string[] => [
  ...(facts.isRacesOnly ? ['The test tried races, and no faults'] : []),
  ...uncomparedInWords(facts.data),
  ...(recovery?.outcome === 'not-tested' && recovery.rows.length > 0
    ? ['It is not known whether each instance works again after every failover']
    : []),
];

/** Good news never stands as a sentence of its own before bad news. */
const withBut = (goodNews: string, [first, ...more]: readonly string[]): string[] =>
  first === undefined ? [goodNews] : [`${goodNews}, but ${first}`, ...more.map(asSentence)];

const headlineOf = (colour: Headline['colour'], sentences: readonly string[]): Headline => ({
  colour,
  parts: [sentences.join('. ')],
});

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

/** The runs that do not pass, with this class of failure. A run without a class proved nothing. */
const failingAmong = (runs: readonly ScoredRun[], wanted?: FailureClass): ScoredRun[] =>
  runs.filter(({ status, failureClass }) => status !== 'passed' && failureClass === wanted);

/** A sentence for each reason why the test fails. */
const failuresInWords = (results: TestResults): string[] => {
  const { runs, answers, facts, subject } = results;
  const bugs = failingAmong(runs, 'bug');
  const unexplained = failingAmong(runs, 'cause-unknown');
  const slow = failingAmong(runs, 'too-slow');
  const unmetRequirements = answers.filter(
    ({ id, outcome, hasOnlyCaveats }) =>
      facts.required.includes(id) &&
      !hasOnlyCaveats &&
      outcome !== 'survives' &&
      outcome !== 'not-tested',
  );
  return [
    bugs.length > 0 && bugsInWords(bugs, results),
    forbiddenWarnings(facts).length > 0 && `Your ${subject.noun} has warnings`,
    unexplained.length > 0 && `${plural(unexplained.length, 'run')} failed for an unknown cause`,
    slow.length > 0 && `Your ${subject.judged} is too slow in ${plural(slow.length, 'run')}`,
    unmetRequirements.length > 0 &&
      `Your ${subject.judged} fails --require ${unmetRequirements.map(({ id }) => id).join(',')}`,
  ].filter((failure) => failure !== false);
};

/** The table below the headline has the rest. */
const MOST_SENTENCES = 2;

/** Such as `No full answer: 2 runs proved nothing`. */
const doubtInWords = ({ runs, facts, isIncomplete, failureCode }: TestResults): string => {
  if (isSignalCode(failureCode)) return 'No full answer: the test was interrupted';
  if (facts.data?.seenOnce) return `No full answer: ${unconfirmedInWords(facts.data.seenOnce)}`;
  const unproved = failingAmong(runs);
  const why = [
    isIncomplete && 'not all runs could be made',
    unproved.length > 0 && `${plural(unproved.length, 'run')} proved nothing`,
    facts.isOutOfTime && isFailoverTest(facts) && 'the time of --for ran out',
  ].find(Boolean);
  return `No full answer${why ? `: ${why}` : ''}`;
};

/**
 * The sentences that stand in the place of "No bugs found". A test of all situations finds the
 * limits of nearly every lock, so there only lost work and the trouble of instances count.
 */
const badNewsOf = (results: TestResults): string[] => {
  const gravest = gravestNewsOf(results);
  if (gravest.length === 0 && !asksOnlyAboutFailovers(results.facts)) return [];
  return [...gravest, ...lesserNewsOf(results).map(asSentence)].slice(0, MOST_SENTENCES);
};

const passInWords = (results: TestResults, except: string): Headline => {
  const badNews = badNewsOf(results);
  if (badNews.length > 0) return headlineOf('yellow', badNews);
  const news = lesserNewsOf(results);
  return headlineOf(news.length > 0 ? 'yellow' : 'green', [
    ...withBut(`No bugs found${results.isPart ? ' in this part' : ''}${except}`, news),
    ...(news.length > 0 ? [] : passesInWords(results)),
    ...limitsInWords(results),
  ]);
};

/** What follows "No full answer". */
const soFarInWords = (results: TestResults, except: string): string[] => {
  const { facts, situations, runs } = results;
  if (facts.data?.seenOnce) return gravestNewsOf(results).slice(0, 1);
  const badNews = badNewsOf(results).slice(0, 1);
  if (badNews.length > 0) return badNews;
  // Without any result, "No bugs found so far" would be a false reassurance.
  const hasAnyResult =
    situations.some(({ outcome }) => outcome !== 'not-tested') ||
    runs.some(({ result }) => result.verdict !== 'inconclusive');
  if (!hasAnyResult) return ['Nothing has been tested to the end, so this says nothing about bugs'];
  if (asksOnlyAboutFailovers(facts)) return [];
  return withBut(`No bugs found so far${except}`, lesserNewsOf(results));
};

export const headlineOfTest = (results: TestResults, exitCode: number): Headline => {
  const { runs, facts } = results;
  const failures = failuresInWords(results);
  if (failures.length > 0) {
    const shown = asksOnlyAboutFailovers(facts) ? failures.slice(0, 1) : failures;
    const subject = shown.at(-1)?.startsWith('Your ') ? 'It' : undefined;
    return headlineOf('red', [
      ...shown,
      ...gravestNewsOf(results, subject).slice(0, 1),
      ...(isSignalCode(results.failureCode) ? ['The test was interrupted'] : []),
    ]);
  }
  const ignored = facts.ignored.filter((name) =>
    runs.some(({ mistakes }) => mistakes.some((mistake) => mistake.name === name)),
  );
  const except = exceptionsInWords(ignored, facts);
  return exitCode === EXIT.asExpected
    ? passInWords(results, except)
    : headlineOf('yellow', [doubtInWords(results), ...soFarInWords(results, except)]);
};
