/** Picks a typical value that really occurred, so that a few outliers cannot move it. */

/** The middle value, or the larger of the two in the middle. Undefined if there are no values. */
export const upperMedian = (values: readonly number[]): number | undefined =>
  values.toSorted((one, other) => one - other)[values.length >> 1];
