import { existsSync, readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { after, built, projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { checkedInit } from '../init/checked-init.fixture.ts';
import { findComposeFile } from '../init/find-compose-file.ts';
import { type Files, MANAGE_PY, packageJson, writeProject } from '../init/folder.fixture.ts';
import { configurationText } from '../init/proposal.ts';
import { proposeContainers } from '../init/propose-containers.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';

useWorkingFolder();

const configuredFlags = () => {
  return readConfiguration([]).flags;
};

/** Runs `init`, and reads what it has written as `test` would. */
const initIn = (files: Files) => {
  writeProject(files);
  const text = checkedInit();
  return { text, flags: configuredFlags() };
};

it('writes the stack, the services and the setup of a compose project', () => {
  const app = { ...built('FROM node'), ...after('db') };
  writeProject({ 'migrate.js': '' });
  const proposal = proposeContainers(projectOf({ worker: app, web: app, db: { image: 'mysql' } }));
  writeProject({ 'redlock-chaos.yaml': configurationText(proposal) });
  expect(configuredFlags()).toEqual({
    stack: ['compose.yml'],
    service: ['web', 'worker'],
    setup: 'node migrate.js',
  });
});

it('takes the processes and the setup from a Procfile that was saved on Windows', () => {
  const lines = [
    '\uFEFF# Processes',
    'worker: node worker.js --queue "a: b" # slow',
    'web:node web.js',
    'clock: node clock.js',
    'release: node migrate.js',
  ];
  const { text, flags } = initIn({
    Procfile: lines.join('\r\n'),
    'package.json': packageJson({}, 'pg', 'bullmq'),
    'web.js': 'connect(process.env.DATABASE_URL, process.env.REDIS_URL)',
  });
  expect(flags.process).toEqual({ web: 'node web.js', worker: lines[1]?.slice('worker: '.length) });
  expect(flags).toMatchObject({ on: 'managed', data: 'postgresql', setup: 'node migrate.js' });
  expect(text).toContain('Left out clock');
  expect(text).toMatch(/run --scenario failover\n.*chaos test\n.*chaos test --record\n$/s);
});

it("does not run a release that would change the user's files", () => {
  const { text, flags } = initIn({
    Procfile: 'web: ./web 2>&1\nrelease: cp live.env .env && ./migrate',
    Gemfile: 'gem "pg"',
  });
  expect(flags.setup).toBeUndefined();
  expect(text).toContain('The command of release changes files');
  expect(text).not.toContain('The command of web');
});

it('starts Django with its Celery worker, beside a compose file that has only servers', () => {
  const { flags } = initIn({
    'compose.yaml': 'services: { db: { image: postgres } }',
    'manage.py': MANAGE_PY,
    'uv.lock': '',
    'shop/celery.py': '',
    'requirements/base.txt': 'celery[redis]>=5\npsycopg2-binary==2.9\n# mysqlclient',
  });
  expect(flags).toMatchObject({
    process: { worker: 'uv run celery -A shop worker --concurrency 1' },
    data: 'postgresql',
    setup: 'uv run python manage.py migrate',
  });
});

it('starts Rails with Sidekiq, although it has a package.json', () => {
  const { flags } = initIn({
    'bin/rails': '',
    Gemfile: 'gem "mysql2"\ngem "sidekiq"\n# gem "pg"',
    'package.json': packageJson({ start: 'vite' }),
  });
  expect(flags).toMatchObject({
    process: { worker: 'bundle exec sidekiq' },
    data: 'mysql',
    setup: 'bin/rails db:prepare',
  });
  expect(readFileSync('redlock-chaos.yaml', 'utf8')).toContain('mysql2://app@{data}/app');
});

it('starts the jar of Spring Boot, which migrates by itself', () => {
  const artifacts = ['spring-boot-starter-web', 'postgresql', 'flyway-core'];
  const { text, flags } = initIn({
    'pom.xml': artifacts.map((name) => `<artifactId>${name}</artifactId>`).join('\n'),
    mvnw: '',
  });
  expect(flags.on).toBe('postgresql');
  expect(flags.setup).toBeUndefined();
  expect(text).toContain('create its tables when it starts');
  expect(text).toContain('./mvnw -DskipTests package');
});

const DJANGO = { 'manage.py': MANAGE_PY, 'shop/celery.py': '' };
const REQUIREMENTS = { 'requirements.txt': 'celery[redis]\npsycopg' };
const FRONTEND = { 'package.json': packageJson({ start: 'vite' }, 'react') };
const SPRING = { 'pom.xml': 'spring-boot-starter-web postgresql' };

const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));

it.each<[string, Files, object, string]>([
  [
    'Django with its own environment, beside a frontend',
    { ...FRONTEND, ...below('backend', { ...DJANGO, ...REQUIREMENTS, '.venv/bin/python': '' }) },
    {
      process: {
        web: 'cd backend && exec .venv/bin/python manage.py runserver --noreload 127.0.0.1:$PORT',
        worker: 'cd backend && exec .venv/bin/celery -A shop worker --concurrency 1',
      },
      on: 'managed',
      data: 'postgresql',
      setup: 'cd backend && .venv/bin/python manage.py migrate',
    },
    'Found Django with Celery in backend,',
  ],
  [
    'Django below its requirements and its environment',
    { 'venv/bin/python': '', ...below('my api', { ...REQUIREMENTS, ...below('src', DJANGO) }) },
    { data: 'postgresql', setup: "cd 'my api/src' && ../../venv/bin/python manage.py migrate" },
    'with the processes web and worker',
  ],
  [
    'Django below a Procfile',
    {
      Procfile: 'web: gunicorn --chdir backend shop.wsgi',
      ...below('backend', { ...DJANGO, ...REQUIREMENTS, 'uv.lock': '' }),
    },
    {
      process: { web: 'gunicorn --chdir backend shop.wsgi' },
      setup: 'cd backend && uv run python manage.py migrate',
    },
    'Found a Procfile,',
  ],
  [
    'Rails with a Procfile of its own',
    below('api', {
      'bin/rails': '',
      Gemfile: 'gem "pg"',
      Procfile: 'web: A=1 puma\nrelease: ./up',
    }),
    { process: { web: 'cd api && exec env A=1 puma' }, setup: 'cd api && ./up' },
    'Found a Procfile in api,',
  ],
  [
    'Rails',
    below('api', { 'bin/rails': '', Gemfile: 'gem "pg"\ngem "sidekiq"' }),
    {
      process: { worker: 'cd api && exec bundle exec sidekiq' },
      setup: 'cd api && bin/rails db:prepare',
    },
    'Found Rails with Sidekiq in api,',
  ],
  [
    'Spring Boot',
    below('server', { ...SPRING, mvnw: '' }),
    { process: { web: 'cd server && exec java -jar target/*.jar' }, on: 'postgresql' },
    '`cd server && ./mvnw -DskipTests package`',
  ],
  [
    'a module of Spring Boot',
    {
      'pom.xml': 'spring-boot-starter-parent <modules>',
      mvnw: '',
      ...below('core', SPRING),
      ...below('shop', { ...SPRING, 'src/main/resources/application.yml': '' }),
    },
    { process: { web: 'cd shop && exec java -jar target/*.jar' } },
    '`cd shop && ../mvnw -f .. -DskipTests package`',
  ],
  [
    'Node.js in a monorepo',
    {
      'package.json': packageJson({ start: 'turbo start' }),
      ...below('apps/admin', FRONTEND),
      ...below('apps/shop', {
        'package.json': packageJson({ start: 'node main.js' }, 'pg'),
        'knexfile.js': '',
      }),
    },
    {
      process: { web: 'cd apps/shop && exec node main.js' },
      setup: 'cd apps/shop && npx knex migrate:latest',
    },
    'Found Node.js in apps/shop,',
  ],
  [
    'one of two services, and names the other',
    { ...below('accounts', SPRING), ...below('backend', SPRING) },
    { process: { web: 'cd backend && exec java -jar target/*.jar' } },
    'There is also an application in accounts.',
  ],
  [
    'Django, and not the server of its frontend',
    {
      'package.json': packageJson({ start: 'node ssr.js' }, 'express'),
      ...below('shop', { ...DJANGO, ...REQUIREMENTS }),
    },
    { process: { web: expect.stringContaining('cd shop && exec python3 manage.py') } },
    'Found Django with Celery in shop,',
  ],
  [
    'the service at the top, and not a tool below it',
    {
      'package.json': packageJson({ start: 'node a.js' }, 'pg'),
      'knexfile.js': '',
      ...below('admin', DJANGO),
    },
    { process: { web: 'node a.js' }, setup: 'npx knex migrate:latest' },
    'Found Node.js,',
  ],
])('finds %s in a project with several folders', (_, files, settings, finding) => {
  const { text, flags } = initIn(files);
  expect(flags).toMatchObject(settings);
  expect(text).toContain(finding);
});

it.each([
  [
    'a knexfile',
    {
      'package.json': packageJson({ start: 'node app.js' }, 'pg', 'ioredis'),
      'knexfile.js': `development: { connection: 'postgres://dev:secret@localhost/shop' },
        production: { connection: process.env.DATABASE_URL }`,
    },
    /from DATABASE_URL and REDIS_URL, .*\{data\.port\}.*also has localhost:5432 \(knexfile\.js\)/s,
  ],
  [
    'split settings of Django',
    {
      ...DJANGO,
      ...REQUIREMENTS,
      'shop/settings/local.py': "'ENGINE': 'django.db.backends.postgresql',\n'NAME': 'shop',",
      'shop/settings/production.py': "env.db('DATABASE_URL')",
    },
    /from DATABASE_URL.*also has localhost:5432 \(shop\/settings\/local\.py\)/s,
  ],
  [
    'Rails',
    {
      'bin/rails': '',
      Gemfile: "gem 'pg'",
      'config/database.yml': 'url: postgres://db.internal/a',
    },
    /unless config\/database\.yml has a `url`.*db\.internal:5432/s,
  ],
])('says what an application with %s must read, and names its own database', (_, files, words) => {
  const { text } = initIn(files);
  expect(text).toMatch(words);
  expect(text).not.toContain('secret');
});

it("leads Prisma's direct address to the test's database", () => {
  const { flags } = initIn({
    'package.json': packageJson({ start: 'node app.js' }, '@prisma/client'),
    'prisma/schema.prisma':
      'datasource db {\n provider = "postgresql"\n directUrl = env("DIRECT_URL")\n}',
  });
  expect(flags.env?.['DIRECT_URL']).toMatch(/^postgresql:\/\/postgres@\{host\}:\{port\}\//);
});

it("leads R2DBC and its migration tool to the test's database", () => {
  const { flags } = initIn({ 'pom.xml': 'spring-boot r2dbc-postgresql flyway-core' });
  expect(flags.env).toMatchObject({
    SPRING_R2DBC_URL: 'r2dbc:postgresql://{server}/postgres',
    SPRING_FLYWAY_URL: 'jdbc:postgresql://{server}/postgres',
  });
});

it.each([
  [{}, 'has no project'],
  [{ Procfile: 'web: a\nworker node b.js' }, 'Procfile, line 2'],
  [{ Procfile: 'web: a', 'package.json': '{"name": "a",}' }, 'package.json'],
  [{ Procfile: 'release: a' }, 'names no process'],
  [{ Procfile: 'web: a', 'redlock-chaos.yml': '' }, 'redlock-chaos.yml exists already'],
  [{ Procfile: 'web: a', 'package.json': '{"redlock-chaos": {}}' }, 'has the key redlock-chaos'],
])('writes nothing for %j', (files, message) => {
  writeProject(files);
  expect(checkedInit).toThrow(message);
  expect(existsSync('redlock-chaos.yaml')).toBe(false);
});

it.each([
  [['docker-compose.yml', 'compose.yaml', 'compose.dev.yaml'], 'compose.yaml'],
  [['docker-compose.production.yml', 'docker-compose.local.yml'], 'docker-compose.local.yml'],
  [['compose.override.yaml', 'docker/compose.yaml'], 'docker/compose.yaml'],
])('finds the compose file among %j', (names, expected) => {
  writeProject(Object.fromEntries(names.map((name) => [name, ''])));
  expect(findComposeFile()).toBe(expected);
});

it.each([
  [{ start: 'pm2 start shop.json' }, 'node index.js'],
  [{ start: 'nest start', 'start:prod': 'node dist/main' }, 'node dist/main'],
])('avoids the script start of %j, which cannot run twice', (scripts, web) => {
  const { flags } = initIn({
    'package.json': packageJson(scripts, 'pg'),
    'app.js': '',
    'index.js': 'app.listen(port)',
  });
  expect(flags.process).toEqual({ web });
});

const fillIn = (value: string): void =>
  writeProject({
    'redlock-chaos.yaml': readFileSync('redlock-chaos.yaml', 'utf8').replace('<fill in>', value),
  });

it.each<[string, Files, object]>([
  ['Flask', { 'requirements.txt': 'flask\npymysql\nredis' }, { on: 'managed', data: 'mysql' }],
  [
    'Go with assets',
    { 'go.mod': 'pgx', ...FRONTEND, ...below('examples', SPRING) },
    { on: 'postgresql' },
  ],
  ['Laravel', { artisan: '', '.env.example': 'DB_CONNECTION=mysql' }, { on: 'mysql' }],
  ['.NET', { 'src/Shop/Shop.csproj': 'Include="Npgsql"' }, { on: 'postgresql' }],
  [
    'FastAPI in a subfolder',
    below('api', { 'pyproject.toml': 'asyncpg', 'alembic.ini': '' }),
    { setup: 'cd api && alembic upgrade head' },
  ],
])('writes the servers of %s, and marks the line of its command', (_, files, settings) => {
  writeProject(files);
  expect(checkedInit()).toContain('Fill in line 7. Write the command');
  expect(configuredFlags).toThrow('redlock-chaos.yaml, line 7: processes.web is not filled in');
  fillIn('./shop');
  expect(configuredFlags()).toMatchObject({ process: { web: './shop' }, ...settings });
});

it.each<[string, Files]>([
  ['compose.yaml needs Docker', { 'compose.yaml': 'services: { web: { build: . } }' }],
  ['cannot tell which', { 'compose.a.yaml': '', 'compose.b.yaml': '' }],
])('proposes local processes after "%s"', (reason, files) => {
  vi.stubEnv('DOCKER_HOST', `unix://${process.cwd()}/no-engine.sock`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { text, flags } = initIn({ ...files, ...DJANGO, ...REQUIREMENTS });
  expect(text).toContain(reason);
  expect(flags.process).toHaveProperty('web');
});

it.each([
  ['mongoose', { on: 'mongodb' }, 'mongodb://{host}:{port}/app?directConnection=true'],
  ['mongodb ioredis', { on: 'managed', data: 'mongodb' }, expect.stringContaining('{data.port}')],
])('gives a project with %s a MongoDB, and leads it to a recording', (packages, servers, url) => {
  const { text, flags } = initIn({
    'package.json': packageJson({ start: 'node a.js' }, ...packages.split(' ')),
    '.env': 'STORE=mongodb://localhost/shop',
  });
  expect(flags).toMatchObject({ ...servers, env: { STORE: url } });
  expect(text).toContain('--record');
});

it('keeps the .env that a release empties, and names its variables that would win', () => {
  const { text, flags } = initIn({
    Procfile: "web: ./web\nrelease: echo '' > .env && npm run tables",
    'package.json': packageJson({ tables: 'env-cmd knex migrate:latest' }, 'pg'),
    '.env': 'DATABASE_URL=\nHTTP_PORT=80',
  });
  expect(flags).toMatchObject({ setup: 'npm run tables', env: { HTTP_PORT: '{listen}' } });
  expect(text).toContain('Leave DATABASE_URL and HTTP_PORT out of .env');
});
