import { expect, it } from 'vitest';
import { checkNamesServer, nearMisses } from './placeholder-checks.ts';

const warningsOf = (word: string, environment = {}) =>
  nearMisses(
    { source: { kind: 'program', command: ['app', word, word] }, on: 'etcd', environment },
    ['etcd-1', 'etcd-2'],
  );

it('wants the program to be told where its server is', () => {
  expect(() => checkNamesServer([], ['server'])).toThrow(/not told where its server is/);
  expect(() => checkNamesServer(['server'], ['mongo-1', 'mongo-2'])).toThrow(
    /not told where its server is/,
  );
  expect(() => checkNamesServer(['port'], ['db'])).not.toThrow();
});

it.each([
  ['{hots}', '{host}'],
  ['{Port}', '{port}'],
  ['{listen1}', '{listen}'],
  ['{etcd2.port}', '{etcd-2.port}'],
])('warns once about %s', (typed, meant) => {
  expect(warningsOf(typed)).toEqual([
    `${typed} is no placeholder, and is passed on as it is. Did you mean ${meant}?`,
  ]);
});

it('is silent about placeholders and about other braces', () => {
  expect(
    warningsOf('{host} {listen3} {etcd-2} {key} {name} {worker} ${PORT} {{Host}}', {
      CRON: '@daily',
    }),
  ).toEqual([]);
});

it('warns about a settings file that is missing', () => {
  expect(warningsOf('', { CONFIG: '@missing.yml' })).toEqual([
    expect.stringContaining('--env CONFIG names no file'),
  ]);
});
