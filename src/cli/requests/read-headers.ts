/**
 * Reads the HTTP headers of `--header` and of a request in the configuration file. A header's value
 * may be a secret, so no error shows it.
 */

import { joinedCookies } from '../../model/cookie-header.ts';
import { UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';

export type HeaderValues = Readonly<Record<string, string>>;
type Header = readonly [name: string, value: string];

/** A field name is a token (RFC 9110, section 5.6.2). */
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

const notAHeader = (place: string): UsageError =>
  new UsageError(`${place}: a header needs a name without spaces, a colon and a value`, {
    hint: `Such as 'Authorization: Bearer \${token}'.`,
  });

const checkedHeader = (place: string, name: string, value: unknown): Header => {
  if (!HEADER_NAME.test(name)) throw notAHeader(place);
  if (!['string', 'number', 'boolean'].includes(typeof value)) {
    throw new UsageError(`${place}: the value of ${name} is not a text`, {
      hint: 'Put it in quotes.',
    });
  }
  const text = String(value).trim();
  if (/[\r\n\0]/.test(text)) {
    throw new UsageError(`${place}: the value of ${name} has a line break`, {
      hint: 'Give each header by itself, on one line.',
    });
  }
  return [name, text];
};

/** YAML reads the list item `- Accept: text/html` as a map, so a list may contain maps too. */
const headersOfItem = (place: string, item: unknown): Header[] => {
  if (isRecord(item)) {
    return Object.entries(item).map(([name, value]) => checkedHeader(place, name, value));
  }
  if (typeof item !== 'string' || !item.includes(':')) throw notAHeader(place);
  const colon = item.indexOf(':');
  return [checkedHeader(place, item.slice(0, colon).trim(), item.slice(colon + 1))];
};

const lastOfEachName = (headers: readonly Header[]): HeaderValues =>
  Object.fromEntries(new Map(headers.map((header) => [header[0].toLowerCase(), header])).values());

/** Each repeated `Cookie` header adds its cookies to the earlier ones, as it does with curl. */
const withCookiesJoined = (headers: readonly Header[]): Header[] => {
  const isCookie = ([name]: Header): boolean => name.toLowerCase() === 'cookie';
  const values = headers.filter(isCookie).map(([, value]) => value);
  return headers.map((header) =>
    isCookie(header) ? [header[0], values.reduce(joinedCookies)] : header,
  );
};

/** Of two headers whose names differ at most in letter case, the one in `own` wins. */
export const mergeHeaders = (shared: HeaderValues, own: HeaderValues = {}): HeaderValues =>
  lastOfEachName([...Object.entries(shared), ...Object.entries(own)]);

/** @param place what errors call the headers, such as `--header` */
export const readHeaders = (place: string, written: unknown): HeaderValues =>
  lastOfEachName(withCookiesJoined([written].flat().flatMap((item) => headersOfItem(place, item))));
