/** Fails over the Redis of a compose file, with `--stack`. */
// @module-tag long
// @module-tag nightly
// @sample follows the primary
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { connectEngine, engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import {
  COMPOSE_ENVIRONMENT,
  filesOf,
  openImages,
  REDIS_STAND_IN,
  withStandIns,
} from './projects.fixture.ts';

const EXAMPLE = filesOf(join(import.meta.dirname, '../../../starters/compose'));

/**
 * The example's shop on a hardened Redis. An order has a number from a counter in Redis. A scheduler
 * runs only once, and so does not pass the test's proxy, but the worker depends on its ticks.
 */
const SHOP = withStandIns({
  ...EXAMPLE,
  'redis.conf': 'rename-command CONFIG ""\nrename-command FLUSHALL ""\nappendonly yes\n',
  'compose.yaml': `x-shop: &shop
  build: .
  environment:
    DATABASE_URL: postgres://shop:shop@postgres/shop
    REDIS_URL: redis://:s3cret@redis/2
  depends_on: { postgres: { condition: service_healthy }, redis: { condition: service_started } }
services:
  web: { <<: *shop, command: node web.js, expose: [8080] }
  worker: { <<: *shop, command: node worker.js }
  scheduler: { <<: *shop, command: node scheduler.js, labels: { redlock-chaos.role: support } }
  redis:
    image: redis:7
    command: redis-server /etc/redis.conf --requirepass s3cret
    volumes: ['./redis.conf:/etc/redis.conf:ro', 'queue:/data']
  postgres:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: shop }
    healthcheck: { test: pg_isready --host 127.0.0.1 --username shop, interval: 1s, retries: 90 }
volumes: { queue: }`,
  'migrate.js': `import { db, disconnect } from './servers.js';
await db.query('CREATE TABLE orders (id serial PRIMARY KEY, number int NOT NULL)');
await disconnect();`,
  'web.js': `import { createServer } from 'node:http';
import { db, redis } from './servers.js';
createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end();
  try {
    await db.query('INSERT INTO orders (number) VALUES ($1)', [await redis.incr('order-number')]);
    response.writeHead(201).end();
  } catch {
    response.writeHead(500).end();
  }
}).listen(8080);`,
  'scheduler.js': `import { redis } from './servers.js';
setInterval(() => redis.lpush('ticks', 'tick').catch(() => {}), 200);`,
  'worker.js': `import { redis } from './servers.js';
for (;;) {
  const tick = await redis.brpop('ticks', 1).catch(() => undefined);
  if (tick) await redis.set('last-tick', Date.now(), 'EX', 60).catch(() => {});
}`,
});

const start = (...options: string[]): RunningCommand =>
  new RunningCommand(['test', ...options], COMPOSE_ENVIRONMENT, SHOP);

/** Starts the Redis that `docker compose up` would, with the volume of the user's project. */
const startUsersRedis = async () => {
  const docker = await connectEngine();
  const project = COMPOSE_ENVIRONMENT.COMPOSE_PROJECT_NAME;
  const volume = `${project}_queue`;
  const container = await docker.createContainer({
    name: `${project}-redis-1`,
    Image: REDIS_STAND_IN,
    Labels: { 'com.docker.compose.project': project, 'com.docker.compose.service': 'redis' },
    HostConfig: { Binds: [`${volume}:/data`] },
  });
  onTestFinished(async () => {
    await container.remove({ force: true, v: true });
    await docker.getVolume(volume).remove();
  });
  await container.start();
  const { StartedAt } = (await container.inspect()).State;
  return async (): Promise<void> => {
    expect((await container.inspect()).State).toMatchObject({ Running: true, StartedAt });
    // The test's Redis writes such a file, and must have done so in a volume of its own.
    await expect(container.infoArchive({ path: '/data/appendonlydir' })).rejects.toThrow('404');
    const log = String(await container.logs({ stdout: true }));
    expect(log).not.toMatch(/\bReplica\b|REPLICAOF/);
  };
};

const missing = lookForCompose() ? !(await engineAnswers()) && 'a Docker engine' : 'Docker Compose';

describe.skipIf(missing)(`a compose file's Redis${missing ? ` (it needs ${missing})` : ''}`, () => {
  let images: AsyncDisposable | undefined;
  beforeAll(async () => {
    images = await openImages();
  });
  afterAll(() => images?.[Symbol.asyncDispose]());

  it('follows the primary, for the instances and for a scheduler', async () => {
    const expectUntouched = await startUsersRedis();
    using command = start('--only', 'recovery/killed-redis');
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(0);
    expect(stdout).toMatch(/works again after +redis\n killed .* \d[\d.]* s/);
    expect(stdout + stderr).not.toContain('s3cret');
    await expectUntouched();
    expect(await leftBehind()).toEqual([]);
  });

  it('forgets a counter, so that two orders get one number', async () => {
    const invariant = 'SELECT count(*) = count(DISTINCT number) FROM orders';
    using command = start('--on', 'managed', '--only', 'failover', '--verify-sql', invariant);
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(1);
    expect(stdout).toContain('order-number');
  });

  it('leaves nothing after Ctrl-C', async () => {
    const expectUntouched = await startUsersRedis();
    using command = start('--on', 'managed', '--only', 'recovery/frozen-redis');
    const hasInstances = async () =>
      expect((await leftBehind()).join()).toMatch(/^(?=.*redis-replica)(?=.*worker-2-instance)/);
    await vi.waitFor(hasInstances, { timeout: 240_000, interval: 200 });
    command.child.kill('SIGINT');
    await command.finished;
    expect(await leftBehind()).toEqual([]);
    await expectUntouched();
  });
});
