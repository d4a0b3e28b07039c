import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { localProcess } from './first-process.ts';

it.runIf(process.platform === 'linux').each([
  ['cat; :', true],
  ['trap : TERM; cat; :', false],
  ['exec cat', false],
])('knows whether `%s` swallows SIGTERM', async (script, isDeaf) => {
  const shell = spawn('sh', ['-c', script]);
  shell.stdin.write('\n');
  await once(shell.stdout, 'data');
  const reason = await localProcess(Number(shell.pid)).whyDeaf();
  shell.stdin.end();
  expect(reason !== undefined).toBe(isDeaf);
});
