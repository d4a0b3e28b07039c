/**
 * Tells apart the mistakes whose queries have the same verbs and tables. For example, one handler
 * updates `users.credit`, and another `users.password`, after the same stale read.
 *
 * The result goes into the ids of findings, which are kept in baselines, so it must not change.
 */

import { createHash } from 'node:crypto';
import { isNamedIn, mayWrite, targetOf, touches } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { preferring } from '../../../../judge/data/conflict.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import type { UpdatedField } from '../../judge/serial/updated-fields.ts';

interface Evidence {
  readonly read?: Exchange | undefined;
  /** The dependent write, or else the query with which the harm ends. */
  readonly write: Exchange | undefined;
  readonly harm: readonly string[];
  /** The part of the harm that only moves with the clock. */
  readonly timestamps?: readonly string[] | undefined;
  /** What the held request updates. Undefined if only an invariant was checked. */
  readonly updated?: readonly UpdatedField[] | undefined;
}

/** @param hasNewMembers false for a document, since a new one has all members, whichever matters */
const namesOf = (fields: readonly UpdatedField[], hasNewMembers = false): string[] =>
  // A time such as `updated_at` is only listed if it was null before, which depends on the data.
  preferring(fields, ({ isTime }) => !isTime).flatMap(({ name, member, isNew }) => {
    const column = isKeyName(name) ? '' : name.split('.').at(-1)?.toLowerCase();
    return [column, (hasNewMembers || !isNew) && member].filter(Boolean).join('.') || [];
  });

/**
 * An update goes by the fields that it really changes. Its harm would not do, because that depends
 * on the other request: a stale `save()` can undo any column.
 */
const fieldsOfUpdate = (write: Exchange, { updated }: Evidence): readonly string[] => {
  if (!updated) return write.traits.sets ?? [];
  const isOnHash = write.keys !== undefined && write.traits.verb.startsWith('H');
  return namesOf(
    updated.filter(({ name }) => isNamedIn([name], write)),
    isOnHash,
  );
};

/** An insert either adds a row that should not exist, or a row with wrong values. */
const harmOfInsert = (write: Exchange, { harm, updated }: Evidence): readonly string[] => {
  const own = updated ? harm.filter((name) => isNamedIn([name], write)) : [];
  const isCount = (name: string): boolean => name.split('.').at(-1) === targetOf(write);
  return own.length > 0 && !own.some(isCount) ? ['wrong values'] : [];
};

/**
 * The harm may end at a commit, or at the read with which an ORM begins to save a row. The spoiled
 * columns of the table that was read then stand for the write, or else those that it updates.
 */
const namesWithoutWrite = ({ read, harm, timestamps = [], updated }: Evidence) => {
  if (!read || !updated) return [];
  const wasRead = (name: string): boolean => touches(read, name.split('.').at(-2));
  const spoiled = preferring(harm.filter(wasRead), (name) => !timestamps.includes(name));
  return spoiled.length > 0 ? spoiled : namesOf(updated.filter(({ name }) => wasRead(name)));
};

const namesIn = (evidence: Evidence): readonly string[] => {
  const { write } = evidence;
  if (!write || !mayWrite(write)) return namesWithoutWrite(evidence);
  const fields = fieldsOfUpdate(write, evidence);
  const isPlainInsert = fields.length === 0 && write.traits.verb === 'INSERT';
  return isPlainInsert ? harmOfInsert(write, evidence) : fields;
};

/** A digest, since it is stored with the run. Undefined if the verbs and tables say it all. */
export const subjectOf = (evidence: Evidence): string | undefined => {
  const names = [...new Set(namesIn(evidence))].sort();
  if (names.length === 0) return undefined;
  return createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 8);
};
