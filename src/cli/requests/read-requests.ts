/**
 * Reads and checks requests in any of the forms of `WrittenRequests`. The input comes from a
 * configuration file or from a test in JavaScript, so it may have any type. Throughout, `place`
 * names the request in error messages.
 */

import { randomUUID } from 'node:crypto';
import { METHODS } from 'node:http';
import type { HttpRequest } from '../../model/app-request.ts';
import { messageOf, UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { similarName } from '../../run/planning/find-by-name.ts';
import { readHeaders } from './read-headers.ts';
import type { UnnamedRequest } from './request-names.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The keys of a request in the configuration file. */
export const REQUEST_FIELDS = [
  'name',
  'send',
  'command',
  'headers',
  'body',
  'prepare',
  'refused-if',
] as const;

/** `testLock` spells the last key in camel case, like its other options. */
const KEYS = [...REQUEST_FIELDS, 'refusedIf'];

const EXAMPLE = `Such as 'POST /orders/7/pay' or 'PATCH /sites/1 {"name":"new"}', in quotes.`;

/** Matches the scheme and the host of a URL, or a host with its port. */
const ORIGIN = /^(?:(?:[a-z][a-z\d+.-]*:)?\/\/[^/?]*|localhost\b[^/?]*|[\w.-]+:(?:\d+|\{\w+\}))/i;

const methodNamed = (place: string, word: string): string => {
  const method = word.toUpperCase();
  if (METHODS.includes(method)) return method;
  const similar = similarName(method, ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']);
  throw new UsageError(`${place}: ${word} is not an HTTP method`, {
    hint: similar === undefined ? EXAMPLE : `Did you mean ${similar}?`,
  });
};

type Body = Pick<HttpRequest, 'body' | 'bodyFile'>;

/** As with curl, `@body.json` names a file. */
const bodyIn = (place: string, text: string): Body => {
  if (text !== '@') return text.startsWith('@') ? { bodyFile: text.slice(1) } : { body: text };
  throw new UsageError(`${place}: no file is named after the @`, {
    hint: "Such as 'POST /orders @order.json'.",
  });
};

const FILE_REFERENCE = /^@\S*[./]\S+$/;

/**
 * `JSON.stringify` refuses a bigint, which is how a test in JavaScript writes a 64-bit id. So each
 * is written as a string between two random marks, which are then removed together with the quotes.
 */
const jsonOf = (body: unknown): string => {
  const mark = randomUUID();
  return JSON.stringify(body, (_, value: unknown) =>
    typeof value === 'bigint' ? `${mark}${value}${mark}` : value,
  ).replaceAll(new RegExp(`"${mark}|${mark}"`, 'g'), '');
};

/**
 * The key `body` may hold a text such as `@alice`. So it names a file only if the name has a folder
 * or an extension.
 */
const bodyOfField = (place: string, body: unknown): Body => {
  if (typeof body !== 'string') return { body: jsonOf(body) };
  return FILE_REFERENCE.test(body) ? bodyIn(place, body) : { body };
};

/** Parses `METHOD /path BODY`. */
const parseHttpRequest = (place: string, text: string): HttpRequest => {
  const [, word = '', path = '', body = ''] = /^(\S*)\s*(\S*)\s*(.*)$/s.exec(text.trim()) ?? [];
  const url = [word, path].find((part) => ORIGIN.test(part));
  if (url !== undefined) {
    const method = url === word ? 'POST' : word.toUpperCase();
    const rest = url.replace(ORIGIN, '').replace(/^\/?/, '/');
    throw new UsageError(`${place}: it has a full URL, and takes only a path`, {
      hint: `The test sends the request to the instances that it starts, so write '${method} ${rest}'.`,
    });
  }
  if (!path.startsWith('/')) {
    throw new UsageError(`${place}: it needs a method, and a path that begins with /`, {
      hint: EXAMPLE,
    });
  }
  return { method: methodNamed(place, word), path, ...(body !== '' && bodyIn(place, body)) };
};

/** @throws UsageError unless the text is a regular expression that is not empty */
export const checkedPattern = (place: string, text: string): string => {
  const hint = `Such as '"errors":'. Put a backslash before a bracket that stands for itself.`;
  if (text === '') throw new UsageError(`${place}: it is empty`, { hint });
  try {
    RegExp(text);
  } catch (cause) {
    throw new UsageError(`${place}: ${messageOf(cause)}`, { hint, cause });
  }
  return text;
};

const textAt = (place: string, fields: Fields, key: string): string | undefined => {
  const value = fields[key];
  if (value === undefined) return undefined;
  if (typeof value !== 'string') {
    throw new UsageError(`${place}: ${key} takes one text`, { hint: 'Put the value in quotes.' });
  }
  if (value.trim() === '') throw new UsageError(`${place}: ${key} is empty`);
  return value;
};

const checkKeys = (place: string, fields: Fields): void => {
  const unknown = Object.keys(fields).find((key) => !KEYS.includes(key));
  if (unknown === undefined) return;
  // YAML splits a text at `: `, and takes the part before it for a key.
  if (/\s/.test(unknown)) {
    throw new UsageError(`${place}: it was read as a map, because it contains ": "`, {
      hint: 'Put it in quotes.',
    });
  }
  const similar = similarName(unknown, KEYS);
  throw new UsageError(`${place}: a request has no key "${unknown}"`, {
    hint: similar ? `Did you mean ${similar}?` : `Its keys are ${REQUEST_FIELDS.join(', ')}.`,
  });
};

const httpRequestOfFields = (
  place: string,
  send: string,
  { headers, body }: Fields,
): HttpRequest => {
  const http = parseHttpRequest(place, send);
  if (body !== undefined && (http.body ?? http.bodyFile) !== undefined) {
    throw new UsageError(`${place}: it has one body in send, and another in body`, {
      hint: 'Leave out one of them.',
    });
  }
  return {
    ...http,
    ...(headers !== undefined && { headers: readHeaders(place, headers) }),
    ...(body !== undefined && bodyOfField(place, body)),
  };
};

const requestOfFields = (place: string, fields: Fields): UnnamedRequest => {
  checkKeys(place, fields);
  const text = (key: string): string | undefined => textAt(place, fields, key);
  const [name, send, command, prepare] = ['name', 'send', 'command', 'prepare'].map(text);
  const refusedIf = text('refused-if') ?? text('refusedIf');
  const details = {
    ...(name && { name: name.trim() }),
    ...(prepare && { prepare }),
    ...(refusedIf && { refusedIf: checkedPattern(`${place}: refused-if`, refusedIf) }),
  };
  if (send && !command) return { ...details, http: httpRequestOfFields(place, send, fields) };
  if (send || !command) {
    throw new UsageError(`${place}: it needs exactly one of send and command`, {
      hint: 'Such as `send: POST /orders/7/pay`, or `command: ./import.sh`.',
    });
  }
  const httpKey = ['headers', 'body'].find((key) => fields[key] !== undefined);
  if (httpKey !== undefined) {
    throw new UsageError(`${place}: ${httpKey} goes with send, and this request is a command`, {
      hint: 'Make it part of the command.',
    });
  }
  return { ...details, command };
};

const requestOf = (place: string, written: unknown): UnnamedRequest => {
  if (typeof written === 'string') return { http: parseHttpRequest(place, written) };
  if (isRecord(written)) return requestOfFields(place, written);
  throw new UsageError(`${place}: it is neither a text nor a map`, { hint: EXAMPLE });
};

/**
 * Tells the fields of one request, as in `{ send: 'POST /pay' }`, from a map of named requests, as
 * in `{ pay: 'POST /pay' }`. Every key is checked, because a request may be named `send`.
 */
const isOneRequest = (fields: Fields): boolean =>
  typeof (fields['send'] ?? fields['command']) === 'string' &&
  Object.keys(fields).every((key) => KEYS.includes(key));

/** What errors call a request without a name. They leave out its body, which may be long. */
const placeOf = (written: unknown, index: number): string =>
  typeof written === 'string'
    ? `--request ${written.trim().split(/\s+/, 2).join(' ')}`.trim()
    : `request ${index + 1}`;

/** @throws UsageError that names the request */
export const readRequests = (written: unknown): UnnamedRequest[] => {
  const requests =
    isRecord(written) && !isOneRequest(written)
      ? Object.entries(written).map(([name, item]) => ({
          ...(name.trim() !== '' && { name: name.trim() }),
          ...requestOf(`request "${name}"`, item),
        }))
      : [written].flat().map((item, index) => requestOf(placeOf(item, index), item));
  if (requests.length === 0) throw new UsageError('request: it has no value', { hint: EXAMPLE });
  return requests;
};
