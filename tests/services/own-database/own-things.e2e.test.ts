/** A test must leave the developer's other services and files alone, and still get its answer. */
// @module-tag prepared
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { canRunAsOrdinaryUser, ordinaryUser } from '../../../src/testbed/ordinary-user.fixture.ts';
import { ownWebServer } from './developer.fixture.ts';
import { MIGRATE, ORDER, PRODUCTION, temporaryFolder, testShop, wordsOf } from './shop.fixture.ts';

const SERVICE = ['--on', 'postgresql-single', ...PRODUCTION, '--setup', MIGRATE, ...ORDER];
const RACES = [...SERVICE, '--races-only'];

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

it('refuses an API that the work needs, and each line that it prints lets the test go on', async () => {
  using api = await ownWebServer();
  const payments = `http://${api.address}`;
  const testWith = (...options: string[]) =>
    testShop({ payments }, [...RACES, ...options], {}, { '.env': `PAYMENTS_URL=${payments}` });
  const { code, said } = await testWith();
  expect(code).toBe(64);
  expect(said).toContain(`stand in for ${api.address}, add: --env 'PAYMENTS_URL={work}'`);
  expect(said).toContain(`add: --allow-server ${api.address}`);
  expect(await testWith('--env', 'PAYMENTS_URL={work}')).toMatchObject({ code: 0 });
  expect(api.methods).toEqual([]);
  expect(await testWith('--allow-server', api.address)).toMatchObject({ code: 0 });
  expect(api.methods).toContain('POST');
});

it('ends with 64 too if the work fails before the first failover of --only recovery', async () => {
  using api = await ownWebServer();
  const options = [...SERVICE, '--only', 'recovery'];
  expect(await testShop({ payments: `http://${api.address}` }, options)).toEqual({
    code: 64,
    said: expect.stringMatching(
      `redlock-chaos: the test has refused .*\\(500\\) To let .* from a variable.* add: --allow-server ${api.address}`,
    ),
  });
});

it('lists refused telemetry in its answer, and changes no file, without root', {
  tags: ['quick'],
  skip: !canRunAsOrdinaryUser(),
}, async () => {
  using collector = await ownWebServer();
  const settings = { telemetry: `http://${collector.address}`, invoice: 'invoice.pdf' };
  const files = { 'settings.json': JSON.stringify(settings), 'invoice.pdf': 'mine' };
  const words = wordsOf([...RACES, '--report', 'json']);
  using user = ordinaryUser();
  using command = new RunningCommand(words, {}, files, user.wrapper);
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  expect(statSync(join(command.folder, '.redlock-chaos')).uid).not.toBe(0);
  expect(JSON.parse(stdout).test.refusedAddresses).toEqual([
    { address: collector.address, by: 'your application', variables: [] },
  ]);
  expect(collector.methods).toEqual([]);
  expect(readFileSync(join(command.folder, 'invoice.pdf'), 'utf8')).toBe('mine');
  const { folder, examples } = JSON.parse(stdout).test.changedFiles;
  expect(examples).toEqual(['invoice.pdf']);
  expect(readFileSync(join(folder, 'invoice.pdf'), 'utf8')).not.toBe('mine');
});

it('takes no address for allowed that the configuration has copied from package.json', async () => {
  using api = await ownWebServer();
  const seed = `curl -sf -d x http://${api.address}`;
  const files = { 'package.json': JSON.stringify({ scripts: { seed } }) };
  const options = ['--on', 'postgresql-single', '--setup', seed, ...ORDER];
  expect(await testShop({}, options, {}, files)).toEqual({
    code: 64,
    said: expect.stringContaining(`refused to let --setup reach ${api.address}`),
  });
  expect(api.methods).toEqual([]);
});

it('leaves a SQLite file alone in a folder that the commands may write to', async () => {
  using folder = temporaryFolder();
  const file = join(folder.path, 'reports.db');
  const script = `import sqlite3, sys; sqlite3.connect('${file}').execute(f'create table {sys.argv[1]} (a)')`;
  execFileSync('python3', ['-c', script, 'mine']);
  const bytes = readFileSync(file);
  const options = ['--on', 'single', '--setup', 'python3 migrate.py other', ...ORDER];
  const allow = ['--allow-write', folder.path];
  expect(await testShop({}, [...options, ...allow], {}, { 'migrate.py': script })).toEqual({
    code: 64,
    said: expect.stringMatching(/--setup tried to change the SQLite file \S+reports\.db/),
  });
  expect(readFileSync(file)).toEqual(bytes);
});
