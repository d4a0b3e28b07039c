import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { deafShellAt } from './terminate-contender.ts';

it.runIf(process.platform === 'linux').each([
  ['cat; :', true],
  ['trap : TERM; cat; :', false],
  ['exec cat', false],
])('knows whether `%s` swallows SIGTERM', async (script, isDeaf) => {
  const shell = spawn('sh', ['-c', script]);
  shell.stdin.write('\n');
  await once(shell.stdout, 'data');
  const name = deafShellAt(Number(shell.pid));
  shell.stdin.end();
  expect(name !== undefined).toBe(isDeaf);
});
