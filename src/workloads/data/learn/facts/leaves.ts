/** Takes a value apart if it is JSON or an array of PostgreSQL, whatever the type of its column. */

import { parseExactJson } from '../../../../model/exact-json.ts';
import { jsonIn } from '../../service/decode.ts';

const ARRAY_ITEM = /"(?:[^"\\]|\\.)*"|[^,{}]+/g;
const DEEPEST_PATH = 32;

export interface PathLeaf {
  /** It is empty for a plain value. */
  readonly path: readonly string[];
  readonly value: string | null;
}

/** Undefined unless the text is a JSON object or list. Its numbers become strings. */
const documentIn = (text: string): unknown =>
  /^\s*[[{]/.test(text) ? jsonIn(text, parseExactJson) : undefined;

const arrayIn = (text: string): string[] | null =>
  text.startsWith('{') && text.endsWith('}') ? text.match(ARRAY_ITEM) : null;

/** For example, `{"tags": ["a"]}` has the leaves `tags.length` and `tags.0`. */
export const leavesOf = (value: unknown, path: readonly string[] = []): PathLeaf[] => {
  if (path.length > DEEPEST_PATH) return [{ path, value: JSON.stringify(value) }];
  const parsed = typeof value === 'string' ? (documentIn(value) ?? arrayIn(value) ?? value) : value;
  if (parsed === null || parsed === undefined) return [{ path, value: null }];
  if (typeof parsed !== 'object') return [{ path, value: String(parsed) }];
  const members = Object.entries(parsed);
  if (Array.isArray(parsed)) members.unshift(['length', parsed.length]);
  if (members.length === 0) return [{ path, value: '{}' }];
  return members.flatMap(([name, member]) => leavesOf(member, [...path, name]));
};
