/** A setup or a service that takes longer than its option allows. */
// @module-tag nightly
// @sample ends a setup for --on
import { expect, it } from 'vitest';
import { type Finished, RunningCommand } from '../command.fixture.ts';

const STUCK = 'echo first step; echo second step; sleep 1000';
const SERVICE = ['--load', 'curl 127.0.0.1:{listen}', '--', 'sh', '-c', STUCK, '{listen}'];
const REDIS = ['--on', 'single'];
const OWN_SERVER = [
  '--server',
  'redis-server --bind {host} --port {port} --dir {folder}',
  '--env',
  'URL={server}',
];

const run = async (options: readonly string[], files = {}): Promise<Finished> => {
  using command = new RunningCommand(
    ['run', 'baseline', '--infra', 'local', ...options],
    {},
    files,
  );
  return await command.finished;
};

it.each([
  ['--on', REDIS],
  ['--server', OWN_SERVER],
])('ends a setup for %s, with its last lines and the option', async (_, servers) => {
  const { stderr } = await run([...servers, '--setup', STUCK, '--setup-timeout', '2s', ...SERVICE]);
  expect(stderr).toContain('--setup did not finish within 2.0 s; its last line: second step');
  expect(stderr).toContain('first step');
  expect(stderr).toContain('raise --setup-timeout');
});

it('names the port on which a service does not listen, and the option', async () => {
  const { stderr } = await run([...REDIS, ...SERVICE], {
    'redlock-chaos.yaml': 'start-timeout: 2s',
  });
  expect(stderr).toMatch(/did not listen on port \d+ within 2.0 s; its last line: second step/);
  expect(stderr).toContain('first step');
  expect(stderr).toContain('raise --start-timeout');
});

it.each([
  ['--setup-timeout', '10', 'not a length of time'],
  ['--start-timeout', '0s', 'too short'],
  ['--start-timeout', '999h', 'too long. Give 1d or less'],
])('refuses %s %s', async (option, time, reason) => {
  const { stderr } = await run([...REDIS, option, time, ...SERVICE]);
  expect(stderr).toContain(`${option} ${time}: ${reason}`);
});
