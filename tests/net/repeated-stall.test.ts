/** Whether a recorded stall would have been cut short, at the moment when its deadline passed. */
import { expect, it } from 'vitest';
import { knownBugBehind } from '../../src/run/conductor/repeated-stall.ts';
import { readHistory } from './histories.ts';

const stallIn = (name: string) => {
  const lines = readHistory(name).toString().trim().split('\n');
  const deadline = lines.findIndex((line) => JSON.parse(line).type === 'overtime');
  const { at } = JSON.parse(lines[deadline] ?? '');
  return {
    history: `${lines.slice(0, deadline).join('\n')}\n`,
    from: 0,
    to: at,
  };
};

const stall = stallIn('mended/redlock-gives-up-at-dead-server');

it('recognises the stall of a bug that has been proved', async () => {
  const bug = 'liveness:needs-every-server';
  expect(await knownBugBehind(stall, new Set([bug]))).toBe(bug);
});

it('keeps waiting for the stall of a different bug', async () => {
  const known = new Set(['liveness:hung-instance']);
  expect(await knownBugBehind(stall, known)).toBeUndefined();
});
