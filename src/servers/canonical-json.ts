/**
 * Gives equal JSON documents the same text. PostgreSQL's type `json` and MariaDB's `JSON` store a
 * document as it was written, with its spaces and its order of keys.
 */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Turns numbers into strings, so that `JSON.parse` cannot round them. A first letter tells them
 * from real strings: `{"a": 1.50}` becomes `{"sa": "n1.50"}`.
 */
const tagged = (json: string): string =>
  json.replace(STRING_OR_NUMBER, (token) =>
    token.startsWith('"') ? `"s${token.slice(1)}` : `"n${token}"`,
  );

const untaggedText = (value: unknown): string => {
  if (typeof value === 'string') {
    return value.startsWith('n') ? value.slice(1) : JSON.stringify(value.slice(1));
  }
  if (Array.isArray(value)) return `[${value.map(untaggedText).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const members = Object.entries(value).map(
    ([key, member]) => `${untaggedText(key)}: ${untaggedText(member)}`,
  );
  return `{${members.sort().join(', ')}}`;
};

/** Sorts the keys, and evens out the spaces. Invalid JSON is returned as it is. */
export const canonicalJson = (json: string): string => {
  try {
    return untaggedText(JSON.parse(tagged(json)));
  } catch {
    return json;
  }
};
