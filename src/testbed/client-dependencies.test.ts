import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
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
  'tests/knex/package.json':
    '{ "dependencies": { "knex": "^3", "pg": "~8.6.1", "redis": "^4.6.0" } }',
  'tests/knex/server.js': "import { types } from 'pg';\nimport { createClient } from 'redis';",
  'tests/pool/package.json': '{ "dependencies": { "pg": ">=8" } }',
  'tests/pool/server.js': "const pg = require('pg');\nconst pool = new pg.Pool();",
  'tests/cluster/web.py': 'from rediscluster import RedisCluster',
  'tests/cluster/.venv/pyvenv.cfg': '',
  'tests/cluster/.venv/lib/python3.11/site-packages/redis-3.5.3.dist-info/METADATA': '',
  'tests/cluster/.venv/lib/python3.11/site-packages/redis_py_cluster-2.1.0.dist-info/METADATA': '',
  'tests/async/main.py': 'from redis import asyncio as aioredis',
  'tests/queue/settings.py': 'CELERY_BROKER_URL = ""',
  'tests/queue/celery.py': 'configure(namespace="CELERY")\napp.conf.broker_transport_options = own',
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

it("leaves Django's settings alone if Celery gets its transport options in code", () => {
  expect(foundIn('queue', 'celery worker').project.celerySettings).toBeUndefined();
});

it.each([
  ['knex', ['node-redis'], { 'node-redis': '4', 'node-postgres': '8.6', knex: '3' }],
  ['pool', ['node-postgres'], {}],
])(
  'finds what the code of %s sets up, and what its ranges say',
  (name, clientsInCode, versions) => {
    const { project } = foundIn(name, 'node server.js');
    expect([project.clientsInCode, project.versions]).toEqual([clientsInCode, versions]);
  },
);

it('finds an installed library that brings a measured driver with it', () => {
  const { clients, project } = foundIn('cluster', 'python web.py');
  expect(clients.map(({ name }) => name)).toEqual(['redis-py', 'redis-py-cluster']);
  expect(project.clientsInCode).toEqual([]);
});

it.each([
  ['async', true],
  ['cluster', undefined],
])("tells whether %s uses redis-py's client for asyncio", (name, usesAsyncio) => {
  expect(foundIn(name, 'python -m main').project.usesAsyncio).toBe(usesAsyncio);
});

const artifact = (name: string, version: string) =>
  `<artifactId>${name}</artifactId>\n  <version>${version}</version>`;
const boot = (version: string) => artifact('spring-boot-starter-parent', version);

it.each([
  ['pom.xml', artifact('HikariCP', '5.0.1'), '5.0.1'],
  ['pom.xml', `<pool>6.3.0</pool>${artifact('HikariCP', '$'.concat('{pool}'))}`, '6.3.0'],
  ['pom.xml', `<!-- ${artifact('HikariCP', '4.0.3')} -->${artifact('HikariCP', '5.0.1')}`, '5.0.1'],
  ['pom.xml', '<version>5.0.1</version><artifactId>HikariCP</artifactId>', '5.0.1'],
  ['pom.xml', boot('3.4.5'), '5'],
  ['pom.xml', boot('3.5.0'), undefined],
  ['pom.xml', `${boot('3.4.5')}<hikaricp.version>6.2.1</hikaricp.version>`, '6.2.1'],
  ['build.gradle', "implementation 'com.zaxxer:HikariCP:4.0.3'", '4.0.3'],
  ['build.gradle.kts', 'id("org.springframework.boot") version "2.7.18"', '4'],
])('reads the version of HikariCP from a %s with %j', (file, text, version) => {
  const project = mkdtempSync(join(folder, 'tests', 'java-'));
  writeFileSync(join(project, file), text);
  expect(foundIn(basename(project), 'java -jar app.jar').project.versions['hikaricp']).toBe(
    version,
  );
});

const foundAmong = (files: Readonly<Record<string, string>>, command: string) => {
  const project = mkdtempSync(join(folder, 'tests', 'project-'));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), text);
  }
  return foundIn(basename(project), command);
};

const packageWith = (...names: string[]) => ({
  'package.json': JSON.stringify({
    dependencies: Object.fromEntries(names.map((name) => [name, '*'])),
  }),
});

const LOCKED_KNEX = {
  'package-lock.json': JSON.stringify({ packages: { 'node_modules/knex': { version: '3.1.0' } } }),
};
const OWN_POOL = "require('mysql2').createPool(url);";

it.each<[Record<string, string>, string]>([
  [packageWith('knex', 'mysql2'), 'mysql2 knex-mysql2'],
  [packageWith('knex', 'mysql'), 'mysql'],
  [packageWith('sequelize', 'mysql2'), 'mysql2 sequelize-mysql2'],
  [packageWith('typeorm', 'mysql2'), 'mysql2'],
  [{ ...packageWith('a-framework', 'mysql2'), ...LOCKED_KNEX }, 'mysql2 knex-mysql2'],
  [{ ...packageWith('mysql2'), ...LOCKED_KNEX, 'db.js': OWN_POOL }, 'mysql2'],
  [{ 'requirements.txt': 'SQLAlchemy\nPyMySQL' }, 'sqlalchemy-pymysql'],
  [{ 'requirements.txt': 'SQLAlchemy\nDjango\nmysqlclient' }, ''],
  [{ 'go.mod': 'require github.com/go-sql-driver/mysql v1.7.1' }, 'go-mysql-driver'],
  [{ 'pom.xml': 'spring-boot-starter-jdbc mysql-connector-j' }, 'hikaricp-mysql'],
  [{ 'pom.xml': 'spring-boot-starter-jdbc mariadb-java-client' }, ''],
])('finds the clients of MySQL in %j', (files, expected) => {
  const { clients } = foundAmong(files, './start');
  const names = clients.flatMap(({ name, product }) => (product === 'mysql' ? name : []));
  expect(names.join(' ')).toBe(expected);
});

it.each([
  ['psycopg2-binary', '2'],
  ['psycopg[binary]==3.2.1', '3.2.1'],
  ['psycopg2\npsycopg', undefined],
])("finds Django's database, and the version of psycopg in %j", (driver, version) => {
  const files = { 'requirements.txt': `Django\n${driver}`, 'settings.py': 'DATABASES = {}' };
  const { project } = foundAmong(files, 'gunicorn wsgi');
  expect(project).toMatchObject({ clientsInCode: ['django'], databaseSettings: 'settings.py' });
  expect(project.versions['psycopg']).toBe(version);
});

it.each([
  ['txredisapi', '', []],
  ['redis', '', ['redis-py']],
  ['hiredis', 'include-system-site-packages = true', ['redis-py']],
])(
  'asks the environment, in which the extra `redis` has put %s',
  (installed, settings, expected) => {
    const packages = '.venv/lib/python3.15/site-packages';
    const files = {
      'requirements.txt': 'chat[redis]',
      '.venv/pyvenv.cfg': settings,
      [`${packages}/chat-1.0.dist-info/METADATA`]: '',
      [`${packages}/${installed}-5.0.dist-info/METADATA`]: '',
    };
    const { clients } = foundAmong(files, '.venv/bin/chat');
    expect(clients.flatMap(({ name }) => (name === 'redis-py' ? name : []))).toEqual(expected);
  },
);

it.each(['classes:./*', "'*'", 'HikariCP-4.0.3.jar:mysql-connector-j-8.4.0.jar'])(
  'finds the libraries on the class path %s',
  (path) => {
    const jars = { 'HikariCP-4.0.3.jar': '', 'mysql-connector-j-8.4.0.jar': '' };
    const { clients, project } = foundAmong(jars, `java -cp ${path} Shop`);
    expect(clients.map(({ name }) => name)).toContain('hikaricp-mysql');
    expect(project.versions['hikaricp']).toBe('4.0.3');
  },
);
