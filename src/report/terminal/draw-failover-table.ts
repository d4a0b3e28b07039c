/**
 * Draws the table of all failovers:
 *
 *     works again after                      Redis        PostgreSQL
 *     killed   the primary is killed         ✓ 0.7 s      ✓ 1.3 s
 *     demoted  the primary is demoted        ! stuck #1   ! stuck #2
 *     confirmed work  ✓ 312 of 312 stored in orders
 */

import {
  type Cell,
  cellInWords,
  type FailoverTable,
  TABLE_TITLE,
} from '../problems/failover-table.ts';
import type { ProblemLevel } from '../problems/problem.ts';
import { padTo, widest, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const GAP = 2;

export const markOf = (mark: Cell['mark'] | ProblemLevel, style: Style): string =>
  ({
    pass: style.green(style.pass),
    failure: style.red(style.fail),
    warning: style.yellow('!'),
    unsure: style.yellow(style.unsure),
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
const blocksOf = (columns: readonly Column[], room: number): Column[][] => {
  const blocks: Column[][] = [];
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

export const drawFailoverTable = (table: FailoverTable, style: Style): string[] => {
  const { kinds, topics } = table;
  const columns = columnsOf(table, style);
  const nameWidth = widest([...kinds, ...topics].map(({ name }) => name)) + GAP;
  const withMeanings = nameWidth + widest(kinds.map(({ meaning }) => meaning)) + GAP;
  const showsMeanings = blocksOf(columns, style.width - 1 - withMeanings).length <= 1;
  const margin = Math.max(widthOf(TABLE_TITLE) + GAP, showsMeanings ? withMeanings : nameWidth);
  const cellLine = (block: readonly Column[], row: number): string =>
    block
      .flatMap(({ cells, width }) => {
        const cell = cells[row];
        return cell ? `${markOf(cell.mark, style)} ${padTo(cellInWords(cell), width - 2)}` : [];
      })
      .join('');
  const kindLines = blocksOf(columns, style.width - 1 - margin).flatMap((block) => [
    ` ${style.bold(
      padTo(TABLE_TITLE, margin) +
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
  const topicLines = topics.flatMap(({ name, cell }) => {
    const indent = ' '.repeat(1 + nameWidth + 2);
    const [first = '', ...more] = wrap(style.text(cellInWords(cell)), style.width, indent);
    return [` ${padTo(name, nameWidth)}${markOf(cell.mark, style)} ${first.trimStart()}`, ...more];
  });
  return [...kindLines, ...topicLines];
};
