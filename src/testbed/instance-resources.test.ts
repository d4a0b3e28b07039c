import { existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { InstanceResources } from './instance-resources.ts';

const resourcesOf = (...command: string[]) =>
  new InstanceResources(
    {
      source: { kind: 'program', command, setup: 'ping {host}' },
      on: 'single',
      environment: { ADMIN: '{listen3}' },
    },
    'redlock-chaos-test',
  );

it('gives each instance its own ports and an empty folder, and removes the folder', async () => {
  const resources = resourcesOf('app', '{listen}', '{folder}');
  const [{ values: first }, { values: second }] = await Promise.all([
    resources.create('c1'),
    resources.create('c2'),
  ]);
  const { folder = '' } = first;
  expect(Object.keys(first)).toEqual(['folder', 'listen', 'listen3']);
  expect(new Set([first, second].flatMap(Object.values)).size).toBe(6);
  expect(readdirSync(folder)).toEqual([]);
  expect(folder.length, 'a Unix socket must fit in it').toBeLessThan(40);
  const target = realpathSync(folder);
  resources[Symbol.dispose]();
  expect(existsSync(target)).toBe(false);
  expect(lstatSync(dirname(folder), { throwIfNoEntry: false })).toBeUndefined();
});

it.each([
  ['{port}', true],
  ['{host} {redis-1.port}', true],
  ['{host} {port}', false],
  ['{server}', false],
])('links on 127.0.0.1 for %s: %s', (word, expected) => {
  using resources = resourcesOf('app', word);
  expect(resources.needsLocalhost).toBe(expected);
});
