import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { readHeaders } from './read-headers.ts';
import { readRequests } from './read-requests.ts';
import { requestOptionsIn } from './request-options.ts';

useWorkingFolder();

it.each([
  ['POST /buy @body.json', { bodyFile: 'body.json' }],
  ['POST /buy @my order', { bodyFile: 'my order' }],
  [{ send: 'POST /buy', body: '@bodies/buy' }, { bodyFile: 'bodies/buy' }],
  [{ send: 'POST /buy', body: '@alice' }, { body: '@alice' }],
  [{ send: 'POST /buy', body: '@alice has paid.' }, { body: '@alice has paid.' }],
  [{ send: 'POST /buy', body: { to: '@a.json' } }, { body: '{"to":"@a.json"}' }],
])('reads the body of %j', (written, body) => {
  expect(readRequests(written)).toEqual([{ http: { method: 'POST', path: '/buy', ...body } }]);
});

it('sends a bigint with all its digits', () => {
  const [request] = readRequests({ send: 'PUT /a', body: { ids: [9007199254740993n], n: '1' } });
  expect(request).toHaveProperty('http.body', '{"ids":[9007199254740993],"n":"1"}');
});

it('tells requests apart by their files', () => {
  for (const file of ['a.json', 'b.json']) writeFileSync(file, '{}');
  const { requests } = requestOptionsIn({ request: ['PUT /a @a.json', 'PUT /a @b.json'] });
  expect(requests?.map(({ name }) => name)).toEqual(['PUT /a @a.json', 'PUT /a @b.json']);
});

it.each([
  [
    'POST /buy @gone.json',
    'the request "POST /buy" sends the file gone.json, which does not exist',
  ],
  ['POST /buy @bodies', 'sends the file bodies, which is not a regular file'],
  ['POST /buy @', 'no file is named after the @'],
  [{ send: 'POST /buy @a.json', body: 'a=1' }, 'one body in send, and another in body'],
])('refuses %j before anything starts', (request, message) => {
  mkdirSync('bodies');
  expect(() => requestOptionsIn({ request })).toThrow(
    expect.objectContaining({ exitCode: 64, message: expect.stringContaining(message) }),
  );
});

it('joins repeated Cookie headers', () => {
  expect(readHeaders('--header', ['Cookie: a=1; b=1', 'A: 1', 'cookie: b=2', 'a: 2'])).toEqual({
    cookie: 'a=1; b=2',
    a: '2',
  });
});
