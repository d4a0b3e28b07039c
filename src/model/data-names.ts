/** The names by which reports and `--ignore` refer to keys of Redis, such as `key:price:*`. */

export const KEY_PREFIX = 'key:';

export const isKeyName = (name: string): boolean => name.startsWith(KEY_PREFIX);

/**
 * Whether a name such as `key:price:*` matches a key such as `price:7`. Each `*` stands for any
 * text. Letter case does not count, as in all values of `--ignore`.
 */
export const coversKey = (name: string, key: string): boolean => {
  const text = (KEY_PREFIX + key).toLowerCase();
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
