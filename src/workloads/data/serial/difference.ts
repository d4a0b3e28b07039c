/**
 * Describes for the user how calls at once have ended, beside the serial order that comes closest.
 * The description names tables, columns and counts of rows. It has a value of the user's data only
 * with `--show-values`, since it goes into reports and run folders.
 */

import type { Side } from '../../../model/app-request.ts';
import { type Difference, type DifferenceRow, HIDDEN_VALUES } from '../../../model/duty.ts';
import { grouped } from '../../../model/grouped.ts';
import { list, plural } from '../../../model/phrases.ts';
import { textOfRow } from '../../../model/table-changes.ts';
import { without } from '../../../model/without.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import type { Mismatch, Result } from './comparison.ts';
import type { ObservedCall } from './observation.ts';
import { type RowChange, textOfChange } from './row-changes.ts';
import { ANY_VALUE } from './varying-columns.ts';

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

const valueInWords = (value: string | null | undefined): string => {
  if (value === ANY_VALUE) return 'not null';
  if (value === null || value === undefined) return 'null';
  const text = value.replaceAll(/\s+/g, ' ') || "''";
  return text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE - 1)}…` : text;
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
    const [first = '', second = ''] = showsValues
      ? values.map((value) => valueInWords(value === undefined ? before?.[column] : value))
      : withoutValues(kind, values);
    const what = `${table}.${column}`;
    return { what, inTurn: first, atOnce: second, ignorable: `column:${what.toLowerCase()}` };
  });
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

const countLine = ({ table, kind }: RowChange, inTurn: number, atOnce: number): Line => {
  const unit = table === WORK_NODE ? 'call' : `${kind} row`;
  return {
    what: table,
    inTurn: plural(inTurn, unit),
    atOnce: plural(atOnce, unit),
    ignorable: `table:${table}`,
  };
};

/** `context` has the tables with as many new or removed rows in both experiments. */
const linesOf = (inTurn: Result, atOnce: Result, showsValues: boolean) => {
  const partOf = ({ table, kind }: RowChange): string => `${table} ${kind}`;
  const differing: Line[] = [];
  const context: Line[] = [];
  for (const [part, [first]] of grouped([...inTurn.changes, ...atOnce.changes], partOf)) {
    const [one = [], other = []] = [inTurn, atOnce].map(({ changes }) =>
      changes.filter((change) => partOf(change) === part),
    );
    const hasSameCount = one.length === other.length;
    if (first.kind !== 'changed') {
      (hasSameCount ? context : differing).push(countLine(first, one.length, other.length));
    }
    if (first.kind === 'changed' || hasSameCount) {
      differing.push(...pairedLines(one, other, showsValues));
    }
  }
  // Several rows may differ in one column, and the first stands for all.
  const byName = grouped(differing, ({ what, ignorable, inTurn: text }) =>
    ignorable.startsWith('table:') ? `${what} ${text}` : what,
  );
  return { differing: [...byName.values()].map(([line]) => line), context };
};

/** A reply that a client has got many times in a row is listed once, as in `5 times 409`. */
export const repliesInWords = (calls: readonly ObservedCall[]): string => {
  const runs: ObservedCall[][] = [];
  for (const call of calls) {
    const [previous] = runs.at(-1) ?? [];
    const isRepeat = previous?.side === call.side && previous.inShort === call.inShort;
    if (isRepeat) runs.at(-1)?.push(call);
    else runs.push([call]);
  }
  return runs
    .flatMap((run) =>
      run.length > 2 ? `${run.length} times ${run[0]?.inShort}` : run.map(({ inShort }) => inShort),
    )
    .join(', ');
};

export const differenceOf = (
  trial: Result,
  { nearest, hasOtherReplies }: Mismatch,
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
  const shown = [...differing, ...context].slice(0, MOST_ROWS);
  const canBeIgnored = !hasOtherReplies && differing.length <= MOST_ROWS;
  return {
    rows: [replies, ...shown.map(({ ignorable: _, ...row }) => row)],
    order: nearest.calls.map(({ side }) => nameOf(side)),
    ignorable: canBeIgnored ? [...new Set(differing.map(({ ignorable }) => ignorable))] : [],
  };
};

const differingNames = (sample: Result, trial: Result): string[] => [
  ...new Set(linesOf(sample, trial, false).differing.map(({ what }) => what)),
];

/** The names of all columns and tables that differ, and `REPLIES` if those do. */
export const harmOf = (trial: Result, { nearest, hasOtherReplies }: Mismatch): string[] => [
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
export const differenceInWords = ({ rows }: Difference, { hasOtherReplies }: Mismatch): string => {
  const names = [
    ...(hasOtherReplies ? ['the replies'] : []),
    ...new Set(
      rows.slice(1).flatMap(({ what, inTurn, atOnce }) => (inTurn === atOnce ? [] : what)),
    ),
  ];
  const named = names.length > MOST_NAMED + 1 ? [...names.slice(0, MOST_NAMED), 'more'] : names;
  return list(named) || 'the data';
};
