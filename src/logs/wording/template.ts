/**
 * A message with slots, such as `Locked '{key}' until {*}`. `{*}` is any text. A named slot is one
 * word, or all that stands between quotes or brackets; `{key...}` may be several words. `{$}` is
 * the end of the message. Case and the number of spaces do not matter.
 */

const SLOT = /\{([*$]|[a-z]+(?:\.\.\.)?)\}/;
const OPENERS = '"\'([`<';

export const isTemplate = (text: string): boolean =>
  /\{(?:[*$]|(?:key|who)(?:\.\.\.)?)\}/.test(text);

export const escapePattern = (text: string): string =>
  text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** An escaped character, a class of characters, or spaces that no quantifier follows. */
const SPACES = /\\.|\[(?:\\.|[^\]\\])*\]|(\s+)(?![\s*+?{])/g;

/**
 * A regular expression whose spaces fit any number of spaces. The list of messages also puts spaces
 * around Chinese words.
 */
export const withAnySpaces = (source: string): string =>
  source.replaceAll(SPACES, (text, spaces) =>
    spaces === undefined ? text : /\p{Script=Han}/u.test(source) ? '\\s*' : '\\s+',
  );

/** The fixed texts of a template. */
export const literalsOf = (template: string): string[] =>
  template.split(SLOT).filter((_, at) => at % 2 === 0);

const slotPattern = (name: string, before: string, after: string, isRepeated: boolean): string => {
  if (name === '*') return '.*?';
  if (name === '$') return '\\s*$';
  const isEnclosed = after !== '' && before !== '' && OPENERS.includes(before.slice(-1));
  const value = name.endsWith('.')
    ? `.+${after === '' ? '' : '?'}`
    : isEnclosed
      ? '.+?'
      : `${before === '' ? '(?<!\\S)' : ''}\\S+${after === '' ? '' : '?'}`;
  return isRepeated ? value : `(?<${name.replace('...', '')}>${value})`;
};

export const templatePattern = (template: string): RegExp => {
  const parts = template.trim().split(SLOT);
  const body = parts.map((part, at) =>
    at % 2 === 0
      ? withAnySpaces(escapePattern(part))
      : slotPattern(
          part,
          parts[at - 1] ?? '',
          parts[at + 1] ?? '',
          parts.slice(0, at).some((one, place) => place % 2 === 1 && one === part),
        ),
  );
  const start = /^\w/.test(parts[0] ?? '') ? '(?<![a-z])' : '';
  const end = /\w$/.test(parts.at(-1) ?? '') ? '(?![a-z])' : '';
  return new RegExp(`${start}${body.join('')}${end}`, 'i');
};

/** The value of a slot, without the quotes around it and the punctuation after it. */
export const slotValue = (value: string): string =>
  value.replace(/(?<![.,:;])[.,:;]+$/, '').replace(/^["'`[(](.+)["'`\])]$/, '$1');
