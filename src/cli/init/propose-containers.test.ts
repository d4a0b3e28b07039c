import { expect, it } from 'vitest';
import { after, projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { type Files, MANAGE_PY, packageJson, writeProject } from './folder.fixture.ts';
import { proposeContainers } from './propose-containers.ts';

useWorkingFolder();

const DOCKERFILE = 'FROM base\nWORKDIR /app\nCOPY . .\n';
const web = { build: { context: '.' }, ...after('db') };

/** The setup that `init` writes, or else the sentence that explains why there is none. */
const setupFor = (files: Files, services: object = {}) => {
  writeProject({ Dockerfile: DOCKERFILE, ...files });
  const project = projectOf({ db: { image: 'postgres' }, web, ...services });
  const { settings, findings } = proposeContainers(project);
  return settings.find(({ key, isExample }) => key === 'setup' && !isExample)?.value ?? findings[1];
};

it.each<[string, Files]>([
  ['python manage.py migrate', { 'manage.py': MANAGE_PY }],
  ['python src/manage.py migrate', { 'src/manage.py': MANAGE_PY }],
  [
    'python manage.py migrate',
    { 'src/manage.py': MANAGE_PY, Dockerfile: 'FROM base\nCOPY src /code\nWORKDIR /code' },
  ],
  ['bin/rails db:prepare', { 'bin/rails': '' }],
  ['alembic upgrade head', { 'alembic.ini': '' }],
  ['npm run db:migrate', { 'package.json': packageJson({ 'db:migrate': 'knex migrate:latest' }) }],
  [
    'npx prisma migrate deploy',
    { 'package.json': packageJson({ migrate: 'prisma migrate dev' }), 'prisma/migrations/a': '' },
  ],
  ['node migrate.js', { 'migrate.js': '' }],
  [
    './shop migrate up',
    {
      'README.md':
        '`docker compose exec web ./shop migrate down`, `docker compose run --rm web ./shop migrate up`',
    },
  ],
  [
    'docker compose run --rm web create_db',
    {
      Makefile: '\tdocker compose run web create_db\n',
      Dockerfile: `${DOCKERFILE}ENTRYPOINT ["./run"]`,
    },
  ],
  [
    'python manage.py migrate && python manage.py loaddata demo',
    {
      'manage.py': MANAGE_PY,
      'README.md': 'docker compose exec web python manage.py loaddata demo',
    },
  ],
  [
    'docker compose run --rm web migrate && docker compose run --rm web seed',
    {
      'README.md': ['seed:make cars', 'seed', 'migrate']
        .map((word) => `docker compose run web ${word}`)
        .join('\n'),
      Dockerfile: `${DOCKERFILE}ENTRYPOINT ["/shop"]`,
    },
  ],
])('finds the setup `%s`', (setup, files) => {
  expect(setupFor(files)).toBe(setup);
});

const withEntrypoint = (script: string): Files => ({
  'manage.py': MANAGE_PY,
  'docker/start': `#!/bin/sh\n${script}\nexec "$@"`,
  Dockerfile: `${DOCKERFILE}COPY --chmod=755 docker/start /start\nENTRYPOINT ["/start"]`,
});

it('adds no setup if the entrypoint migrates', () => {
  expect(setupFor(withEntrypoint('python manage.py migrate'))).toMatch(/^web seems to create/);
});

it.each([
  '# python manage.py migrate',
  'echo "Remember to migrate"',
  'case "$1" in\n  tables) python manage.py migrate ;;\nesac',
  'function tables {\n  python manage.py migrate\n}',
])('adds a setup if the entrypoint only mentions a migration: %j', (script) => {
  expect(setupFor(withEntrypoint(script))).toBe('python manage.py migrate');
});

it('follows npm to the script that migrates', () => {
  const files = { 'package.json': packageJson({ prestart: 'prisma migrate deploy' }) };
  expect(setupFor(files, { web: { ...web, command: ['npm', 'start'] } })).toMatch(/^web seems/);
});

it('adds no setup if a service migrates', () => {
  const tables = { ...web, command: ['node', 'migrate.js'] };
  expect(setupFor({ 'migrate.js': '' }, { tables })).toBe('tables prepares the database.');
});

it('adds only the rows if a service migrates', () => {
  const tables = { ...web, command: ['node', 'migrate.js'] };
  const files = { 'migrate.js': '', 'README.md': '`docker compose run web npm run seed`' };
  expect(setupFor(files, { tables })).toBe('npm run seed');
});

it('adds no rows to tables that exist only after the start', () => {
  const files = {
    ...withEntrypoint('python manage.py migrate'),
    Makefile: 'docker compose run web seed',
  };
  expect(setupFor(files)).toMatch(/^web seems to create/);
});

it('says so if it finds no migration', () => {
  expect(setupFor({})).toMatch(/^Found nothing that creates the tables/);
});

it.each([
  ['redis:7', ['managed'], { promoted: ['db'], interrupted: [] }],
  ['redis:6.0', [], { promoted: [], interrupted: ['db'] }],
])('asks for a replica of %s only if the test can attach one', (image, on, expected) => {
  writeProject({ Dockerfile: DOCKERFILE });
  const { settings, failover } = proposeContainers(projectOf({ db: { image }, web }));
  expect(settings.filter(({ key }) => key === 'on').map(({ value }) => value)).toEqual(on);
  expect(failover).toEqual(expected);
});
