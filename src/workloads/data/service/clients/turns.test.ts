import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Turns } from './turns.ts';

/** @param counts how many HTTP requests each command sends */
const orderWith = async (order: number[], counts: number[]): Promise<string> => {
  const turns = new Turns(order);
  let sent = '';
  let open = 0;
  await Promise.all(
    counts.map(async (count, command) => {
      for (let request = 0; request < count; request += 1) {
        using _ = await turns.take(command);
        open += 1;
        sent += command;
        await setImmediate();
        expect(open).toBe(1);
        open -= 1;
      }
      turns.end(command);
    }),
  );
  return sent;
};

it('lets the commands send in the given order, whichever asks first', async () => {
  expect(await orderWith([1, 1, 0, 1, 0], [2, 3])).toBe('11010');
});

it('skips the turns of a command that has ended', async () => {
  expect(await orderWith([1, 1, 1, 0, 1, 0], [2, 1])).toBe('100');
});

it('lets further requests go on one at a time after the last turn', async () => {
  expect(await orderWith([1], [2, 2])).toBe('1010');
});
