/**
 * Words and lays out what the serial check has found: how requests at once have ended, beside the
 * same requests one after the other. All formats share these texts, and escape them themselves.
 *
 *                  one after the other   at once
 *   replies        200, 409              200, 200
 *   orders.state   paid                  cancelled
 */

import { HIDDEN_VALUES } from '../../model/difference-cells.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { Difference, DifferenceRow } from '../../model/stored/difference.ts';
import { padTo, widthOf } from '../text/columns.ts';
import { escapeText } from '../text/escape.ts';

export const headingsOf = ({ hasFault }: Difference): DifferenceRow => ({
  what: '',
  inTurn: 'one after the other',
  atOnce: hasFault ? 'with the fault' : 'at once',
});

export const COLUMN_GAP = '   ';

/** The three cells of the headings, and then those of each row. */
export const differenceCells = (
  difference: Difference,
  escapeCell: (text: string) => string,
): string[][] =>
  [headingsOf(difference), ...difference.rows].map(({ what, inTurn, atOnce }) =>
    [what, inTurn, atOnce].map((cell) => escapeCell(cell)),
  );

export const columnWidthsOf = (cells: readonly (readonly string[])[]): number[] =>
  [0, 1, 2].map((column) => Math.max(...cells.map((row) => widthOf(row[column] ?? ''))));

export const lineOfCells = (cells: readonly string[], widths: readonly number[]): string =>
  cells
    .map((cell, column) => padTo(cell, widths[column] ?? 0))
    .join(COLUMN_GAP)
    .trimEnd();

/** One line for each row, for formats without a width. */
export const differenceTable = (difference: Difference): string[] => {
  const cells = differenceCells(difference, escapeText);
  const widths = columnWidthsOf(cells);
  return cells.map((row) => lineOfCells(row, widths));
};

/**
 * The sentences below the table: which order it shows, unless a request races with itself, and how
 * to see hidden values.
 */
export const orderInWords = ({ order, rows }: Difference): string[] => [
  ...(new Set(order).size < 2
    ? []
    : [
        `"One after the other" shows ${order.join(', then ')}. No other order gives the result on the right either.`,
      ]),
  ...(rows.some(({ atOnce }) => atOnce === HIDDEN_VALUES[1])
    ? ['Reports hide the values of your rows. To see them, add --show-values.']
    : []),
];

export const IGNORE_OFFER = 'If that difference is harmless, add';

/** The option that accepts the difference. There is none for a whole table, which would hide too much. */
export const ignoreOptionOf = (difference: Difference | undefined): string | undefined =>
  difference?.ignorable.length && !difference.ignorable.some((name) => name.startsWith('table:'))
    ? shellWords(['--ignore', difference.ignorable.join(',')])
    : undefined;
