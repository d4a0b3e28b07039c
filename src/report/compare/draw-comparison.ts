/** Draws a comparison in the terminal. */

import { blocksOf, markOf } from '../terminal/draw-tables.ts';
import { padTo, widest, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { bugListOf, choicesOf } from './choices.ts';
import type { Comparison } from './figures.ts';
import { type Cell, notesOf, sectionsOf } from './table.ts';

const GAP = 2;
const INDENT = '   ';

const widthOfCell = ({ text, mark }: Cell): number => widthOf(text) + (mark ? 2 : 0);

const tableLines = (comparison: Comparison, style: Style): string[] => {
  const sections = sectionsOf(comparison);
  const rows = sections.flatMap((section) => section.rows);
  const nameWidth = widest(rows.map(({ name }) => name)) + GAP;
  const columns = comparison.locks.map(({ name }, index) => {
    const heading = style.text(name);
    const cells = rows.flatMap((row) => row.cells[index] ?? []);
    return { heading, index, width: Math.max(widthOf(heading), ...cells.map(widthOfCell)) + GAP };
  });
  const drawCell = ({ text, mark }: Cell, width: number): string =>
    mark ? `${markOf(mark, style)} ${padTo(text, width - 2)}` : padTo(text, width);
  const line = (name: string, cells: readonly string[]): string =>
    `${INDENT}${padTo(name, nameWidth)}${cells.join('')}`.trimEnd();
  return blocksOf(columns, style.width - INDENT.length - nameWidth).flatMap((block) => [
    '',
    style.bold(
      line(
        '',
        block.map(({ heading, width }) => padTo(heading, width)),
      ),
    ),
    ...sections.flatMap((section) => [
      ` ${style.bold(section.title)}`,
      ...section.rows.flatMap(({ name, cells }) => {
        const drawn = block.map(({ index, width }) =>
          drawCell(cells[index] ?? { text: '' }, width),
        );
        return drawn.join('').trim() === '' ? [] : line(name, drawn);
      }),
    ]),
  ]);
};

export const drawComparison = (comparison: Comparison, style: Style): string => {
  const paragraph = (text: string, indent = ' '): string[] =>
    wrap(style.text(text), style.width, indent);
  const lines = [
    ...tableLines(comparison, style),
    '',
    ...notesOf(comparison).flatMap((note) => paragraph(note).map(style.dim)),
    ...[...bugListOf(comparison), ...choicesOf(comparison)].flatMap(({ lead, locks }) => [
      '',
      ...paragraph(lead),
      ...locks.flatMap((lock) => paragraph(lock, INDENT)),
    ]),
  ];
  return `${lines.join('\n')}\n\n`;
};
