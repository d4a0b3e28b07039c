/** Servers in local mode resolve each other's names, however this machine resolves names. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { until } from '../../../model/deadline.ts';
import { type FileMount, hostsMount, makeNameMounts } from './name-files.ts';
import { LocalProcess } from './process.ts';

it('a server resolves the name of another on a machine that uses only DNS', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const machine: FileMount = { from: join(folder, 'machine.conf'), at: '/etc/nsswitch.conf' };
  writeFileSync(machine.from, 'hosts: dns\n');
  const server = new LocalProcess({
    name: 'redis-6',
    // Without a network, so that only the hosts file can answer.
    argv: ['unshare', '--net', 'getent', 'hosts', 'redis-7'],
    environment: {},
    folder,
    mounts: [
      machine,
      hostsMount(join(folder, 'hosts'), ['127.0.0.7 redis-7']),
      ...makeNameMounts(folder),
    ],
    kept: false,
  });
  try {
    server.start();
    await until(60_000, 'the answer', async () => server.state() === 'exited' || undefined);
    expect(server.log()).toMatch(/^127\.0\.0\.7 +redis-7\n$/);
  } finally {
    await server.kill();
    rmSync(folder, { recursive: true });
  }
});
