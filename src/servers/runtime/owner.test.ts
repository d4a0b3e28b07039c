/** Who is alive, who is dead, and who cannot be judged from here. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { markFor, ownerInWords, ownerState, readMark, thisOwner } from './owner.ts';
import { processTable } from './process-table.ts';

/** `<host>-<place>-`, which this process shares with every other one here. */
const HERE = thisOwner().replace(/\d+-\w+$/, '');

it('sees a process die', async () => {
  const child = spawn('sleep', ['60']);
  await once(child, 'spawn');
  const owner = `${HERE}${child.pid}-${processTable.startOf(child.pid ?? 0)}`;
  expect(ownerState(owner)).toBe('alive');
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(ownerState(owner)).toBe('dead');
});

it('does not take a later process for an earlier one of its id', () => {
  expect(ownerState(thisOwner())).toBe('alive');
  expect(ownerState(`${HERE}${process.pid}-1`)).toBe('dead');
});

it.each([
  [
    'another boot or PID namespace',
    thisOwner().replace(/[0-9a-f]{12}(?=-\d+-\w+$)/, '0123456789ab'),
  ],
  ['an older version', `vm:${process.pid}:1`],
  ['nobody', ''],
])('does not judge %s', (_, owner) => {
  expect(ownerState(owner)).toBe('unknown');
});

it('reads a mark as it was written', () => {
  expect(readMark(markFor('redlock-chaos-1a2b3c'))).toEqual({
    project: 'redlock-chaos-1a2b3c',
    owner: thisOwner(),
  });
  expect(readMark('redlock-chaos-1a2b3c')).toBeUndefined();
  expect(ownerInWords(thisOwner())).toMatch(new RegExp(`^process ${process.pid} on \\S+$`));
});
