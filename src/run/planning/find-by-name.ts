/** Finds scenarios and locks by name, and suggests similar names. */
import { closest, distance } from 'fastest-levenshtein';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { UsageError } from '../../model/errors.ts';

/** The closest name, if it differs in at most two letters or a third of its length. */
export const similarName = (name: string, all: readonly string[]): string | undefined => {
  const nearest = closest(name, all);
  return distance(name, nearest) <= Math.max(2, nearest.length / 3) ? nearest : undefined;
};

/** @throws UsageError that suggests a similar name */
export const findByName = <T extends { readonly name: string }>(
  kind: string,
  name: string,
  all: readonly T[],
): T => {
  const found = all.find((candidate) => candidate.name === name);
  if (found) return found;
  const similar = similarName(
    name,
    all.map((candidate) => candidate.name),
  );
  const similarHint = similar === undefined ? '' : `Did you mean ${similar}? `;
  const lockHint =
    kind === 'scenario' && LOCKS.some((lock) => lock.name === name)
      ? `It is a lock: --lock ${name}. `
      : '';
  throw new UsageError(`no ${kind} is called "${name}"`, {
    hint: `${lockHint || similarHint}\`npx redlock-chaos list\` lists them all.`,
  });
};
