import { expect, it } from 'vitest';
import type { NodeRole } from '../../../model/topology.ts';
import { redis } from './kind.ts';
import { versionIn } from './version.ts';

it('reads the version of Valkey', () => {
  expect(versionIn('# Server\r\nredis_version:7.0.15\r\nredis_mode:standalone\r\n')).toBe('7.0.15');
  expect(
    versionIn('# Server\r\nredis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:8.1.1\r\n'),
  ).toBe('valkey 8.1.1');
  expect(versionIn('# Server\r\n')).toBe('unknown');
});

it('refuses versions whose sentinels do not support host names, and no others', async () => {
  const check = (version: string, ...roles: readonly NodeRole[]) =>
    redis.check?.(['ledger', ...roles], async () => ({
      where: 'it',
      version,
      remedy: 'Take another.',
    }));
  for (const version of ['6.2.0', '6.2.14', '7.0.15', '8.0.2', '10.0.0', 'unknown']) {
    await check(version, 'primary', 'sentinel');
  }
  for (const version of ['5.0.14', '6.0.16']) {
    await check(version, 'independent');
    await expect(check(version, 'primary', 'sentinel')).rejects.toThrow(
      `it is Redis ${version}, and a run with Sentinel needs 6.2 or newer`,
    );
  }
});
