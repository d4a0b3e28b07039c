/** Turns `[a, 1, b, 2]` into `[[a, 1], [b, 2]]`. Redis and Node's raw headers list fields so. */
export const pairsOf = (words: readonly string[]): (readonly [string, string])[] =>
  words.flatMap((word, index) =>
    index % 2 === 0 ? [[word, words[index + 1] ?? ''] as const] : [],
  );
