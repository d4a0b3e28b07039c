import { expect, it } from 'vitest';
import { threadWithRoom } from './choose-thread.ts';

it.each([
  ['starts the first thread', [], undefined],
  ['keeps to one thread that has room', [0.4], 0.4],
  ['starts another if each is overloaded', [0.9, 0.6], undefined],
  ['chooses the calmest', [0.9, 0.3, 0.4], 0.3],
  ['starts no fifth thread', [0.9, 0.7, 0.8, 0.9], 0.7],
])('%s', (_, loads, chosen) => {
  expect(threadWithRoom(loads.map((load) => ({ load })))?.load).toBe(chosen);
});
