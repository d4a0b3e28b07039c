/**
 * A program chooses its settings with one `case` for each *variant*, such as `cluster-settings`.
 * The guide and the reports print the body of that `case`, so they show the code that was measured.
 */

/** A `case`, and the lines below it that are empty or indented further. */
const CASE = /^( *)case ['"]([\w-]+)['"].*\n((?:\n*\1 .*\n)*)/gm;

const withSpaces = (source: string): string => source.replaceAll('\t', '  ');

/** Go declares types and methods outside a function, so they stand between two comments. */
const DECLARATIONS = /^\/\/ printed with "([\w-]+)"\n(.*?)^\/\/ end of the printed lines$/gms;

const declarationsOf = (source: string, variant: string): string[] =>
  [...withSpaces(source).matchAll(DECLARATIONS)]
    .filter((match) => match[1] === variant)
    .flatMap(([, , text = '']) => [...text.trimEnd().split('\n'), '']);

/**
 * The body of the variant's `case`, without what only hands the settings to the program: its last
 * `return`, and the lines that end in the comment "not printed".
 */
const bodyOf = (source: string, variant: string): string[] => {
  const body = [...withSpaces(source).matchAll(CASE)].find((match) => match[2] === variant)?.[3];
  if (!body) throw new Error(`the program has no lines under case "${variant}"`);
  const indent = body.search(/\S/);
  const lines = body
    .trimEnd()
    .split('\n')
    .filter((line) => !line.endsWith(' not printed'))
    .map((line) => line.slice(indent));
  return lines.at(-1)?.startsWith('return ') ? lines.slice(0, -1) : lines;
};

export const linesOf = (source: string, variant: string): string[] => [
  ...declarationsOf(source, variant),
  ...bodyOf(source, variant),
];

const PASTE = /^( *)(?:\/\/|#) paste$/m;
const PASTE_DECLARATIONS = /^\/\/ paste the declarations of "([\w-]+)"$/gm;

/**
 * Pastes the printed lines of `source` into another program, as a user would. They replace the
 * comment "paste" in the `case` of the same name.
 */
export const withPastedLines = (project: string, source: string): string =>
  withSpaces(project)
    .replace(CASE, (text, _indent, variant) =>
      text.replace(PASTE, (_comment, indent) =>
        bodyOf(source, variant)
          .map((line) => `${indent}${line}`.trimEnd())
          .join('\n'),
      ),
    )
    .replace(PASTE_DECLARATIONS, (_comment, variant) => declarationsOf(source, variant).join('\n'));

/** The parameters that the variant's `case` appends to its URL, with a leading `?`. */
export const parametersOf = (source: string, variant: string): string => {
  const [, parameters] = /url \+= "[?&](.+)"/.exec(linesOf(source, variant).join('\n')) ?? [];
  if (!parameters) throw new Error(`the case "${variant}" appends nothing to its URL`);
  return `?${parameters}`;
};

/** The source without the other variants, whose changes leave this one's results valid. */
export const onlyVariant = (source: string, variant: string): string =>
  withSpaces(source).replace(CASE, (text, _indent, name) => (name === variant ? text : ''));

/** A `case`, with the line that closes its block if it has opened one. */
const WHOLE_CASE =
  /^( *)case ['"]([\w-]+)['"](?:.*\{\n(?:\n*\1 .*\n)*\1\}\n|.*\n(?:\n*\1 .*\n)*)/gm;

/** The source without these variants. Unlike that of `onlyVariant`, it can still be compiled. */
export const withoutVariants = (source: string, variants: readonly string[]): string =>
  source.replace(WHOLE_CASE, (text, _indent, name) => (variants.includes(name) ? '' : text));
