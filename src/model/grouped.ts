/** Things in groups, each with a name, in the order in which the names first come. */

export const grouped = <T, Key = string>(
  all: readonly T[],
  name: (one: T) => Key,
): Map<Key, [T, ...T[]]> => {
  const groups = new Map<Key, [T, ...T[]]>();
  for (const one of all) {
    const group = groups.get(name(one));
    if (group) group.push(one);
    else groups.set(name(one), [one]);
  }
  return groups;
};
