import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { anyLeadsTo, type Destination } from './address.ts';
import { allowedDatabasesIn, passedDatabases } from './passed-databases.ts';

const local = (port: number): Destination => ({ host: '127.0.0.1', port });
const SOCKET = { path: '/run/postgresql/.s.PGSQL.5432' };

const allows = (
  passed: string | Record<string, string>,
  destination: Destination,
  hasDatabase = true,
): Promise<boolean> => {
  const variables = typeof passed === 'string' ? {} : passed;
  const texts = typeof passed === 'string' ? [passed] : Object.values(passed);
  return anyLeadsTo(
    passedDatabases({ texts, variables, hasDatabase, hasRedis: true }),
    destination,
  );
};

describe('a database that the user passes to the test', () => {
  it.each([
    [{ REPORTS: 'postgres://app:s%40cret@localhost:5433/reports' }, local(5433)],
    [{ REPORTS: 'postgresql+asyncpg://app:p@ss@localhost/reports' }, { host: '::1', port: 5432 }],
    [{ REPORTS: 'jdbc:mariadb://10.0.0.7/reports' }, { host: '10.0.0.7', port: 3306 }],
    [{ REPORTS: 'postgres://10.0.0.6,10.0.0.7/reports' }, { host: '10.0.0.7', port: 5432 }],
    [{ REPORTS: 'postgres:///reports' }, SOCKET],
    [{ REPORTS: 'postgres://app@/reports?host=/run/postgresql' }, SOCKET],
    [{ REPORTS: 'mysql://root@localhost/reports' }, { path: '/run/mysqld/mysqld.sock' }],
    [{ REPORTS: 'app:secret@tcp(127.0.0.1:3307)/reports' }, local(3307)],
    [{ REPORTS: 'host=localhost port=5433 dbname=reports' }, local(5433)],
    [{ REPORTS: 'Server=localhost,14330;Database=reports' }, local(14330)],
    [{ REPORTS_HOST: 'localhost', REPORTS_PORT: '5433' }, local(5433)],
    [{ REPORTS: '{"host":"localhost","port":5433}' }, local(5433)],
    [{ REPORTS_DB_PORT: '5433' }, local(5433)],
    [{ REPORTS_DB_HOST: '10.0.0.7' }, { host: '10.0.0.7', port: 5432 }],
    ['./migrate && psql -h localhost -p 5433 -f seed.sql', local(5433)],
    ['psql -h /run/postgresql -p 5432 -f seed.sql', SOCKET],
    ['mysql --host=127.0.0.1 -P3307 -psecret reports', local(3307)],
    ['PGHOST=localhost PGPORT=5433 ./seed', local(5433)],
  ])('is allowed: %j', async (passed, destination) => {
    expect(await allows(passed, destination)).toBe(true);
  });

  it.each([
    [{ REPORTS: 'postgres://localhost:5433/reports' }, local(5432)],
    [{ REPORTS: 'postgres://10.0.0.7/reports' }, local(5432)],
    [{ URL: 'postgres://app@{data}/app' }, local(5432)],
    [{ URL: 'postgres://app@localhost:{port}/app' }, local(5432)],
    [{ URL: 'postgres://app@{host}:5432/app' }, local(5432)],
    [{ DB_HOST: 'localhost', DB_PORT: '{port}' }, local(5432)],
    [{ DB_HOST: 'localhost' }, local(5432)],
    [{ CACHE: 'redis://localhost' }, local(5432)],
    [{ TMPDIR: '/tmp' }, { path: '/tmp/.s.PGSQL.5432' }],
    ['uvicorn --host 127.0.0.1 --port {listen}', local(5432)],
    ['curl http://localhost:{listen}/orders', local(5432)],
    ['psql -h localhost -f seed.sql', local(5432)],
    ['psql "$DATABASE_URL" -f seed.sql', SOCKET],
  ])('is not implied by %j', async (passed, destination) => {
    expect(await allows(passed, destination)).toBe(false);
  });

  it('needs no port if the test has no SQL server that could be meant', async () => {
    expect(await allows('psql -h localhost -c "select 1"', local(5432), false)).toBe(true);
    expect(await allows({ DB_HOST: 'localhost' }, local(3306), false)).toBe(true);
    expect(await allows({ APP_HOST: 'localhost' }, local(5432), false)).toBe(false);
  });

  it('may be a SQLite file', async () => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'rlc-test-')));
    using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
    const path = join(folder, 'cache.db');
    writeFileSync(path, '');
    expect(await allows({ CACHE: `sqlite:///${relative('.', path)}` }, { path })).toBe(true);
    expect(await allows(`sqlite3 ${path} < seed.sql`, { path })).toBe(true);
    expect(await allows(`cd ${folder}`, { path })).toBe(false);
  });
});

it.each([
  ['localhost:5433', local(5433), true],
  ['5433', local(5433), true],
  ['localhost', local(3306), true],
  ['[::1]:5433', { host: '::1', port: 5433 }, true],
  ['/run/postgresql', SOCKET, true],
  ['localhost', local(5433), false],
  ['10.0.0.7:5432', local(5432), false],
])('--allow-database %s and %j: %s', async (text, destination, isAllowed) => {
  expect(await anyLeadsTo(allowedDatabasesIn(text), destination)).toBe(isAllowed);
});

it.each([
  [{ CACHE_URL: 'redis://localhost/1' }, local(6379), true],
  [{ REDIS_HOST: '10.0.0.7' }, { host: '10.0.0.7', port: 6379 }, true],
  ['redis-cli -p 6390 flushdb', local(6390), true],
  [{ REDIS_HOST: 'localhost' }, local(6379), false],
  [{ REDIS_HOST: '{host}' }, local(6379), false],
  [{ DB_HOST: '10.0.0.7' }, { host: '10.0.0.7', port: 6379 }, false],
  ['redis-cli flushdb', local(6379), false],
])('%j allows the Redis at %j: %s', async (passed, destination, isAllowed) => {
  expect(await allows(passed, destination)).toBe(isAllowed);
});
