/**
 * Lays out the SUMMARY table that the terminal shows after several runs. Each scenario and lock has
 * one row, with its verdict, its time and what happened. The repetitions of `--trials` share that
 * row.
 */
import type { RunResult } from '../../model/verdict.ts';
import { asTrials, byScenarioAndLock } from '../outcome/trials.ts';
import { KNOWN_UNSAFE_IN_WORDS, verdictWord } from '../outcome/verdict-in-words.ts';
import type { SkippedRun } from '../report.ts';
import { cutTo, padLeft, padTo, widthOf } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { type SummaryRow, skippedRow, type TableCell, trialsRow } from './summary-line.ts';

interface Column {
  readonly heading: string;
  readonly cell: (row: SummaryRow) => TableCell;
  readonly pad: (text: string, width: number) => string;
}

/** Long enough for `failover-min-replicas-late`: similar names differ at the end. */
const LONGEST_NAME = 28;
const MIN_REMARK_WIDTH = 12;
/**
 * Words of this length are not broken to fit the last column:
 * `(violated:mutual-exclusion:expired-grant)`.
 */
const LONGEST_WORD = 41;
const SIGN_WIDTH = 3;
const GAP = 2;

export const renderSummary = (
  results: readonly RunResult[],
  skipped: readonly SkippedRun[],
  options: TerminalOptions,
): string => {
  const style = styleOf(options);
  const summaries = asTrials(results);
  const runsOfEachSummary = [...byScenarioAndLock(results).values()];
  const rows = [
    ...summaries.map((trials, index) => trialsRow(trials, runsOfEachSummary[index] ?? [], style)),
    ...groupSkipped(skipped).map((run) => skippedRow(run, style)),
  ];
  const hasRepeats = summaries.some(({ count }) => count > 1);
  const columns = columnsOf(rows, hasRepeats, style);
  const widths = columns.map((column) => widthIn(column, rows));
  const margin = SIGN_WIDTH + widths.reduce((sum, width) => sum + width + GAP, 0);
  // If long names leave no room for the last column, its text stands below each row.
  const wordWidths = rows.flatMap(({ remark }) => remark.split(' ')).map(widthOf);
  const neededForRemark = Math.min(LONGEST_WORD, Math.max(MIN_REMARK_WIDTH, ...wordWidths));
  const isRemarkBelow = margin + neededForRemark > style.width;
  const joinCells = (cells: readonly string[]): string => cells.join(' '.repeat(GAP));
  // One row of the table may take several lines of text, if its verdicts or its remark wrap.
  const table = rows.flatMap((row) => {
    // For each column, a function that returns its padded text on the given line.
    const cells = columns.map(({ cell, pad }, index) => {
      const { lines: texts, paint = (text) => text } = cell(row);
      return (lineIndex: number): string => paint(pad(texts[lineIndex] ?? '', widths[index] ?? 0));
    });
    const remark = isRemarkBelow ? [] : wrap(row.remark, style.width - margin, '');
    const lines = Array.from(
      { length: Math.max(1, row.verdict.lines.length, remark.length) },
      (_, lineIndex) =>
        `${lineIndex === 0 ? ` ${row.sign} ` : ' '.repeat(SIGN_WIDTH)}${joinCells([...cells.map((cell) => cell(lineIndex)), remark[lineIndex] ?? ''])}`.trimEnd(),
    );
    return isRemarkBelow ? [...lines, ...wrap(row.remark, style.width, '     ')] : lines;
  });
  const headings = joinCells([
    ...columns.map(({ heading, pad }, index) => pad(heading, widths[index] ?? 0)),
    ...(isRemarkBelow ? [] : ['what happened']),
  ]);
  const legend = results.some((result) => verdictWord(result) === 'KNOWN UNSAFE')
    ? ['', ...wrap(KNOWN_UNSAFE_IN_WORDS, style.width, '   ')]
    : [];
  return `\n ${style.bold('SUMMARY')}\n   ${style.dim(headings)}\n${[...table, ...legend].join('\n')}\n\n`;
};

/** Locks of a scenario that were skipped for the same reason share a row. */
const groupSkipped = (skipped: readonly SkippedRun[]): SkippedRun[] => {
  const rows = new Map<string, SkippedRun>();
  for (const run of skipped) {
    const key = JSON.stringify([run.scenario, run.reason]);
    const sameReason = rows.get(key);
    rows.set(key, sameReason ? { ...sameReason, lock: `${sameReason.lock}, ${run.lock}` } : run);
  }
  return [...rows.values()];
};

const plain = (text: string): TableCell => ({ lines: [text] });

/** The two columns of names share the width that the other columns leave. */
const columnsOf = (rows: readonly SummaryRow[], hasRepeats: boolean, style: Style): Column[] => {
  const fixedColumns: Column[] = [
    { heading: 'verdict', cell: ({ verdict }) => verdict, pad: padTo },
    ...(hasRepeats
      ? [{ heading: 'expected', cell: ({ trials }: SummaryRow) => plain(trials), pad: padTo }]
      : []),
    { heading: hasRepeats ? 'median' : 'time', cell: ({ time }) => plain(time), pad: padLeft },
  ];
  const fixedWidth =
    SIGN_WIDTH + fixedColumns.reduce((sum, column) => sum + GAP + widthIn(column, rows), 0) + GAP;
  const longest = Math.min(LONGEST_NAME, Math.floor((style.width - fixedWidth) / 2));
  return [
    { heading: 'scenario', cell: ({ scenario }) => plain(cutTo(scenario, longest)), pad: padTo },
    { heading: 'lock', cell: ({ lock }) => plain(cutTo(lock, longest)), pad: padTo },
    ...fixedColumns,
  ];
};

const widthIn = ({ heading, cell }: Column, rows: readonly SummaryRow[]): number =>
  Math.max(heading.length, ...rows.flatMap((row) => cell(row).lines.map(widthOf)));
