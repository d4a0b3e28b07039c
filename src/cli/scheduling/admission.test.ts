import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Admission } from './admission.ts';

/** Four runs ask to begin, and two may in any case. The test answers whether there is room for more. */
const stage = () => {
  const running = new Map<string, Disposable>();
  let answer = (_: boolean): void => {};
  const hasRoom = (signal: AbortSignal): Promise<boolean> =>
    new Promise((resolve, reject) => {
      answer = resolve;
      signal.addEventListener('abort', reject);
    });
  const admission = new Admission(2, hasRoom);
  for (const name of 'abcd') void admission.enter().then((place) => running.set(name, place));
  const begunAfter = async (change: () => void): Promise<string> => {
    await setImmediate();
    change();
    await setImmediate();
    return [...running.keys()].join('');
  };
  return {
    answering: (isRoom: boolean) => begunAfter(() => answer(isRoom)),
    ending: (name: string) => begunAfter(() => running.get(name)?.[Symbol.dispose]()),
  };
};

it('admits one further run each time that the machine has room', async () => {
  const { answering } = stage();
  expect(await answering(false)).toBe('ab');
  expect(await answering(true)).toBe('abc');
  expect(await answering(false)).toBe('abc');
  expect(await answering(true)).toBe('abcd');
});

it('keeps the least number of runs going without waiting for room, and no more', async () => {
  const { answering, ending } = stage();
  expect(await answering(true)).toBe('abc');
  expect(await ending('a')).toBe('abc');
  expect(await ending('b')).toBe('abcd');
});
