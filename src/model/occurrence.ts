/**
 * What the test of the data has found. Reports join the occurrences that have the same id into one
 * finding.
 */

export const FINDING_LEVELS = ['bug', 'seen-once', 'warning'] as const;

/**
 * An id begins with `race` if two requests at once are enough for the finding, and otherwise with
 * `fault`.
 */
export const FINDING_ID = /^(?:race|fault)-[\da-f]{4}$/;

interface Identified {
  readonly id: string;
  readonly alias?: string;
}

/** The occurrences that the user means by an id. An alias counts only if no finding has that id. */
export const withId = <Found extends Identified>(
  all: readonly Found[],
  wanted: string,
): Found[] => {
  const exact = all.filter(({ id }) => id === wanted);
  return exact.length > 0 ? exact : all.filter(({ alias }) => alias === wanted);
};

export const idsOf = ({ id, alias }: Identified): Identified => ({ id, ...(alias && { alias }) });

/** The name of a pair, which is the same for both orders. A single `--load` has no name. */
export const pairOf = (names: readonly string[] = []): string => {
  const [first = 'the request', second = 'itself'] = [...new Set(names)].sort();
  return `${first} with ${second}`;
};

/**
 * Puts `*` in place of each number, and of each word of 16 or more characters with a digit, such as
 * a UUID. A version stays, so `/v1/orders/7` gives `/v1/orders/*`.
 */
export const withoutIds = (name: string): string =>
  name.replaceAll(/(?<![\w-])(?=[\w-]*\d)[\w-]{16,}|(?<!\bv|\d)\d+/g, '*');

/** Two pairs are the same whatever their order, their letter case and the ids in their paths. */
export const isSamePair = (one: string, other: string): boolean => {
  const textOf = (pair: string): string =>
    withoutIds(pair.toLowerCase())
      .split(/\s+with\s+/)
      .sort()
      .join();
  return textOf(one) === textOf(other);
};
