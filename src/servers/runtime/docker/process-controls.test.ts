import { Readable } from 'node:stream';
import type { Container } from 'dockerode';
import { expect, it } from 'vitest';
import { setContainerControl } from './process-controls.ts';

const containerWhere = (ExitCode: number): Container =>
  ({
    exec: async () => ({
      start: async () => Readable.from([]),
      inspect: async () => ({ ExitCode }),
    }),
  }) as unknown as Container;

const step = (ExitCode: number): Promise<void> =>
  setContainerControl(containerWhere(ExitCode), 'etcd-1', new Map([['clock', 1_000]]), false);

it('leaves it to the proof that nothing changes in an image without a shell', async () => {
  for (const code of [0, 126, 127]) await step(code);
  await expect(step(1)).rejects.toThrow(
    'setting a process control of etcd-1: the command inside ended with 1',
  );
});
