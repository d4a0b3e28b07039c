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
  // Other projects, in a folder that the search for source files leaves out.
  'tests/packaged/requirements.txt': 'scheduler',
  'tests/packaged/.venv/pyvenv.cfg': '',
  'tests/packaged/.venv/lib/python3.11/site-packages/redis-5.2.1.dist-info/METADATA': '',
  'tests/shop/requirements.txt': 'Django==4.2.1\ncelery[redis]==5.2.7\ndjango-redis==5.2.0',
  'tests/shop/site/settings.py':
    'CACHES = {"default": {"BACKEND": "django_redis.cache.RedisCache"}}\nCELERY_BROKER_URL = ""',
  'tests/shop/site/celery.py': 'from celery import Celery\nconfigure(settings, namespace="CELERY")',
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
  ['.venv/bin/celery -A shop worker', 'redis-py celery celery-results'],
  ['go run .', 'go-redis'],
  ['java -jar build/app.jar', 'hikaricp jedis'],
  ['./start', 'node-redis node-postgres redis-py celery celery-results go-redis hikaricp jedis'],
])('finds the clients of `%s`', (command, expected) => {
  const { clients } = clientDependenciesOf(
    { kind: 'program', command: command.split(' ') },
    'c1',
    {},
    filesInFolder(folder),
  );
  expect(clients.map(({ name }) => name).join(' ')).toBe(expected);
});

const foundIn = (project: string, command: string, variables = {}) =>
  clientDependenciesOf(
    { kind: 'program', command: command.split(' ') },
    'c1',
    variables,
    filesInFolder(join(folder, 'tests', project)),
  );

it('finds the client and the URLs of an application that is only installed', () => {
  const variables = { QUEUE: 'redis://:secret@{server}/1', HOST: '{host}' };
  expect(foundIn('packaged', '.venv/bin/scheduler', variables)).toEqual({
    clients: [{ name: 'redis-py', product: 'redis', file: '.venv' }],
    project: {
      clientsInCode: [],
      versions: { 'redis-py': '5.2.1' },
      urlVariables: [{ name: 'QUEUE', product: 'redis' }],
    },
  });
});

it("finds Django's cache and Celery's prefix", () => {
  const { clients, project } = foundIn('shop', 'gunicorn site.wsgi');
  expect(clients).toContainEqual({
    name: 'django-redis',
    product: 'redis',
    file: 'site/settings.py',
  });
  expect(project).toMatchObject({
    versions: { celery: '5.2.7' },
    cacheSettings: 'site/settings.py',
    celerySettings: 'site/settings.py',
  });
});
