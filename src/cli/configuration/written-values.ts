/**
 * Repairs values of the configuration file that YAML reads differently from what their author
 * meant. To YAML, the placeholder `{listen}` and the JSON body `{"status": "paid"}` are maps, but
 * the options that take them want text.
 */
import {
  type Document,
  isCollection,
  isMap,
  isPair,
  isScalar,
  type Node,
  type Pair,
  Scalar,
  visit,
} from 'yaml';
import { formOf, keysOf, LOCK_TEST } from './configuration-keys.ts';

export const REQUEST_KEYS = keysOf('request');
const HEADER_KEYS = keysOf('header');

export const isPlaceholder = (text: string): boolean => /^\{[\w.-]+\}$/.test(text);

/** The value as it is written in the file. */
export const sourceOf = ({ range }: Node, source: string): string =>
  range ? source.slice(range[0], range[1]) : '';

/** The pairs that lead to a value, from that of its option on. */
export const pairsIn = (path: readonly unknown[]): Pair[] => {
  const pairs = path.filter(isPair);
  return String(pairs[0]?.key) === LOCK_TEST ? pairs.slice(1) : pairs;
};

interface InlineValue {
  /** The top-level key, such as `env`. */
  readonly option: string;
  /** Whether it is the value of a key below the option, such as one variable of `env`. */
  readonly isNested: boolean;
  readonly isInlineMap: boolean;
  readonly text: string;
}

const isMeantAsText = ({ option, isNested, isInlineMap, text }: InlineValue): boolean => {
  // `env` and `headers` are real maps, but each of their values is text.
  if (option === 'env' || HEADER_KEYS.includes(option)) return isNested;
  // A request and its headers are real maps.
  if (REQUEST_KEYS.includes(option)) return isPlaceholder(text);
  // These options take only text, such as the body of an HTTP response, which is often JSON.
  if (formOf(option) === 'text') return true;
  // Elsewhere a list is a real list. A map is text where no map is allowed (in `command`, or below
  // a key), and if it looks like a placeholder.
  return isInlineMap && (option === 'command' || isNested || isPlaceholder(text));
};

/**
 * Replaces inline maps and lists by their source text, where the option takes text. It also turns a
 * variable of `env` that has no value into null. Such a variable is passed on from the user's
 * environment, unlike one that is set to `""`.
 */
export const restoreTexts = (document: Document, source: string): void =>
  visit(document, (position, node, path) => {
    const [option, nestedKey] = pairsIn(path).map(({ key }) => String(key));
    // `sources` is no command-line option, and its inline maps are real ones.
    if (option === undefined || option === 'sources' || position === 'key') return;
    if (option === 'env' && isScalar(node) && node.type === Scalar.PLAIN && node.value === '') {
      return new Scalar(null);
    }
    if (!isCollection(node) || !node.flow) return;
    const text = sourceOf(node, source);
    const value = { option, isNested: nestedKey !== undefined, isInlineMap: isMap(node), text };
    return isMeantAsText(value) ? new Scalar(text) : undefined;
  });
