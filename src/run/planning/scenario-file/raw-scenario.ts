/**
 * Reads parts of a scenario that has not been validated yet. A user's file may hold anything, so
 * these functions accept any value, and return nothing where it has an unexpected shape. That lets
 * the checks report every mistake, and not only the first.
 */

import { isRecord } from '../../../model/is-record.ts';
import { TOPOLOGY_KINDS, type TopologyKind } from '../../../model/topology.ts';
import type { FileMistake } from './mistakes.ts';

type Path = FileMistake['path'];

/** The value under this key, or undefined if `value` is no map. */
export const at = (value: unknown, key: string): unknown =>
  isRecord(value) ? value[key] : undefined;

/** The entries of a list or of a map. Any other value has none. */
export const entriesOf = (
  value: unknown,
): readonly (readonly [key: string | number, value: unknown])[] => {
  if (Array.isArray(value)) return value.map((entry, index) => [index, entry] as const);
  return isRecord(value) ? Object.entries(value) : [];
};

/** Every text in a value, with the keys that lead to it. */
export const textsIn = (
  value: unknown,
  path: Path = [],
): (readonly [path: Path, text: string])[] =>
  typeof value === 'string'
    ? [[path, value]]
    : entriesOf(value).flatMap(([key, inner]) => textsIn(inner, [...path, key]));

/** The field to which a value belongs: `nodes` for the path `['inject', 'nodes', 0]`. */
export const fieldOf = (path: Path): string | undefined =>
  path.findLast((key) => typeof key === 'string');

export const storiesIn = (
  value: unknown,
): (readonly [topology: TopologyKind, story: unknown])[] => {
  const stories = isRecord(value) && isRecord(value.stories) ? value.stories : {};
  return TOPOLOGY_KINDS.filter((kind) => stories[kind] !== undefined).map((kind) => [
    kind,
    stories[kind],
  ]);
};

/** Prefixes the paths of mistakes that were found in the part of the file at `path`. */
export const below = (path: Path, mistakes: readonly FileMistake[]): FileMistake[] =>
  mistakes.map((mistake) => ({ ...mistake, path: [...path, ...mistake.path] }));
