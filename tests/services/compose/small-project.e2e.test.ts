/** The smallest compose project with a race, which stands for `--stack` in the default check. */
// @module-tag docker
// @module-tag long
// @module-tag quick
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import { COMPOSE_ENVIRONMENT, filesOf, openImages, withStandIns } from './projects.fixture.ts';

const { Dockerfile = '' } = filesOf(join(import.meta.dirname, '../../../starters/compose'));

const POLL = withStandIns({
  'package.json': '{ "type": "module", "dependencies": { "ioredis": "^5" } }',
  'compose.yaml': `services:
  web:
    build: .
    init: true
    environment: { REDIS_URL: 'redis://cache' }
    expose: [8080]
  cache:
    image: redis:7`,
  'web.js': `import { createServer } from 'node:http';
import { Redis } from 'ioredis';
const redis = new Redis(process.env.REDIS_URL);
createServer(async (_, response) => {
  await redis.set('votes', Number(await redis.get('votes')) + 1);
  response.writeHead(201).end();
}).listen(8080);`,
});

const canRun = lookForCompose() !== undefined && (await engineAnswers());

it.runIf(canRun)(
  'builds a compose project, and finds the race between its containers',
  async () => {
    await using _ = await openImages(['node', 'redis']);
    const options = ['--races-only', '--jobs', '1', '--retries', '0', '--request', 'POST /votes'];
    using command = new RunningCommand(
      ['test', '--stack', 'compose.yaml', ...options],
      COMPOSE_ENVIRONMENT,
      { ...POLL, Dockerfile },
    );
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(1);
    expect(stdout).toMatch(/> \S+ +GET votes[^>]+> \S+ +SET votes/);
    expect(await leftBehind()).toEqual([]);
  },
);
