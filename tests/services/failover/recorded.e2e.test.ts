/** The failovers of a service whose requests come from a recorded client with a login. */
// @module-tag nightly
// @sample logs in again
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import type { RunResult } from '../../../src/model/verdict.ts';

const textIn = (folder: string): string =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
    .join();

const testGuestbook = async (
  form: string,
  paths: string,
  options = ['--only', 'recovery/killed'],
) => {
  const client = `node '${join(import.meta.dirname, 'guest.mjs')}' ${paths}`;
  const service = ['node', join(import.meta.dirname, 'guestbook.mjs'), ...form.split(' ')];
  using command = new RunningCommand([
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--on', 'managed'],
    ...['--client', client, ...options, '--', ...service],
  ]);
  const { stdout, stderr, code } = await command.finished;
  const { runs, test, answer } = JSON.parse(stdout);
  const [run] = runs as [RunResult];
  const said = stderr + stdout;
  return {
    code,
    answer,
    data: test.data,
    run,
    facts: test.recovery,
    said,
    stored: textIn(run.folder),
  };
};

it.concurrent('logs in again when a failover has ended the sessions', async () => {
  const { code, run, facts, said, stored } = await testGuestbook('forgotten', '/entries /payments');
  expect(run.recovery?.text, said).toMatch(/^works again.* stored \(key:entries\)/);
  expect(run.recovery?.work).toSatisfy(
    ({ confirmed, measures }) => measures[0].stored >= confirmed,
  );
  expect(facts.recorded).toEqual({
    routes: ['POST /entries'],
    leftOut: [
      { route: 'POST /login', why: 'part of the login' },
      { route: 'POST /payments', why: expect.stringContaining('did not write') },
    ],
  });
  expect(stored + said).not.toContain('open-sesame');
  expect(code).toBe(0);
});

it.concurrent('proves an instance stuck, although its restart ends its sessions', {
  timeout: 400_000,
}, async () => {
  const { code, run, said } = await testGuestbook('memory gives-up', '/entries');
  expect(run.recovery?.outcome, said).toBe('stuck');
  expect(code).toBe(2);
});

it.concurrent('gives no answer if only the login can be repeated', async () => {
  const { code, run, said } = await testGuestbook('redis', '/payments');
  expect(run.recovery?.text, said).toContain('can be repeated');
  expect(code).toBe(3);
});

it.concurrent('finishes the lost-write trial of a request that works only once', async () => {
  const options = ['--only', 'failover', '--route', 'POST /payments'];
  const { code, answer, data, said } = await testGuestbook('redis', '/payments', options);
  expect(data.doubt, said).toBeUndefined();
  // The client sends an INCR again if its reply is lost, and only Redis has the payment.
  expect(
    answer.problems.filter(({ state }: { state: string }) => state !== 'note'),
    said,
  ).toMatchObject([
    { state: 'fails', harm: 'wrong-data', cause: 'bug' },
    { state: 'fails', harm: 'lost', cause: 'limit' },
  ]);
  expect(code).toBe(1);
});
