import { expect, it } from 'vitest';
import { loadCommands } from '../model/options/parsers.ts';
import { dataServerIn, parseOnOption } from '../model/options/server-options.ts';
import { sourcesOf } from './custom-lock/load-lock.ts';
import { serversToStart } from './data-options.ts';
import { withDefaults } from './run-flags.ts';

const MONGO = 'mongod --port {port}';

it.each([
  [
    { on: 'single', data: 'postgresql' },
    { on: 'single', data: 'postgresql' },
  ],
  [{ data: 'postgresql' }, { on: 'postgresql-single' }],
  [{ on: 'postgresql', data: 'postgresql' }, { on: 'postgresql' }],
  [
    { on: 'single', data: MONGO },
    { on: 'single', data: MONGO, infra: 'local' },
  ],
  [{ data: 'redis' }, { on: 'single' }],
  [{ on: 'managed', data: 'redis' }, { on: 'managed' }],
  [
    { on: 'postgresql', data: 'redis' },
    { on: 'postgresql', data: 'redis' },
  ],
  [
    { on: 'mysql', data: 'redis' },
    { server: ['mysql'], data: 'redis' },
  ],
  [{ data: 'mongodb' }, { server: ['mongodb'] }],
  [
    { on: 'postgresql', data: 'mongodb' },
    { on: 'postgresql', data: 'mongodb' },
  ],
  [
    { on: 'mysql', data: 'mongodb' },
    { server: ['mysql'], data: 'mongodb' },
  ],
  [{ data: MONGO }, { server: [`data=${MONGO}`] }],
])('starts the right servers for %j', (typed, meant) =>
  expect(serversToStart(typed)).toEqual(meant),
);

it.each([
  [{ on: 'postgresql', data: 'mysql' }, 'would both be DATABASE_URL'],
  [{ on: 'single', data: MONGO, infra: 'docker' }, 'a command starts its server on this machine'],
  [{ verifySql: [' '] }, '--verify-sql: it is empty'],
  [{ settle: 5 }, 'nothing checks the data'],
  [{ verify: ['true'], server: ['127.0.0.1:1'] }, 'servers that are already running'],
])('refuses %j', (flags, words) =>
  expect(() => sourcesOf(withDefaults(flags as never), ['app'])).toThrow(words),
);

it('takes the usual names of a database', () => {
  expect(['Postgres', 'MariaDB'].map((name) => dataServerIn(name))).toEqual([
    'postgresql',
    'mysql',
  ]);
  expect(() => dataServerIn('oracle')).toThrow('neither a known database');
});

it('points a second --on to --data, unless it only replaces the first', () => {
  expect(parseOnOption('sentinel', 'single')).toBe('sentinel');
  expect(() => parseOnOption('postgresql', 'single')).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('--on single --data postgresql') }),
  );
});

it('points a request in --load to --request, and prints neither its query string nor its body', () => {
  expect(() => loadCommands('POST /login?token=secret {"password": "secret"}')).toThrow(
    "--load takes a shell command, but 'POST /login' is an HTTP request",
  );
  expect(loadCommands('curl -X POST /orders', ['./enqueue'])).toEqual([
    './enqueue',
    'curl -X POST /orders',
  ]);
});
