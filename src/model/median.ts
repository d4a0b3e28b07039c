/** Picks a typical value from measurements, so that a few outliers cannot move it. */

const ascending = (values: readonly number[]): number[] =>
  values.toSorted((one, other) => one - other);

/** The middle value, or the mean of the two in the middle. It is 0 if there are no values. */
export const median = (values: readonly number[]): number => {
  const sorted = ascending(values);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
};

/**
 * The middle value, or the larger of the two in the middle, so it is a value that really occurred.
 * Undefined if there are no values.
 */
export const upperMedian = (values: readonly number[]): number | undefined =>
  ascending(values)[values.length >> 1];
