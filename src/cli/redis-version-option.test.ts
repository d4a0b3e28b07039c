import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkStartedVersion } from '../servers/kinds/redis/version.ts';
import { readBuiltInServers } from '../servers/runtime/compose/built-in-servers.ts';
import { interpolate } from '../servers/runtime/compose/interpolate.ts';
import { planCluster } from '../servers/runtime/compose/plan-cluster.ts';
import { findRedis } from '../servers/runtime/local/redis-program.ts';
import { type RunFlags, withDefaults } from './run-flags.ts';

it.each([
  ['8.4', 'redis:8.4'],
  ['valkey:9', 'valkey/valkey:9'],
])('plans the image of %s', (redisVersion, image) => {
  const { nodes } = planCluster(readBuiltInServers({ redisVersion }), {
    topologies: ['sentinel', 'cluster'],
    apart: [],
  });
  for (const { service } of nodes) {
    expect([interpolate(service.image, () => undefined), service.needsExactImage]).toEqual([
      image,
      true,
    ]);
  }
});

it.each(['8.10.0', '7.4.1', 'valkey 8.1.0', 'unknown'])(
  'does not take %s for Redis 8.1',
  (found) => {
    expect(() => checkStartedVersion(found, { product: 'redis', number: '8.1' })).toThrow(
      'has started is',
    );
  },
);

it('chooses a local program by what it says, and not by its name', async () => {
  const folders = ['Valkey server v=8.1.0', 'Redis server v=8.4.2'].map((banner) => {
    const folder = mkdtempSync(join(tmpdir(), 'rlc-version-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'redis-server'), `#!/bin/sh\necho ${banner}`, { mode: 0o755 });
    return folder;
  });
  expect(await findRedis({ product: 'redis', number: '8' }, folders)).toMatchObject({
    version: '8.4.2',
  });
  await expect(findRedis({ product: 'valkey', number: '9' }, folders)).rejects.toThrow(
    'only Valkey 8.1.0 and Redis 8.4.2',
  );
});

it.each<Partial<RunFlags>>([
  { on: 'etcd' },
  { data: 'mysql' },
  { stack: ['compose.yml'] },
  { server: ['serve {port}'] },
  { ownRedis: ['redis://staging'] },
])('is refused with %j', (flags) => {
  expect(() => withDefaults({ ...flags, redisVersion: '8' })).toThrow('cannot apply');
});
