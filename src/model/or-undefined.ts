/**
 * For reads whose failure only means that there is nothing to read: a process has just ended, a
 * file is missing or belongs to another user, or a text is not in the expected format.
 */

/** The result of `read`, or undefined if it throws. */
export const orUndefined = <T>(read: () => T): T | undefined => {
  try {
    return read();
  } catch {
    return undefined;
  }
};

export const orEmpty = <T>(read: () => readonly T[]): readonly T[] => orUndefined(read) ?? [];

/** Undefined if the text is not JSON. */
export const jsonIn = (text: string): unknown => orUndefined(() => JSON.parse(text));
