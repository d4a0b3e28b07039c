import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { environmentOfPrograms } from './environment.ts';

it('does not have bash run the files of its user', async () => {
  const home = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  try {
    writeFileSync(join(home, '.bashrc'), 'echo welcome\n');
    const shell = spawn('bash', ['-c', 'echo try'], {
      env: environmentOfPrograms({ HOME: home }),
      stdio: 'pipe',
    });
    expect(await text(shell.stdout)).toBe('try\n');
  } finally {
    rmSync(home, { recursive: true });
  }
});
