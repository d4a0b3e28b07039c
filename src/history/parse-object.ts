/**
 * Parses a JSON object that another program has written, such as a log line or the value of a lock.
 * Numbers of 16 digits or more become strings, so that long IDs keep all their digits.
 */

import { isRecord } from '../model/is-record.ts';

/**
 * Matches a field whose value is a long integer. JSON.parse would round it, and could give two
 * workers the same name. The pattern cannot match inside a string, where quotes are escaped.
 */
const LONG_NUMBERS = /("[^"\\]*"\s*:\s*)(-?\d{16,})(?=\s*[,}\]])/g;

/** @returns undefined if the text is not a JSON object */
export const parseObject = (text: string): object | undefined => {
  try {
    const value: unknown = JSON.parse(
      /\d{16}/.test(text) ? text.replace(LONG_NUMBERS, '$1"$2"') : text,
    );
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
};
