import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findProgram } from './programs.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it('takes all programs of PostgreSQL from where the one on the PATH is, whatever wrappers come first', () => {
  const [wrappers, links, server] = ['wrappers', 'links', 'server'].map((name) =>
    join(folder, name),
  ) as [string, string, string];
  for (const path of [wrappers, links, server]) mkdirSync(path);
  for (const name of ['postgres', 'pg_basebackup']) {
    writeFileSync(join(server, name), '', { mode: 0o755 });
  }
  writeFileSync(join(wrappers, 'pg_basebackup'), '', { mode: 0o755 });
  symlinkSync(join(server, 'postgres'), join(links, 'postgres'));
  vi.stubEnv('PATH', `${wrappers}:${links}`);
  expect([findProgram('postgres'), findProgram('pg_basebackup')]).toEqual([
    join(server, 'postgres'),
    join(server, 'pg_basebackup'),
  ]);
});

it.runIf(existsSync('/usr/sbin/mariadbd'))(
  'finds a server in /usr/sbin, which a user may lack on the PATH',
  () => {
    vi.stubEnv('PATH', folder);
    vi.stubEnv('XDG_CACHE_HOME', folder);
    expect(findProgram('mariadbd')).toBe('/usr/sbin/mariadbd');
  },
);
