/**
 * Finds what a merge, an editor or a paste from a web page has left in a YAML or JSON file. A parser
 * reports only the consequence, often on another line, and two of the causes are invisible.
 */
import { type Document, parseDocument, Scalar, visit } from 'yaml';
import { UsageError } from './errors.ts';

const CAUSES = {
  conflict: [
    'the marker of a merge conflict',
    'Keep one of the two versions, and remove the markers.',
  ],
  fence: ['the fence of a Markdown block', 'Remove the lines with ```.'],
  space: ['a no-break space, which does not count as a space here', 'Write a plain space.'],
  indentation: ['a tab, which YAML does not allow as indentation', 'Indent with spaces.'],
  tabInString: ['a tab, which JSON does not allow in a string', 'Write \\t or a space.'],
} as const;

const CONFLICT_MARKER = /^([<=>|])\1{6}(?: |$)/m;
const NO_BREAK_SPACE = /[\u00a0\u2007\u202f]/g;
/** What precedes a space that belongs to the syntax: indentation, a dash, a key or a comma. */
const BEFORE_SEPARATOR = /^(?:[\s-]*|[^{[]*[{[](?:.*,)? *)(?:[^\s:]+:)?$/;
const JSON_STRING = /"(?:[^"\\\n]|\\.)*"/g;

const linesBefore = (text: string, offset: number): string[] =>
  text.slice(0, offset).split(/\r\n?|\n/);

const errorAt = (file: string, text: string, cause: keyof typeof CAUSES, offset = -1) => {
  if (offset < 0) return undefined;
  const lines = linesBefore(text, offset);
  const column = (lines.at(-1) ?? '').length + 1;
  const [message, hint] = CAUSES[cause];
  return new UsageError(`${file}:${lines.length}:${column}: ${message}`, { hint });
};

/** Overwrites comments, quoted texts and block texts, in which any character is allowed. */
const syntaxOf = (text: string, document: Document): string => {
  const characters = text.split('');
  visit(document, {
    Scalar(_, { type, range }) {
      if (type === Scalar.PLAIN || !range) return;
      const [start, end] = range;
      characters.fill('x', start, text[end - 1] === '\n' ? end - 1 : end);
    },
  });
  return characters.join('').replace(/(?<=^|\s)#.*/g, (comment) => ' '.repeat(comment.length));
};

/** @param complaint why the file was refused. A no-break space in a value counts if this quotes it. */
export const damageInYaml = (
  file: string,
  text: string,
  complaint: string,
): UsageError | undefined => {
  const document = parseDocument(text, { logLevel: 'error' });
  const syntax = syntaxOf(text, document);
  const errorLines = document.errors.map(({ pos }) => linesBefore(text, pos[0]).length);
  const tab = [...syntax.matchAll(/(?<=^[ -]*)\t(?=.*\S)/gm)].find(({ index }) =>
    errorLines.includes(linesBefore(text, index).length),
  );
  const space = [...syntax.matchAll(NO_BREAK_SPACE)].find(({ index }) => {
    const before = linesBefore(syntax, index).at(-1) ?? '';
    const word = `${/\w*$/.exec(before)}${/^.\w*/.exec(syntax.slice(index))}`;
    const isAtError = document.errors.some(({ pos }) => pos[0] === index);
    return BEFORE_SEPARATOR.test(before) || isAtError || complaint.includes(word);
  });
  // Inside braces, as in JSON, tabs are allowed.
  const isIndented = !/^\s*[[{]/.test(syntax);
  return (
    errorAt(file, text, 'conflict', text.search(CONFLICT_MARKER)) ??
    errorAt(file, text, 'fence', text.search(/^```/m)) ??
    errorAt(file, text, 'space', space?.index) ??
    (isIndented ? errorAt(file, text, 'indentation', tab?.index) : undefined)
  );
};

/** The damage outside of strings, which not even a lenient parser accepts. */
export const damageInJsonSyntax = (file: string, text: string): UsageError | undefined => {
  const syntax = text.replace(JSON_STRING, (string) => 'x'.repeat(string.length));
  return (
    errorAt(file, text, 'conflict', text.search(CONFLICT_MARKER)) ??
    errorAt(file, text, 'space', syntax.search(NO_BREAK_SPACE))
  );
};

export const damageInJson = (file: string, text: string): UsageError | undefined => {
  const withTab = [...text.matchAll(JSON_STRING)].find(([string]) => string.includes('\t'));
  return (
    damageInJsonSyntax(file, text) ??
    errorAt(file, text, 'tabInString', withTab && text.indexOf('\t', withTab.index))
  );
};
