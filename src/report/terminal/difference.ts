/**
 * Draws the table that compares requests at once with the same requests one after the other. Cells
 * that are too long wrap inside their columns.
 */
import type { Difference } from '../../model/stored/difference.ts';
import {
  COLUMN_GAP,
  columnWidthsOf,
  differenceCells,
  lineOfCells,
  orderInWords,
} from '../outcome/difference-in-words.ts';
import { widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const INDENT = '     ';

/** Narrows the widest columns until all fit into `room`. */
const fittedWidths = (natural: readonly number[], room: number): number[] => {
  const cappedAt = (limit: number): number[] => natural.map((width) => Math.min(width, limit));
  let limit = room;
  while (cappedAt(limit).reduce((sum, width) => sum + width) > room) limit -= 1;
  return cappedAt(limit);
};

const rowLines = (row: readonly string[], widths: readonly number[]): string[] => {
  const columns = row.map((cell, column) => {
    const width = widths[column] ?? 0;
    // A cell that fits is not wrapped, since wrapping would change the spaces in a value.
    return widthOf(cell) <= width ? [cell] : wrap(cell, width, '');
  });
  const height = Math.max(...columns.map((lines) => lines.length));
  return Array.from(
    { length: height },
    (_, index) =>
      INDENT +
      lineOfCells(
        columns.map((lines) => lines[index] ?? ''),
        widths,
      ),
  );
};

export const drawDifferenceTable = (difference: Difference, style: Style): string[] => {
  const room = style.width - INDENT.length - 2 * COLUMN_GAP.length;
  const cells = differenceCells(difference, style.text);
  const widths = fittedWidths(columnWidthsOf(cells), room);
  const [headings = [], ...rows] = cells.map((row) => rowLines(row, widths));
  return [...headings.map((line) => style.dim(line)), ...rows.flat()];
};

/** Escaped, and fitted to the style's width. */
export const drawDifference = (difference: Difference, style: Style): string[] => [
  ...drawDifferenceTable(difference, style),
  ...orderInWords(difference).flatMap((sentence) =>
    wrap(style.text(sentence), style.width, INDENT),
  ),
];
