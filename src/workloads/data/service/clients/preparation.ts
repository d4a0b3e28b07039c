/**
 * Runs the `prepare` commands, which log in or fill a cart before the requests are raced. A
 * preparation prints lines such as `token=abc`, or a JSON object, and may keep cookies in the file
 * `$COOKIES`. A request then uses `${token}`, and sends the cookies.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { abortedAfter } from '../../../../model/deadline.ts';
import { UsageError } from '../../../../model/errors.ts';
import { parseExactJson } from '../../../../model/exact-json.ts';
import { isRecord } from '../../../../model/is-record.ts';
import { duration } from '../../../../model/phrases.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Shell } from '../../../../testbed/shell.ts';
import { readExit } from '../calls/invariants.ts';
import { jsonIn } from '../decode.ts';
import type { RawRequest } from './raw-request.ts';

const PREPARATION_LIMIT: Millis = 60_000;
const ASSIGNMENT = /^(?:export )?([A-Za-z_][\w.-]*)=(.*?)\r?$/gm;
/** The format of `curl --cookie-jar`. Its header lets Python's `MozillaCookieJar` read it too. */
export const EMPTY_COOKIE_FILE = '# Netscape HTTP Cookie File\n';

type Values = Readonly<Record<string, string>>;

/** What a client knows when it sends its request. */
export interface Prepared {
  readonly values: Values;
  /** The text of its cookie file. */
  readonly cookies: string;
  /** A recorded request, which the client sends as it is. */
  readonly recorded?: RawRequest;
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

const fieldsInJson = (text: string): [string, string][] =>
  text.trimStart().startsWith('{') ? fieldsOf(jsonIn(text.trim(), parseExactJson) ?? null) : [];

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
 * Hides what may be a secret: all assignments, and long JSON strings without a space. A string with
 * a space stays, since it may be an error message.
 */
const withoutTokens = (output: string): string =>
  output.replaceAll(ASSIGNMENT, '').replaceAll(/(": *)"[^"\s]{6,}"/g, '$1"…"');

interface Preparation {
  readonly command: string;
  /** The name of the preparation in error messages. */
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
      name: '--prepare',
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
      hint: 'It runs several times, each time on the data of --setup, and must exit with 0.',
    });
  }
  return {
    values: { ...known.values, ...valuesIn(output) },
    cookies: readFileSync(cookieFile, 'utf8'),
  };
};
