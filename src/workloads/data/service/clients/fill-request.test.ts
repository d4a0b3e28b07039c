// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Requests name their values in this way.
import { describe, expect, it } from 'vitest';
import { filledRequest } from './fill-request.ts';
import { UNPREPARED } from './preparation.ts';

const JAR = ['session\ts3cret', 'XSRF-TOKEN\tab%3D', 'empty\t']
  .map((cookie) => `127.0.0.1\tFALSE\t/\tFALSE\t0\t${cookie}\n`)
  .join('');

const contextWith = (variables: Record<string, string>) => ({
  variables,
  fillPlaceholders: (text: string) => text,
});

describe('a request', () => {
  const prepared = { values: { id: '7', note: '$& ${id}' }, cookies: JAR };
  const fill = (path: string) =>
    filledRequest('pay', { method: 'GET', path }, prepared, contextWith({}));

  it('sends the cookies as they are, and uses their values without escapes', () => {
    const request = {
      method: 'POST',
      path: '/orders/${id}',
      headers: { 'x-xsrf-token': '${XSRF-TOKEN}' },
      body: '${SIDE} ${note}',
    };
    expect(
      filledRequest('pay', request, prepared, contextWith({ SIDE: '2', id: 'loses' })),
    ).toEqual({
      method: 'POST',
      path: '/orders/7',
      headers: { cookie: 'session=s3cret; XSRF-TOKEN=ab%3D; empty=', 'x-xsrf-token': 'ab=' },
      body: '2 $& ${id}',
    });
  });

  it.each(['token', 'constructor'])('is an error if it uses %s, which has no value', (name) => {
    expect(() => fill(`/\${${name}}`)).toThrow(
      expect.objectContaining({
        message: `the request "pay" uses \${${name}}, which has no value`,
        hint: expect.stringMatching(/It has session, XSRF-TOKEN, empty, id and note\.$/),
      }),
    );
  });
});

it.each([
  [{ path: '/a/${dir}?q=${token}' }, { path: '/a/b/c?q=x%2B%22y' }],
  [{ body: 'csrf=${token}' }, { body: 'csrf=x%2B%22y' }],
  [{ body: 'a=Bearer+${token}&b=${id}${token}' }, { body: 'a=Bearer+x%2B%22y&b=7x%2B%22y' }],
  [{ body: 'items[${token}]=1&${pairs}' }, { body: 'items[x%2B%22y]=1&a=1&b=2' }],
  [{ path: '/a?${pairs}&q=name:${token}' }, { path: '/a?a=1&b=2&q=name:x%2B%22y' }],
  [{ body: '{"a": "${token}", "b": ${id}}' }, { body: '{"a": "x+\\"y", "b": 7}' }],
  [{ body: 'a=${token}', headers: { 'Content-Type': 'text/plain' } }, { body: 'a=x+"y' }],
])('escapes a value as its place in %j requires', (parts, expected) => {
  const prepared = {
    ...UNPREPARED,
    values: { dir: 'b/c', token: 'x+"y', id: '7', pairs: 'a=1&b=2' },
  };
  const request = { method: 'POST', path: '/', ...parts };
  expect(filledRequest('pay', request, prepared, contextWith({}))).toMatchObject(expected);
});

it('names a header that a control character has got into, as from coloured output', () => {
  const request = { method: 'GET', path: '/', headers: { token: '${TOKEN}' } };
  const context = contextWith({ TOKEN: '\x1b[33m7' });
  expect(() => filledRequest('pay', request, UNPREPARED, context)).toThrow(
    'the header token of "pay" has a control character in its value',
  );
});
