/**
 * Compares several custom locks in the terminal, as for `run --lock ./a.mjs,./b.mjs`. It draws a
 * table with a row for each scenario and a column for each lock.
 */
import { grouped } from '../../model/grouped.ts';
import { anyOf } from '../../model/phrases.ts';
import { answerOf } from '../answer/answer.ts';
import { hasResult } from '../answer/problem.ts';
import { colourOf, verdictWord } from '../outcome/verdict-in-words.ts';
import type { Runs } from '../report.ts';
import { padTo, widthOf } from '../text/columns.ts';
import { styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const GAP = '  ';

interface Cell {
  readonly text: string;
  readonly paint: (text: string) => string;
}

export const renderComparison = (
  { runs: results, skipped }: Pick<Runs, 'runs' | 'skipped'>,
  options: TerminalOptions,
): string => {
  const style = styleOf(options);
  const runsAndSkips = [...results, ...skipped];
  const locks = [...new Set(runsAndSkips.map(({ lock }) => lock))];
  const cellOf = (scenario: string, lock: string): Cell => {
    const run = results.find((result) => result.lock === lock && result.scenario === scenario);
    if (run) return { text: verdictWord(run), paint: style[colourOf(run)] };
    return {
      text: skipped.some((skip) => skip.scenario === scenario && skip.lock === lock)
        ? 'skipped'
        : '-',
      paint: style.dim,
    };
  };
  const rowsUnder = (headings: readonly string[]): Cell[][] => [
    ['scenario', ...headings].map((text) => ({ text: style.text(text), paint: style.dim })),
    ...[...grouped(runsAndSkips, ({ scenario }) => scenario).keys()].map((scenario) => [
      { text: style.text(scenario), paint: (text: string) => text },
      ...locks.map((lock) => cellOf(scenario, lock)),
    ]),
  ];
  // Shortened paths could look alike, so a table that is too wide numbers its locks instead.
  const isNumbered =
    widthsOf(rowsUnder(locks)).reduce((sum, width) => sum + width + GAP.length, 1) > style.width;
  const table = drawTable(
    rowsUnder(isNumbered ? locks.map((_, index) => `(${index + 1})`) : locks),
  );
  const legend = locks.flatMap((lock, index) =>
    isNumbered ? wrap(style.text(`(${index + 1}) ${lock}`), style.width, '   ') : [],
  );
  // A column without failures must not be taken for a lock that survives everything.
  const gaps = locks.flatMap((lock) => {
    const isOwn = (run: { readonly lock: string }): boolean => run.lock === lock;
    const { rows } = answerOf({
      runs: results.filter(isOwn),
      skipped: skipped.filter(isOwn),
    }).situations;
    const open = rows.flatMap((row) => (hasResult(row) ? [] : row.question));
    const text = `Not tested on ${lock}: what happens if ${anyOf(open)}.`;
    return open.length > 0 ? ['', ...wrap(style.text(text), style.width, '   ')] : [];
  });
  return `\n${[` ${style.bold('COMPARISON')}`, ...table, ...legend, ...gaps].join('\n')}\n\n`;
};

const widthsOf = (rows: readonly (readonly Cell[])[]): number[] =>
  (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => widthOf(row[column]?.text ?? ''))),
  );

const drawTable = (rows: readonly (readonly Cell[])[]): string[] => {
  const widths = widthsOf(rows);
  const padded = (text: string, column: number) =>
    column === widths.length - 1 ? text : padTo(text, widths[column] ?? 0);
  return rows.map(
    (row) => `   ${row.map(({ text, paint }, column) => paint(padded(text, column))).join(GAP)}`,
  );
};
