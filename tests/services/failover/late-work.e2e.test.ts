// @module-tag nightly
/** The deadline for late work, in the trials that take the lock of a job away. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

const LIMIT = { timeout: 300_000 };

const commandOf = (role: string): string =>
  shellWords(['node', join(import.meta.dirname, 'thumbnails.mjs'), role]);

const answerOf = async (...options: readonly string[]) => {
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--only', 'failover'],
    ...['--on', 'managed', '--data', 'postgresql', '--setup', commandOf('migrate')],
    ...['--process', `web=${commandOf('web')}`, '--process', `worker=${commandOf('worker')}`],
    ...['--request', 'POST /uploads', ...options],
  );
  if (stdout === '') throw new Error(stderr);
  const { test, answer }: JsonDocument = JSON.parse(stdout);
  const problems = answer.problems.filter(({ state }) => state !== 'note');
  return { code, problems, faults: test?.data?.faults };
};

it('waits for a sweeper, and does not blame the attempts that it counts', LIMIT, async () => {
  expect(await answerOf('--env', 'SWEEP_AFTER=12')).toMatchObject({
    code: 0,
    problems: [],
    faults: { 'lost-write': { held: 1 }, failover: { trials: 2, held: 2 } },
  });
});

it('calls a forgotten job unfinished, and does not blame the lock', LIMIT, async () => {
  expect(await answerOf('--job-deadline', '4s')).toMatchObject({
    code: 1,
    problems: [{ state: 'fails', harm: 'not-done' }],
  });
});
