/** `--env DATABASE_URL` passes on the developer's own address, which the test must replace. */
// @module-tag nightly
// @sample --on mongodb
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';
import { ownMariadb, ownMongo, ownPostgres } from './developer.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const SHOP = {
  file: pathOf('own-database/shop.mjs'),
  setup: 'migrate',
  variable: 'DATABASE_URL',
  options: ['--request', 'POST /orders', '--env', 'NODE_ENV=production'],
};
const WALLET = {
  file: pathOf('mongodb/wallet.mjs'),
  setup: 'seed',
  variable: 'MONGODB_URL',
  options: ['--request', 'POST /pay', '--env', 'DEFENCE=transaction'],
};

it.for([
  ['--on mongodb', ownMongo, WALLET],
  ['--on mysql', ownMariadb, SHOP],
  ['--on single --data postgresql', ownPostgres, SHOP],
] as const)("tests its own database with %s, and not the shell's", async ([on, open, service]) => {
  const { file, setup, variable, options } = service;
  await using own = await open();
  const before = await own.dump();
  using command = new RunningCommand(
    [
      ...['test', '--infra', 'local', '--races-only', '--retries', '0', ...on.split(' ')],
      ...[...options, '--env', variable, '--setup', `node ${file} ${setup}`, '--', 'node', file],
    ],
    { [variable]: own.url },
    { 'settings.json': '{}' },
  );
  const { code, stdout, stderr } = await command.finished;
  expect(await own.dump()).toBe(before);
  expect(code, stdout + stderr).toBe(0);
  expect(stderr).toContain(`The test replaces your value of ${variable}`);
});
