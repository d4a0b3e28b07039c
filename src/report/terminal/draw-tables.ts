/**
 * Draws the table of the situations, and that of the failovers:
 *
 *     works again after                      Redis        PostgreSQL
 *     killed   the primary is killed         ✓ 0.7 s      ✓ 1.3 s
 *     demoted  the primary is demoted        ✗ stuck #1   ✗ stuck #2
 *     confirmed work  ✓ 312 confirmed, 314 stored in orders
 */

import { type Answer, testedInWords } from '../answer/answer.ts';
import { WORKS_AGAIN } from '../answer/failovers.ts';
import {
  type Cell,
  cellInWords,
  type FailoverTable,
  failoverTableOf,
  type Mark,
  type Row,
  situationRowsOf,
} from '../answer/tables.ts';
import { padTo, widest, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const GAP = 2;

export const markOf = (mark: Mark, style: Style): string =>
  ({
    pass: style.green(style.pass),
    fails: style.red(style.fail),
    accepted: style.yellow('!'),
    open: style.yellow(style.unsure),
    untested: style.dim(style.aside),
    note: style.dim(style.note),
  })[mark];

interface Column {
  readonly heading: string;
  readonly cells: readonly Cell[];
  readonly width: number;
}

const columnsOf = ({ servers, kinds }: FailoverTable, style: Style): Column[] =>
  servers.map((server, index) => {
    const heading = style.text(server);
    const cells = kinds.flatMap((kind) => kind.cells[index] ?? []);
    const texts = cells.map((cell) => `x ${cellInWords(cell)}`);
    return { heading, cells, width: widest([heading, ...texts]) + GAP };
  });

/** The columns that do not fit beside each other go into a further block below. */
export const blocksOf = <Sized extends Pick<Column, 'width'>>(
  columns: readonly Sized[],
  room: number,
): Sized[][] => {
  const blocks: Sized[][] = [];
  let used = Number.POSITIVE_INFINITY;
  for (const column of columns) {
    if (used + column.width - GAP > room) {
      blocks.push([]);
      used = 0;
    }
    blocks.at(-1)?.push(column);
    used += column.width;
  }
  return blocks;
};

/** A cell needs this much room beside its name. Otherwise it stands below. */
const NARROWEST_CELL = 30;

const rowLines = ({ name, cell }: Row, nameWidth: number, style: Style): string[] => {
  const shownName = style.text(name);
  const isBeside = nameWidth + NARROWEST_CELL <= style.width && widthOf(shownName) < nameWidth;
  const margin = isBeside ? nameWidth : 2;
  const text = style.text(cellInWords(cell));
  const [first = '', ...more] = wrap(text, style.width, ' '.repeat(1 + margin + 2));
  return [
    ...(isBeside ? [] : wrap(shownName, style.width, ' ')),
    ` ${padTo(isBeside ? shownName : '', margin)}${markOf(cell.mark, style)} ${first.trimStart()}`,
    ...more,
  ];
};

/** A longer name gets a line of its own, and does not widen the column of the others. */
const WIDEST_NAME = 48;

export const drawSituationTable = (answer: Answer, style: Style): string[] => {
  const rows = situationRowsOf(answer);
  if (rows.length === 0) return [];
  const names = rows.map(({ name }) => style.text(name));
  const nameWidth = widest(names.filter((name) => widthOf(name) <= WIDEST_NAME)) + GAP;
  return [
    ...wrap(style.text(`${testedInWords(answer)}: what if`), style.width, ' ').map(style.bold),
    ...rows.flatMap((row) => rowLines(row, nameWidth, style)),
  ];
};

export const drawFailoverTable = (answer: Answer, style: Style): string[] => {
  const table = failoverTableOf(answer);
  const { kinds, topics } = table;
  const columns = columnsOf(table, style);
  const nameWidth = widest([...kinds, ...topics].map(({ name }) => name)) + GAP;
  const withMeanings = nameWidth + widest(kinds.map(({ meaning }) => meaning)) + GAP;
  const showsMeanings = blocksOf(columns, style.width - 1 - withMeanings).length <= 1;
  const margin = Math.max(widthOf(WORKS_AGAIN) + GAP, showsMeanings ? withMeanings : nameWidth);
  const cellLine = (block: readonly Column[], row: number): string =>
    block
      .flatMap(({ cells, width }) => {
        const cell = cells[row];
        return cell ? `${markOf(cell.mark, style)} ${padTo(cellInWords(cell), width - 2)}` : [];
      })
      .join('');
  const kindLines = blocksOf(columns, style.width - 1 - margin).flatMap((block) => [
    ` ${style.bold(
      padTo(WORKS_AGAIN, margin) +
        block
          .map(({ heading, width }) => padTo(heading, width))
          .join('')
          .trimEnd(),
    )}`,
    ...kinds.map(({ name, meaning }, row) => {
      const rest = padTo(showsMeanings ? meaning : '', margin - nameWidth);
      return ` ${padTo(name, nameWidth)}${style.dim(rest)}${cellLine(block, row)}`.trimEnd();
    }),
  ]);
  const title = kinds.length === 0 && topics.length > 0 ? [` ${style.bold('in a failover')}`] : [];
  return [...title, ...kindLines, ...topics.flatMap((row) => rowLines(row, nameWidth, style))];
};
