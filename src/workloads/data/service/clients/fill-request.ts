/** Puts the values and the cookies of a preparation into the request that is about to be sent. */

import { joinedCookies } from '../../../../model/cookie-header.ts';
import { list } from '../../../../model/phrases.ts';
import { commandMask } from '../../../../testbed/privacy/command-mask.ts';
import { percentDecoded } from '../decode.ts';
import { cookiesIn, PreparationError, type Prepared } from './preparation.ts';
import { contentTypeOf, type HttpMessage, headerIn } from './send-http.ts';

const REFERENCE = /\$\{([\w.-]+)\}/g;

/** Escapes a value. `before` and `after` are the text around the `${NAME}` that it replaces. */
type Escape = (value: string, before: string, after: string) => string;

const unescaped: Escape = (value) => value;

/**
 * A CSRF token often has a `+`, which would otherwise arrive as a space. A reference outside any
 * `name=value`, as in `a=1&${FIELDS}`, stands for whole fields, which are escaped already.
 */
const inForm: Escape = (value, before, after) => {
  const isInField = before.lastIndexOf('=') > before.lastIndexOf('&') || /^[^&=]*=/.test(after);
  return isInField ? encodeURIComponent(value) : value;
};

const inPath: Escape = (value, before, after) =>
  before.includes('?') ? inForm(value, before.slice(before.indexOf('?')), after) : value;

/** Outside a string, the value is itself JSON, such as a number. */
const inJson: Escape = (value, before) => {
  const isInString = before.replaceAll(/\\./g, '').split('"').length % 2 === 0;
  return isInString ? JSON.stringify(value).slice(1, -1) : value;
};

const escapeOfBody = (contentType: string): Escape => {
  if (/json/i.test(contentType)) return inJson;
  return /urlencoded/i.test(contentType) ? inForm : unescaped;
};

/**
 * Node sends each character as one byte, so non-ASCII characters are turned into their bytes in
 * UTF-8.
 * @throws PreparationError
 */
const headerValue = (request: string, header: string, value: string): string => {
  const bytes = Buffer.from(value.trim()).toString('latin1');
  if (/^[\t -~\x80-\xff]*$/.test(bytes)) return bytes;
  const forbidden = /[\r\n]/.test(bytes) ? 'a line break' : 'a control character';
  throw new PreparationError(`the header ${header} of "${request}" has ${forbidden} in its value`, {
    hint: 'Check the variable or the prepared value that it uses.',
  });
};

/** What the test itself puts into a request. */
interface RequestContext {
  /** The variables of the environment and of the instance. */
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** Fills in placeholders such as `{job}`. */
  readonly fillPlaceholders: (text: string) => string;
}

/**
 * Replaces each `${NAME}` by a prepared value, a cookie or a variable, and adds the cookies. A
 * value is escaped as its position requires: in a JSON string, a form field or a query parameter.
 * @throws PreparationError if a name has no value
 */
export const filledRequest = (
  name: string,
  { method, path, headers = {}, body }: HttpMessage,
  prepared: Prepared,
  { variables, fillPlaceholders }: RequestContext,
): HttpMessage => {
  const cookies = Object.entries(cookiesIn(prepared.cookies));
  // A framework that expects a cookie's value in a header expects it without the cookie's escapes.
  const preparedValues = new Map([
    ...cookies.map(([cookie, value]) => [cookie, percentDecoded(value)] as const),
    ...Object.entries(prepared.values),
  ]);
  const valueOfName = (key: string): string => {
    const value =
      preparedValues.get(key) ?? (Object.hasOwn(variables, key) ? variables[key] : undefined);
    if (value !== undefined && value === process.env[key]) commandMask.addSecret(key, value);
    if (value !== undefined) return value;
    const knownNames =
      preparedValues.size > 0 ? ` It has ${list([...preparedValues.keys()])}.` : '';
    throw new PreparationError(`the request "${name}" uses \${${key}}, which has no value`, {
      hint: `Let its preparation print a line such as ${key}=abc, or set that variable.${knownNames}`,
    });
  };
  // The placeholders come first, so that braces within a value stay as they are.
  const fill = (template: string, escaped = unescaped): string =>
    fillPlaceholders(template).replaceAll(REFERENCE, (reference, key, start, text: string) =>
      escaped(valueOfName(key), text.slice(0, start), text.slice(start + reference.length)),
    );
  const filledBody =
    typeof body === 'string'
      ? fill(body, escapeOfBody(fill(headerIn(headers, 'content-type') ?? contentTypeOf(body))))
      : body;
  const cookie = joinedCookies(
    cookies.map((pair) => pair.join('=')).join(';'),
    fill(headerIn(headers, 'cookie') ?? ''),
  );
  const filledHeaders = Object.entries(headers)
    .filter(([key]) => key.toLowerCase() !== 'cookie')
    .map(([key, value]) => [key, fill(value)] as const)
    .concat(cookie === '' ? [] : [['cookie', cookie]]);
  return {
    method,
    path: fill(path, inPath),
    headers: Object.fromEntries(
      filledHeaders.map(([key, value]) => [key, headerValue(name, key, value)]),
    ),
    ...(filledBody !== undefined && { body: filledBody }),
  };
};
