/**
 * Tells apart the mistakes whose queries have the same verbs and tables. For example, one handler
 * updates `users.credit`, and another `users.password`, after the same stale read.
 *
 * The result goes into the ids of findings, which are kept in baselines, so it must not change.
 */

import { createHash } from 'node:crypto';
import { isNamedIn, targetOf } from '../../../history/call-effects.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { isKeyName } from '../../../model/data-names.ts';
import type { UpdatedField } from '../serial/updated-fields.ts';

interface Evidence {
  readonly write: Exchange;
  readonly harm: readonly string[];
  /** What the request of that write updates. Undefined if only an invariant was checked. */
  readonly updated: readonly UpdatedField[] | undefined;
}

/**
 * An update goes by the fields that it really changes. Its harm would not do, because that depends
 * on the other request: a stale `save()` can undo any column.
 */
const fieldsOfUpdate = ({ write, updated }: Evidence): readonly string[] => {
  if (!updated) return write.traits.sets ?? [];
  const own = updated.filter(({ name }) => isNamedIn([name], write));
  // A time such as `updated_at` is only listed if it was null before, which depends on the data.
  const telling = own.every(({ isClock }) => isClock) ? own : own.filter(({ isClock }) => !isClock);
  // A command on a hash names its members. A new document has all of them, whichever it is about.
  const namesMembers = write.keys !== undefined && write.traits.verb.startsWith('H');
  return telling.flatMap(({ name, member, isNew }) => {
    const column = isKeyName(name) ? '' : name.split('.').at(-1)?.toLowerCase();
    return [column, (namesMembers || !isNew) && member].filter(Boolean).join('.') || [];
  });
};

/** An insert either adds a row that should not exist, or a row with wrong values. */
const harmOfInsert = ({ write, harm, updated }: Evidence): readonly string[] => {
  const own = updated ? harm.filter((name) => isNamedIn([name], write)) : [];
  const isCount = (name: string): boolean => name.split('.').at(-1) === targetOf(write);
  return own.length > 0 && !own.some(isCount) ? ['wrong values'] : [];
};

/** A digest, since it is stored with the run. Undefined if the verbs and tables say it all. */
export const subjectOf = (evidence: Evidence): string | undefined => {
  const fields = fieldsOfUpdate(evidence);
  const isPlainInsert = fields.length === 0 && evidence.write.traits.verb === 'INSERT';
  const names = [...new Set(isPlainInsert ? harmOfInsert(evidence) : fields)].sort();
  if (names.length === 0) return undefined;
  return createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 8);
};
