/**
 * Groups items by a key, like `Map.groupBy`. The groups are in the order in which their keys first
 * appear, and the type says that none is empty.
 */
export const grouped = <T, Key = string>(
  items: readonly T[],
  keyOf: (item: T) => Key,
): Map<Key, [T, ...T[]]> => {
  const groups = new Map<Key, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
};
