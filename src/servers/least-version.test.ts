import { expect, it } from 'vitest';
import { KINDS } from './kinds.ts';
import type { Program } from './runtime/programs.ts';

const program =
  (version: string) =>
  async (where: string): Promise<Program> => ({ where, version, remedy: 'Take another.' });

it.each([
  ['redis', '4.0.14', '5.0.0', 'redis-server is Redis 4.0.14, and this run needs 5.0 or newer'],
  ['etcd', '3.4.9', '3.4.10', 'etcd is etcd 3.4.9, and this run needs 3.4.10 or newer'],
  ['etcd', '3.4.0-rc.1', '3.5.0-rc.1', 'etcd is etcd 3.4.0-rc.1, and this run needs 3.4.10'],
  ['postgresql', '13.23', '14.0', 'postgres is PostgreSQL 13.23, and this run needs 14 or newer'],
  [
    'zookeeper',
    '3.5.10',
    '3.6.4',
    'zookeeper.jar is ZooKeeper 3.5.10, and this run needs 3.6 or newer',
  ],
  ['consul', '1.6.10', '1.7.3', 'consul is Consul 1.6.10, and this run needs 1.7 or newer'],
])('refuses a %s that is too old', async (name, old, enough, message) => {
  const kind = KINDS.find((one) => one.name === name);
  const roles = kind?.roles.filter((role) => role !== 'sentinel' && role !== 'primary') ?? [];
  await expect(kind?.check?.(roles, program(old))).rejects.toThrow(message);
  for (const version of [enough, '99.1', 'unknown']) await kind?.check?.(roles, program(version));
});

it('needs Redis 6.2 for a managed Redis, whose handover pauses writes', async () => {
  const redis = KINDS.find(({ name }) => name === 'redis');
  await expect(redis?.check?.(['primary', 'replica'], program('6.0.20'))).rejects.toThrow(
    'a managed Redis needs 6.2 or newer',
  );
});
