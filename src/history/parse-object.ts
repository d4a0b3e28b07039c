/**
 * Parses a JSON object that another program has written, such as a log line or the value of a lock.
 * Integers of 16 digits or more become strings, since rounding could give two workers the same ID.
 */

import { longIntegerAsText, parseExactJson } from '../model/exact-json.ts';
import { isRecord } from '../model/is-record.ts';

/** @returns undefined if the text is not a JSON object */
export const parseObject = (text: string): object | undefined => {
  try {
    // Most lines of a log have no such number, and `JSON.parse` is several times as fast.
    const value: unknown = /\d{16}/.test(text)
      ? parseExactJson(text, longIntegerAsText)
      : JSON.parse(text);
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
};
