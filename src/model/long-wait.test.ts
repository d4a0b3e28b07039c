import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { isLongWait, lastLinesIn, showWait } from './long-wait.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('reads output as plain text, and a progress bar as its latest state', () => {
  const output = '\u001B[32mone\u001B[0m\u0007\n\n10 %\r20 %\r\n';
  expect(lastLinesIn(output)).toEqual(['one', '10 %', '20 %']);
});

it('adds the time and the last line once a wait is long, until it is over', async () => {
  const shown: string[] = [];
  const wait = showWait(
    (text) => shown.push(text),
    () => 'c1 to start',
    () => 'one\ntwo\n',
  );
  await vi.advanceTimersByTimeAsync(9_000);
  expect(shown).toEqual(['waiting for c1 to start']);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(shown.at(-1)).toBe('still waiting for c1 to start after 12 s; its last line: two');
  wait[Symbol.dispose]();
  await vi.advanceTimersByTimeAsync(3_000);
  expect(shown.map(isLongWait)).toEqual([false, true, true, true, false]);
});
