/** Parses an object in JSON that another program has written. */
import { isRecord } from '../model/is-record.ts';

/**
 * JSON.parse would round longer numbers, and could give two workers the same name. It cannot match
 * inside a string, where quotes are escaped.
 */
const LONG_NUMBERS = /("[^"\\]*"\s*:\s*)(-?\d{16,})(?=\s*[,}\]])/g;

/** @returns undefined if the text is no object in JSON */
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
