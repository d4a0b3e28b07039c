/**
 * A program chooses its settings with one `case` for each *variant*, such as `cluster-settings`.
 * The guide and the reports print the body of that `case`, so they show the code that was measured.
 */

/** A `case`, and the lines below it that are empty or indented further. */
const CASE = /^( *)case ['"]([\w-]+)['"].*\n((?:\n*\1 .*\n)*)/gm;

const withSpaces = (source: string): string => source.replaceAll('\t', '  ');

/** The body of the variant's `case`, without the `return` that hands the client to the program. */
export const linesOf = (source: string, variant: string): string[] => {
  const body = [...withSpaces(source).matchAll(CASE)].find((match) => match[2] === variant)?.[3];
  if (!body) throw new Error(`the program has no lines under case "${variant}"`);
  const indent = body.search(/\S/);
  const lines = body
    .trimEnd()
    .split('\n')
    .map((line) => line.slice(indent));
  return lines.at(-1)?.startsWith('return ') ? lines.slice(0, -1) : lines;
};

/** The source without the other variants, whose changes leave this one's results valid. */
export const onlyVariant = (source: string, variant: string): string =>
  withSpaces(source).replace(CASE, (text, _indent, name) => (name === variant ? text : ''));
