import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { SharedMachine } from './shared-machine.ts';

it('lets a run in alone when the others have left, and keeps later ones out meanwhile', async () => {
  const machine = new SharedMachine();
  const steps: string[] = [];
  const run = async (name: string, how: 'beside others' | 'alone' = 'beside others'): Promise<void> => {
    using _ = await machine.enter(how);
    steps.push(`+${name}`);
    await setImmediate();
    steps.push(`-${name}`);
  };
  await Promise.all([run('a'), run('b'), run('c', 'alone'), run('d', 'alone'), run('e'), run('f')]);
  expect(steps.join(' ')).toBe('+a +b -a -b +c -c +d -d +e +f -e -f');
});
