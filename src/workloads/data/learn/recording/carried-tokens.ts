/** Finds the cookies and tokens in a recorded request, and writes others in their place. */

import type { Field } from '../../../../servers/http-passing.ts';
import type { RawRequest } from '../../service/clients/raw-request.ts';
import { percentDecoded } from '../../service/decode.ts';

/** A pattern for a value that is long enough not to occur in a reply by chance. */
export const TOKEN = String.raw`[\w.~+/=:|$-]{16,}`;
const WHOLE_TOKEN = new RegExp(`^${TOKEN}$`);
const STANDARD_HEADER =
  /^(?:accept.*|content-.*|cookie|host|if-.*|origin|referer|sec-.*|user-agent)$/i;
const FORM_VALUE = /(?:^|[?&])[^=&?]+=([^&]+)/g;
/** A string in JSON, or a part of a multipart form. */
const PLAIN_VALUE = new RegExp(`(?<=: ?"|\r\n\r\n)${TOKEN}(?="|\r\n)`, 'g');
/** In bytes. A form has its token near one of its ends, and a file may lie in between. */
const SEARCHED_END = 50_000;

export interface CarriedToken {
  readonly value: string;
  /** The value as it stands in the request, where a form has escaped it. */
  readonly written: string;
  readonly place: 'header' | 'form' | 'body';
}

export const isCookieField = ([name]: Field): boolean => /^cookie$/i.test(name);
export const isSetCookieField = ([name]: Field): boolean => /^set-cookie$/i.test(name);

const nameAndValueOf = (text: string): Field => {
  const [name = '', ...value] = text.trim().split('=');
  return [name, value.join('=')];
};

export const cookiesSentIn = ({ head }: RawRequest): Field[] =>
  head.fields
    .filter(isCookieField)
    .flatMap(([, line]) => line.split(';').map(nameAndValueOf))
    .filter(([name]) => name !== '');

export const cookiesSetIn = (fields: readonly Field[]): Field[] =>
  fields.filter(isSetCookieField).map(([, line]) => nameAndValueOf(line.replace(/;.*/s, '')));

/** The path is left out, since a token there names a resource and not the user. */
export const tokensIn = ({ head, body }: RawRequest): CarriedToken[] => {
  const text = body.toString('latin1');
  const ends =
    text.length > 2 * SEARCHED_END ? text.slice(0, SEARCHED_END) + text.slice(-SEARCHED_END) : text;
  const inHeaders = head.fields
    .filter(([name]) => !STANDARD_HEADER.test(name))
    // A scheme such as `Bearer` may come first.
    .map(([, line]) => line.split(' ').at(-1) ?? '')
    .map((written): CarriedToken => ({ value: written, written, place: 'header' }));
  const inForms = [head.url, ends]
    .flatMap((form) => [...form.matchAll(FORM_VALUE)])
    .map(
      ([, written = '']): CarriedToken => ({
        value: percentDecoded(written),
        written,
        place: 'form',
      }),
    );
  const inBody = (ends.match(PLAIN_VALUE) ?? []).map(
    (written): CarriedToken => ({ value: written, written, place: 'body' }),
  );
  return [...inHeaders, ...inForms, ...inBody].filter(({ value }) => WHOLE_TOKEN.test(value));
};

export const withToken = (
  request: RawRequest,
  { written, place }: CarriedToken,
  value: string,
): RawRequest => {
  const { head } = request;
  const replaced = (text: string): string =>
    text.replaceAll(written, () => (place === 'form' ? encodeURIComponent(value) : value));
  if (place === 'header') {
    const fields = head.fields.map(
      (field): Field => (isCookieField(field) ? field : [field[0], replaced(field[1])]),
    );
    return { ...request, head: { ...head, fields } };
  }
  const text = replaced(request.body.toString('latin1'));
  const body = Buffer.from(text, 'latin1');
  const isChunked = head.fields.some(([name]) => /^transfer-encoding$/i.test(name));
  // The sizes of the chunks stand in the body, and would no longer be right.
  if (isChunked && body.length !== request.body.length) return request;
  const fields = head.fields.map(
    (field): Field => (/^content-length$/i.test(field[0]) ? [field[0], `${body.length}`] : field),
  );
  return { ...request, head: { ...head, url: replaced(head.url), fields }, body };
};

export const withCookies = (request: RawRequest, cookies: readonly Field[]): RawRequest => {
  const line = cookies.map((cookie) => cookie.join('=')).join('; ');
  const fields = request.head.fields.filter((field) => !isCookieField(field));
  return {
    ...request,
    head: { ...request.head, fields: line === '' ? fields : [...fields, ['Cookie', line]] },
  };
};
