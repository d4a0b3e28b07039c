/**
 * Tells the fixed parts of a path in JSON from the generated ones. A member may be named by an id or
 * a token, as in `devices.x7Fq`. Its *pattern* is `devices.*`, which is the same in all repeats.
 */

/** The whole part if it has only words, or else the words in front, such as `task-meta-`. */
const WORDS = /^[\p{L}_$.|/{}-]*$|^[_{]?(?:\p{L}+[_.|/-])*/u;

export interface Vocabulary {
  /** The part with `*` in place of all that is generated. */
  patternOf(part: string): string;
}

/** `task-meta-7f` may begin with the fixed text `task-meta-`, or `task-`. */
const beginningsOf = (part: string): string[] => {
  // Most parts are positions in a list.
  if (/^\d/.test(part)) return [];
  const words = WORDS.exec(part)?.[0].split(/(?<=[_.|/-])/) ?? [];
  return words.map((_, dropped) => words.slice(0, words.length - dropped).join(''));
};

/**
 * A word is fixed if repeats have it, and no repeat of the same order lacks it.
 * @param groups for each order and each of its repeats, the parts of all paths
 */
export const vocabularyOf = (groups: readonly (readonly (readonly string[])[])[]): Vocabulary => {
  const isFixed = new Map<string, boolean>();
  for (const group of groups.filter(({ length }) => length > 1)) {
    const repeats = group.map((parts) => new Set([...new Set(parts)].flatMap(beginningsOf)));
    for (const word of new Set(repeats.flatMap((words) => [...words]))) {
      isFixed.set(word, isFixed.get(word) !== false && repeats.every((words) => words.has(word)));
    }
  }
  return {
    patternOf: (part) =>
      part === '' || isFixed.get(part)
        ? part
        : `${beginningsOf(part).find((word) => isFixed.get(word)) ?? ''}*`,
  };
};
