/**
 * A server that does not answer in time: hung or ended it is named at once, only slow it has
 * longer.
 */
import { expect, it } from 'vitest';
import type { ProcessState } from '../../servers/runtime/runtime.ts';
import { checkPatiently } from './patience.ts';

/** Answers the second question only. */
const check = (
  states: Readonly<Record<string, ProcessState>>,
): { limits: number[]; checked: Promise<void> } => {
  const limits: number[] = [];
  const ask = async (limit: number): Promise<void> => {
    limits.push(limit);
    if (limits.length === 1) throw new Error(`no answer within ${limit} ms`);
  };
  const state = async (name: string): Promise<ProcessState> => states[name] ?? 'absent';
  return { limits, checked: checkPatiently(ask, 5_000, { state }, Object.keys(states)) };
};

it('one that runs has longer', async () => {
  const { limits, checked } = check({ ledger: 'running', toxiproxy: 'running' });
  await checked;
  expect(limits).toEqual([5_000, 30_000]);
});

it.each(['stopped', 'exited', 'absent'] as const)('one that is %s has not', async (state) => {
  const { limits, checked } = check({ ledger: 'running', toxiproxy: state });
  await expect(checked).rejects.toThrow('no answer within 5000 ms');
  expect(limits).toEqual([5_000]);
});
