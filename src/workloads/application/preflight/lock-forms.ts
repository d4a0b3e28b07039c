/** What the requests and the keys of a lock look like. */
import { partsOf } from '../../../model/service.ts';

const CONDITIONAL = /\bF?NX\b|SETNX/;
/** These may have a condition. Queues keep their data with them too, but without a lease. */
const COMPOUND = /^(?:script|function|EXEC)\b/;

/** Whether a request of this shape may refuse to write a key that exists. */
export const mayExclude = (shape: string, hasLease: boolean): boolean =>
  CONDITIONAL.test(shape) || (COMPOUND.test(shape) && hasLease);

/**
 * `order:*` for `order:7` and `order:12`. Of a single key, only the last part with a digit is taken
 * for an ID: `:1:order:*` for `:1:order:7`.
 */
export const commonPatternOf = (keys: readonly string[]): string => {
  const all = [...new Set(keys)].map(partsOf);
  const [first = []] = all;
  const id = all.length === 1 ? first.findLastIndex((part) => /\d/.test(part)) : -1;
  if (id >= 0) return first.with(id, '*').join('');
  const fixedParts = (
    partAt: (parts: readonly string[], index: number) => string | undefined,
  ): number =>
    [...first.keys()].find((index) =>
      all.some((parts) => partAt(parts, index) !== partAt(first, index)),
    ) ?? first.length;
  const before = fixedParts((parts, index) => parts[index]);
  if (before === first.length) {
    return all.every((parts) => parts.length === before) ? first.join('') : `${first.join('')}*`;
  }
  const after = Math.min(
    fixedParts((parts, index) => parts.at(-1 - index)),
    ...all.map((parts) => Math.max(0, parts.length - before - 1)),
  );
  return `${first.slice(0, before).join('')}*${first.slice(first.length - after).join('')}`;
};
