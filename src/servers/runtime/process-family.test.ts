import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  endFamily,
  FAMILY_VARIABLE,
  markingCommand,
  newMark,
  signalAll,
  stopFamily,
} from './process-family.ts';
import { processTable } from './process-table.ts';
import { lookForProgram } from './programs.ts';

const started: (readonly [pid: number, start: string | undefined])[] = [];

afterEach(() => {
  for (const [pid, start] of started.splice(0)) {
    if (start && processTable.startOf(pid) === start) signalAll([pid], 'SIGKILL');
  }
});

const SLEEPER = "sh -c 'echo $$; exec sleep 1000'";

const startFamily = async (script: string) => {
  const mark = newMark();
  const leader: ChildProcess = spawn('/bin/sh', ['-c', `${script}; read -r _`], {
    env: { PATH: process.env['PATH'], [FAMILY_VARIABLE]: mark },
    detached: true,
  });
  const stray = Number(String(await once(leader.stdout as NodeJS.ReadableStream, 'data')));
  for (const pid of [stray, leader.pid as number]) started.push([pid, processTable.startOf(pid)]);
  return { family: { mark, group: leader.pid }, stray };
};

describe.runIf(lookForProgram('setsid') && lookForProgram('prlimit'))(
  'a process in a session of its own',
  () => {
    it.each([
      ['its parent', `env -i setsid ${SLEEPER} & true`],
      ['the variable', `(setsid ${SLEEPER} &)`],
      ['the limit', `${markingCommand('$$')}; (env -i setsid ${SLEEPER} &)`],
    ])('is known by %s, and one of another family is left alone', async (_, script) => {
      const ours = await startFamily(script);
      const other = await startFamily(script);
      expect(stopFamily(ours.family)).toEqual([-(ours.family.group as number), ours.stray]);
      await vi.waitFor(() => expect(processTable.stateOf(ours.stray)).toBe('T'), 10_000);
      endFamily(ours.family);
      await vi.waitFor(() => expect(processTable.startOf(ours.stray)).toBeUndefined(), 10_000);
      expect(processTable.stateOf(other.stray)).toMatch(/[RSD]/);
    });
  },
);
