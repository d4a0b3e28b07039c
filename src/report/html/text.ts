/**
 * Escapes text for the HTML report. The names of locks, scenarios and servers come from users, and
 * can contain anything.
 */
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

/** Escapes one of our own sentences, and renders what it has in backticks as code. */
export const prose = (text: string): string =>
  html(text).replaceAll(/`([^`]+)`/g, '<code>$1</code>');

/**
 * JSON for a script element. The data cannot close the element, and its texts have no control
 * characters.
 */
export const dataIn = (value: unknown): string =>
  JSON.stringify(value, (_, field) =>
    typeof field === 'string' ? escapeControls(field) : field,
  ).replaceAll('<', '\\u003c');
