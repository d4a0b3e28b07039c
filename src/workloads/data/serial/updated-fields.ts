/**
 * Lists what a request changes in existing rows and keys when it runs alone. Its queries cannot
 * tell that, since many ORMs write all columns of a row to change one of them.
 */

import type { Side } from '../../../model/app-request.ts';
import { isKeyName } from '../../../model/data-names.ts';
import { withoutIds } from '../../../model/occurrence.ts';
import { splitColumn } from '../facts/fields.ts';
import { NOW } from '../facts/readings.ts';
import type { Result } from './comparison.ts';

export interface UpdatedField {
  /** Such as `users.credit` or `key:user:*`. */
  readonly name: string;
  /** The top-level member of a hash or a JSON document, or else empty. It may be private. */
  readonly member: string;
  /** It gets the present time, as `confirmed_at` does. */
  readonly isClock: boolean;
}

const memberOf = (column: string): string => splitColumn(column).path.split('.')[0] ?? '';

export const fieldsUpdatedBy = (side: Side, samples: readonly Result[]): UpdatedField[] => {
  const alone = samples.find(({ calls }) => calls.length === 1 && calls[0]?.side === side);
  return (alone?.changes ?? [])
    .filter(({ kind }) => kind === 'changed')
    .flatMap(({ table, values, before = {} }) => {
      // A new member is usually an entry of a collection, whose name comes from the request.
      const members = new Set(Object.keys(before).map(memberOf));
      return Object.entries(values).map(([column, value]) => ({
        name: isKeyName(table) ? table : `${table}.${splitColumn(column).root}`,
        member: members.has(memberOf(column)) ? withoutIds(memberOf(column)) : '',
        isClock: value === NOW,
      }));
    });
};
