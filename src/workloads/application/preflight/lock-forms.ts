/**
 * Two heuristics with which an application's preflight recognises a lock on Redis: which queries
 * may take one, and which pattern its keys share.
 */

import { partsOf } from '../../../model/service.ts';

/** Commands that write only if the key or field does not exist. */
const CONDITIONAL = /\bF?NX\b|SETNX/;
/**
 * Scripts, functions and transactions may have a condition. Queues write their data with them too,
 * but without a lease.
 */
const COMPOUND = /^(?:script|function|EXEC)\b/;

/** Whether a query of this shape may refuse to write a key that exists. */
export const mayExclude = (shape: string, hasLease: boolean): boolean =>
  CONDITIONAL.test(shape) || (COMPOUND.test(shape) && hasLease);

/**
 * The pattern with at most one `*` that covers these keys: `order:*` for `order:7` and `order:12`.
 * If there is only one key, its last part with a digit is taken for an ID: `:1:order:*` for
 * `:1:order:7`.
 */
export const commonPatternOf = (keys: readonly string[]): string => {
  // The parts include the separators: `order:7` has `order`, `:` and `7`.
  const splitKeys = [...new Set(keys)].map(partsOf);
  const [first = []] = splitKeys;
  const idIndex = splitKeys.length === 1 ? first.findLastIndex((part) => /\d/.test(part)) : -1;
  if (idIndex >= 0) return first.with(idIndex, '*').join('');
  // How many parts all keys share, counted from the end at which `partAt` starts.
  const countCommonParts = (
    partAt: (parts: readonly string[], index: number) => string | undefined,
  ): number =>
    [...first.keys()].find((index) =>
      splitKeys.some((parts) => partAt(parts, index) !== partAt(first, index)),
    ) ?? first.length;
  const prefixLength = countCommonParts((parts, index) => parts[index]);
  // All keys begin with the whole first key: they are the same, or others go on after it.
  if (prefixLength === first.length) {
    return splitKeys.every((parts) => parts.length === prefixLength)
      ? first.join('')
      : `${first.join('')}*`;
  }
  // The suffix must leave at least one part of every key for the `*`.
  const suffixLength = Math.min(
    countCommonParts((parts, index) => parts.at(-1 - index)),
    ...splitKeys.map((parts) => Math.max(0, parts.length - prefixLength - 1)),
  );
  return `${first.slice(0, prefixLength).join('')}*${first.slice(first.length - suffixLength).join('')}`;
};
