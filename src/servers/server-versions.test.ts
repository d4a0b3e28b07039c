import { expect, it } from 'vitest';
import { serverVersionInWords } from './server-versions.ts';

it.each([
  ['postgresql', '18.7 (Debian 18.7-1.pgdg13+1)', 'PostgreSQL 18.7'],
  ['redis', '8.8.0', 'Redis 8.8.0'],
  ['redis', 'valkey 9.1.0', 'Valkey 9.1.0'],
  ['mysql', '11.8.9-MariaDB-0+deb13u1 from Debian-log', 'MariaDB 11.8.9'],
  ['mysql', '9.6.0', 'MySQL 9.6.0'],
  ['kubernetes', 'v1.34.3', 'Kubernetes 1.34.3'],
  ['etcd', '3.7.5', 'etcd 3.7.5'],
  ['pgbouncer', 'unknown', undefined],
])('words the version of %s that reports %s', (kind, reported, words) => {
  expect(serverVersionInWords(kind, reported)).toBe(words);
});
