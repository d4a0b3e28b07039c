import { expect, it } from 'vitest';
import { built, projectOf } from './stack.fixture.ts';
import { serverOf } from './stack.ts';

const recognised = (service: object, name = 'one'): string => {
  const { product, port } = serverOf(projectOf({ [name]: service }), name);
  return product === undefined ? 'none' : `${product}:${port}`;
};

it.each([
  ['postgresql:5432', 'postgres:16-alpine postgis/postgis timescale/timescaledb-ha:pg16'],
  [
    'postgresql:5432',
    'pgvector/pgvector bitnami/postgresql registry.test:5000/a/postgres@sha256:0',
  ],
  ['redis:6379', 'local-redis valkey/valkey:8 redis/redis-stack-server'],
  ['mysql:3306', 'mariadb:11 mysql/mysql-server percona/percona-server'],
  ['mongodb:27017', 'mongo:7 mongodb/mongodb-community-server percona/percona-server-mongodb'],
  [
    'none',
    'rediscommander/redis-commander prometheuscommunity/postgres-exporter bitnami/pgbouncer',
  ],
  ['none', 'postgrest/postgrest mongo-express bitnami/redis-sentinel redis/insight'],
])('takes these images for %s: %s', (expected, images) => {
  for (const image of images.split(' ')) expect(recognised({ image }), image).toBe(expected);
});

it.each([
  ['none', { image: 'postgres', command: ['sh', '-c', 'psql -h db -U postgres -f /a.sql'] }],
  ['none', { image: 'redis', command: ['redis-server', '/s.conf', '--sentinel'] }],
  ['postgresql:5433', { image: 'postgres', command: ['-p', '5433'] }],
  ['postgresql:5434', { image: 'postgres', environment: { PGPORT: '5434' } }],
  ['redis:6380', { image: 'redis', command: ['sh', '-c', 'exec redis-server --port 6380'] }],
  ['redis:6379', { image: 'redis/redis-stack', ports: [{ target: 8001 }, { target: 6379 }] }],
  ['postgresql:5432', built('ARG V=16\nFROM --platform=linux/amd64 postgres:$V AS a\nFROM a')],
  ['none', built('FROM postgres AS tools\nFROM python:3.12')],
  ['none', { ...built('FROM python'), environment: { POSTGRES_PASSWORD: 'shared' } }],
  [
    'mysql:3306',
    { ...built('FROM base'), environment: { MYSQL_ROOT_PASSWORD: 'a' }, ports: [{ target: 3306 }] },
  ],
])('finds %s in %j', (expected, service) => {
  expect(recognised(service)).toBe(expected);
});

it('tells by the name whether a script in the image of a server is a server', () => {
  const service = { image: 'postgres', entrypoint: ['/run.sh'] };
  expect(recognised(service, 'db')).toBe('postgresql:5432');
  expect(recognised(service, 'db-backup')).toBe('none');
});
