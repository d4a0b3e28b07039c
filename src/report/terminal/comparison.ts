/**
 * Compares several custom locks in the terminal, as for `run --lock ./a.mjs,./b.mjs`. It draws a
 * table with a row for each scenario and a column for each lock. Below it, each lock gets a list of
 * its bugs, its missing precautions, and the situations that were not tested.
 */
import { grouped } from '../../model/grouped.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import { MISTAKE_LABELS } from '../outcome/mistake-in-words.ts';
import { hitsLimit } from '../outcome/verdict-in-words.ts';
import type { Runs } from '../report.ts';
import { answersOf, applicableAmong } from '../scorecard/answers.ts';
import { entriesByMistake, scenariosOf } from '../scorecard/entries.ts';
import { type ScoredRun, scoredRun } from '../scorecard/scored-run.ts';
import { padTo, widthOf } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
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
  const runs = results.map(scoredRun);
  const runsAndSkips = [...results, ...skipped];
  const locks = [...new Set(runsAndSkips.map(({ lock }) => lock))];
  const runsOf = (lock: string) => runs.filter(({ result }) => result.lock === lock);
  const cellOf = (scenario: string, lock: string): Cell => {
    const run = runsOf(lock).find(({ result }) => result.scenario === scenario);
    if (run) return { text: run.word, paint: style[run.colour] };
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
  const sections = [
    [` ${style.bold('COMPARISON')}`, ...table],
    ...locks.map((lock, index) => [
      ` ${style.bold(style.text(isNumbered ? `(${index + 1}) ${lock}` : lock))}`,
      ...mistakeLines(runsOf(lock), style),
      ...untestedLines(runsOf(lock), style),
    ]),
    [` ${style.dim('Proofs and advice for every run: npx redlock-chaos report --open')}`],
  ];
  return `\n${sections.map((lines) => lines.join('\n')).join('\n\n')}\n\n`;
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

const untestedLines = (runs: readonly ScoredRun[], style: Style): string[] => {
  const { answers } = answersOf({ runs, skipped: [], isIncomplete: false });
  const untested = applicableAmong(answers, wordsOfRuns(runs.map(({ result }) => result))).filter(
    ({ outcome }) => outcome === 'not-tested',
  );
  return untested.length === 0
    ? []
    : wrap(
        `Not tested: ${untested.map(({ question }) => question).join('; ')}.`,
        style.width,
        '   ',
      );
};

/** One lock's mistakes and its limits. */
const mistakeLines = (runs: readonly ScoredRun[], style: Style): string[] => {
  const mistakes = entriesByMistake(runs).flatMap(({ mistake }) => mistake ?? []);
  const lines = mistakes.map(
    ({ kind, title, shownBy }) =>
      `${MISTAKE_LABELS[kind]}: ${title.replace(/\.$/, '')} (${scenariosOf(shownBy).join(', ')}).`,
  );
  const noMistakeLine =
    runs.length === 0
      ? 'No scenario was run.'
      : 'These runs name no bug and no missing precaution.';
  const limits = scenariosOf(runs.filter(({ result }) => hitsLimit(result)));
  const limitLines =
    limits.length > 0 ? [`Limits of every lock on its servers: ${limits.join(', ')}.`] : [];
  return [...(lines.length > 0 ? lines : [noMistakeLine]), ...limitLines].flatMap((line) =>
    wrap(style.text(line), style.width, '   '),
  );
};
