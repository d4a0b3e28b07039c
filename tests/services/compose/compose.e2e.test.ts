/** An application in the containers of its own compose file. */
// @module-tag long
// @module-tag nightly
// @sample finds the same race from a recorded client
// @sample leaves nothing after SIGKILL
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { connectEngine, engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import {
  COMPOSE_ENVIRONMENT,
  type Files,
  filesOf,
  openImages,
  REDIS_STAND_IN,
  withStandIns,
} from './projects.fixture.ts';

const SHOP = filesOf(join(import.meta.dirname, '../../../starters/compose'));

const SCHEDULER = withStandIns({
  'package.json': SHOP['package.json'] ?? '',
  Dockerfile: SHOP['Dockerfile'] ?? '',
  'compose.yaml': `services:
  reports:
    build: .
    command: node reports.js
    environment: { REDIS_URL: 'redis://:s3cret@cache' }
  cache:
    image: redis:7
    command: redis-server --requirepass s3cret`,
  'reports.js': `import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
const redis = new Redis(process.env.REDIS_URL);
for (;; await sleep(100 + 100 * Math.random())) {
  if (!(await redis.set('lock:report', crypto.randomUUID(), 'PX', 2000, 'NX'))) continue;
  await (await fetch(process.env.WORK_URL + '/report')).text();
  await redis.del('lock:report');
}`,
});

const start = (files: Files, ...words: string[]): RunningCommand =>
  new RunningCommand(words, COMPOSE_ENVIRONMENT, files);

const missing = lookForCompose() ? !(await engineAnswers()) && 'a Docker engine' : 'Docker Compose';

describe.skipIf(missing)(`a compose project${missing ? ` (it needs ${missing})` : ''}`, () => {
  let images: AsyncDisposable | undefined;
  beforeAll(async () => {
    images = await openImages();
  });
  afterAll(() => images?.[Symbol.asyncDispose]());

  it("finds the race in the example's workers, beside the user's own running Redis", async () => {
    const docker = await connectEngine();
    const project = COMPOSE_ENVIRONMENT.COMPOSE_PROJECT_NAME;
    const usersRedis = await docker.createContainer({
      name: `${project}-redis-1`,
      Image: REDIS_STAND_IN,
      Labels: { 'com.docker.compose.project': project, 'com.docker.compose.service': 'redis' },
    });
    onTestFinished(() => usersRedis.remove({ force: true, v: true }));
    await usersRedis.start();
    const { StartedAt } = (await usersRedis.inspect()).State;

    using command = start(SHOP, 'test', '--races-only');
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(1);
    expect(stdout).toMatch(/stock\.units +998 +999/);
    expect(stdout).toMatch(/worker-\d +UPDATE stock/);
    expect((await usersRedis.inspect()).State).toMatchObject({ Running: true, StartedAt });
    expect(await leftBehind()).toEqual([]);
  });

  it('finds the same race from a recorded client', async () => {
    using command = start(
      SHOP,
      'test',
      '--races-only',
      '--verbose',
      '--client',
      'curl -fsS -X POST {url}/orders',
    );
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(1);
    expect(stdout).toContain('The test recorded 1 request');
    expect(stdout).toMatch(/stock\.units +998 +999/);
  });

  it('builds the fix, and sees it survive the pause, kill and deploy of a worker', async () => {
    const fixed = SHOP['worker.js']?.replace('FROM stock WHERE item = $1', '$& FOR UPDATE') ?? '';
    const faults = 'holder-dies,holder-paused,deploy';
    using command = start({ ...SHOP, 'worker.js': fixed }, 'test', '--only', faults);
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(0);
    for (const situation of ['a worker dies', 'a worker is paused', 'a deploy stops a worker']) {
      expect(stdout).toMatch(new RegExp(`${situation}[^✓✗?]*✓`));
    }
    expect(stdout).not.toContain('ignores SIGTERM');
    expect(await leftBehind()).toEqual([]);
  });

  it("runs the user's `docker compose` in its own copy, with input and exit code", async () => {
    const psql = 'docker compose exec -T postgres psql -U shop -At';
    using command = start(
      { ...SHOP, 'seed.sql': "INSERT INTO stock VALUES ('mate', 42);" },
      ...['test', '--setup', `docker compose run --rm web node migrate.js && ${psql} <seed.sql`],
      '--verify',
      `MATE=$(${psql} -c "SELECT units FROM stock WHERE item = 'mate'") docker-compose exec -e MATE worker sh -c 'echo "$MATE at $REDIS_URL"; exit 3'`,
    );
    const { code, stderr } = await command.finished;
    expect(stderr).toContain('42 at redis://redis:6379');
    expect(code).toBe(64);
  });

  it('reads the lock on its Redis, and reports a first process that ignores SIGTERM', async () => {
    using command = start(SCHEDULER, 'run', 'baseline', '--stack', 'compose.yaml');
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(0);
    expect(stderr).toContain('Its lock is lock:report');
    expect(stderr).toContain('reports ignores SIGTERM, because node is the first process');
    expect(stderr + stdout).not.toContain('s3cret');
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('leaves nothing after %s', async (signal) => {
    using command = start(SHOP, 'test');
    const hasInstances = async () =>
      expect((await leftBehind()).join()).toContain('worker-2-instance');
    await vi.waitFor(hasInstances, { timeout: 240_000, interval: 200 });
    command.child.kill(signal);
    await command.finished;
    // After SIGKILL, a watchdog process removes everything.
    const isClean = async () => expect(await leftBehind()).toEqual([]);
    await (signal === 'SIGINT' ? isClean() : vi.waitFor(isClean, { timeout: 120_000 }));
  });
});
