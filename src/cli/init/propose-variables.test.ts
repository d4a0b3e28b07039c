import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { after, built, projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { checkedInit } from './checked-init.fixture.ts';
import { type Files, packageJson, writeProject } from './folder.fixture.ts';
import { proposeContainers } from './propose-containers.ts';

useWorkingFolder();

const initIn = (files: Files) => {
  const manifest = packageJson({}, 'pg', 'ioredis');
  writeProject({ Procfile: 'web: ./web', 'package.json': manifest, ...files });
  const text = checkedInit();
  expect(text + readFileSync('redlock-chaos.yaml', 'utf8')).not.toContain('s3cret');
  const { flags, ofTest } = readConfiguration([]);
  return { text, ...flags, ...ofTest };
};

const HOST_AND_PORT = { REDIS_HOST: '{host}', REDIS_PORT: '{port}' };

it.each<[Files, object | undefined]>([
  [
    { '.env': 'DB_HOST=a\nDB_PORT=1\nDB_NAME=shop\nDB_PASSWORD=s3cret' },
    { DB_HOST: '{data.host}', DB_PORT: '{data.port}', DB_NAME: 'postgres' },
  ],
  [
    {
      '.env':
        '\ufeffexport REDIS_HOST="a" # b\r\nREDIS_PORT=1\r\nREDIS_PASSWORD=s3cret\r\nREDIS_TLS=true\r\nREDIS_DB=2',
    },
    { ...HOST_AND_PORT, REDIS_PASSWORD: '', REDIS_TLS: 'false' },
  ],
  [
    {
      '.env': 'JOBS=rediss://u:s3cret@a:1/3?password=s3cret',
      '.env.example': 'JOBS=redis://a/4\nREDIS_URI=',
    },
    { JOBS: 'redis://{server}/3', REDIS_URI: 'redis://{server}' },
  ],
  [{ '.env': 'REDIS_URL=redis://a\nCACHE_URL=$REDIS_URL/2' }, { CACHE_URL: 'redis://{server}/2' }],
  [
    { 'env.sample': 'QUEUE_HOST=a\nQUEUE_PORT=6379\nDB_HOST=a' },
    { QUEUE_HOST: '{host}', QUEUE_PORT: '{port}' },
  ],
  [{ 'a.py': 'env(\n  "BROKER",\n  default="redis://a/1")' }, { BROKER: 'redis://{server}/1' }],
  [{ 'a.py': 'os.environ["CELERY_BROKER_URL"]' }, { CELERY_BROKER_URL: 'redis://{server}' }],
  [{ 'a.py': 'class S(BaseSettings):\n  redis_host: str = "a"\n  redis_port: int' }, HOST_AND_PORT],
  [
    { 'a.py': 'class S(BaseSettings):\n  redis_url: str\n  model_config = C(env_prefix="app_")' },
    { APP_REDIS_URL: 'redis://{server}' },
  ],
  [{ 'a.rb': 'ENV.fetch("CABLE") { "redis://a/1" }' }, { CABLE: 'redis://{server}/1' }],
  [
    {
      '.env': 'REDIS_HOST=a\nREDIS_PORT=1',
      'a.py': 'env("REDIS_URI", f"redis://{REDIS_HOST}:{REDIS_PORT}/{DB}")',
    },
    HOST_AND_PORT,
  ],
  [{ '.env': 'DOMAIN=localhost:3000\nDB=localhost:5432' }, { DOMAIN: 'localhost:{listen}' }],
  [{ 'a.go': 'os.Getenv("REDIS_ADDR")' }, { REDIS_ADDR: '{server}' }],
  [{ 'a.ts': 'const { REDIS_HOST, REDIS_PORT } = process.env' }, HOST_AND_PORT],
  [{ 'application.yml': `host: \${REDIS_HOST:a}\nport: \${REDIS_PORT:6379}` }, HOST_AND_PORT],
  [
    {
      '.env': 'CELERY_BROKER_URL=amqp://a\nUPSTASH_REDIS_REST_URL=https://a\nREDIS_SENTINEL_PORT=1',
    },
    undefined,
  ],
])('sets the variables of %j', (files, env) => {
  expect(initIn(files).env).toEqual(env);
});

it('says that a host needs its port', () => {
  expect(initIn({ '.env': 'REDIS_HOST=a' }).text).toContain(
    'no variable for the port of REDIS_HOST',
  );
});

const WITHOUT_DRIVERS = { 'package.json': packageJson({}, 'some-product') };
const DATA = '{data.host}:{data.port}';
const SENTINELS = ['{sentinel-1}', '{sentinel-2}', '{sentinel-3}'];

it.each<[string, object]>([
  [
    'APP_STORE=postgresql+asyncpg://a:s3cret@a/b?ssl=require\nAPP_QUEUE=rediss://:s3cret@a/1',
    {
      on: 'managed',
      data: 'postgresql',
      env: {
        APP_STORE: `postgresql+asyncpg://postgres@${DATA}/postgres`,
        APP_QUEUE: 'redis://{server}/1',
      },
    },
  ],
  [
    'QUEUE_REDIS_HOST=\nQUEUE_REDIS_PORT=\nDB_POSTGRESDB_HOST=a\nDB_POSTGRESDB_PORT=1\nDB_POSTGRESDB_USER=a',
    {
      on: 'managed',
      data: 'postgresql',
      env: {
        QUEUE_REDIS_HOST: '{host}',
        QUEUE_REDIS_PORT: '{port}',
        DB_POSTGRESDB_HOST: '{data.host}',
        DB_POSTGRESDB_PORT: '{data.port}',
        DB_POSTGRESDB_USER: 'postgres',
      },
    },
  ],
  [
    'DATABASE_URL="postgresql+psycopg://a/b" # local\r\nTEST_DATABASE_URL=postgresql://a/c',
    {
      on: 'postgresql',
      env: { DATABASE_URL: 'postgresql+psycopg://postgres@{host}:{port}/postgres' },
    },
  ],
  [
    'SHOP_URL=jdbc:mariadb://a/b?password=s3cret\nSHOP_USER=a\nSHOP_PASSWORD=s3cret',
    {
      on: 'mysql',
      env: {
        SHOP_URL: 'jdbc:mariadb://{host}:{port}/app?user=app',
        SHOP_USER: 'app',
        SHOP_PASSWORD: '',
      },
    },
  ],
  [
    'DSN=a:s3cret@tcp(a:3306)/b?parseTime=true',
    { on: 'mysql', env: { DSN: 'app@tcp({host}:{port})/app?parseTime=true' } },
  ],
  [
    'DSN="host=a password=s3cret dbname=b"',
    {
      on: 'postgresql',
      env: { DSN: 'host={host} port={port} user=postgres dbname=postgres sslmode=disable' },
    },
  ],
  [
    'STORE_HOST=a\nSTORE_PORT=5432',
    { on: 'postgresql', env: { STORE_HOST: '{host}', STORE_PORT: '{port}' } },
  ],
  [
    'BROKER=sentinel://:s3cret@a:1/2;sentinel://:s3cret@b:1/2\nBROKER_MASTER_NAME=a',
    {
      on: 'sentinel',
      env: {
        BROKER: SENTINELS.map((one) => `sentinel://${one}/2`).join(';'),
        BROKER_MASTER_NAME: 'locks',
      },
    },
  ],
  [
    'CACHE=redis+sentinel://a:1,b:1/main/3\nREDIS_SENTINELS=a:1,b:1',
    {
      on: 'sentinel',
      env: {
        CACHE: `redis+sentinel://${SENTINELS.join()}/locks/3`,
        REDIS_SENTINELS: SENTINELS.join(),
      },
    },
  ],
  [
    'REDIS_URL=redis://a\nREDIS_SENTINELS=\n# DATABASE_URL=mysql://a',
    { on: 'managed', env: undefined },
  ],
])('believes %j although no dependency names a server', (example, expected) => {
  const { on, data, env } = initIn({ ...WITHOUT_DRIVERS, '.env.example': example });
  expect({ on, data, env }).toEqual(expected);
});

it('lets the variables choose among the drivers, and names the database that it leaves out', () => {
  const { on, text } = initIn({
    'package.json': packageJson({}, 'pg', 'mysql2'),
    '.env': 'DATABASE_URL=mysql://a/b',
    '.env.example': 'REPORTS=postgres://a/b',
  });
  expect(on).toBe('mysql');
  expect(text).toContain('does not start the database in REPORTS (.env.example)');
});

it('starts no Redis for a variable that the source reads without a default', () => {
  const files = { 'package.json': packageJson({}, 'pg'), 'a.js': 'process.env.REDIS_HOST' };
  expect(initIn(files).on).toBe('postgresql');
});

it('takes the servers of a packaged product from its file of settings', () => {
  const settings = 'DB_TYPE = postgres\nHOST = 127.0.0.1:5432\nQUEUE = redis://127.0.0.1:6379/0';
  const { on, data } = initIn({ 'custom/conf/app.ini': settings });
  expect([on, data]).toEqual(['managed', 'postgresql']);
});

describe('a project that reads DATABASE_URL and REDIS_URL without a default', () => {
  const initWith = (...libraries: string[]) =>
    initIn({
      'package.json': packageJson({}, ...libraries),
      'config.js':
        'start(process.env.DATABASE_URL, process.env.REDIS_URL, process.env.WORKER_MODE)',
    });

  it('gets both servers if a framework brings the drivers, and learns that one is a guess', () => {
    const { on, data, text } = initWith('some-framework');
    expect([on, data]).toEqual(['managed', 'postgresql']);
    expect(text).toContain('it uses Redis.\nconfig.js names DATABASE_URL, but not its product');
    expect(text).toContain('add `worker: WORKER_MODE=VALUE COMMAND`');
  });

  it.each([
    [['pg8000'], 'postgresql'],
    [['@mikro-orm/mysql'], 'mysql'],
    [['better-sqlite3', 'ioredis'], 'managed'],
  ])('gets only the server of %j', (libraries, server) => {
    const { on, data, text } = initWith(...libraries);
    expect([on, data]).toEqual([server, undefined]);
    expect(text).not.toContain('but not its product');
  });
});

it('takes no dependency in a package.json of one line for the engine of a database', () => {
  const manifest = { name: 'shop', type: 'module', dependencies: { pg: '8' } };
  expect(initIn({ 'package.json': JSON.stringify(manifest) }).text).not.toContain('package.json');
});

it('prints the command for a failover, and the lines of a request with a body', () => {
  const { text } = initIn({});
  expect(text).toMatch(
    /fails over Redis and PostgreSQL:\s+npx redlock-chaos run --scenario failover/,
  );
  const [, first = 0, last = 0] = (/into lines (\d+) to (\d+)/.exec(text) ?? []).map(Number);
  const lines = readFileSync('redlock-chaos.yaml', 'utf8').split('\n');
  const request = lines.slice(first - 1, last).map((line) => line.slice('# '.length));
  writeProject({ 'redlock-chaos.yaml': request.join('\n') });
  expect(readConfiguration([]).ofTest?.request).toEqual({
    send: 'POST /orders',
    body: '{"item":7}',
  });
});

it("points the application's own address at the instance, and names other local servers", () => {
  const { env, client, text } = initIn({
    '.env':
      'NEXTAUTH_URL=http://localhost:3000/api/auth\nHOOK=http://localhost:3000/s3cret\nS3=http://localhost:9000',
    'playwright.config.js': '',
  });
  expect(env).toEqual({ NEXTAUTH_URL: 'http://localhost:{listen}/api/auth' });
  expect(client).toBeDefined();
  expect(text).toContain('S3 (http://localhost:9000 in .env)');
});

it('does not call a suite ready whose pages have a local address built in', () => {
  const { client, text } = initIn({
    'web/.env.local': 'NEXT_PUBLIC_API_URL=http://localhost:3000/api',
    'playwright.config.js': '',
  });
  expect(client).toBeUndefined();
  expect(text).toContain('NEXT_PUBLIC_API_URL (http://localhost:3000 in web/.env.local)');
});

describe('in containers', () => {
  const proposalFor = (environment: object, command?: string) => {
    const web = { ...built('FROM node'), ...after('cache'), environment };
    const proposal = proposeContainers(projectOf({ web, cache: { image: 'redis', command } }));
    const text = JSON.stringify(proposal);
    expect(text).not.toContain('s3cret');
    return { text, env: proposal.settings.find(({ key }) => key === 'env')?.value };
  };

  it('changes only what misses the Redis of the stack', () => {
    const { env, text } = proposalFor({
      CACHE_URL: 'redis://cache/1',
      REDIS_URL: 'redis://:s3cret@host.docker.internal/2',
      QUEUE_REDIS_HOST: 'localhost',
      QUEUE_REDIS_PORT: '6380',
      APP_URL: 'http://localhost:3000',
    });
    expect(env).toEqual({
      REDIS_URL: 'redis://{cache}/2',
      QUEUE_REDIS_HOST: '{cache.host}',
      QUEUE_REDIS_PORT: '{cache.port}',
    });
    expect(text).toContain('APP_URL');
    expect(text).not.toContain('outside the stack');
  });

  it('leaves an address to the user if it needs a password', () => {
    const { env, text } = proposalFor(
      { JOBS: 'redis://localhost' },
      'redis-server --requirepass s3cret',
    );
    expect(env).toBeUndefined();
    expect(text).toContain('JOBS');
  });
});

it.each<[string, Files, object | undefined]>([
  [
    'a scheme alone',
    { '.env': 'DB_PREFIX=postgresql+asyncpg://\nQUEUE_SCHEME=redis://' },
    undefined,
  ],
  [
    'the unset parts beside a URL',
    { '.env': 'DATABASE_URL=postgres://a/shop\nDATABASE_HOST=\nDATABASE_PORT=\nDATABASE_USER=' },
    undefined,
  ],
  [
    'the unset user beside a URL that has one',
    { '.env': 'SHOP_DB_URL=postgres://me@a/shop\nSHOP_DB_USER=' },
    { SHOP_DB_URL: 'postgres://postgres@{data.host}:{data.port}/postgres' },
  ],
])('leaves %s as it is', (_, files, env) => {
  expect(initIn(files).env).toEqual(env);
});
