import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { main } from '../main.ts';

let folder = '';
let printed = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  printed = '';
  vi.stubEnv('PATH', join(folder, 'programs'));
  vi.stubEnv('XDG_CACHE_HOME', folder);
  mkdirSync(join(folder, 'programs'));
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, 'write').mockImplementation((text) => {
      printed += String(text);
      return true;
    });
  }
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  process.exitCode = 0;
  rmSync(folder, { recursive: true });
});

describe.runIf(process.platform === 'linux')('setup', () => {
  it('names the packages of what is missing, and ends with 4 if every run needs it', async () => {
    mkdirSync(join(folder, 'redlock-chaos', 'bin'), { recursive: true });
    writeFileSync(join(folder, 'redlock-chaos', 'bin', 'toxiproxy-server'), '', { mode: 0o755 });
    writeFileSync(join(folder, 'programs', 'etcd'), '#!/bin/sh\necho etcd Version: 3.6.1\n', {
      mode: 0o755,
    });
    await main([process.execPath, 'redlock-chaos', 'setup'], []);
    expect(printed.match(/^redis .*$/gm)).toEqual([
      expect.stringMatching(/^redis +missing: \S+ \S+ redis\S*$/),
    ]);
    expect(printed).toMatch(/^etcd +ready$/m);
    expect(printed).toMatch(
      /^redlock-chaos: redis-server is missing, and every run needs it\. To install it: \S+ \S+ redis\S*$/m,
    );
    expect(process.exitCode).toBe(4);
  });
});
