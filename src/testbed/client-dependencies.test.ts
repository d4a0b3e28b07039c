import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { clientDependenciesOf } from './client-dependencies.ts';
import { filesInFolder } from './project-files.ts';

const PROJECT = {
  'package.json': '{ "dependencies": { "redis": "6", "pg": "8" } }',
  'src/web.js': '',
  'jobs/package.json': '{ "dependencies": { "bullmq": "6" } }',
  'jobs/src/main.js': '',
  'requirements.txt': 'celery[redis]>=5\n# SQLAlchemy',
  'go.mod': 'require github.com/redis/go-redis/v9 v9.7.0',
  'build.gradle':
    "implementation 'org.springframework.boot:spring-boot-starter-data-jpa', 'redis.clients:jedis'",
  'build/app.jar': '',
};

const folder = mkdtempSync(join(tmpdir(), 'dependencies-'));
afterAll(() => rmSync(folder, { recursive: true }));
for (const [path, text] of Object.entries(PROJECT)) {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

it.each([
  ['node src/web.js', 'node-redis node-postgres'],
  ['node jobs/src/main.js', 'bullmq'],
  ['.venv/bin/celery -A shop worker', 'redis-py celery'],
  ['go run .', 'go-redis'],
  ['java -jar build/app.jar', 'hikaricp jedis'],
  ['./start', 'node-redis node-postgres redis-py celery go-redis hikaricp jedis'],
])('finds the clients of `%s`', (command, expected) => {
  const clients = clientDependenciesOf(
    { kind: 'program', command: command.split(' ') },
    'c1',
    filesInFolder(folder),
  );
  expect(clients.map(({ name }) => name).join(' ')).toBe(expected);
});
