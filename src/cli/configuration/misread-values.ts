/**
 * Refuses the values of the configuration file that YAML would silently change. In a shell command
 * or in SQL, `: `, a leading `!`, brackets and ` #` can be ordinary text. To YAML they make a map,
 * a tag, a list and a comment, and an invariant that has lost one of them may always hold.
 */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type LineCounter,
  type Node,
  Scalar,
  visit,
} from 'yaml';
import { UsageError } from '../../model/errors.ts';
import { COMMAND, formOf } from './configuration-keys.ts';
import { isPlaceholder, pairsIn, sourceOf } from './written-values.ts';

const takesCode = (key: string): boolean =>
  key === COMMAND || formOf(key) === 'code' || formOf(key) === 'named code';

const PUT_IN_QUOTES = 'Put it in quotes.';

/** Whether the last of these lines belongs to an option whose text may need quotes. */
export const endsInCode = (lines: readonly string[]): boolean => {
  const option = lines.flatMap((line) => /^([\w-]+)\s*:/.exec(line)?.[1] ?? []).at(-1);
  return takesCode(option ?? '');
};

/** Matches a condition of the shell's `[ … ]`, such as `-e file` or `$(./stock now) -ge 0`. */
const SHELL_TEST =
  /^-[a-zA-Z] |^(?:\$\(.*\)|\S+) (?:==?|!=|-eq|-ne|-[lg][te]) (?:\$\(.*\)|\S+)(?: -[ao] .*)?$/;

const isShellTest = (node: Node): boolean => {
  const [item, ...others] = isSeq(node) && node.flow ? node.items : [];
  const isOneText = isScalar(item) && item.type === Scalar.PLAIN && others.length === 0;
  return isOneText && SHELL_TEST.test(String(item.value));
};

/**
 * Whether YAML has made a map of what was meant as one text. Code is never a map. `server` may be a
 * map from names to commands, but a key with a space in it cannot be such a name.
 */
const isTextReadAsMap = (option: string, node: Node): boolean =>
  isMap(node) &&
  (formOf(option) === 'code' ||
    (option === 'server' && node.items.some(({ key }) => /\s/.test(String(key)))));

/** Matches an escaped character, or a text with both of its quotes. */
const QUOTED = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/g;

/** Whether the comment after an unquoted value was meant as the rest of that value. */
const isCutAtComment = (option: string, node: Node, source: string): boolean => {
  if (!isScalar(node) || node.type !== Scalar.PLAIN) return false;
  const comment = /^[ \t]+(#.*)/.exec(source.slice(node.range?.[1]))?.[1];
  if (comment === undefined) return false;
  // PostgreSQL has the JSON operators `#>` and `#>>`, and a pattern may look for `#\d+`.
  if (option === 'verify-sql' && comment.startsWith('#>')) return true;
  if (option === 'refused-if' && /^#\S/.test(comment)) return true;
  // In `echo 'order #7'`, the value opens a quote that only the supposed comment closes.
  const openQuote = /["']/.exec(String(node.value).replace(QUOTED, ''))?.[0];
  return openQuote !== undefined && comment.includes(openQuote);
};

/** What YAML has made of the text. Undefined if it has read the value as it was meant. */
const misreadingOf = (
  option: string,
  node: Node,
  document: Document,
  source: string,
): string | undefined => {
  if (isAlias(node)) {
    return node.resolve(document) ? undefined : 'YAML reads the * at its start as an alias';
  }
  if (node.tag?.startsWith('!')) return 'YAML reads the ! at its start as a tag, and drops it';
  if (isTextReadAsMap(option, node))
    return 'YAML reads it as a map, because of its ": " or its braces';
  if (option === 'refused-if' && isSeq(node)) return 'YAML reads it as a list';
  if (isCutAtComment(option, node, source)) return 'YAML reads its # as the start of a comment';
  return isShellTest(node) ? 'YAML reads its brackets as a list, and drops them' : undefined;
};

interface ConfigurationFile {
  readonly file: string;
  readonly source: string;
  readonly lines: LineCounter;
}

/** @throws UsageError naming the file, the line and the option */
export const checkNotMisread = (
  document: Document,
  { file, source, lines }: ConfigurationFile,
): void =>
  visit(document, (_, node, path) => {
    const [pair] = pairsIn(path);
    const option = String(pair?.key);
    if (!isNode(node) || node === pair?.key || !takesCode(option)) return;
    // A lone placeholder such as `{port}` is misread as a map too, but `restoreTexts` repairs that
    // later.
    if (node.tag === undefined && isPlaceholder(sourceOf(node, source))) return;
    const misreading = misreadingOf(option, node, document, source);
    if (misreading === undefined) return;
    const { line } = lines.linePos(node.range?.[0] ?? 0);
    throw new UsageError(`${file}, line ${line}: ${option}: ${misreading}`, {
      hint: PUT_IN_QUOTES,
    });
  });
