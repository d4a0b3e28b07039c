/**
 * Describes for the user how calls at once have ended, beside the serial order that comes closest.
 * The description names tables, columns and counts of rows. It has a value of the user's data only
 * with `--show-values`, since it goes into reports and run folders.
 */

import type { Side } from '../../../../model/app-request.ts';
import { ignoreValueOf, isKeyName } from '../../../../model/data-names.ts';
import { ALL_DIFFERENT, HIDDEN_VALUES } from '../../../../model/difference-cells.ts';
import { firstOfEach, grouped } from '../../../../model/grouped.ts';
import { list, plural } from '../../../../model/phrases.ts';
import type { Difference, DifferenceRow } from '../../../../model/stored/difference.ts';
import { textOfRow } from '../../../../model/table-changes.ts';
import { without } from '../../../../model/without.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { differingFacts } from '../../learn/facts/facts.ts';
import { splitColumn } from '../../learn/facts/fields.ts';
import { ANY_VALUE, DESCRIBED } from '../../learn/facts/readings.ts';
import type { Relation } from '../../learn/facts/relations.ts';
import { type RowChange, textOfChange } from '../../learn/facts/row-changes.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import type { Mismatch, Result } from './comparison.ts';
import { isReplyTable } from './reply-rows.ts';

const MOST_ROWS = 10;
/** Pairing rows by their similarity takes quadratic time, and a few pairs show all that matters. */
const MOST_PAIRED = 50;
const LONGEST_VALUE = 40;
export const REPLIES = 'replies';

interface DifferenceOptions {
  readonly nameOf: (side: Side) => string;
  readonly showsValues: boolean;
}

/** A line of the table, with the value of `--ignore` that would accept it. */
type Line = DifferenceRow & { readonly ignorable: string };

/** The name of a line about a column, or else about a whole table. */
export const subjectOf = (table: string, column?: string): Pick<Line, 'what' | 'ignorable'> => {
  const { root, path } = splitColumn(column ?? '');
  if (isReplyTable(table)) return { what: path ? `the field ${path}` : 'the body', ignorable: '' };
  if (isKeyName(table)) return { what: table, ignorable: ignoreValueOf(table) };
  if (column === undefined) return { what: table, ignorable: `table:${table}` };
  return { what: `${table}.${root}`, ignorable: `column:${table}.${root}`.toLowerCase() };
};

/**
 * Two long values may begin alike, so both are shown from shortly before their first difference.
 */
const valuesInWords = (values: readonly (string | null | undefined)[], path: string): string[] => {
  const texts = values.map(
    (value) => (value ?? 'null').replaceAll(DESCRIBED, '').replaceAll(/\s+/g, ' ') || "''",
  );
  const [one = '', other = ''] = texts;
  const firstDifference = `${one}\n`.split('').findIndex((letter, at) => letter !== other[at]);
  return texts.map((whole) => {
    const text =
      firstDifference < LONGEST_VALUE - 1
        ? whole
        : `…${whole.slice(firstDifference - LONGEST_VALUE / 2)}`;
    const shown = text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE - 1)}…` : text;
    return path ? `${path}: ${shown}` : shown;
  });
};

const differingColumns = (one: RowChange | undefined, other: RowChange | undefined): string[] =>
  Object.keys({ ...one?.values, ...other?.values }).filter(
    (column) => one?.values[column] !== other?.values[column],
  );

const withoutValues = (kind: RowChange['kind'], values: readonly unknown[]): string[] =>
  kind === 'changed' && values.includes(undefined)
    ? values.map((value) => (value === undefined ? 'unchanged' : 'changed'))
    : [...HIDDEN_VALUES];

/** One of the two rows is missing if only the other experiment has changed it. */
const columnLines = (
  inTurn: RowChange | undefined,
  atOnce: RowChange | undefined,
  showsValues: boolean,
): Line[] => {
  const { table, kind, before } = (inTurn ?? atOnce) as RowChange;
  return differingColumns(inTurn, atOnce).map((column) => {
    const values = [inTurn, atOnce].map((change) => change?.values[column]);
    const shown = values.map((value) => (value === undefined ? before?.[column] : value));
    const [first = '', second = ''] =
      showsValues && !(values.includes(ANY_VALUE) && values.includes(undefined))
        ? valuesInWords(shown, splitColumn(column).path)
        : withoutValues(kind, values);
    return { ...subjectOf(table, column), inTurn: first, atOnce: second };
  });
};

const twinsInWords = ({ items }: Pick<Relation, 'items'>): string => {
  const mostEqual = items.reduce((largest, count) => Math.max(largest, Number(count)), 1);
  return mostEqual === 1 ? ALL_DIFFERENT : `${mostEqual} are equal`;
};

const relationLine = (relation: Relation, trial: Result): Line => {
  const { name, kind, table, column, target } = relation;
  const found = trial.relations.find((other) => other.name === name) ?? { items: [] };
  const [inTurn, atOnce] = (
    {
      twins: [twinsInWords(relation), twinsInWords(found)],
      copy: [`as in a row of ${target}`, 'not as in that row'],
      reference: ['refers to one row', 'refers to another row'],
      renewal: ['changed', 'unchanged'],
    } as const
  )[kind];
  return { ...subjectOf(table, column), inTurn, atOnce };
};

/** Compares each row with the most similar row of the other experiment. */
const pairedLines = (
  inTurn: readonly RowChange[],
  atOnce: readonly RowChange[],
  showsValues: boolean,
): Line[] => {
  const unpaired = new Set(without(atOnce, inTurn, textOfChange).slice(0, MOST_PAIRED));
  const paired = without(inTurn, atOnce, textOfChange)
    .slice(0, MOST_PAIRED)
    .flatMap((row) => {
      const [partner] = [...unpaired]
        .filter(({ id }) => textOfRow(id) === textOfRow(row.id))
        .sort(
          (one, other) => differingColumns(row, one).length - differingColumns(row, other).length,
        );
      if (partner) unpaired.delete(partner);
      return columnLines(row, partner, showsValues);
    });
  return [...paired, ...[...unpaired].flatMap((row) => columnLines(undefined, row, showsValues))];
};

const countLine = (
  { table, kind, isDocument }: RowChange,
  inTurn: number,
  atOnce: number,
): Line => {
  const row = isDocument ? 'document' : 'row';
  const unit = table === WORK_NODE ? 'call' : `${kind} ${isKeyName(table) ? 'key' : row}`;
  return { ...subjectOf(table), inTurn: plural(inTurn, unit), atOnce: plural(atOnce, unit) };
};

/**
 * Returns the lines that differ, and as `context` the counts of new or removed rows that are the
 * same in both experiments.
 */
const linesOf = (inTurn: Result, atOnce: Result, showsValues: boolean) => {
  const partOf = ({ table, kind }: RowChange): string => `${table} ${kind}`;
  const differing: Line[] = [];
  const context: Line[] = [];
  for (const [part, [first]] of grouped([...inTurn.changes, ...atOnce.changes], partOf)) {
    const [one = [], other = []] = [inTurn, atOnce].map(({ changes }) =>
      changes.filter((change) => partOf(change) === part),
    );
    const hasSameCount = one.length === other.length;
    if (first.kind !== 'changed' && !(hasSameCount && isReplyTable(first.table))) {
      (hasSameCount ? context : differing).push(countLine(first, one.length, other.length));
    }
    if (first.kind === 'changed' || hasSameCount) {
      differing.push(...pairedLines(one, other, showsValues));
    }
  }
  const { relations } = differingFacts(inTurn, atOnce);
  differing.push(...relations.map((relation) => relationLine(relation, atOnce)));
  // Several rows may differ in one column, and the first stands for all.
  const firsts = firstOfEach(differing, ({ what, ignorable, inTurn: text }) =>
    ignorable.startsWith('table:') ? `${what} ${text}` : what,
  );
  return { differing: firsts, context };
};

/** A reply that a client has got many times in a row is listed once, as in `5 times 409`. */
export const repliesInWords = (calls: readonly ObservedCall[]): string => {
  const streaks: ObservedCall[][] = [];
  for (const call of calls) {
    const [previous] = streaks.at(-1) ?? [];
    const isRepeat = previous?.side === call.side && previous.inShort === call.inShort;
    if (isRepeat) streaks.at(-1)?.push(call);
    else streaks.push([call]);
  }
  return streaks
    .flatMap((streak) =>
      streak.length > 2
        ? `${streak.length} times ${streak[0]?.inShort}`
        : streak.map(({ inShort }) => inShort),
    )
    .join(', ');
};

/** If not all lines fit, each table gets one before any gets a second. */
const mainLinesOf = (lines: readonly Line[]): Line[] => {
  const firsts = firstOfEach(lines, ({ what }) => what.replace(/\.\w+$/, ''));
  const mainLines = [...new Set([...firsts, ...lines])].slice(0, MOST_ROWS);
  return lines.filter((line) => mainLines.includes(line));
};

export const differenceOf = (
  { trial, nearest, hasOtherReplies }: Mismatch,
  { nameOf, showsValues }: DifferenceOptions,
): Difference => {
  const { differing, context } = linesOf(nearest, trial, showsValues);
  // Both columns list the replies in the serial order's sequence.
  const sides = [...nearest.calls, ...trial.calls].map(({ side }) => side);
  const atOnce = trial.calls.toSorted(
    (one, other) => sides.indexOf(one.side) - sides.indexOf(other.side),
  );
  const replies = {
    what: REPLIES,
    inTurn: repliesInWords(nearest.calls) || 'none accepted',
    atOnce: repliesInWords(atOnce),
  };
  const shown = [...mainLinesOf(differing), ...context].slice(0, MOST_ROWS);
  const canBeIgnored = !hasOtherReplies && differing.length <= MOST_ROWS;
  return {
    rows: [replies, ...shown.map(({ ignorable: _, ...row }) => row)],
    order: nearest.calls.map(({ side }) => nameOf(side)),
    ignorable: canBeIgnored ? [...new Set(differing.map(({ ignorable }) => ignorable))] : [],
  };
};

export const differingNames = (sample: Result, trial: Result): string[] => [
  ...new Set(linesOf(sample, trial, false).differing.map(({ what }) => what)),
];

/** The names of all columns and tables that differ, and `REPLIES` if those do. */
export const harmOf = ({ trial, nearest, hasOtherReplies }: Mismatch): string[] => [
  ...(hasOtherReplies ? [REPLIES] : []),
  ...differingNames(nearest, trial),
];

/**
 * The columns and tables in which a race differs from the order that begins with its second call.
 * The first call would have written them otherwise, had it seen the second.
 */
export const dependentDataOf = (trial: Result, samples: readonly Result[]): string[] => {
  const reversed = trial.calls
    .map(({ side }) => side)
    .reverse()
    .join();
  const sample = samples.find(({ calls }) => calls.map(({ side }) => side).join() === reversed);
  return sample ? differingNames(sample, trial) : [];
};

const MOST_NAMED = 3;

/** What differs, such as `the replies and orders.state`. It has no values. */
export const differenceInWords = (mismatch: Mismatch): string => {
  const names = harmOf(mismatch).map((name, at) =>
    at === 0 && mismatch.hasOtherReplies ? 'the replies' : name,
  );
  const named = names.length > MOST_NAMED + 1 ? [...names.slice(0, MOST_NAMED), 'more'] : names;
  return list(named) || 'the data';
};
