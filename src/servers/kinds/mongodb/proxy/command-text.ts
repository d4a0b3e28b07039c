/**
 * Writes the parts of a command as the shell would take them, with `?` in place of each value. For
 * example, a filter becomes `{email: ?, age: {$gt: ?}}`. The fields of an embedded document may be
 * the user's data, so their names are hidden too.
 */

import type { Document } from 'bson';

/** These operators have filters, where the others have values. */
const NESTS_FILTERS = ['$and', '$or', '$nor', '$not', '$elemMatch'];

export const isDocument = (value: unknown): value is Document =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

export const hasOperators = (value: unknown): value is Document =>
  isDocument(value) && Object.keys(value)[0]?.startsWith('$') === true;

/** Such as `votes.*` for `votes.ann`. */
const pathText = (path: string): string => path.replace(/\..*/s, '.*');

/** Equal members are given once, so that the length of a list does not change the text. */
const joined = (members: readonly string[]): string => [...new Set(members)].join(', ');

const documentText = (
  document: unknown,
  valueText: (value: unknown, name: string) => string,
): string => {
  if (!isDocument(document)) return '?';
  const fields = Object.entries(document).map(
    ([name, value]) => `${pathText(name)}: ${valueText(value, name)}`,
  );
  return `{${joined(fields)}}`;
};

export const fieldsText = (document: unknown): string => documentText(document, () => '?');

export const filterText = (filter: unknown = {}): string =>
  Array.isArray(filter)
    ? `[${joined(filter.map((member) => filterText(member)))}]`
    : documentText(filter, (value, name) => {
        const isFilter = name.startsWith('$') ? NESTS_FILTERS.includes(name) : hasOperators(value);
        return isFilter ? filterText(value) : '?';
      });

/** An update has operators, or is a pipeline of such updates, or replaces the whole document. */
export const updateText = (update: unknown): string => {
  if (Array.isArray(update)) return `[${joined(update.map(updateText))}]`;
  return hasOperators(update) ? documentText(update, fieldsText) : fieldsText(update);
};

export const pipelineText = (pipeline: readonly unknown[]): string => {
  const stages = pipeline.map((stage) =>
    documentText(stage, (value, name) => (name === '$match' ? filterText(value) : '?')),
  );
  return `[${stages.join(', ')}]`;
};
