/** Escapes text for Markdown, and writes its blocks. */

import type { AdviceParagraph } from '../outcome/advice-paragraph.ts';
import { cutTo } from '../text/columns.ts';
import { escapeText } from '../text/escape.ts';

/**
 * GitHub rejects summaries above 1 MiB. These limits keep the report below that, however long the
 * names are.
 */
export const MAX_ROWS = 300;
export const MAX_DETAILED_PROBLEMS = 20;
const MAX_BLOCK_LENGTH = 6_000;
const LONGEST_NAME = 80;
const LONGEST_REASON = 400;

/** Formats a name as code, so that `@name` mentions no user and `:key:` is no emoji. */
export const code = (text: string): string => {
  const shown = cutTo(escapeText(text), LONGEST_NAME);
  if (/^[^`|\\]+$/.test(shown) && shown.trim() === shown) return `\`${shown}\``;
  return `<code>${shown.replace(/[^\w ]/gu, (character) => `&#${character.codePointAt(0)};`)}</code>`;
};

/** A code block. Its fence is longer than any fence in the text. */
export const codeBlock = (lines: readonly string[], language = 'text'): string => {
  const text = lines.map(escapeText).join('\n').slice(0, MAX_BLOCK_LENGTH);
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language.replace(/\W/g, '')}\n${text}\n${fence}`;
};

export const folded = (summary: string, content: readonly string[]): string[] => [
  `<details><summary>${summary}</summary>`,
  ...content,
  '</details>',
];

/**
 * Escapes Markdown in a sentence, which may contain the user's key. Code spans in backticks are
 * kept.
 */
export const prose = (text: string): string =>
  escapeText(text).replace(/`[^`]+`|[\\`*_<>[\]&@~]/g, (found) =>
    found.length > 1 ? found : `&#${found.charCodeAt(0)};`,
  );

/** Text for a cell of a table, or for a heading. */
export const cellText = (text: string): string =>
  prose(cutTo(text, LONGEST_REASON)).replaceAll('|', '&#124;');

export const adviceBlocks = (advice: readonly AdviceParagraph[]): string[] =>
  advice.flatMap(({ text, settings, command }) => [
    prose(text),
    ...(settings ? [codeBlock(settings.lines, settings.language)] : []),
    ...(command ? [codeBlock([command], 'sh')] : []),
    ...(settings?.note ? [prose(settings.note)] : []),
  ]);
