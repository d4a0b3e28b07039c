/**
 * Renders the results for `docs/unseen-bugs.md`. The score of a list's first tests always stays on
 * the page, because a later test is of a bug that has been seen.
 */
import { join } from 'node:path';
import { code, methodOf, paragraphs, table } from '../../harness/markdown.ts';
import type { Result, RunConditions } from '../../harness/results.ts';
import { type Report, SIDES, type Side, subjectOf } from './reports.ts';

export const PAGE = 'unseen-bugs';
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

interface Failure {
  readonly name?: string | undefined;
  readonly causeUnknown?: boolean | undefined;
  readonly scenarios: readonly string[];
}

export interface ReportResult
  extends Pick<Result, 'subject' | 'exitCode' | 'build'>,
    RunConditions {
  readonly hasSymptom: boolean;
  readonly bugs: readonly Failure[];
  readonly precautions: readonly Failure[];
  readonly for: string;
}

const findingsIn = ({ bugs, exitCode }: ReportResult): string => {
  const names = bugs.map(({ name = 'a failure', causeUnknown }) =>
    causeUnknown ? `${code([name])} with an unknown cause` : code([name]),
  );
  return [...new Set(names)].join(', ') || (exitCode === 0 ? 'no bug' : 'no full answer');
};

const versionOf = (report: Report, side: Side): string => {
  const [version, ...variants] = report[side];
  return variants.length > 0 ? `${version} with ${code(variants)}` : version;
};

interface Row {
  readonly report: Report;
  readonly buggy: ReportResult;
  readonly control: ReportResult;
}

const isFound = ({ buggy, control }: Row): boolean => buggy.hasSymptom && !control.hasSymptom;

/** Takes the first of `results` for each side, and leaves out a report that lacks a side. */
const rowsOf = (reports: readonly Report[], results: readonly ReportResult[]): Row[] =>
  reports.flatMap((report) => {
    const [buggy, control] = SIDES.map((side) =>
      results.find(({ subject }) => subject === subjectOf(report, side)),
    );
    return buggy && control ? { report, buggy, control } : [];
  });

const scoreOf = (rows: readonly Row[]): string =>
  `**${rows.filter(isFound).length} of ${rows.length}**`;

const renderList = (reports: readonly Report[], results: readonly ReportResult[]): string => {
  const first = rowsOf(reports, results);
  const newest = rowsOf(reports, results.toReversed());
  const shown = newest.flatMap(({ buggy, control }) => [buggy, control]);
  const repeated = shown.filter(
    (result) => !first.some(({ buggy, control }) => result === buggy || result === control),
  );
  const foundCell = (row: Row): string => {
    if (!isFound(row)) return 'no';
    const wasMissed = first.some((early) => early.report === row.report && !isFound(early));
    return wasMissed ? 'yes, but not at first' : '**yes**';
  };
  const score = `In their first test, ${scoreOf(first)} bugs failed with their reported symptom, while their control did not have that symptom.`;
  return paragraphs(
    repeated.length === 0
      ? score
      : `${score} These bugs are no longer unseen, because they have guided the work on redlock-chaos since. We have repeated ${repeated.length} of the ${shown.length} tests. The table has the newest result of each, in which ${scoreOf(newest)} are found.`,
    table(
      ['library', 'reported symptom', 'found', 'answer for the bug', 'answer for its control'],
      newest.map((row) => [
        `[${row.report.worker.package}](${row.report.report})`,
        row.report.summary ?? '',
        foundCell(row),
        `${versionOf(row.report, 'buggy')}: ${findingsIn(row.buggy)}`,
        `${versionOf(row.report, 'control')}: ${findingsIn(row.control)}`,
      ]),
    ),
    methodOf(
      shown.map((result) => ({ ...result, options: sharedOptions(result.for), parallel: 1 })),
    ),
  );
};

const SHOWN_LISTS = [
  { list: 2, title: 'Locks, queues and schedulers' },
  { list: 3, title: 'Sentinel and Cluster' },
];

export const renderResults = (
  reports: readonly Report[],
  results: readonly ReportResult[],
): string =>
  paragraphs(
    ...SHOWN_LISTS.flatMap(({ list, title }) => {
      const listed = reports.filter((report) => report.list === list);
      const isMeasured = rowsOf(listed, results).length > 0;
      return isMeasured ? [`## ${title}`, renderList(listed, results)] : [];
    }),
  );
