/**
 * Draws a proof with one line for each query, so that a whole finding fits one screen.
 *
 * A stored proof has no field for what the test did to a query, so this file recognises that by the
 * words of its lines.
 */

import { type Condition, conditionOf, shortCondition } from '../../model/sql-condition.ts';
import type { Proof, ProofLine } from '../../model/stored/breach.ts';
import type { Difference, DifferenceRow } from '../../model/stored/difference.ts';
import { DECIDING_MARK } from '../outcome/proof-in-words.ts';
import { headOf, padTo, widest, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawDifferenceTable } from './difference.ts';

const INDENT = '     ';
/**
 * A longer proof keeps the lines around its delayed, failed and marked queries. A query is marked
 * if it has `decides`.
 */
const MAX_LINES = 10;
const MAX_DIFFERENCES = 4;

/** The query from its WHERE on, or as much of its condition as fits. */
const endOf = (query: string, condition: Condition, room: number, style: Style): string => {
  const whole = style.text(query.slice(condition.at));
  return widthOf(whole) <= room ? whole : headOf(style.text(shortCondition(condition, room)), room);
};

/**
 * Cuts the middle out of a query that is wider than `room`. The start has the verb and the table,
 * and the end has the condition, as in `UPDATE orders SET … WHERE id = 1`.
 */
const shortened = (query: string, room: number, style: Style): string => {
  const text = style.text(query);
  if (widthOf(text) <= room) return text;
  const ellipsis = style.text(' … ');
  // The proof may already have replaced parts of the query by `…`. `start` then ends at the first
  // of those, or at the second in `SELECT … FROM orders`, so that the table stays.
  const condition = conditionOf(query);
  const [start = ''] = style
    .text(query.slice(0, condition?.at))
    .split(ellipsis)
    .map((part, _, [, next]) => (part === 'SELECT' ? part + ellipsis + next : part));
  const verbAndTable = /^.*?\b(?:FROM|UPDATE|INTO) \S+/i.exec(start)?.[0] ?? start;
  const roomOfEnd = Math.floor(Math.max(room / 2, room - widthOf(`${verbAndTable} ${ellipsis}`)));
  const end = condition ? endOf(query, condition, roomOfEnd, style) : '';
  // The replacement drops the last word if it was cut.
  const head = headOf(`${start.trimEnd()} `, room - widthOf(ellipsis + end)).replace(/,? \S*$/, '');
  return `${head}${ellipsis}${end}`.trimEnd();
};

/**
 * Drops two notes of the test: the count of omitted queries, and the note that it holds a query
 * back. The outcome of the held query says that already.
 */
const isInformative = ({ actor, text }: ProofLine): boolean =>
  actor !== 'test' || !/^hold back (?:the \w+ \w+ )?\S+'s |not shown\)$/.test(text);

/**
 * Matches an error, or a remark after the reply, as in `OK, held back by the test`. A mere count,
 * as in `OK, 3 times`, is no remark.
 */
const NOTABLE_OUTCOME = /, (?!\d+ times$)|error|failed/i;

/** Events, marked queries and queries with a notable outcome are always shown. */
const isCentral = ({ decides, node, outcome = '' }: ProofLine): boolean =>
  decides !== undefined || node === undefined || NOTABLE_OUTCOME.test(outcome);

const mainLinesOf = ({ proof }: Proof): ProofLine[] => {
  const lines = proof.filter(isInformative);
  const centralIndexes = lines.flatMap((line, at) => (isCentral(line) ? at : []));
  const distanceOf = (line: ProofLine): number =>
    Math.min(lines.length, ...centralIndexes.map((at) => Math.abs(at - lines.indexOf(line))));
  // The same queries of the other request show what the marked ones have collided with.
  const counterparts = lines.filter(({ text, actor }) =>
    lines.some((marked) => marked.decides && marked.text === text && marked.actor !== actor),
  );
  const byImportance = new Set([
    ...lines.filter(isCentral),
    ...counterparts,
    ...lines.toSorted((one, other) => distanceOf(one) - distanceOf(other)),
  ]);
  const shownLines = [...byImportance].slice(0, Math.max(MAX_LINES, centralIndexes.length));
  return lines.filter((line) => shownLines.includes(line));
};

export const drawShortProof = (proof: Proof, style: Style): string[] => {
  const lines = mainLinesOf(proof);
  const actorWidth = widest(lines.map(({ actor }) => style.text(actor)));
  const textColumn = INDENT.length + actorWidth + 2;
  return lines.flatMap(({ actor, text, outcome = '', decides }) => {
    const margin = decides ? `   ${style.bold(style.red(DECIDING_MARK))} ` : INDENT;
    const query = shortened(text, style.width - textColumn, style);
    const start = `${margin}${padTo(style.text(actor), actorWidth)}  ${query}`;
    const remark = style.text(outcome);
    if (textColumn + widthOf(`${query}  ${remark}`) <= style.width) {
      return remark === '' ? start : `${start}  ${style.dim(remark)}`;
    }
    return [start, ...wrap(remark, style.width, ' '.repeat(textColumn + 2)).map(style.dim)];
  });
};

/** Keeps the row of the replies and a few others, beginning with the row that the title names. */
export const drawShortDifference = (
  difference: Difference,
  title: string,
  style: Style,
): string[] => {
  const [repliesRow, ...dataRows] = difference.rows;
  // Rows that differ come first, and among them the row that the title names.
  const rankOf = ({ what, inTurn, atOnce }: DifferenceRow): number =>
    2 * Number(inTurn === atOnce) + Number(!title.split(' ').includes(what));
  const sorted = dataRows.toSorted((one, other) => rankOf(one) - rankOf(other));
  const differingCount = sorted.filter(({ inTurn, atOnce }) => inTurn !== atOnce).length;
  const rows = sorted.slice(0, Math.min(Math.max(differingCount, 2), MAX_DIFFERENCES));
  const notes = [
    new Set(difference.order).size > 1 &&
      `"One after the other" shows ${difference.order.join(', then ')}.`,
    differingCount > rows.length && 'More data differs.',
  ];
  return [
    ...drawDifferenceTable(
      { ...difference, rows: repliesRow ? [repliesRow, ...rows] : rows },
      style,
    ),
    ...wrap(style.text(notes.filter(Boolean).join(' ')), style.width, INDENT),
  ];
};
