/** The table at the end of several runs. All trials of a scenario and lock share a row. */
import type { RunResult } from '../../model/verdict.ts';
import { asTrials, byScenarioAndLock } from '../outcome/trials.ts';
import type { SkippedRun } from '../report.ts';
import { cutTo, padLeft, padTo, widthOf } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { type SummaryRow, skippedRow, type TableCell, trialsRow } from './summary-line.ts';

interface Column {
  readonly heading: string;
  readonly cell: (line: SummaryRow) => TableCell;
  readonly pad: (text: string, width: number) => string;
}

/** Long enough for `failover-min-replicas-late`: similar names differ at the end. */
const LONGEST_NAME = 28;
const LEAST_REMARK = 12;
/**
 * Words of this length are not broken to fit the last column:
 * `(violated:mutual-exclusion:expired-grant)`.
 */
const LONGEST_WORD = 41;
const SIGN = 3;
const GAP = 2;

export const renderSummary = (
  results: readonly RunResult[],
  skipped: readonly SkippedRun[],
  options: TerminalOptions,
): string => {
  const style = styleOf(options);
  const all = asTrials(results);
  const runs = [...byScenarioAndLock(results).values()];
  const lines = [
    ...all.map((trials, index) => trialsRow(trials, runs[index] ?? [], style)),
    ...groupSkipped(skipped).map((run) => skippedRow(run, style)),
  ];
  const repeated = all.some(({ count }) => count > 1);
  const columns = columnsOf(lines, repeated, style);
  const widths = columns.map((column) => widthIn(column, lines));
  const margin = SIGN + widths.reduce((sum, width) => sum + width + GAP, 0);
  // If long names leave no room for the last column, its text stands below each row.
  const words = lines.flatMap(({ remark }) => remark.split(' ')).map(widthOf);
  const below = margin + Math.min(LONGEST_WORD, Math.max(LEAST_REMARK, ...words)) > style.width;
  const row = (cells: readonly string[]): string => cells.join(' '.repeat(GAP));
  const table = lines.flatMap((line) => {
    const cells = columns.map(({ cell, pad }, index) => {
      const { lines: texts, paint = (text) => text } = cell(line);
      return (at: number): string => paint(pad(texts[at] ?? '', widths[index] ?? 0));
    });
    const remark = below ? [] : wrap(line.remark, style.width - margin, '');
    const rows = Array.from(
      { length: Math.max(1, line.verdict.lines.length, remark.length) },
      (_, at) =>
        `${at === 0 ? ` ${line.sign} ` : ' '.repeat(SIGN)}${row([...cells.map((cell) => cell(at)), remark[at] ?? ''])}`.trimEnd(),
    );
    return below ? [...rows, ...wrap(line.remark, style.width, '     ')] : rows;
  });
  const headings = row([
    ...columns.map(({ heading, pad }, index) => pad(heading, widths[index] ?? 0)),
    ...(below ? [] : ['what happened']),
  ]);
  return `\n ${style.bold('SUMMARY')}\n   ${style.dim(headings)}\n${table.join('\n')}\n\n`;
};

/** Locks of a scenario that were skipped for the same reason share a line. */
const groupSkipped = (skipped: readonly SkippedRun[]): SkippedRun[] => {
  const lines = new Map<string, SkippedRun>();
  for (const run of skipped) {
    const key = JSON.stringify([run.scenario, run.reason]);
    const sameReason = lines.get(key);
    lines.set(key, sameReason ? { ...sameReason, lock: `${sameReason.lock}, ${run.lock}` } : run);
  }
  return [...lines.values()];
};

const plain = (text: string): TableCell => ({ lines: [text] });

/** The two columns of names share the width that the other columns leave. */
const columnsOf = (lines: readonly SummaryRow[], repeated: boolean, style: Style): Column[] => {
  const fixedColumns: Column[] = [
    { heading: 'verdict', cell: ({ verdict }) => verdict, pad: padTo },
    ...(repeated
      ? [{ heading: 'expected', cell: ({ trials }: SummaryRow) => plain(trials), pad: padTo }]
      : []),
    { heading: repeated ? 'median' : 'time', cell: ({ time }) => plain(time), pad: padLeft },
  ];
  const fixedWidth =
    SIGN + fixedColumns.reduce((sum, column) => sum + GAP + widthIn(column, lines), 0) + GAP;
  const longest = Math.min(LONGEST_NAME, Math.floor((style.width - fixedWidth) / 2));
  return [
    { heading: 'scenario', cell: ({ scenario }) => plain(cutTo(scenario, longest)), pad: padTo },
    { heading: 'lock', cell: ({ lock }) => plain(cutTo(lock, longest)), pad: padTo },
    ...fixedColumns,
  ];
};

const widthIn = ({ heading, cell }: Column, lines: readonly SummaryRow[]): number =>
  Math.max(heading.length, ...lines.flatMap((line) => cell(line).lines.map(widthOf)));
