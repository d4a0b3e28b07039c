/** The cells of the serial check's table that stand for something else than a value. */

/** The two cells of a row whose values differ, but must stay hidden without `--show-values`. */
export const HIDDEN_VALUES = ['one value', 'another value'] as const;

/** The cell of a column in which no generated value occurs twice. */
export const ALL_DIFFERENT = 'all different';
