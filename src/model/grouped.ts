/** `Map.groupBy`, with a type that says that no group is empty. */
export const grouped = <T, Key = string>(
  items: readonly T[],
  keyOf: (item: T) => Key,
): Map<Key, [T, ...T[]]> => Map.groupBy(items, (item) => keyOf(item)) as Map<Key, [T, ...T[]]>;

/** The first item of each group, in their order. */
export const firstOfEach = <T>(items: readonly T[], keyOf: (item: T) => unknown): T[] =>
  [...grouped(items, keyOf).values()].map(([first]) => first);
