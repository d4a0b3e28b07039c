/**
 * The `junit` report: JUnit XML for GitLab, Jenkins and GitHub Actions. Each scenario becomes a
 * test suite, and each run of it on a lock becomes a test case. A run with an unexpected violation
 * is a `failure`, and a run that proved nothing is an `error`.
 */

import { EXIT } from '../../model/errors.ts';
import { RACES_ONLY } from '../../model/test-facts.ts';
import { adviceLinesOf } from '../outcome/client-advice-in-words.ts';
import { narrativeOf, reasonOf, titleOf } from '../outcome/run-in-words.ts';
import { durationOf } from '../outcome/trials.ts';
import type { Reported } from '../report.ts';
import { acceptanceInWords, findingInWords } from '../scorecard/finding-in-words.ts';
import { findingsOfTest, isListedIn, isOpen, type TestFinding } from '../scorecard/findings.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { classInWords, type ScoredRun, scoredRunsOf } from '../scorecard/scored-run.ts';
import { objectionInWords } from '../scorecard/test-objections.ts';
import { escapeText } from '../text/escape.ts';

type TestOutcome = 'failure' | 'error' | 'skipped';

interface TestCase {
  readonly suite: string;
  readonly name: string;
  readonly seconds: number;
  /** Absent if the test case passed. */
  readonly outcome?: TestOutcome;
  readonly message: string;
  readonly lines: readonly string[];
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};

/** Control characters are spelt out, because XML cannot contain most of them even as entities. */
const escapeXml = (text: string): string =>
  escapeText(text).replace(/[&<>"]/g, (character) => ENTITIES[character] ?? '');

const caseOfRun = (
  { result: run, status, word: verdictWord, mistakes }: ScoredRun,
  cwd: string,
  testFacts: Reported['test'],
): TestCase => ({
  suite: run.scenario,
  name: titleOf(run),
  seconds: durationOf(run) / 1_000,
  ...(status !== 'passed' && { outcome: status === 'failed' ? 'failure' : 'error' }),
  message: `${verdictWord}: ${reasonOf(run)}`,
  lines: [
    ...narrativeOf(run, cwd, { test: testFacts }),
    ...classInWords(run, mistakes),
    ...adviceLinesOf(run),
  ],
});

const objectionsIn = (reported: Reported): TestCase[] =>
  (scorecardOf(reported).test?.objections ?? []).map((objection) => ({
    suite: 'redlock-chaos',
    name: objection.title,
    seconds: 0,
    outcome: objection.exitCode === EXIT.inconclusive ? 'error' : 'failure',
    message: objection.text,
    lines: [objectionInWords(objection)],
  }));

/** Without this, a test of the races alone would look like a full one. */
const untriedFaultsIn = ({ test }: Reported): TestCase[] =>
  test?.isRacesOnly
    ? [
        {
          suite: 'redlock-chaos',
          name: 'faults',
          seconds: 0,
          outcome: 'skipped',
          message: RACES_ONLY,
          lines: [],
        },
      ]
    : [];

/**
 * Only the test case of a bug fails. If a warning makes the command fail, that is an objection,
 * which has a test case of its own.
 */
const caseOfFinding = (finding: TestFinding): TestCase => ({
  suite: 'findings',
  name: finding.id,
  seconds: 0,
  ...(finding.level === 'bug' && { outcome: isOpen(finding) ? 'failure' : 'skipped' }),
  message: isOpen(finding) ? finding.title : acceptanceInWords(finding),
  lines: [finding.title, ...findingInWords(finding)],
});

const casesOf = (
  { skipped, failure, display, ...commandRuns }: Reported,
  findings: readonly TestFinding[],
): TestCase[] => [
  ...findings.map(caseOfFinding),
  ...scoredRunsOf(commandRuns)
    .filter(({ result }) => !isListedIn(findings, result))
    .map((run) => caseOfRun(run, display.cwd, commandRuns.test)),
  ...skipped.map(
    ({ scenario, lock, reason }): TestCase => ({
      suite: scenario,
      name: `${scenario} on ${lock}`,
      seconds: 0,
      outcome: 'skipped',
      message: reason,
      lines: [],
    }),
  ),
  // `failure` says why the command ended early. Without this test case, a report with missing runs
  // would be green.
  ...(failure === undefined
    ? []
    : [
        {
          suite: 'redlock-chaos',
          name: 'all runs are made',
          seconds: 0,
          outcome: 'error',
          message: failure,
          lines: [failure],
        } as const,
      ]),
];

const countAttributes = (testCases: readonly TestCase[]): string => {
  const countOf = (outcome: TestOutcome): number =>
    testCases.filter((test) => test.outcome === outcome).length;
  const seconds = testCases.reduce((sum, test) => sum + test.seconds, 0);
  return `tests="${testCases.length}" failures="${countOf('failure')}" errors="${countOf('error')}" skipped="${countOf('skipped')}" time="${seconds.toFixed(3)}"`;
};

const resultElement = ({ outcome, message, lines }: TestCase): string => {
  const text = lines.map(escapeXml).join('\n');
  if (outcome === undefined) return `<system-out>${text}</system-out>`;
  if (outcome === 'skipped') return `<skipped message="${escapeXml(message)}"/>`;
  return `<${outcome} type="${outcome}" message="${escapeXml(message)}">${text}</${outcome}>`;
};

export const renderJunit = (reported: Reported): string => {
  const findings = reported.test ? findingsOfTest(reported.test) : [];
  const testCases = [
    ...casesOf(reported, findings),
    ...objectionsIn(reported),
    ...untriedFaultsIn(reported),
  ];
  // GitLab merges test cases with the same name, so repeated names get a number.
  const uses = new Map<string, number>();
  const uniqueNameOf = ({ name }: TestCase): string => {
    const times = (uses.get(name) ?? 0) + 1;
    uses.set(name, times);
    return times === 1 ? name : `${name} (${times})`;
  };
  const suites = [...new Set(testCases.map(({ suite }) => suite))].map((suite) => {
    const casesOfSuite = testCases.filter((test) => test.suite === suite);
    const caseElements = casesOfSuite.map(
      (test) =>
        `    <testcase classname="${escapeXml(suite)}" name="${escapeXml(uniqueNameOf(test))}" time="${test.seconds.toFixed(3)}">${resultElement(test)}</testcase>\n`,
    );
    return `  <testsuite name="${escapeXml(suite)}" ${countAttributes(casesOfSuite)}>\n${caseElements.join('')}  </testsuite>\n`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="redlock-chaos" ${countAttributes(testCases)}>\n${suites.join('')}</testsuites>\n`;
};
