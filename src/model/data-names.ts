/** The names by which reports and `--ignore` refer to keys of Redis, such as `key:price:*`. */

import { ANY_LABEL } from './hidden-labels.ts';

export const KEY_PREFIX = 'key:';

export const isKeyName = (name: string): boolean => name.startsWith(KEY_PREFIX);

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

/**
 * Whether a name such as `key:price:*` matches a key such as `price:7`. Each `*` stands for any
 * text. Letter case does not count, as in all values of `--ignore`.
 */
export const coversKey = (name: string, key: string): boolean => {
  const text = withoutLabels(KEY_PREFIX + key, name).toLowerCase();
  const [start = '', ...pieces] = name.toLowerCase().split('*');
  const end = pieces.pop();
  if (end === undefined) return text === start;
  let position = start.length;
  for (const piece of pieces) {
    if (!text.includes(piece, position)) return false;
    position = text.indexOf(piece, position) + piece.length;
  }
  return isKeyName(name) && text.startsWith(start) && text.slice(position).endsWith(end);
};
