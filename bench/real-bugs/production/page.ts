/**
 * Renders the results of each list. The table of its first tests always stays on the page, because
 * a later test is of a bug that has been seen.
 */
import { join } from 'node:path';
import { code, methodOf, paragraphs, table } from '../../harness/markdown.ts';
import type { Result, RunConditions } from '../../harness/results.ts';
import { type Report, SIDES, type Side, subjectOf } from './reports.ts';
import { type Findings, isFreeOfSymptom } from './symptom.ts';

export const RESULTS = join(import.meta.dirname, 'results.jsonl');

/** The options that every report's test gets. */
export const sharedOptions = (time: string): string[] => [
  '--for',
  time,
  '--seed',
  '1',
  '--infra',
  'local',
];

export interface ReportResult
  extends Pick<Result, 'subject' | 'exitCode' | 'build'>,
    Findings,
    RunConditions {
  readonly for: string;
}

const RECOVERY_ANSWERS = {
  recovered: 'works again',
  stuck: 'a bug',
  unprepared: 'a missing precaution',
  open: 'no answer',
};

const hasFullAnswer = ({ bugs, exitCode, isIncomplete, recovery }: ReportResult): boolean => {
  if (recovery) return recovery.outcome !== 'open';
  // A limit of a correct lock ends the test with 1 or 2.
  return bugs.length > 0 || (exitCode < 3 && !isIncomplete);
};

const answerIn = (result: ReportResult): string => {
  const { bugs, recovery } = result;
  if (recovery) return `${RECOVERY_ANSWERS[recovery.outcome]} in \`recovery/${recovery.failover}\``;
  const names = bugs.map(({ name = 'a failure', causeUnknown }) =>
    causeUnknown ? `${code([name])} with an unknown cause` : code([name]),
  );
  return [...new Set(names)].join(', ') || (hasFullAnswer(result) ? 'no bug' : 'no full answer');
};

const versionOf = (report: Report, side: Side): string => {
  const [version, ...variants] = report[side];
  return variants.length > 0 ? `${version} with ${code(variants)}` : version;
};

interface Row {
  readonly report: Report;
  readonly buggy: ReportResult;
  readonly control: ReportResult | undefined;
}

/** Tests whose finding has the name of the reported symptom, but is another failure. */
const OTHER_FAILURES = [
  // The client hung after a restart of the primary, and the report is about a frozen primary.
  { subject: 'ioredis-silent-primary.buggy', build: 'f92f4bfa' },
];

const isFound = ({ buggy, control }: Row): boolean =>
  buggy.hasSymptom &&
  control !== undefined &&
  hasFullAnswer(control) &&
  isFreeOfSymptom(control) &&
  !OTHER_FAILURES.some(({ subject, build }) => subject === buggy.subject && build === buggy.build);

/** Takes the first of `results` for each side, and leaves out a bug that was not tested. */
const rowsOf = (reports: readonly Report[], results: readonly ReportResult[]): Row[] =>
  reports.flatMap((report) => {
    const [buggy, control] = SIDES.map((side) =>
      results.find(({ subject }) => subject === subjectOf(report, side)),
    );
    return buggy ? { report, buggy, control } : [];
  });

const scoreOf = (rows: readonly Row[]): string =>
  `**${rows.filter(isFound).length} of ${rows.length}**`;

const testsIn = (rows: readonly Row[]): ReportResult[] =>
  rows.flatMap(({ buggy, control }) => (control ? [buggy, control] : [buggy]));

const tableOf = (rows: readonly Row[]): string =>
  paragraphs(
    table(
      ['library', 'reported symptom', 'found', 'answer for the bug', 'answer for its control'],
      rows.map((row) => [
        `[${row.report.worker.package}](${row.report.report})`,
        row.report.summary ?? '',
        isFound(row) ? '**yes**' : 'no',
        ...SIDES.map((side) => {
          const result = row[side];
          return `${versionOf(row.report, side)}: ${result ? answerIn(result) : 'not tested'}`;
        }),
      ]),
    ),
    methodOf(testsIn(rows).map((result) => ({ ...result, options: sharedOptions(result.for) }))),
  );

export const renderList = (
  reports: readonly Report[],
  results: readonly ReportResult[],
): string => {
  const first = rowsOf(reports, results);
  if (first.length === 0) return 'These reports have not been tested yet.';
  const firstResults = paragraphs(
    `In their first test, ${scoreOf(first)} bugs failed with their reported symptom, while their control did not have that symptom.`,
    tableOf(first),
  );
  const newest = rowsOf(reports, results.toReversed());
  const tests = testsIn(newest);
  const repeated = tests.filter((result) => !testsIn(first).includes(result));
  if (repeated.length === 0) return firstResults;
  const share = repeated.length === tests.length ? 'all' : `${repeated.length} of the`;
  return paragraphs(
    firstResults,
    `These bugs are no longer unseen, because they have guided the work on redlock-chaos since. We have repeated ${share} ${tests.length} tests. The next table has the newest result of each, in which ${scoreOf(newest)} are found.`,
    tableOf(newest),
  );
};

const SHOWN_LISTS = [2, 3, 4, 5];

export const renderSections = (
  reports: readonly Report[],
  results: readonly ReportResult[],
): { section: string; text: string }[] =>
  SHOWN_LISTS.map((list) => {
    const listed = reports.filter((report) => report.list === list);
    return { section: `production -- list-${list}`, text: renderList(listed, results) };
  });
