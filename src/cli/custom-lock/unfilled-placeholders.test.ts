import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { UsageError } from '../../model/errors.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { sourcesOf } from './load-lock.ts';

useWorkingFolder();

type Flags = Partial<RunFlags>;

const refusalOf = (flags: Flags, command = ['app']): string | undefined => {
  try {
    sourcesOf(withDefaults(flags.server ? flags : { on: 'single', ...flags }), command);
    return undefined;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `${error.message}. ${error.hint}`;
  }
};

const TWO_SERVERS = ['a=serve {port}', 'b=serve {port}'];

it.each<[Flags, RegExp]>([
  [
    { on: 'postgresql', env: { DB: '{data}' } },
    /{data} in --env DB.* --on postgresql --data redis/,
  ],
  [{ env: { DB: 'host={data.host}' } }, /{data.host} in --env DB.* --data postgresql/],
  [{ setup: 'migrate --db {data}' }, /{data} in --setup/],
  [{ verify: ['psql postgres://app@{data}/shop'], load: ['true'] }, /{data} in --verify/],
  [{ env: { URL: 'redis://{cache}/1' } }, /{cache} in --env URL.* at {server}\./],
  [{ data: 'mysql', env: { HOST: '{db.host}' } }, /{db.host} .* at {server} and {data}\./],
  [{ server: TWO_SERVERS, env: { A: '{a}', B: '{host}:{port}' } }, /several servers.* {a} and {b}/],
])('refuses %j', (flags, words) => expect(refusalOf(flags)).toMatch(words));

it('looks into commands and files of settings', () => {
  expect(refusalOf({}, ['app', '--db', '{data}'])).toMatch(/in the command of your program/);
  expect(refusalOf({ process: { web: 'app --db={data}' } }, [])).toMatch(/in the process "web"/);
  writeFileSync('app.yml', 'proxy: {upstream.host}\ndatabase: "{data}"\n');
  expect(refusalOf({ env: { CONFIG: '@app.yml' } })).toMatch(/^nothing fills {data} in app.yml/);
});

it.each([
  '{myqueue}',
  '{data}:jobs',
  'cache:{data}',
  '{"data":{"n":1}}',
  '${data}',
  '{{.data}} {{data}}',
  'const {data} = await get()',
  "jq '{data}'",
  "print(f'{args.host}')",
  'https://{tenant}/login',
  'redis://{user}:{password}@{server}/1',
  '{redis-1.host}:{redis-1.port}',
])('passes %s on', (text) => {
  expect(refusalOf({ env: { VALUE: text }, setup: text }, ['app', text])).toBeUndefined();
});

it('accepts {data} wherever a server has that name', () => {
  const env = { DB: '{data}' };
  expect(refusalOf({ data: 'postgresql', env })).toBeUndefined();
  expect(refusalOf({ on: 'postgresql', data: 'redis', env })).toBeUndefined();
  expect(refusalOf({ server: ['data=serve {port}'], env })).toBeUndefined();
});

it('refuses an address in an HTTP request, and leaves its other braces alone', () => {
  const withBody = (body: string) => refusalOf({ request: [`POST /hooks ${body}`] });
  expect(withBody('{"url":"{work}/paid"}')).toMatch(/^nothing fills {work} in the request/);
  expect(withBody('{"text":"{data}","link":"https://{host}/{job}"}')).toBeUndefined();
});
