/** The commands of a test, while the user's own containers of the same project are running. */
// @module-tag long
// @module-tag nightly
// @sample leads every way to name a service
// @sample docker-compose down -v
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForProgram } from '../../../src/servers/runtime/programs.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import { COMPOSE_ENVIRONMENT, openImages, withStandIns } from './projects.fixture.ts';

const PROJECT = COMPOSE_ENVIRONMENT.COMPOSE_PROJECT_NAME;
const DATABASE = `${PROJECT}-database`;
const COMPOSE = lookForCompose();
const DOCKER = lookForProgram('docker');

const FILES = withStandIns({
  'compose.yaml': `name: ${PROJECT}
services:
  db:
    image: postgres:15
    container_name: ${DATABASE}
    environment: { POSTGRES_PASSWORD: shop }
    healthcheck: { test: pg_isready --host 127.0.0.1, interval: 1s, retries: 60 }`,
  'app.cjs': `require('node:http').createServer((_, response) => response.end()).listen(process.env.PORT);`,
  'seed.sql': 'INSERT INTO marks VALUES (16);',
});

const compose = (...words: string[]): string => {
  const [program = '', ...first] = COMPOSE ?? [];
  const options = { input: FILES['compose.yaml'], stdio: 'pipe', encoding: 'utf8' } as const;
  return execFileSync(program, [...first, '--file', '-', ...words], options);
};

const PSQL = 'psql -U postgres -At';
const usersTables = (): string =>
  compose('exec', '-T', 'db', ...PSQL.split(' '), '-c', 'SELECT relname FROM pg_stat_user_tables');

const STACK = [
  ...['--stack', 'compose.yaml'],
  ...['--env', 'DATABASE_URL=postgres://postgres:shop@{db}/postgres'],
];

const NO_STACK = ['--on', 'postgresql', '--infra', 'local'];

/** Tests a program on this machine. Without a guard, its commands would reach this engine. */
const testWith = async (...words: string[]) => {
  const engine = process.env['DOCKER_HOST'] ? ['--env', 'DOCKER_HOST'] : [];
  using command = new RunningCommand(
    ['test', '--request', 'POST /', ...engine, ...words, '--', 'node', 'app.cjs'],
    {},
    FILES,
  );
  return await command.finished;
};

describe.skipIf(!COMPOSE || !DOCKER || !(await engineAnswers()))(
  "beside the user's project",
  () => {
    let images: AsyncDisposable | undefined;
    beforeAll(async () => {
      images = await openImages();
      compose('up', '--wait');
    });
    afterAll(async () => {
      compose('down', '--volumes');
      await images?.[Symbol.asyncDispose]();
    });

    it('leads every way to name a service to the copy', async () => {
      const insert = (mark: number): string => `${PSQL} -c 'INSERT INTO marks VALUES (${mark})'`;
      const setup = `set -e
      docker-compose exec -T db ${PSQL} -c 'CREATE TABLE marks (mark int)'
      docker --log-level error compose exec db ${insert(1)}
      docker exec ${DATABASE} ${insert(2)}
      ${DOCKER} exec ${DATABASE} ${insert(4)}
      ${COMPOSE?.join(' ')} exec -T db ${insert(8)}
      docker cp seed.sql ${DATABASE}:/tmp/seed.sql
      docker exec $(docker ps -qf name=${DATABASE}) ${PSQL} -f /tmp/seed.sql`;
      const verify = `docker exec ${PROJECT}-db-1 ${PSQL} -c "SELECT 'sum ' || sum(mark) FROM marks"; exit 1`;
      const { stderr } = await testWith(...STACK, '--setup', setup, '--verify', verify);
      expect(usersTables()).toBe('');
      expect(stderr).toContain('sum 31');
    });

    const CREATE = `${PSQL} -c 'CREATE TABLE marks (mark int)'`;
    it.each([
      { servers: STACK, option: '--setup', script: 'docker-compose down -v' },
      { servers: STACK, option: '--verify', script: `${DOCKER} rm -fv ${DATABASE}` },
      {
        servers: NO_STACK,
        option: '--setup',
        script: `docker compose exec -T db ${CREATE}`,
      },
      {
        servers: NO_STACK,
        option: '--prepare',
        script: `docker exec ${DATABASE} ${CREATE}`,
      },
    ])('ends the test at a hidden $script in $option', async ({ servers, option, script }) => {
      const { code, stderr } = await testWith(...servers, option, `${script} 2>/dev/null || true`);
      expect(usersTables()).toBe('');
      expect(stderr).toContain('redlock-chaos: the test has refused a Docker command that');
      expect(code).toBe(64);
      expect(await leftBehind()).toEqual([]);
    });
  },
);
