/**
 * The items that `others` lacks, in their order. Duplicates count: `[a, a]` without `[a]` gives
 * `[a]`. Two items are equal if `textOf` gives the same text for both.
 */
export const without = <Item>(
  items: readonly Item[],
  others: readonly Item[],
  textOf: (item: Item) => string,
): Item[] => {
  if (items.length === 0 || others.length === 0) return [...items];
  const counts = new Map<string, number>();
  for (const text of others.map(textOf)) counts.set(text, (counts.get(text) ?? 0) + 1);
  return items.filter((item) => {
    const text = textOf(item);
    const count = counts.get(text) ?? 0;
    counts.set(text, count - 1);
    return count <= 0;
  });
};
