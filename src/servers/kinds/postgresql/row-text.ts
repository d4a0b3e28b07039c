/** Splits the text of a PostgreSQL row, such as `(7,"green tea",)`, into its columns' values. */

import type { TableRow } from '../../../model/table-changes.ts';
import { canonicalJson } from '../../canonical-json.ts';
import type { Column } from './relations.ts';

/** Captures a quoted or a bare field. In quotes, each quote and backslash is doubled. */
const FIELD = /(?:"([^"]*(?:""[^"]*)*)"|([^,)]*))[,)]/g;

/** A `numeric` without a scale keeps the zeros with which it was written, as in 1.50. */
const canonicalValue = (value: string, { type }: Column): string => {
  if (type === 'json') return canonicalJson(value);
  return type === 'numeric' && value.includes('.') ? value.replace(/\.?0*$/, '') : value;
};

export const parseRow = (text: string, columns: readonly Column[]): TableRow => {
  // An empty field without quotes is NULL.
  const values = [...text.slice(1).matchAll(FIELD)].map(
    ([, quoted, bare]) => quoted?.replace(/(["\\])\1/g, '$1') ?? (bare || undefined),
  );
  return Object.fromEntries(
    columns.map((column, index) => {
      const value = values[index];
      return [column.name, value === undefined ? null : canonicalValue(value, column)];
    }),
  );
};
