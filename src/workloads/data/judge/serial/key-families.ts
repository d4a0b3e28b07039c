/**
 * Sorts the keys of a pair's samples and trials into families, each of which is compared like a
 * table. The look of a key usually tells its family. But an id can look like a word, as the random
 * code in `invite:xkqzp` does, and only the repeats show that.
 */

import { firstOfEach, grouped } from '../../../../model/grouped.ts';
import { type KeyPattern, patternOfKey } from '../../../../model/key-pattern.ts';

/** The start of a key that is never taken for an id: `my_shop` in `my_shop:7`, or `job` in `job-owl`. */
const NAMESPACE = /^[a-z]{3,}(?:(?:[_.-][a-z]+)*(?=:)|(?=(?:[_.-][a-z]+)*$))/;
/** A random number that is written with letters and digits may be this much shorter than others. */
const SPREAD_OF_LENGTH = 3;

interface Key extends KeyPattern {
  readonly key: string;
}

/** One key of each pattern that a repeat has, by that pattern. */
type Repeat = ReadonlyMap<string, Key>;

interface Family {
  readonly pattern: KeyPattern;
  /** Whether a key belongs to it, although some of its ids look like words. */
  admits(key: Key, ids: readonly string[]): boolean;
}

/** The pattern of a key if only these words are fixed. */
const patternWith = (key: string, words: readonly string[]): KeyPattern => {
  const namespace = NAMESPACE.exec(key)?.[0].split(/[_.-]/) ?? [];
  return patternOfKey(key, (word) => words.includes(word) || namespace.includes(word));
};

const wordsIn = (repeat: Repeat): string[] => [...repeat.values()].flatMap(({ words }) => words);

/** For example, `invite:xkqzp` in one repeat and `invite:mwtra` in the other give `invite:{id}`. */
const replacementsBetween = (one: Repeat, other: Repeat): KeyPattern[] => {
  const otherWords = new Set(wordsIn(other));
  const shared = wordsIn(one).filter((word) => otherWords.has(word));
  const onlyIn = (repeat: Repeat, lacking: Repeat): KeyPattern[] =>
    [...repeat.values()].flatMap(({ key, text }) =>
      lacking.has(text) ? [] : patternWith(key, shared),
    );
  const replaced = new Set(onlyIn(one, other).map(({ text }) => text));
  return onlyIn(other, one).filter(({ text }) => replaced.has(text));
};

const familiesWithWordsAsIds = (groups: readonly (readonly Repeat[])[]): Family[] => {
  const patterns = groups.flatMap((group) => {
    const distinct = firstOfEach(group, (repeat) => [...repeat.keys()].sort().join());
    return distinct.flatMap((one, at) =>
      distinct.slice(0, at).flatMap((other) => replacementsBetween(one, other)),
    );
  });
  return firstOfEach(patterns, ({ text }) => text).map((pattern) => ({
    pattern,
    admits: () => true,
  }));
};

/**
 * A random id may look like a word, or begin with one, in just one trial. It then still has the
 * usual length, or is a single word of nearly that length. So `cache_view/home` stays out of
 * `cache_{id}`.
 */
const familiesByLook = (keys: readonly Key[]): Family[] =>
  [...grouped(keys, ({ text }) => text).values()]
    .filter(([{ ids }]) => ids.length > 0)
    .map((members) => ({
      pattern: members[0],
      admits: ({ key, ids: clearIds }, ids) => {
        const isSingleWord = ids.every((id) => clearIds.includes(id) || /^\p{L}+\d*$/u.test(id));
        const spread = isSingleWord ? SPREAD_OF_LENGTH : 0;
        return members.some((member) => Math.abs(member.key.length - key.length) <= spread);
      },
    }));

/** The patterns that some order has in all its repeats, and no order in only some. */
const steadyPatternsIn = (groups: readonly (readonly Repeat[])[]): Set<string> => {
  const repeated = groups.filter(({ length }) => length > 1);
  const texts = new Set(repeated.flat().flatMap((repeat) => [...repeat.keys()]));
  const isSteady = (text: string): boolean =>
    repeated.every((group) => new Set(group.map((repeat) => repeat.has(text))).size === 1);
  return new Set([...texts].filter(isSteady));
};

export type FamilyOf = (key: string) => KeyPattern;

/** @param keys for each order and each of its repeats, the keys that have changed */
export const keyFamiliesIn = (keys: readonly (readonly (readonly string[])[])[]): FamilyOf => {
  const lookOf = (key: string): Key => ({ key, ...patternOfKey(key) });
  const seen = new Map([...new Set(keys.flat(2))].map((key) => [key, lookOf(key)]));
  const keyOf = (key: string): Key => seen.get(key) ?? lookOf(key);
  const groups = keys.map((group) =>
    group.map((repeat): Repeat => new Map(repeat.map(keyOf).map((key) => [key.text, key]))),
  );
  const steady = steadyPatternsIn(groups);
  // The widest family comes first, so that all keys that fit it end up together.
  const families = [...familiesWithWordsAsIds(groups), ...familiesByLook([...seen.values()])].sort(
    (one, other) => one.pattern.words.length - other.pattern.words.length,
  );
  return (name) => {
    const key = keyOf(name);
    if (steady.has(key.text)) return key;
    for (const { pattern, admits } of families) {
      const fitted = patternWith(name, pattern.words);
      if (fitted.text === pattern.text && admits(key, fitted.ids)) return fitted;
    }
    return key;
  };
};
