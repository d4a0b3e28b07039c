import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { serviceOptionsIn } from '../custom-lock/service-options.ts';
import { DEFAULTS } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { readConfiguration } from './read-configuration.ts';
import { withConfiguration } from './with-configuration.ts';

useWorkingFolder();

const read = (text: string, file = 'redlock-chaos.yaml') => {
  writeFileSync(file, text);
  return readConfiguration([]);
};
const requestsOf = (text: string, file?: string) => {
  const { flags, ofTest } = read(text, file);
  return serviceOptionsIn({ ...DEFAULTS, ...flags, ...ofTest }, ['shop'])?.requests;
};

it('reads a map of named requests', () => {
  const text = `
headers:
  - X-Job: {job}
requests:
  pay:
    send: POST /orders/\${order}/pay
    headers:
      Authorization: Bearer \${token}
    body: {"amount": 10}
    refused-if: errors
  cancel: POST /orders/7/cancel
  import: { command: './import.sh {listen}', prepare: ./login.sh }
`;
  const headers = { 'X-Job': '{job}' };
  expect(requestsOf(text)).toEqual([
    {
      name: 'pay',
      refusedIf: 'errors',
      http: {
        method: 'POST',
        path: `/orders/\${order}/pay`,
        headers: { ...headers, Authorization: `Bearer \${token}` },
        body: '{"amount":10}',
      },
    },
    { name: 'cancel', http: { method: 'POST', path: '/orders/7/cancel', headers } },
    { name: 'import', command: './import.sh {listen}', prepare: './login.sh' },
  ]);
});

it.each([
  ['request: GET /a', ['GET /a']],
  ['request:\n  - GET /a\n  - { name: b, send: GET /b }', ['GET /a', 'b']],
  ['request:\n  send: PUT /a\n  body: x', ['PUT /a']],
  ['requests:\n  send: PUT /a\n  undo: PUT /b', ['send', 'undo']],
  ['load: [./a, ./b]', ['./a', './b']],
])('reads %j', (text, names) => {
  expect(requestsOf(text)?.map(({ name }) => name)).toEqual(names);
});

it.each([
  ['\n      n: 1\n      s: "1"\n      zip: 007', '{"n":1,"s":"1","zip":"007"}'],
  ['\n      - true\n      - null\n      - id: {job}', '[true,null,{"id":"{job}"}]'],
  [
    ' {"id": 9007199254740993, "body": {"send": 1.10}}',
    '{"id":9007199254740993,"body":{"send":1.10}}',
  ],
  [` '{"n": \${n}}'`, `{"n": \${n}}`],
  [' {job}', '{job}'],
  [' a=1&b=2', 'a=1&b=2'],
])('reads the body %j', (written, body) => {
  const [request] = requestsOf(`requests:\n  a:\n    send: PUT /a\n    body:${written}`) ?? [];
  expect(request).toHaveProperty('http.body', body);
});

it('reads requests from package.json', () => {
  const requests = [{ send: 'PUT /a', body: { n: 1 }, refusedIf: 'no' }];
  expect(requestsOf(JSON.stringify({ 'redlock-chaos': { requests } }), 'package.json')).toEqual([
    { name: 'PUT /a', refusedIf: 'no', http: { method: 'PUT', path: '/a', body: '{"n":1}' } },
  ]);
});

it('keeps the digits of the numbers in package.json', () => {
  const request =
    '{"send": "PUT /a", "headers": {"Id": 9007199254740993}, "body": [9007199254740993, 1.10, "1", null]}';
  const text = `{\n\t"redlock-chaos": {\n\t\t"request": ${request}\n\t}\n}`;
  expect(requestsOf(text, 'package.json')?.[0]).toMatchObject({
    http: { headers: { Id: '9007199254740993' }, body: '[9007199254740993,1.10,"1",null]' },
  });
});

it.each([
  ['on: single\nrequests:\n  a:\n    sned: GET /a', /line 2: request "a": .* Did you mean send\?/],
  ['requests:\n  a: { command: ./import.sh {listen} }', /line 2.* in quotes/],
  ['request: GET /a\nrequests: GET /b', /line 2: request and requests are the same option/],
  ['refused-if: (', /line 1: --refused-if: Invalid regular expression/],
])('refuses %j', (text, sentence) => {
  expect(() => read(text)).toThrow(
    expect.objectContaining({ sentence: expect.stringMatching(sentence) }),
  );
});

it('replaces both the requests and the loads by a typed one', () => {
  const configured = { flags: { request: 'GET /a', load: ['./a'] }, command: [] };
  for (const flags of [{ load: ['./b'] }, { request: ['GET /b'] }]) {
    expect(withConfiguration({ flags, command: [] }, configured).flags).toEqual(flags);
  }
});

it('gives `run` neither the requests nor the time for their check', () => {
  const configured = read('request: GET /a\nprepare: ./login\nsettle: 5s\njobs: 2');
  expect(withConfiguration({ flags: {}, command: [] }, configured).flags).toEqual({ jobs: 2 });
});
