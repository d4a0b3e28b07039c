/** Turns a log or an error page into the lines that a runtime would have printed by itself. */

import { stripVTControlCharacters } from 'node:util';
import { frameIn } from './frames.ts';

const ENTITIES: Readonly<Record<string, string>> = {
  '&quot;': '"',
  '&#34;': '"',
  '&#39;': "'",
  '&#x27;': "'",
  '&lt;': '<',
  '&gt;': '>',
  '&nbsp;': ' ',
  '&amp;': '&',
};

const textOfPage = (page: string): string =>
  page
    .replaceAll(/<br\s*\/?>|<\/(?:div|li|p)>/gi, '\n')
    .replaceAll(/<[^<>]*>/g, '')
    .replaceAll(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity);

const stringsIn = (value: unknown): string[] => {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value ? Object.values(value).flatMap(stringsIn) : [];
};

/**
 * Reads a line of a JSON log, and returns undefined for any other line. The error's message may be
 * in any field, so it is moved in front of the frames.
 */
const linesOfRecord = (line: string, marker: string): string[] | undefined => {
  const start = line.search(/\{\s*"/);
  if (start === -1) return undefined;
  try {
    const texts = stringsIn(JSON.parse(line.slice(start)));
    const traces = texts.filter((text) => text.split('\n').some(frameIn));
    const messages = texts.filter((text) => text.includes(marker) && !traces.includes(text));
    return [...messages, ...traces].flatMap((text) => text.split('\n'));
  } catch {
    return undefined;
  }
};

export const plainLinesOf = (text: string, marker: string): string[] =>
  stripVTControlCharacters(/^\s*<(?:!doctype|html)/i.test(text) ? textOfPage(text) : text)
    .split(/\r?\n/)
    .flatMap((line) => linesOfRecord(line, marker) ?? line)
    .filter((line) => line.trim() !== '');
