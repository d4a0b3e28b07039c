/** A program that insists on TLS, which the test's servers do not offer. */
// @module-tag nightly
// @sample a client of postgresql
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';

const CLIENT = pathOf('tls/client.mjs');
const DATA_TEST = ['--request', 'POST /orders', '--verify', 'true'];

const test = (on: string, ...words: string[]) =>
  redlockChaos('test', '--infra', 'local', '--on', on, ...words);

it.for([
  ['postgresql', 'postgresql-single', 'sslmode=disable'],
  ['mysql', 'mysql', 'sslMode=DISABLED'],
  ['redis', 'single', 'rediss://'],
] as const)(
  'the error says how to turn TLS off in a client of %s',
  async ([client, on, advice]) => {
    const failures = {
      setup: [
        ...DATA_TEST,
        '--setup',
        `node ${CLIENT} ${client} now`,
        '--',
        'node',
        CLIENT,
        client,
      ],
      start: [...DATA_TEST, '--', 'node', CLIENT, client, 'now'],
      request: [...DATA_TEST, '--', 'node', CLIENT, client],
      // On MariaDB, that test lets a program fail for 30 s, in case the server is not ready.
      ...(client !== 'mysql' && {
        'start in a test of its lock': ['--', 'node', CLIENT, client, 'now'],
      }),
    };
    for (const [failure, words] of Object.entries(failures)) {
      const { code, stderr } = await test(on, ...words);
      expect.soft(code, `${failure}: ${stderr}`).toBe(64);
      expect.soft(stderr, failure).toContain(advice);
    }
  },
);

it('does not blame TLS if a client has gone on without it', async () => {
  const setup = 'psql sslmode=prefer -c nonsense';
  const { code, stderr } = await test(
    'postgresql-single',
    ...[...DATA_TEST, '--setup', setup, '--', 'node', CLIENT, 'postgresql'],
  );
  expect(stderr).toContain('--setup failed');
  expect(stderr).not.toContain('TLS');
  expect(code).toBe(64);
});
