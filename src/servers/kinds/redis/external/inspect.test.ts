import { expect, it } from 'vitest';
import { refusalOf } from './inspect.ts';

/** The beginning of INFO on Valkey 8.0.1. It has `server_mode` instead of `redis_mode`. */
const valkey = (mode: string, ...more: readonly string[]): string =>
  [
    '# Server',
    'redis_version:7.2.4',
    'server_name:valkey',
    'valkey_version:8.0.1',
    `server_mode:${mode}`,
    ...more,
    '',
  ].join('\r\n');

it('accepts a standalone Valkey, and says why it refuses others', () => {
  expect(refusalOf(valkey('standalone', 'role:master', 'cluster_enabled:0'))).toBeUndefined();
  expect(refusalOf(valkey('sentinel'))).toContain('a Sentinel');
  expect(refusalOf(valkey('cluster', 'role:master', 'cluster_enabled:1'))).toContain(
    'a node of a Redis Cluster',
  );
  expect(
    refusalOf(valkey('standalone', 'role:slave', 'master_host:10.0.0.7', 'cluster_enabled:0')),
  ).toContain('a replica of 10.0.0.7');
});

it('recognizes a Sentinel of Redis', () => {
  expect(refusalOf('# Server\r\nredis_version:7.0.15\r\nredis_mode:sentinel\r\n')).toContain(
    'a Sentinel',
  );
});
