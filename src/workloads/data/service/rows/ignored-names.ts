/**
 * Finds the values of `--ignore` that name no table or column, and so leave nothing out. They get
 * only a warning, since a table may be created later, and one file may serve several tests.
 */

import { closest } from 'fastest-levenshtein';
import { isKeyName } from '../../../../model/data-names.ts';
import type { TableColumns } from '../../../../model/table-changes.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';

/** The calls to an API are compared as the rows of this table, although there may be none yet. */
const CALLS = [`table:${WORK_NODE}`, `column:${WORK_NODE}.route`];

const withoutKind = (name: string): string => name.slice(name.indexOf(':') + 1);
const kindOf = (name: string): string => name.slice(0, name.indexOf(':'));

/** Whether one is the other with a schema in front, or with a prefix such as Django's `shop_`. */
const differsByPrefix = (one: string, other: string): boolean =>
  ['.', '_'].some((mark) => one.endsWith(mark + other) || other.endsWith(mark + one));

const nearestOf = (ignored: string, names: readonly string[]): string | undefined => {
  const typed = withoutKind(ignored);
  const ofSameKind = names.filter((name) => kindOf(name) === kindOf(ignored));
  const prefixed = ofSameKind.filter((name) => differsByPrefix(withoutKind(name), typed));
  const ofOtherKind = names.find((name) => withoutKind(name) === typed);
  const candidates = prefixed.length > 0 ? prefixed : ofSameKind;
  return ofOtherKind ?? (candidates.length > 0 ? closest(ignored, candidates) : undefined);
};

/** @param ignored such as `column:orders.views`, in lower case */
export const warningsOnIgnored = (
  ignored: readonly string[],
  tables: readonly TableColumns[],
): string[] => {
  const names = tables
    .flatMap(({ table, columns }) => [
      `table:${table}`,
      ...columns.map((column) => `column:${table}.${column}`),
    ])
    .map((name) => name.toLowerCase());
  return ignored
    .filter((name) => !names.includes(name) && !CALLS.includes(name) && !isKeyName(name))
    .map((name) => {
      const nearest = nearestOf(name, names);
      const suggestion = nearest === undefined ? '' : ` The nearest name is ${nearest}.`;
      return `--ignore ${name} leaves nothing out, since the test has found no such ${kindOf(name)}.${suggestion}`;
    });
};
