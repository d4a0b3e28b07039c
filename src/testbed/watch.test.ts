import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { TooLateError } from '../model/errors.ts';
import type { HistoryEvent } from '../model/event.ts';
import { Watch } from './watch.ts';

let lines: HistoryEvent[];
let watch: Watch;
const line = (at: number): HistoryEvent => ({
  writer: 'c1',
  incarnation: 1,
  seq: at,
  at,
  type: 'enter',
  op: at,
  key: 'k',
});
const write = (...ats: readonly number[]): void => {
  lines.push(...ats.map(line));
  watch.look();
};
const signal = new AbortController().signal;
const any = (): boolean => true;

beforeEach(() => {
  vi.useFakeTimers();
  lines = [];
  watch = new Watch(() => lines.splice(0));
});
afterEach(() => {
  vi.useRealTimers();
});

it('finds events since the mark, and none before it', async () => {
  write(1, 2);
  watch.mark();
  write(3, 4);
  expect(await watch.next(any, 0, signal)).toMatchObject({ at: 3 });
  lines.push(line(5)); // written, and nobody has looked
  watch.mark();
  const next = watch.next(any, 1_000, signal);
  write(6);
  expect(await next).toMatchObject({ at: 6 });
});

it('calls the predicate once for each event, in order, so that it may count', async () => {
  write(1, 2);
  const lookedAt: number[] = [];
  const third = watch.next(({ at }) => lookedAt.push(at) === 3, 1_000, signal);
  write(3);
  write(4);
  expect(await third).toMatchObject({ at: 3 });
  expect(lookedAt).toEqual([1, 2, 3]);
});

it('stops listening after its limit, and when it is aborted', async () => {
  const lookedAt: number[] = [];
  const never = ({ at }: HistoryEvent): boolean => lookedAt.push(at) < 0;
  const late = expect(watch.next(never, 500, signal)).rejects.toThrow(TooLateError);
  const abort = new AbortController();
  const stopped = expect(watch.next(never, 500, abort.signal)).rejects.toThrow('enough');
  abort.abort(new Error('enough'));
  await stopped;
  await vi.advanceTimersByTimeAsync(499);
  write(1);
  expect(lookedAt).toEqual([1]);
  await vi.advanceTimersByTimeAsync(1);
  await late;
  write(2);
  expect(lookedAt).toEqual([1]);
});

it('keeps the order of the file if a listener looks for new lines', () => {
  const seen: number[] = [];
  watch.onEvent(({ at }) => {
    seen.push(at);
    if (at === 1) write(3);
  });
  write(1, 2);
  expect([seen, watch.run.turns.held.map(({ entered }) => entered.at)]).toEqual([
    [1, 2, 3],
    [1, 2, 3],
  ]);
});
