import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { devNull } from 'node:os';
import { expect, it } from 'vitest';
import { NodeProcesses } from './node-processes.ts';

it('keeps no process that has ended, and does not wait for it', async () => {
  const child = spawn('true');
  await once(child, 'exit');
  await using processes = new NodeProcesses();
  processes.keep(child);
  const taken = processes.take({
    project: 'redlock-chaos-test',
    log: devNull,
    environment: {},
    controls: undefined,
  });
  processes.keep(taken);
  expect(taken).not.toBe(child);
});
