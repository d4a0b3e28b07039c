/**
 * The `junit` report: JUnit XML for GitLab, Jenkins and GitHub Actions. Each run is a test case, and
 * so is each finding about the data, and each problem that no run shows. A problem that fails is a
 * `failure`, and an open one is an `error`.
 */

import { FINDING_ID } from '../../model/occurrence.ts';
import { RACES_ONLY } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { type Answer, answerOf, problemsOfRun } from '../answer/answer.ts';
import type { DecidedProblem } from '../answer/problem.ts';
import { effectsOf, labelOf, problemInWords } from '../answer/problem-in-words.ts';
import { narrativeOf, titleOf } from '../outcome/run-in-words.ts';
import { durationOf } from '../outcome/trials.ts';
import type { Reported } from '../report.ts';
import { escapeText } from '../text/escape.ts';

type TestOutcome = 'failure' | 'error' | 'skipped';

interface TestCase {
  readonly suite: string;
  readonly name: string;
  readonly seconds: number;
  /** Absent if the test case passed. */
  readonly outcome: TestOutcome | undefined;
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

const OUTCOMES = { fails: 'failure', open: 'error', accepted: 'skipped', note: undefined } as const;

const resultOf = (worst: DecidedProblem | undefined): Pick<TestCase, 'outcome' | 'message'> => ({
  outcome: worst && OUTCOMES[worst.state],
  message: worst ? [`${worst.title}.`, ...effectsOf(worst).slice(0, 1)].join(' ') : '',
});

const linesOf = (problem: DecidedProblem): string[] => [
  `${problem.title} (${labelOf(problem)})`,
  ...problemInWords(problem),
];

const isFinding = ({ id }: DecidedProblem): boolean => FINDING_ID.test(id);

const casesOf = (answer: Answer, cwd: string): TestCase[] => {
  const { problems, results } = answer;
  const caseOfRun = (run: RunResult): TestCase[] => {
    const all = problemsOfRun(answer, run);
    const own = all.filter((problem) => !isFinding(problem));
    // The run that proves a finding has another name in each test.
    if (own.length === 0 && all.length > 0) return [];
    const lines = [...narrativeOf(run, cwd), ...own.flatMap(linesOf)];
    const seconds = durationOf(run) / 1_000;
    return [{ suite: run.scenario, name: titleOf(run), seconds, ...resultOf(own[0]), lines }];
  };
  const skippedCase = (suite: string, name: string, message: string): TestCase => ({
    suite,
    name,
    seconds: 0,
    outcome: 'skipped',
    message,
    lines: [],
  });
  return [
    ...problems
      .filter((problem) => isFinding(problem) || problem.runs.length === 0)
      .map((problem) => ({
        suite: isFinding(problem) ? 'findings' : 'redlock-chaos',
        name: problem.id,
        seconds: 0,
        ...resultOf(problem),
        lines: linesOf(problem),
      })),
    ...results.runs.flatMap(caseOfRun),
    ...results.skipped.map(({ scenario, lock, reason }) =>
      skippedCase(scenario, `${scenario} on ${lock}`, reason),
    ),
    // Without this, a test of the races alone would look like a full one.
    ...(results.test?.isRacesOnly ? [skippedCase('redlock-chaos', 'faults', RACES_ONLY)] : []),
  ];
};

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
  const testCases = casesOf(answerOf(reported), reported.display.cwd);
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
