/**
 * Gives equal JSON documents the same text. PostgreSQL's type `json` and MariaDB's `JSON` store a
 * document as it was written, with its spaces and its order of keys.
 */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Each string and key begins with `s`, and each number has become a string that begins with `n`.
 */
const tagged = (json: string): string =>
  json.replace(STRING_OR_NUMBER, (token) =>
    token.startsWith('"') ? `"s${token.slice(1)}` : `"n${token}"`,
  );

const textOf = (value: unknown): string => {
  if (typeof value === 'string') {
    return value.startsWith('n') ? value.slice(1) : JSON.stringify(value.slice(1));
  }
  if (Array.isArray(value)) return `[${value.map(textOf).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const members = Object.entries(value).map(([key, member]) => `${textOf(key)}: ${textOf(member)}`);
  return `{${members.sort().join(', ')}}`;
};

/** Numbers keep their digits, which `JSON.parse` would round. Invalid JSON is returned as it is. */
export const canonicalJson = (json: string): string => {
  try {
    return textOf(JSON.parse(tagged(json)));
  } catch {
    return json;
  }
};
