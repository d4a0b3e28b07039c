// @module-tag nightly
// @sample runs once, and later runs get a copy
/** A slow migration that is a one-off service of a compose file, and leaves a file in a volume. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import { migrationsIn, NOTES, ONE_MORE_RUN } from '../migrations/notes.fixture.ts';
import { COMPOSE_ENVIRONMENT, openImages, withStandIns } from './projects.fixture.ts';

const LIMIT = { timeout: 420_000 };

const projectWith = () =>
  withStandIns({
    'notes.mjs': readFileSync(NOTES, 'utf8'),
    'package.json': '{ "dependencies": { "pg": "^8" } }',
    Dockerfile: 'FROM node:26-slim\nWORKDIR /app\nCOPY . .\nRUN npm install',
    'compose.yaml': `x-notes: &notes
  build: .
  environment: { DATABASE_URL: 'postgres://notes:notes@db/notes', HOST: 0.0.0.0, PORT: 8080, KEY_FILE: /keys/key }
  volumes: ['keys:/keys']
services:
  web:
    <<: *notes
    command: node notes.mjs serve
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate:
    <<: *notes
    command: node notes.mjs migrate
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres:15
    environment: { POSTGRES_USER: notes, POSTGRES_PASSWORD: notes }
    healthcheck: { test: pg_isready --host 127.0.0.1, interval: 1s, retries: 60 }
volumes: { keys: }`,
  });

const answerOf = async () => {
  const words = [...ONE_MORE_RUN, '--stack', 'compose.yaml'];
  using command = new RunningCommand(words, COMPOSE_ENVIRONMENT, projectWith());
  const { code, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  expect(await leftBehind()).toEqual([]);
  return { stderr, migrations: migrationsIn(command.runs) };
};

describe.skipIf(!lookForCompose() || !(await engineAnswers()))(
  'the migration of a compose file (it needs Compose)',
  () => {
    let images: AsyncDisposable | undefined;
    beforeAll(async () => {
      images = await openImages();
    });
    afterAll(() => images?.[Symbol.asyncDispose]());

    it('runs once, and later runs get a copy', LIMIT, async () => {
      const { stderr, migrations } = await answerOf();
      expect(migrations, stderr).toEqual({ runs: 2, different: 1 });
    });
  },
);
