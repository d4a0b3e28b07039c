/**
 * Keeps the digits of numbers in other people's JSON. `JSON.parse` rounds a 64-bit id and turns
 * 1.10 into 1.1, and before Node 21 its reviver cannot see how a number was written.
 */

/** A number before a colon is left alone, since quotes would make a valid key of it. */
const STRING_OR_NUMBER =
  /"[^"\\]*(?:\\.[^"\\]*)*"|(-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?!\s*:)/g;

/**
 * Parses JSON, and gives a string in place of each number for which `textOf` returns one.
 * @throws SyntaxError
 */
export const parseExactJson = (
  json: string,
  textOf: (written: string) => string | undefined = (written) => written,
): unknown =>
  JSON.parse(
    json.replace(STRING_OR_NUMBER, (token, number?: string) => {
      const text = number && textOf(number);
      return text ? `"${text}"` : token;
    }),
  );
