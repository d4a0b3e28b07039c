/** Escapes text for HTML. Names of locks, scenarios and servers can contain anything. */
import { escapeControls } from '../text/escape.ts';

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

export const html = (text: string): string =>
  escapeControls(text).replace(/[&<>"']/g, (character) => ENTITIES[character] ?? '');

/** Our own sentences mark code with backticks. */
export const prose = (text: string): string =>
  html(text).replaceAll(/`([^`]+)`/g, '<code>$1</code>');

/**
 * JSON for a script element. The data cannot close the element, and its texts have no control
 * characters.
 */
export const dataIn = (value: unknown): string =>
  JSON.stringify(value, (_, one) =>
    typeof one === 'string' ? escapeControls(one) : one,
  ).replaceAll('<', '\\u003c');
