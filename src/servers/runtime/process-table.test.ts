/** /proc and `ps` report the same of one process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { fromProc, fromPs, kill } from './process-table.ts';

let child = spawn('true');

beforeEach(async () => {
  child = spawn('sleep', ['12.345'], { detached: true });
  await once(child, 'spawn');
});

afterEach(() => {
  child.kill('SIGKILL');
});

describe.each([
  ['/proc', fromProc],
  ['ps', fromPs],
])('from %s', (source, table) => {
  it.skipIf(source === '/proc' && process.platform !== 'linux')(
    'tells start, state and command',
    async () => {
      const pid = child.pid ?? 0;
      expect(table.startOf(pid)).toMatch(/^\w+$/);
      expect(table.startOf(pid)).toBe(table.startOf(pid));
      // It has no command line until the kernel has loaded its program.
      await vi.waitFor(() => expect(table.commands().get(pid)?.trim()).toBe('sleep 12.345'));
      child.kill('SIGSTOP');
      await vi.waitFor(() => expect(table.statesOfGroup(pid)).toEqual(['T']));
      expect(table.stateOf(pid)).toBe('T');
      child.kill('SIGKILL');
      await once(child, 'exit');
      expect(table.startOf(pid)).toBeUndefined();
      expect([table.stateOf(pid), table.statesOfGroup(pid)]).toEqual([undefined, []]);
    },
  );
});

it('ends a group that has just ended, also where the system answers EPERM for it, as macOS does', async () => {
  const pid = child.pid ?? 0;
  const refuse = vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  try {
    expect(() => kill(-pid)).toThrow('EPERM');
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect(() => kill(-pid)).not.toThrow();
  } finally {
    refuse.mockRestore();
  }
});
