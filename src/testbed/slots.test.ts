import { expect, it } from 'vitest';
import { Slots } from './slots.ts';

it('lets as many start at once as it says, in the order in which they came', async () => {
  const limited = new Slots(2);
  const started: string[] = [];
  const start = (name: string): Promise<Disposable> =>
    limited.take().then((slot) => {
      started.push(name);
      return slot;
    });
  const slots = ['a', 'b', 'c', 'd'].map(start);
  const first = await slots[0];
  await slots[1];
  expect(started).toEqual(['a', 'b']);
  first?.[Symbol.dispose]();
  first?.[Symbol.dispose](); // a slot ends once
  await slots[2];
  expect(started).toEqual(['a', 'b', 'c']);
  (await slots[1])?.[Symbol.dispose]();
  await slots[3];
  expect(started).toEqual(['a', 'b', 'c', 'd']);
});
