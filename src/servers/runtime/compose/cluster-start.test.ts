import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { composePath } from '../package-root.ts';
import { readComposeFile } from './file.ts';
import { interpolate, userValue } from './interpolate.ts';

it('lets a node of Redis Cluster load the modules of its image', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-modules-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const shard = Object.values(readComposeFile(composePath()).services).find(
    ({ labels }) => labels['redlock-chaos.role'] === 'shard',
  );
  const script = interpolate(shard?.environment['START'] ?? '', userValue)
    .replace('/usr/local/lib/redis/modules', folder)
    .replace('exec redis-server', 'echo');
  const options = (): string => execFileSync('sh', ['-c', script], { cwd: folder }).toString();
  expect(options()).not.toContain('--loadmodule');
  writeFileSync(join(folder, 'rejson.so'), '', { mode: 0o755 });
  expect(options()).toContain(`--loadmodule ${folder}/rejson.so`);
});
