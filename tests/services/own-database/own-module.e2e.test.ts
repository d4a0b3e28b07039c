/** A lock module may import a file of the application, with all that this does when it is loaded. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { ownRedis } from './developer.fixture.ts';
import { NO_GUARD } from './shop.fixture.ts';

const IOREDIS = import.meta.resolve('ioredis');
const LOCK = `
import { writeFileSync } from 'node:fs';
import { Redis } from '${IOREDIS}';
import './app.mjs';
writeFileSync('state.json', 'changed');
export const on = 'single';
export default ({ url, ttl }) => {
  const redis = new Redis(url);
  return {
    acquire: async (key) => ((await redis.set(key, process.pid, 'PX', ttl, 'NX')) ? key : undefined),
    release: (key) => redis.del(key),
  };
};`;

const runModule = async (app: string, variables = {}) => {
  using command = new RunningCommand(
    ['run', 'baseline', '--infra', 'local', '--retries', '0', '--lock', './lock.mjs'],
    variables,
    { 'lock.mjs': LOCK, 'app.mjs': app, 'state.json': 'mine' },
  );
  const { code, stderr } = await command.finished;
  return { code, stderr, state: readFileSync(join(command.folder, 'state.json'), 'utf8') };
};

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

it("keeps a module away from the developer's Redis and files", { tags: ['quick'] }, async () => {
  await using own = await ownRedis();
  const app = `import { Redis } from '${IOREDIS}'; new Redis('${own.url}').flushall().catch(() => {});`;
  expect(await runModule(app)).toEqual({
    code: 64,
    stderr: expect.stringContaining(`your lock module tried to use Redis at 127.0.0.1:${own.port}`),
    state: 'mine',
  });
  expect(await own.dump()).toBe('order\n');
});

it('does not even load a module without consent where no guard can run', async () => {
  expect(await runModule('', NO_GUARD)).toEqual({
    code: 64,
    stderr: expect.stringContaining('add: --allow-unguarded'),
    state: 'mine',
  });
});
