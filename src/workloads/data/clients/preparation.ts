/**
 * Runs the `prepare` commands, which log in or fill a cart before the requests are raced, and hands
 * their values to those requests. A preparation prints lines such as `token=abc`, or a JSON object,
 * and may keep cookies in the file `$COOKIES`. A request then uses `${token}`, and sends the
 * cookies.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import type { HttpRequest } from '../../../model/app-request.ts';
import { abortedAfter } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import { isRecord } from '../../../model/is-record.ts';
import { duration, list } from '../../../model/phrases.ts';
import type { Millis } from '../../../model/time.ts';
import type { Shell } from '../../../testbed/shell.ts';
import { readExit } from '../calls/invariants.ts';
import { contentTypeOf, headerIn } from './send-http.ts';

const PREPARATION_LIMIT: Millis = 60_000;
const ASSIGNMENT = /^(?:export )?([A-Za-z_][\w.-]*)=(.*?)\r?$/gm;
const REFERENCE = /\$\{([\w.-]+)\}/g;
/** The format of `curl --cookie-jar`. Its header lets Python's `MozillaCookieJar` read it too. */
export const EMPTY_COOKIE_FILE = '# Netscape HTTP Cookie File\n';

type Values = Readonly<Record<string, string>>;

/** What a client knows when it sends its request. */
export interface Prepared {
  readonly values: Values;
  /** The text of its cookie file. */
  readonly cookies: string;
}

export const UNPREPARED: Prepared = { values: {}, cookies: EMPTY_COOKIE_FILE };

/** A preparation has failed, or has not given a value that its request needs. */
export class PreparationError extends UsageError {}

/** `{"user": {"id": 7}}` gives `user.id`. */
const fieldsOf = (value: unknown, path: readonly string[] = []): [string, string][] => {
  if (!isRecord(value) && !Array.isArray(value)) {
    return value === null ? [] : [[path.join('.'), String(value)]];
  }
  return Object.entries(value).flatMap(([key, field]) => fieldsOf(field, [...path, key]));
};

const fieldsInJson = (text: string): [string, string][] => {
  try {
    return text.trimStart().startsWith('{') ? fieldsOf(JSON.parse(text)) : [];
  } catch {
    return [];
  }
};

/** The JSON may be the whole output, or one of its lines. Anything else is ignored. */
export const valuesIn = (output: string): Values =>
  Object.fromEntries([
    ...[...output.split('\n'), output].flatMap(fieldsInJson),
    ...[...output.matchAll(ASSIGNMENT)].map(([, name, value]) => [name, value]),
  ]);

/** Each line has seven fields, of which the last two are the name and the value. */
export const cookiesIn = (file: string): Values =>
  Object.fromEntries(
    file
      .split(/\r?\n/)
      .map((line) => line.replace(/^#HttpOnly_/, '').split('\t'))
      .filter((fields) => fields.length === 7 && !fields[0]?.startsWith('#'))
      .map((fields) => fields.slice(5)),
  );

/**
 * An error message in JSON should stay readable, so only values without a space are hidden there.
 */
const withoutTokens = (output: string): string =>
  output.replaceAll(ASSIGNMENT, '').replaceAll(/(": *)"[^"\s]{6,}"/g, '$1"…"');

interface Preparation {
  readonly command: string;
  /** What an error calls it. */
  readonly name: string;
  readonly shell: Shell;
  readonly variables: Values;
  /** The path that the command gets as `$COOKIES`. */
  readonly cookieFile: string;
  readonly signal: AbortSignal;
}

/**
 * The command gets what is `known` so far, and adds to it.
 * @throws PreparationError
 */
export const runPreparation = async (
  { command, name, shell, variables, cookieFile, signal }: Preparation,
  known: Prepared,
): Promise<Prepared> => {
  writeFileSync(cookieFile, known.cookies, { mode: 0o600 });
  const { end, output } = await shell
    .run(command, abortedAfter(PREPARATION_LIMIT, signal), {
      variables: { ...known.values, ...variables, COOKIES: cookieFile },
    })
    .catch((cause: unknown) => {
      signal.throwIfAborted();
      throw new PreparationError(`${name} did not end within ${duration(PREPARATION_LIMIT)}`, {
        cause,
      });
    });
  if (end !== 0) {
    const ending = readExit({ end, output: withoutTokens(output) }).output;
    throw new PreparationError(`${name} failed (${ending})`, {
      hint: 'It runs before each trial, on the data of --setup, and must exit with 0.',
    });
  }
  return {
    values: { ...known.values, ...valuesIn(output) },
    cookies: readFileSync(cookieFile, 'utf8'),
  };
};

/**
 * A framework that expects a cookie's value in a header expects it without the cookie's escapes.
 */
const decoded = (value: string): string => {
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
};

/** Gets a value, and the text in front of its place. */
type Escape = (value: string, before: string) => string;

/** A CSRF token often has a `+`, which would otherwise arrive as a space. */
const inForm: Escape = (value, before) =>
  before.endsWith('=') ? encodeURIComponent(value) : value;

/** Outside a string, the value is itself JSON, such as a number. */
const inJson: Escape = (value, before) => {
  const isInString = before.replaceAll(/\\./g, '').split('"').length % 2 === 0;
  return isInString ? JSON.stringify(value).slice(1, -1) : value;
};

const escapeOfBody = (contentType: string): Escape | undefined => {
  if (/json/i.test(contentType)) return inJson;
  return /urlencoded/i.test(contentType) ? inForm : undefined;
};

/**
 * Node sends each character as one byte, so other letters are turned into their bytes in UTF-8.
 * @throws PreparationError
 */
const headerValue = (request: string, header: string, value: string): string => {
  if (!/[\r\n\0]/.test(value.trim())) return Buffer.from(value.trim()).toString('latin1');
  throw new PreparationError(`the header ${header} of "${request}" has a line break in its value`, {
    hint: 'Check the variable or the prepared value that it uses.',
  });
};

/**
 * Replaces each `${NAME}` by a prepared value, a cookie or a variable, and adds the cookies. A
 * value is escaped as its place requires: in a JSON string, a form field or a query parameter.
 * @throws PreparationError if a name has no value
 */
export const filledRequest = (
  name: string,
  { method, path, headers = {}, body }: HttpRequest,
  prepared: Prepared,
  variables: Partial<Values>,
): HttpRequest => {
  const cookies = Object.entries(cookiesIn(prepared.cookies));
  const own = new Map([
    ...cookies.map(([cookie, value]) => [cookie, decoded(value)] as const),
    ...Object.entries(prepared.values),
  ]);
  const fill = (text: string, escaped: Escape = (value) => value): string =>
    text.replaceAll(REFERENCE, (reference, key: string, position: number) => {
      const value = own.get(key) ?? (Object.hasOwn(variables, key) ? variables[key] : undefined);
      if (value !== undefined) return escaped(value, text.slice(0, position));
      const given = own.size > 0 ? ` It has ${list([...own.keys()])}.` : '';
      throw new PreparationError(`the request "${name}" uses ${reference}, which has no value`, {
        hint: `Let its preparation print a line such as ${key}=abc, or set that variable.${given}`,
      });
    });
  const cookie = cookies.map((pair) => pair.join('=')).join('; ');
  return {
    method,
    path: fill(path, (value, before) => (before.includes('?') ? inForm(value, before) : value)),
    headers: {
      ...(cookie && { cookie }),
      ...Object.fromEntries(
        Object.entries(headers).map(([key, value]) => [key, headerValue(name, key, fill(value))]),
      ),
    },
    ...(body !== undefined && {
      body: fill(body, escapeOfBody(headerIn(headers, 'content-type') ?? contentTypeOf(body))),
    }),
  };
};
