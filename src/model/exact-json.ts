/**
 * Keeps the digits of numbers in other people's JSON. `JSON.parse` rounds a 64-bit id and turns
 * 1.10 into 1.1.
 */

/**
 * @param parseNumber gets each number as it is written. By default, that text becomes its value.
 * @throws SyntaxError
 */
export const parseExactJson = (
  json: string,
  parseNumber: (written: string) => unknown = String,
): unknown =>
  JSON.parse(json, (_, value: unknown, { source = '' }: { source?: string } = {}) =>
    typeof value === 'number' ? parseNumber(source) : value,
  );

/** Keeps an integer of 16 digits or more as text, since a double may round it. */
export const longIntegerAsText = (written: string): string | number =>
  /^-?\d{16,}$/.test(written) ? written : Number(written);
