/**
 * Lists what a request changes in keys and existing rows when it runs alone. Its queries cannot
 * tell that, since many ORMs write all columns of a row to change one of them.
 */

import type { Side } from '../../../../model/app-request.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import { withoutIds } from '../../../../model/occurrence.ts';
import { textOfRow } from '../../../../model/table-changes.ts';
import { without } from '../../../../model/without.ts';
import { splitColumn } from '../../learn/facts/fields.ts';
import type { Result } from './comparison.ts';
import { isReplyTable } from './reply-rows.ts';

export interface UpdatedField {
  /** Such as `users.credit` or `key:user:*`. */
  readonly name: string;
  /** The top-level member of a hash or a JSON document, or else empty. It may be private. */
  readonly member: string;
  /** That member did not exist before. */
  readonly isNew: boolean;
  /** It gets its first time, as `confirmed_at` does. */
  readonly isTime: boolean;
}

const nameOf = (table: string, column: string): string =>
  isKeyName(table) ? table : `${table}.${splitColumn(column).root}`;

const memberOf = (column: string): string => splitColumn(column).path.split('.')[0] ?? '';

/**
 * A time that replaces another is left out, unless it is a new deadline. Whether it counts as a
 * change or as a renewal can depend on the age of the data, and the id of a finding must not.
 */
export const fieldsUpdatedBy = (side: Side, samples: readonly Result[]): UpdatedField[] => {
  const alone = samples.find(({ calls }) => calls.length === 1 && calls[0]?.side === side);
  return (alone?.changes ?? [])
    .filter(({ kind, table }) => kind === 'changed' || (kind === 'new' && isKeyName(table)))
    .flatMap(({ table, values, before = {}, times }) => {
      const members = new Set(Object.keys(before).map(memberOf));
      const columns = Object.keys(values).filter((column) => times?.get(column) !== 'replaced');
      return columns.map((column) => ({
        name: nameOf(table, column),
        member: withoutIds(memberOf(column)),
        isNew: !members.has(memberOf(column)),
        isTime: times?.has(column) === true,
      }));
    });
};

const dataChangesOf = ({ changes }: Result) => changes.filter(({ table }) => !isReplyTable(table));

/** The updated columns, and the tables and keys that are changed in any other way. */
export const namesChangedIn = (samples: readonly Result[]): string[] => [
  ...new Set(
    samples
      .flatMap(dataChangesOf)
      .flatMap(({ table, kind, values }) =>
        kind === 'changed' ? Object.keys(values).map((column) => nameOf(table, column)) : table,
      ),
  ),
];

/** New and removed rows are only counted, since their values may vary from sample to sample. */
const effectsIn = (sample: Result) =>
  dataChangesOf(sample).flatMap(({ table, kind, id, values }) =>
    kind === 'changed'
      ? Object.entries(values).map(([column, value]) => ({
          name: nameOf(table, column),
          text: `${table} ${textOfRow(id)} ${column} ${value}`,
        }))
      : { name: table, text: `${table} ${kind}` },
  );

/**
 * The columns, tables and keys that the second of two requests changes beyond what the first has
 * done. Undefined if the samples lack one of these orders.
 */
export const namesChangedTwiceIn = (samples: readonly Result[]): string[] | undefined => {
  const once = samples.find(({ calls }) => calls.length === 1);
  const twice = samples.find(
    ({ calls }) => calls.length === 2 && calls[0]?.side === once?.calls[0]?.side,
  );
  if (!once || !twice) return undefined;
  const further = without(effectsIn(twice), effectsIn(once), ({ text }) => text);
  return [...new Set(further.map(({ name }) => name))];
};
