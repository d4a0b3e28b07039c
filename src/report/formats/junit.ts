/**
 * JUnit XML for GitLab, Jenkins and GitHub's actions: a suite for each scenario, a test for each
 * run.
 */

import { EXIT } from '../../model/errors.ts';
import { narrativeOf, reasonOf, titleOf } from '../outcome/run-in-words.ts';
import { durationOf } from '../outcome/trials.ts';
import type { Reported } from '../report.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';
import { classInWords, type ScoredRun, scoredRunsOf } from '../scorecard/scored-run.ts';
import { escapeText } from '../text/escape.ts';

type TestOutcome = 'failure' | 'error' | 'skipped';

interface TestCase {
  readonly suite: string;
  readonly name: string;
  readonly seconds: number;
  /** Absent if the test passed. */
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

/** XML cannot contain most control characters, not even escaped. */
const xml = (text: string): string =>
  escapeText(text).replace(/[&<>"]/g, (character) => ENTITIES[character] ?? '');

const testOf = (
  { result: run, status, word, mistakes }: ScoredRun,
  cwd: string,
  test: Reported['test'],
): TestCase => ({
  suite: run.scenario,
  name: titleOf(run),
  seconds: durationOf(run) / 1_000,
  ...(status !== 'passed' && { outcome: status === 'failed' ? 'failure' : 'error' }),
  message: `${word}: ${reasonOf(run)}`,
  lines: [...narrativeOf(run, cwd, { test }), ...classInWords(run, mistakes)],
});

const objectionsIn = (reported: Reported): TestCase[] =>
  (scorecardOf(reported).test?.objections ?? []).map(({ title, text, exitCode }) => ({
    suite: 'redlock-chaos',
    name: title,
    seconds: 0,
    outcome: exitCode === EXIT.inconclusive ? 'error' : 'failure',
    message: text,
    lines: [text],
  }));

const testsOf = ({ skipped, failure, display, ...made }: Reported): TestCase[] => [
  ...scoredRunsOf(made).map((run) => testOf(run, display.cwd, made.test)),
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
  // Without this test, a report with missing runs would be green.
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

const counts = (tests: readonly TestCase[]): string => {
  const of = (outcome: TestOutcome): number =>
    tests.filter((test) => test.outcome === outcome).length;
  const seconds = tests.reduce((sum, test) => sum + test.seconds, 0);
  return `tests="${tests.length}" failures="${of('failure')}" errors="${of('error')}" skipped="${of('skipped')}" time="${seconds.toFixed(3)}"`;
};

const resultElement = ({ outcome, message, lines }: TestCase): string => {
  const text = lines.map(xml).join('\n');
  if (outcome === undefined) return `<system-out>${text}</system-out>`;
  if (outcome === 'skipped') return `<skipped message="${xml(message)}"/>`;
  return `<${outcome} type="${outcome}" message="${xml(message)}">${text}</${outcome}>`;
};

export const renderJunit = (reported: Reported): string => {
  const tests = [...testsOf(reported), ...objectionsIn(reported)];
  // GitLab merges tests with the same name.
  const uses = new Map<string, number>();
  const nameOf = ({ name }: TestCase): string => {
    const times = (uses.get(name) ?? 0) + 1;
    uses.set(name, times);
    return times === 1 ? name : `${name} (${times})`;
  };
  const suites = [...new Set(tests.map(({ suite }) => suite))].map((suite) => {
    const suiteTests = tests.filter((test) => test.suite === suite);
    const cases = suiteTests.map(
      (test) =>
        `    <testcase classname="${xml(suite)}" name="${xml(nameOf(test))}" time="${test.seconds.toFixed(3)}">${resultElement(test)}</testcase>\n`,
    );
    return `  <testsuite name="${xml(suite)}" ${counts(suiteTests)}>\n${cases.join('')}  </testsuite>\n`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="redlock-chaos" ${counts(tests)}>\n${suites.join('')}</testsuites>\n`;
};
