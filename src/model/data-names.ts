/** The names by which reports and `--ignore` refer to keys of Redis, such as `key:price:*`. */

import { ANY_LABEL } from './hidden-labels.ts';
import { ID_PLACEHOLDER, type KeyPattern, PLACEHOLDERS, patternOfKey } from './key-pattern.ts';
import { matchesStars } from './matches-stars.ts';
import { shellWords } from './shell-words.ts';

export const KEY_PREFIX = 'key:';

export const isKeyName = (name: string): boolean => name.startsWith(KEY_PREFIX);

/** Such as `key:price:*`. A family without any word keeps its placeholders, as in `key:{uuid}`. */
export const nameOfFamily = ({ text, words }: KeyPattern): string =>
  KEY_PREFIX + (words.length > 0 ? text.replaceAll(ID_PLACEHOLDER, '*') : text);

/**
 * The value of `--ignore` that leaves out one family and no other. Its name would not do, because
 * `key:cache_*` also covers `cache_view/home`, and may cover every key of the application.
 */
export const ignoreValueOf = (family: string): string =>
  family.replaceAll('*', ID_PLACEHOLDER).toLowerCase();

/** The option that leaves these tables and families of keys out of the comparison. */
export const ignoreOptionFor = (tables: readonly string[]): string => {
  const values = tables.map((table) =>
    isKeyName(table) ? ignoreValueOf(table) : `table:${table}`,
  );
  return shellWords(['--ignore', values.join(',')]);
};

/**
 * In a stored run, a label may hide the words that a pattern has kept, such as those of `sk_live_*`.
 * So a part fits if the pattern's part has the text before the label, and ends with a `*`.
 */
const withoutLabels = (key: string, pattern: string): string => {
  if (!ANY_LABEL.test(key)) return key;
  const wanted = pattern.split(':');
  return key
    .split(':')
    .map((part, at) => {
      const [before = '', label] = part.split(ANY_LABEL);
      const fits = label && wanted[at]?.startsWith(before) && wanted[at].endsWith('*');
      return fits ? wanted[at] : part;
    })
    .join(':');
};

const coversByStars = (name: string, key: string): boolean => {
  const text = withoutLabels(KEY_PREFIX + key, name).toLowerCase();
  const parts = name.toLowerCase().split('*');
  return (parts.length === 1 || isKeyName(name)) && matchesStars(parts, text);
};

/** It stands for a text that is known to be an id, and looks like Base64. */
const SOME_ID = 'x0X';

const coversPatternOf = (name: string, key: string): boolean => {
  const texts = key.split(ANY_LABEL);
  const { text } = patternOfKey(texts.map((part, at) => (at % 2 ? SOME_ID : part)).join(''));
  // A label hides the form of its id.
  const comparable = (pattern: string): string =>
    texts.length > 1 ? pattern.replaceAll(PLACEHOLDERS, ID_PLACEHOLDER) : pattern;
  return coversByStars(comparable(name), comparable(text));
};

/**
 * Whether a name such as `key:price:*` matches a key such as `price:7`. Each `*` stands for any
 * text, and a placeholder such as `{id}` only for an id. Letter case does not count, as in all
 * values of `--ignore`.
 */
export const coversKey = (name: string, key: string): boolean =>
  coversByStars(name, key) || (name.search(PLACEHOLDERS) !== -1 && coversPatternOf(name, key));

/** Like `coversKey`, for a pattern of keys such as `wallet:*`, which is tried with a sample id. */
export const coversPattern = (name: string, pattern: string): boolean =>
  coversKey(name, pattern.replaceAll('*', '1'));

/** Whether an eviction of this family deletes the key. */
export const isEvictedWith = (family: string, key: string): boolean =>
  coversKey(ignoreValueOf(family), key);
