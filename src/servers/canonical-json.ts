/**
 * Gives equal JSON documents the same text. PostgreSQL's type `json` and MariaDB's `JSON` store a
 * document as it was written, with its spaces and its order of keys.
 */

import { parseExactJson } from '../model/exact-json.ts';
import { orUndefined } from '../model/or-undefined.ts';

const sortedText = (value: unknown): string => {
  if (JSON.isRawJSON(value)) return value.rawJSON;
  if (Array.isArray(value)) return `[${value.map(sortedText).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const members = Object.entries(value).map(
    ([key, member]) => `${JSON.stringify(key)}: ${sortedText(member)}`,
  );
  return `{${members.sort().join(', ')}}`;
};

/** Sorts the keys, and evens out the spaces. Invalid JSON is returned as it is. */
export const canonicalJson = (json: string): string =>
  orUndefined(() => sortedText(parseExactJson(json, JSON.rawJSON))) ?? json;
