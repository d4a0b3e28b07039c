/** Reduces the effects of some requests to the facts on which repeats agree. */

import { createHash } from 'node:crypto';
import { grouped } from '../../../../model/grouped.ts';
import { memoized } from '../../../../model/memoized.ts';
import { type TableRow, textOfRow } from '../../../../model/table-changes.ts';
import { without } from '../../../../model/without.ts';
import { clockOf, type TimeChange, timeChangeOf } from './clock.ts';
import {
  type Effects,
  type Field,
  type Groups,
  namePartsIn,
  type Repeat,
  type Row,
  repeatOf,
  splitColumn,
  valuesIn,
} from './fields.ts';
import { type PlaceRules, placeRulesOf } from './place-rules.ts';
import { read } from './readings.ts';
import { brokenRelations, disputedAmong, type Relation, relationsIn } from './relations.ts';
import { type ClockFacts, isRenewal, slidingPlacesIn } from './renewals.ts';
import { differingChanges, type RowChange, tablesOf, withoutEmpty } from './row-changes.ts';
import type { Period } from './times.ts';
import { vocabularyOf } from './vocabulary.ts';

/** A row change in which each field is what its reading gives. */
export interface RowFacts extends RowChange {
  /** The id that a sequence has given to a new row. It is not compared. */
  readonly countedId?: number;
  /** The columns of `values` that only get a time, and no new deadline. */
  readonly times?: ReadonlyMap<string, TimeChange>;
}

export interface Facts {
  readonly changes: readonly RowFacts[];
  readonly relations: readonly Relation[];
}

export interface Agreement {
  factsOf(effects: Effects, now: Period): Facts;
  /** The columns whose values, or some leaves of them, are not compared. */
  readonly varying: readonly { readonly table: string; readonly column: string }[];
  /** The columns of changed rows in which a time only ever moves with the clock. */
  readonly renewed: Agreement['varying'];
}

const factsOfRow = (
  { table, change, fields }: Row,
  rules: PlaceRules,
  now: ClockFacts,
  writtenAt: number,
) => {
  const texts: Record<Field['part'], [string, string | null][]> = {
    id: [],
    values: [],
    before: [],
  };
  for (const field of fields) {
    const text = read(field, rules.ruleOf(field).reading, now);
    if (text !== undefined) texts[field.part].push([field.column, text]);
  }
  const partOf = (part: Field['part']): TableRow => Object.fromEntries(texts[part]);
  const times = new Map(
    fields.flatMap((field) => {
      const timeChange = field.part === 'values' && timeChangeOf(field, writtenAt);
      return timeChange ? [[field.column, timeChange] as const] : [];
    }),
  );
  const { kind, idColumn, values, references, isDocument } = change;
  return {
    table,
    kind,
    id: partOf('id'),
    values: partOf('values'),
    before: partOf('before'),
    references,
    ...(times.size > 0 && { times }),
    ...(isDocument && { isDocument }),
    ...(idColumn && { countedId: Number(values[idColumn]) }),
  };
};

/** The digest is cached, because each of the thousands of leaves of a document may need it. */
const digestOfRow = memoized((row: TableRow): string =>
  createHash('sha1').update(textOfRow(row)).digest('base64'),
);

const factsIn = ({ rows, endedAt }: Repeat, rules: PlaceRules, now: ClockFacts): Facts => {
  const factsByRow = new Map(
    rows.map((row) => [row, factsOfRow(row, rules, now, endedAt ?? now.to)]),
  );
  const rowFactsOf = (row: Row) => factsByRow.get(row) as ReturnType<typeof factsOfRow>;
  const originOf = (field: Field) => rules.ruleOf(field).origin;
  const ofKind = (wanted: Row['kind']): Row[] => rows.filter(({ kind }) => kind === wanted);
  // A row that was replaced by one with another id or time has not changed. A new token is a
  // change.
  const contentOf = (row: Row): string => {
    const tokens = valuesIn(row.fields.filter((field) => originOf(field) === 'token'));
    return `${row.table} ${textOfRow(rowFactsOf(row).values)} ${tokens}`;
  };
  const changed = [
    ...ofKind('changed'),
    ...without(ofKind('new'), ofKind('removed'), contentOf),
    ...without(ofKind('removed'), ofKind('new'), contentOf),
  ];
  return {
    changes: withoutEmpty(changed.map(rowFactsOf)),
    relations: relationsIn(
      { rows: [...changed, ...ofKind('prepared')] },
      {
        originOf,
        isSureRenewal: (field) => isRenewal(field, now) && rules.showsEveryRenewal(field),
        describe: (row, parts) => parts.map((part) => digestOfRow(rowFactsOf(row)[part])).join(),
      },
    ),
  };
};

const rootOf = ({ row, column }: Field) => ({ table: row.table, column: splitColumn(column).root });

const renewedIn = (repeats: Groups, now: ClockFacts): Agreement['renewed'] => {
  const rows = repeats.flat().flatMap((repeat) => repeat.rows);
  const changed = rows.flatMap(({ fields }) => fields).filter(({ old }) => old);
  return [...grouped(changed, (field) => JSON.stringify(rootOf(field))).values()]
    .filter((fields) => fields.every((field) => isRenewal(field, now)))
    .map(([field]) => rootOf(field));
};

/** @param groups the repeats of each serial order */
export const agreementOf = (groups: readonly (readonly Effects[])[], period: Period): Agreement => {
  const vocabulary = vocabularyOf(groups.map((group) => group.map(namePartsIn)));
  const repeats = groups.map((group) => group.map((effects) => repeatOf(effects, vocabulary)));
  const clock = { ...clockOf(repeats, period), sliding: slidingPlacesIn(repeats, period) };
  const rules = placeRulesOf(repeats, clock);
  const facts = repeats.map((group) => group.map((repeat) => factsIn(repeat, rules, clock)));
  const disputed = disputedAmong(facts.map((group) => group.map(({ relations }) => relations)));
  const factsOfRepeats = new Map(groups.flat().map((effects, at) => [effects, facts.flat()[at]]));
  return {
    factsOf(effects, now) {
      const { changes, relations } =
        factsOfRepeats.get(effects) ??
        factsIn(repeatOf(effects, vocabulary), rules, { ...clock, ...now });
      return { changes, relations: relations.filter(({ name }) => !disputed.has(name)) };
    },
    varying: rules.varying.map(rootOf),
    renewed: renewedIn(repeats, clock),
  };
};

/** The facts about some of the tables. */
export const within = <Some extends Facts>(
  facts: Some,
  includes: (table: string) => boolean,
): Some => ({
  ...facts,
  changes: facts.changes.filter(({ table }) => includes(table)),
  relations: facts.relations.filter(({ table, target }) => includes(table) && includes(target)),
});

/**
 * The row changes that only one of the two has, and the sample's relations that the trial lacks.
 */
export const differingFacts = (sample: Facts, trial: Facts): Facts => {
  const changes = differingChanges(trial.changes, sample.changes);
  return {
    changes,
    relations: brokenRelations(sample.relations, trial.relations, tablesOf(changes)),
  };
};

export const listOfFacts = ({ changes, relations }: Facts): (RowFacts | Relation)[] => [
  ...changes,
  ...relations,
];
