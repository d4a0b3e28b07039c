/**
 * The syntax of placeholders such as `{listen}` and `{job}`. All code that fills one in, or looks
 * for one, uses this file, so that none of it mistakes a shell's `${job}` for a placeholder.
 */

/**
 * Captures the name in `{name}`. It captures nothing in `${name}`, `#{name}`, `%{name}` and
 * `{{name}}`, which belong to other languages.
 */
const PLACEHOLDER = /\{\{[\w.-]+\}\}|(?<![$#%])\{([\w.-]+)\}/g;

/** The names in braces, known or not. */
export const placeholderNamesIn = (texts: readonly string[]): string[] => [
  ...new Set(
    texts.flatMap((text) => [...text.matchAll(PLACEHOLDER)].flatMap(([, name]) => name ?? [])),
  ),
];

/** @param placeholder with its braces, such as `{job}` */
export const hasPlaceholder = (text: string | undefined, placeholder: string): boolean =>
  placeholderNamesIn([text ?? '']).includes(placeholder.slice(1, -1));

/** A placeholder whose name has no value stays as it is. */
export const withPlaceholders = (
  text: string,
  valueOfName: (name: string) => string | undefined,
): string =>
  text.replace(PLACEHOLDER, (whole, name?: string) => (name && valueOfName(name)) ?? whole);

/** @param placeholder with its braces, such as `{job}` */
export const withPlaceholder = (text: string, placeholder: string, value: string): string =>
  withPlaceholders(text, (name) => (`{${name}}` === placeholder ? value : undefined));
