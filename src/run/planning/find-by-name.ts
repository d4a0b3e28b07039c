/** Finds scenarios and locks by their name, or by the words that describe them. */
import { closest, distance } from 'fastest-levenshtein';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { UsageError } from '../../model/errors.ts';

/** The closest name, if it differs in at most two letters or a third of its length. */
export const similarName = (name: string, all: readonly string[]): string | undefined => {
  const nearest = closest(name, all);
  return distance(name, nearest) <= Math.max(2, nearest.length / 3) ? nearest : undefined;
};

interface Described {
  readonly name: string;
  readonly sentence?: string;
  readonly story?: string;
  readonly sources?: readonly string[];
}

const wordsIn = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];

/** Those whose description has each word of the query, or a longer form of it. */
export const findByWords = <T extends Described>(query: string, all: readonly T[]): T[] => {
  const wanted = wordsIn(query);
  return all.filter(({ name, sentence, story, sources = [] }) => {
    const words = wordsIn([name, sentence, story, ...sources].join(' '));
    return (
      wanted.length > 0 && wanted.every((start) => words.some((word) => word.startsWith(start)))
    );
  });
};

const MOST_SUGGESTIONS = 3;

/** @throws UsageError that suggests a similar name, or the names whose description has the word */
export const findByName = <T extends Described>(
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
  const suggestions =
    similar ??
    findByWords(name, all)
      .slice(0, MOST_SUGGESTIONS)
      .map((candidate) => candidate.name)
      .join(' or ');
  const similarHint = suggestions === '' ? '' : `Did you mean ${suggestions}? `;
  const lockHint =
    kind === 'scenario' && LOCKS.some((lock) => lock.name === name)
      ? `It is a lock: --lock ${name}. `
      : '';
  throw new UsageError(`no ${kind} is called "${name}"`, {
    hint: `${lockHint || similarHint}\`npx redlock-chaos list\` lists them all.`,
  });
};
