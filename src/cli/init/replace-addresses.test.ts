import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { after, built, projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { passedDatabases } from '../../testbed/guard/passed-databases.ts';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { checkedInit } from './checked-init.fixture.ts';
import { type Files, packageJson, writeProject } from './folder.fixture.ts';
import { proposeContainers } from './propose-containers.ts';

useWorkingFolder();

const initIn = (files: Files) => {
  writeProject({ 'package.json': packageJson({}, 'pg', 'ioredis'), ...files });
  const text = checkedInit();
  const written = readFileSync('redlock-chaos.yaml', 'utf8');
  expect(text + written).not.toContain('s3cret');
  return { text, written };
};

const configured = () => readConfiguration([]).flags;

const OWN_DATABASE = 'postgres://postgres@{data.host}:{data.port}/postgres';

it.each([
  ['./jobs -u redis://127.0.0.1:7000/', './jobs -u redis://{server}'],
  ['./jobs --url=rediss://me:s3cret@cache.test/3 mail', './jobs --url=redis://{server}/3 mail'],
  [`./jobs "\${QUEUE:-redis://localhost:7000/2}"`, `./jobs "\${QUEUE:-redis://{server}/2}"`],
  [`sh -c './jobs redis://localhost; true'`, `sh -c './jobs redis://{server}; true'`],
  ['./jobs --redis localhost:7000', './jobs --redis {server}'],
  ['./jobs --redis-host a --redis-port 7000', './jobs --redis-host {host} --redis-port {port}'],
  [
    'REDIS_HOST=localhost REDIS_PASSWORD=s3cret ./jobs',
    'REDIS_HOST={host} REDIS_PORT={port} REDIS_PASSWORD="" ./jobs',
  ],
  [
    "./jobs --redis-host a --redis-password 's3cret;1' --redis-port 7000",
    "./jobs --redis-host {host} --redis-password '' --redis-port {port}",
  ],
  [
    "sh -c 'redis-cli -h a -p 7000 ping; ./jobs -p 1'",
    "sh -c 'redis-cli -h {host} -p {port} ping; ./jobs -p 1'",
  ],
  [
    'redis-cli -h a -p 7000 ping && ./jobs -p 1',
    'redis-cli -h {host} -p {port} ping && ./jobs -p 1',
  ],
  ['DATABASE_URL=postgres://me:s3cret@a/shop ./jobs', `DATABASE_URL=${OWN_DATABASE} ./jobs`],
  ['PGHOST=a PGPORT=7000 ./jobs', 'PGHOST={data.host} PGPORT={data.port} ./jobs'],
  ['./jobs --results db+postgres://a/shop', `./jobs --results db+${OWN_DATABASE}`],
  ['./jobs --url $REDIS_URL', './jobs --url $REDIS_URL'],
])("leads `%s` to the test's servers", (command, expected) => {
  initIn({ Procfile: `web: ./web\nworker: ${command}\nrelease: ${command}` });
  expect(configured()).toMatchObject({ process: { worker: expected }, setup: expected });
  const settings = { texts: [expected], variables: {}, hasDatabase: false, hasRedis: false };
  expect(passedDatabases(settings)).toEqual([]);
});

it.each([
  ['./jobs --queue localhost:7000', 'localhost:7000'],
  ['psql -h a -p 7000 -f a.sql && ./jobs', 'a:7000'],
  ['./jobs "host=a dbname=shop password=s3cret"', 'a'],
  ['./jobs mysql://me:s3cret@a/shop', 'a:3306'],
  ['./jobs -b amqp://me:s3cret@localhost//', 'localhost:5672'],
  ['./jobs --store shop.db', 'shop.db'],
])('writes `%s` only as a comment', (command, address) => {
  const { text, written } = initIn({
    Procfile: `web: ./web\nworker: ${command}\nrelease: ${command}`,
    'shop.db': 'SQLite format 3\0',
  });
  expect(configured().process).toEqual({ web: './web' });
  expect(configured().setup).toBeUndefined();
  expect(written).toContain(`  # worker: ${command.replace('s3cret', '***')}\n`);
  expect(text).toContain(`The command of worker names ${address}, which the test does not start`);
});

it('leaves a blank for such a web process, so that no worker gets the requests', () => {
  const { text } = initIn({ Procfile: 'web: ./web --db localhost:7000\nworker: ./jobs' });
  expect(text).toMatch(/Fill in line 7\. .*The command of web names localhost:7000/);
  expect(configured).toThrow('processes.web is not filled in');
});

it.each([
  ['./web --bind 0.0.0.0:8000', './web --bind 0.0.0.0:{listen}'],
  ['METRICS_PORT=9090 ./web --statsd=localhost:8125 --at 03:00 http://localhost:4000', undefined],
])('takes no address in `%s` for a server', (command, expected) => {
  initIn({ Procfile: `web: ${command}` });
  expect(configured().process).toEqual({ web: expected ?? command });
});

it('replaces an address in a script of package.json', () => {
  initIn({ 'package.json': packageJson({ start: 'node web.js redis://localhost/1' }, 'ioredis') });
  expect(configured().process).toEqual({ web: 'node web.js redis://{server}/1' });
});

it('starts a Redis that only the Procfile names', () => {
  initIn({ Procfile: 'web: ./web redis://localhost', 'package.json': '{}' });
  expect(configured().on).toBe('managed');
});

it('writes a client with the address of a database only as a comment', () => {
  const { text } = initIn({
    'package.json': packageJson(
      { start: 'node a.js', e2e: 'env-cmd node e2e.js db.test:5432' },
      'pg',
    ),
    'e2e.js': 'fetch(process.env.API_URL)',
    '.env': 'API_URL=http://localhost:3000',
  });
  expect(text).toContain('names db.test:5432');
  expect(readConfiguration([]).ofTest?.client).toBeUndefined();
});

it.each([
  ['db', false],
  ['localhost', true],
])('copies a documented migration on %s only if that is a service', (host, isExample) => {
  writeProject({ 'README.md': `docker compose run web ./migrate postgres://${host}/shop` });
  const web = { ...built('FROM node'), ...after('db') };
  const { settings } = proposeContainers(projectOf({ db: { image: 'postgres' }, web }));
  expect(settings.find(({ key }) => key === 'setup')).toMatchObject({ isExample });
});
