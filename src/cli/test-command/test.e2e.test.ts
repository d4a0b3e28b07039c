/** `test` from the command to its exit code. A shard keeps each command short. */
// @module-tag nightly
// @sample passes a correct lock without a baseline
import { spawnSync } from 'node:child_process';
import { afterAll, expect, it } from 'vitest';
import type { JsonDocument } from '../../report/formats/json.ts';
import { BIN, leftBehind, RunningCommand } from '../command.fixture.ts';

const IOREDIS = new URL('../../../node_modules/ioredis/built/index.js', import.meta.url).href;

const lockWith = (release: string): string => `
import Redis from '${IOREDIS}';
export const on = 'single';
export default ({ nodes: [url], ttl }) => {
  const redis = new Redis(url).on('error', () => {});
  return {
    async acquire(key) {
      const token = crypto.randomUUID();
      return (await redis.set(key, token, 'PX', ttl, 'NX')) && { key, token };
    },
    release: ({ key, token }) => ${release},
  };
};`;

const CORRECT = lockWith(
  `redis.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])", 1, key, token)`,
);

const start = (lock: string, configuration: string): RunningCommand =>
  new RunningCommand(
    ['test', '--lock', './lock.mjs', '--infra', 'local', '--json'],
    {},
    { 'lock.mjs': lock, 'redlock-chaos.yaml': configuration },
  );

const answerOf = async ({ finished }: RunningCommand) => {
  const { code, stdout, stderr } = await finished;
  return { code, stderr, ...(JSON.parse(stdout) as JsonDocument) };
};

afterAll(async () => expect(await leftBehind()).toEqual([]));

it('passes a correct lock without a baseline, and reports the same later', async () => {
  using command = start(CORRECT, 'shard: 2/8\nbaseline: only-for-run.yaml');
  const { code, stderr, test, answer } = await answerOf(command);
  expect(code, `${stderr}${answer?.notes}`).toBe(0);
  expect(test?.sweep.tried).toBeGreaterThan(0);
  expect(
    spawnSync(process.execPath, [BIN, 'report'], { cwd: command.folder, encoding: 'utf8' }).stdout,
  ).toContain('No bugs found');
});

it('announces a bug at once, and still reports it after Ctrl-C', async () => {
  using command = start(lockWith('redis.del(key)'), 'jobs: 3');
  await command.says('(release:foreign-delete)');
  command.child.kill('SIGINT');
  const { code, groups } = await answerOf(command);
  expect([code, groups?.bugs[0]?.name]).toEqual([130, 'release:foreign-delete']);
});

it('says what is left when the time runs out', async () => {
  using command = start(CORRECT, 'for: 5s');
  const { code, answer } = await answerOf(command);
  expect(answer.problems).toMatchObject([
    {
      id: 'cut-short',
      state: 'open',
      title: 'The time ran out (--for 5s)',
      effects: [expect.stringContaining('--for'), expect.stringMatching(/^Not finished: /)],
    },
  ]);
  expect(code).toBe(3);
});
