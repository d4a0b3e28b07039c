/** A service that does not start: who gets the blame, and what `report` shows afterwards. */

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { BIN, RunningCommand } from '../command.fixture.ts';

const testOf = (program: string, ...options: readonly string[]) =>
  new RunningCommand([
    ...['test', '--on', 'single', '--infra', 'local', '--request', 'POST /buy'],
    ...[...options, '--', 'node', '-e', program],
  ]);

const reportAfter = ({ folder }: RunningCommand): unknown =>
  JSON.parse(
    spawnSync(process.execPath, [BIN, 'report', '--report', 'json'], {
      cwd: folder,
      encoding: 'utf8',
    }).stdout,
  );

it('exits with 64 for a service that crashes at its start, and reports that later', async () => {
  using command = testOf('process.exit(1)');
  const { code, stderr } = await command.finished;
  expect(code, stderr).toBe(64);
  expect(reportAfter(command)).toMatchObject({
    failure: expect.stringContaining('during startup'),
    failureCode: 64,
  });
});

it('exits with 4 for a setup that fails because its server has ended', async () => {
  using command = testOf(
    '',
    '--setup',
    'redis-cli -u "$REDIS_URL" shutdown nosave; while redis-cli -u "$REDIS_URL" ping; do :; done; exit 1',
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toContain('redis-1 has ended');
  expect(code).toBe(4);
});

it('names PORT while it waits for a service on another port', async () => {
  using command = testOf("require('node:http').createServer().listen(0, '127.0.0.1')");
  await command.says('in its PORT variable');
  expect(command.stderr).toMatch(/listens on port \d+, but the test is waiting/);
  expect(reportAfter(command)).toMatchObject({ failure: expect.stringContaining('still running') });
  command.child.kill('SIGINT');
  expect((await command.finished).code).toBe(130);
  expect(reportAfter(command)).toMatchObject({ failureCode: 130 });
});
