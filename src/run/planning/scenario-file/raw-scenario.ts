/** Walks through a scenario as it was written, which may have any form. */

import { isRecord } from '../../../model/is-record.ts';
import { TOPOLOGY_KINDS, type TopologyKind } from '../../../model/topology.ts';
import type { FileMistake } from './mistakes.ts';

type Path = FileMistake['path'];

export const at = (value: unknown, key: string): unknown =>
  isRecord(value) ? value[key] : undefined;
export const entriesOf = (
  value: unknown,
): readonly (readonly [key: string | number, value: unknown])[] =>
  Array.isArray(value)
    ? value.map((one, index) => [index, one] as const)
    : isRecord(value)
      ? Object.entries(value)
      : [];

/** Every text in a value, with the keys that lead to it. */
export const textsIn = (
  value: unknown,
  path: Path = [],
): (readonly [path: Path, text: string])[] =>
  typeof value === 'string'
    ? [[path, value]]
    : entriesOf(value).flatMap(([key, inner]) => textsIn(inner, [...path, key]));

export const storiesIn = (
  value: unknown,
): (readonly [topology: TopologyKind, story: unknown])[] => {
  const stories = isRecord(value) && isRecord(value.stories) ? value.stories : {};
  return TOPOLOGY_KINDS.filter((kind) => stories[kind] !== undefined).map((kind) => [
    kind,
    stories[kind],
  ]);
};

/** Mistakes of a part, with their paths in the whole. */
export const below = (path: Path, mistakes: readonly FileMistake[]): FileMistake[] =>
  mistakes.map((mistake) => ({ ...mistake, path: [...path, ...mistake.path] }));
