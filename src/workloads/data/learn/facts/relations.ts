/** Lists the relations of one repeat, and finds the relations of a sample that a trial lacks. */

import { createHash } from 'node:crypto';
import { grouped } from '../../../../model/grouped.ts';
import { without } from '../../../../model/without.ts';
import { type Field, type Repeat, type Row, valuesIn } from './fields.ts';
import { isCountedId, isRowId, mayBeReference, type Origin, targetTableOf } from './origins.ts';

export interface Relation {
  /** Equal for the same relation in another repeat. */
  readonly name: string;
  /**
   * - `twins`: for each written value, how often it occurs in its column.
   * - `copy`: the rows that have the same token.
   * - `reference`: the rows to which a number may point. Several tables may fit by chance, and the
   *   number may be a constant, so a trial need keep only one of a column's references.
   * - `renewal`: the rows in which a time has moved with the clock.
   */
  readonly kind: 'twins' | 'copy' | 'reference' | 'renewal';
  readonly table: string;
  readonly column: string;
  /** The other table, or else `table` again. */
  readonly target: string;
  /** What is compared, with one text for each occurrence, sorted. None has a generated value. */
  readonly items: readonly string[];
}

/** What the repeats have shown about a field. */
export interface Knowledge {
  originOf(field: Field): Origin | undefined;
  /** Whether the field is a renewal, at a place where every renewal changes the value. */
  isSureRenewal(field: Field): boolean;
  /** A text that is equal for this row in all repeats. */
  describe(row: Row, parts: readonly Field['part'][]): string;
}

interface RelationItem {
  readonly kind: Relation['kind'];
  readonly field: Field;
  readonly target?: Field;
  readonly item: string;
}

const isWritten = ({ part, row }: Field): boolean => part === 'values' && row.kind !== 'removed';

const entriesOf = (fields: readonly Field[]) =>
  fields.flatMap((field) => valuesIn([field]).map((value) => ({ field, value })));

const twinsAmong = (generated: readonly Field[]): RelationItem[] => {
  const compared = generated.filter(
    (field) => !isCountedId(field) && (isWritten(field) || field.row.kind === 'prepared'),
  );
  const equals = grouped(
    entriesOf(compared),
    ({ field, value }) => `${field.row.table} ${field.column} ${value}`,
  );
  return [...equals.values()].flatMap((twins) =>
    twins
      .filter(({ field }) => isWritten(field))
      .map(({ field }) => ({ kind: 'twins', field, item: String(twins.length) })),
  );
};

const descriptionOf = ({ row, part }: Field, { describe }: Knowledge): string =>
  describe(row, part === 'before' ? ['before'] : ['id', 'values']);

/**
 * Whether it means something that both fields have the same value. Equal tokens always do. Numbers
 * are often equal by chance, so one must look like a reference, and the other be a row's id.
 */
const mayLink = (field: Field, target: Field, knowledge: Knowledge): boolean => {
  if (field.place === target.place || target.part === 'id') return false;
  if (knowledge.originOf(field) === 'token') return true;
  const table = targetTableOf(field) ?? target.row.table;
  const isOwnId = target.row === field.row && isCountedId(target);
  return mayBeReference(field) && isRowId(target) && target.row.table === table && !isOwnId;
};

/** @param equals the fields that have one value in common */
const linksAmong = (equals: readonly Field[], knowledge: Knowledge): RelationItem[] =>
  [...grouped(equals, ({ place }) => place).values()].flatMap((targets) => {
    const target = targets.find(isRowId) ?? targets[0];
    const sources = equals.filter(
      (field) => field.part !== 'before' && mayLink(field, target, knowledge),
    );
    if (sources.length === 0) return [];
    // Thousands of rows may share a token, so an item has their digest instead of listing them all.
    const rows = new Set(targets.map((one) => descriptionOf(one, knowledge)));
    const rowsText = [...rows].sort().join();
    const digest = rows.size > 1 ? createHash('sha1').update(rowsText).digest('base64') : rowsText;
    return sources.map((field) => ({
      kind: knowledge.originOf(field) === 'token' ? 'copy' : 'reference',
      field,
      target,
      item: `${descriptionOf(field, knowledge)} ${digest}`,
    }));
  });

/**
 * A number that looks like a reference to a new row may just as well be a constant. So its exact
 * value is listed as one more `reference` that a trial may keep.
 */
const constantsAmong = (generated: readonly Field[], knowledge: Knowledge): RelationItem[] =>
  entriesOf(generated)
    .filter(({ field }) => isWritten(field) && mayBeReference(field))
    .filter(({ field }) => knowledge.originOf(field) === 'counter')
    .map(({ field, value }) => ({
      kind: 'reference',
      field,
      item: `${descriptionOf(field, knowledge)} ${value}`,
    }));

export const relationsIn = ({ rows }: Pick<Repeat, 'rows'>, knowledge: Knowledge): Relation[] => {
  const fields = rows.flatMap((row) => row.fields);
  const generated = fields.filter((field) => knowledge.originOf(field) !== undefined);
  const relationItems: RelationItem[] = [
    ...twinsAmong(generated),
    ...constantsAmong(generated, knowledge),
    ...[...grouped(entriesOf(generated), ({ value }) => value).values()].flatMap((entries) =>
      linksAmong(
        entries.map(({ field }) => field),
        knowledge,
      ),
    ),
    ...fields.filter(knowledge.isSureRenewal).map((field) => ({
      kind: 'renewal' as const,
      field,
      item: knowledge.describe(field.row, ['id']),
    })),
  ];
  const nameOf = ({ kind, field, target }: RelationItem): string =>
    [kind, field.place, target?.place].join();
  return [...grouped(relationItems, nameOf)].map(([name, alike]) => {
    const [{ kind, field, target = field }] = alike;
    const items = alike.map(({ item }) => item).sort();
    return {
      name,
      kind,
      table: field.row.table,
      column: field.column,
      target: target.row.table,
      items,
    };
  });
};

/** The names of the relations on which the repeats of some order disagree. */
export const disputedAmong = (groups: readonly (readonly (readonly Relation[])[])[]): Set<string> =>
  new Set(
    groups.flatMap((group) =>
      [...grouped(group.flat(), ({ name }) => name)].flatMap(([name, alike]) => {
        const forms = new Set(alike.map(({ items }) => items.join()));
        return alike.length === group.length && forms.size === 1 ? [] : name;
      }),
    ),
  );

/**
 * The relations of a sample that do not hold in the trial.
 * @param differingTables the tables whose rows differ anyway, so that a relation cannot find its
 * rows again
 */
export const brokenRelations = (
  sample: readonly Relation[],
  trial: readonly Relation[],
  differingTables: readonly string[],
): Relation[] => {
  const itemsAtOnce = new Map(trial.map(({ name, items }) => [name, items]));
  const isBroken = ({ name, kind, table, target, items }: Relation): boolean => {
    const trialItems = itemsAtOnce.get(name) ?? [];
    const isComparable =
      kind === 'twins'
        ? trialItems.length === items.length
        : !differingTables.includes(table) && !differingTables.includes(target);
    return isComparable && without(items, trialItems, String).length > 0;
  };
  const alternatives = grouped(sample, ({ name, kind, table, column }) =>
    kind === 'reference' ? `${table} ${column}` : name,
  );
  return [...alternatives.values()].flatMap((alike) => (alike.every(isBroken) ? alike : []));
};
