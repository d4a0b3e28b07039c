import { mkdtempSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../model/deadline.ts';
import { serversIn } from './leftovers.ts';
import { LocalProcess } from './process.ts';

describe.skipIf(process.platform !== 'linux')("a user's start command", () => {
  let folder: string;
  let server: LocalProcess;
  const start = async (script: string): Promise<void> => {
    const argv = ['sh', '-c', script];
    server = new LocalProcess({
      name: 'server',
      argv,
      environment: {},
      folder,
      mounts: [],
      kept: false,
      userCommand: 'server',
    });
    server.start();
    await until(30_000, 'its first line', async () => server.log().endsWith('\n') || undefined);
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  });
  afterEach(async () => {
    await server.kill();
    rmSync(folder, { recursive: true });
  });

  it("runs in the user's own namespaces", async () => {
    await start('readlink /proc/self/ns/user');
    expect(server.log().trim()).toBe(readlinkSync('/proc/self/ns/user'));
  });

  it('may leave its server in the background, in another folder and session', async () => {
    await start(`cd /; setsid sh -c 'echo $$; exec sleep 600 >/dev/null 2>&1' &`);
    await until(
      30_000,
      'the end of the shell',
      async () => server.pid === Number(server.log()) || undefined,
    );
    expect(server.state()).toBe('running');
    server.signal('SIGSTOP');
    await until(30_000, 'the stop', async () => server.state() === 'stopped' || undefined);
    await server.kill();
    expect([server.state(), serversIn(folder)]).toEqual(['exited', []]);
  });
});
