/**
 * The sweep from the command line, on a lock whose release is two queries. Only a fault between
 * them shows its bug.
 */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../command.fixture.ts';

const IOREDIS = import.meta.resolve('ioredis');

const lockWith = (release: string): string => `
import { randomUUID } from 'node:crypto';
import ioredis from '${IOREDIS}';
export const on = 'single';
export default ({ url, ttl }) => {
  const redis = new ioredis.Redis(url).on('error', () => {});
  return {
    askers: 1,
    async acquire(key) {
      const token = randomUUID();
      return (await redis.set(key, token, 'PX', ttl, 'NX')) && { key, token };
    },
    release: async ({ key, token }) => ${release},
    close: () => redis.disconnect(),
  };
};`;

const TWO_REQUESTS = lockWith('(await redis.get(key)) === token && redis.del(key)');
const ONE_SCRIPT = lockWith(
  `redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end", 1, key, token)`,
);
const OPTIONS = ['--lock', './lock.mjs', '--infra', 'local', '--json'];

it('finds a release that compares and deletes in two queries, and its file passes the mended lock', async () => {
  using hunt = new RunningCommand(
    ['hunt', '--only', 'single', '--jobs', '4', ...OPTIONS],
    {},
    { 'lock.mjs': TWO_REQUESTS },
  );
  const { code, stdout, stderr } = await hunt.finished;
  const { finds, sweep } = JSON.parse(stdout);
  expect(finds, stderr).toMatchObject([
    { cause: 'stolen-key', breach: { name: 'release:foreign-delete' } },
  ]);
  expect(finds[0].breach.proof).toContainEqual(
    expect.objectContaining({ actor: 'c1', text: 'releases: DEL orders' }),
  );
  expect(sweep.tried).toBeGreaterThan(40);
  expect(code).toBe(1);

  for (const [lock, exitCode] of [
    [TWO_REQUESTS, 1],
    [ONE_SCRIPT, 0],
  ] as const) {
    using run = new RunningCommand(
      ['run', join(hunt.folder, finds[0].file), ...OPTIONS],
      {},
      { 'lock.mjs': lock },
    );
    const again = await run.finished;
    expect(again.code, again.stdout).toBe(exitCode);
  }
  expect(await leftBehind()).toEqual([]);
});
