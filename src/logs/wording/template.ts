/**
 * Turns a template into a regular expression. Users write templates such as
 * `Locked '{key}' until {*}` in `--enter` and `--exit`, and the messages of known programs are
 * written the same way.
 *
 * `{*}` is any text, and `{$}` the end of the message. A named slot is one word, or all that stands
 * between quotes or brackets; `{key...}` may be several words. Case and the number of spaces do not
 * matter.
 */

const SLOT = /\{([*$]|[a-z]+(?:\.\.\.)?)\}/;
const OPENERS = '"\'([`<';

export const isTemplate = (text: string): boolean =>
  /\{(?:[*$]|(?:key|who)(?:\.\.\.)?)\}/.test(text);

/** Users read and edit these patterns, and `RegExp.escape` would turn their spaces into `\x20`. */
export const escapePattern = (text: string): string =>
  text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/**
 * Captures spaces that no quantifier follows. It also matches escapes and classes such as `[a ]`,
 * without capturing, so that the spaces in those are left alone.
 */
const SPACES = /\\.|\[(?:\\.|[^\]\\])*\]|(\s+)(?![\s*+?{])/g;

const anySpacesFor = (source: string): string => (/\p{Script=Han}/u.test(source) ? '\\s*' : '\\s+');

/**
 * Rewrites a regular expression so that its spaces match any number of spaces. In one with Chinese
 * characters they also match none, because users copy patterns from our listing of a log's
 * messages, which adds spaces around Chinese words.
 */
export const withAnySpaces = (source: string): string =>
  source.replaceAll(SPACES, (text, spaces) => (spaces === undefined ? text : anySpacesFor(source)));

/**
 * The fixed texts of a template. Since `SLOT` captures, a split puts them at the even indexes, and
 * the names of slots at the odd ones.
 */
export const literalsOf = (template: string): string[] =>
  template.split(SLOT).filter((_, at) => at % 2 === 0);

/** What a named slot matches, given the fixed texts before and after it. */
const valuePattern = (name: string, before: string, after: string): string => {
  // A slot ends at the first occurrence of the text after it. With no text after it, it takes all
  // it can.
  const lazy = after === '' ? '' : '?';
  const isSeveralWords = name.endsWith('.');
  if (isSeveralWords) return `.+${lazy}`;
  const isEnclosed = after !== '' && before !== '' && OPENERS.includes(before.slice(-1));
  if (isEnclosed) return '.+?';
  const wordStart = before === '' ? '(?<!\\S)' : '';
  return `${wordStart}\\S+${lazy}`;
};

/**
 * Only the first slot of a name captures its value, since a regular expression cannot have two
 * groups of one name.
 */
const slotPattern = (name: string, before: string, after: string, isRepeated: boolean): string => {
  if (name === '*') return '.*?';
  if (name === '$') return '\\s*$';
  const value = valuePattern(name, before, after);
  return isRepeated ? value : `(?<${name.replace('...', '')}>${value})`;
};

/** The regular expression for a template, with a named group for each named slot. */
export const templatePattern = (template: string): RegExp => {
  // Fixed texts get the even indexes, and the names of slots the odd ones.
  const parts = template.trim().split(SLOT);
  const isRepeatedSlot = (name: string, at: number): boolean =>
    parts.slice(0, at).some((earlier, place) => place % 2 === 1 && earlier === name);
  const body = parts.map((part, at) =>
    at % 2 === 0
      ? withAnySpaces(escapePattern(part))
      : slotPattern(part, parts[at - 1] ?? '', parts[at + 1] ?? '', isRepeatedSlot(part, at)),
  );
  // `locked` must not match within `unlocked`.
  const start = /^\w/.test(parts[0] ?? '') ? '(?<![a-z])' : '';
  const end = /\w$/.test(parts.at(-1) ?? '') ? '(?![a-z])' : '';
  return new RegExp(`${start}${body.join('')}${end}`, 'i');
};

/** The value of a slot, without the quotes around it and the punctuation after it. */
export const slotValue = (value: string): string =>
  value.replace(/(?<![.,:;])[.,:;]+$/, '').replace(/^["'`[(](.+)["'`\])]$/, '$1');
