import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ConversationLine } from '../../../model/stored/conversation.ts';
import { clockFrom, type Millis, millisToNanos, newOrigin } from '../../../model/time.ts';
import { ProxyLog } from './proxy-log.ts';

/** Writes one reply at each of these times. */
const linesOf = (
  times: readonly Millis[],
  text: string,
  mostBytes?: number,
): Record<string, unknown>[] => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const file = join(folder, 'history.jsonl');
  let now = 0;
  const clock = { ...clockFrom(newOrigin()), now: () => now };
  const log = new ProxyLog({ file, clock, mostBytes, onWrite: () => {}, onFailure: () => {} });
  for (const time of times) {
    now = millisToNanos(time);
    log.add({ type: 'reply', by: 'c1', node: 'redis-1', connection: 1, text });
  }
  const count = log.close();
  log.add({ type: 'watch', state: 'off' });
  log.flush();
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  rmSync(folder, { recursive: true });
  expect(lines).toHaveLength(count);
  return lines.map((line) => JSON.parse(line));
};

it('stops recording at its bound, and says so', () => {
  expect(linesOf([1, 2, 3, 4, 5], 'OK', 200).map(({ type }) => type)).toEqual([
    'reply',
    'reply',
    'tap-full',
  ]);
});

it('bounds texts', () => {
  expect(linesOf([1], 'x'.repeat(1_000))).toMatchObject([{ text: `${'x'.repeat(159)}…` }]);
});

it('writes its own stall before the line that it has delayed', () => {
  expect(linesOf([30, 200], 'OK')).toMatchObject([
    { type: 'reply' },
    { type: 'gap', from: millisToNanos(30), to: millisToNanos(200) },
    { type: 'reply' },
  ]);
});

/**
 * Writes these lines before each tick, for 12 s.
 * @returns the lines that report an overload
 */
const linesAtTicks = (
  tick: Millis,
  linesAt: (now: Millis) => readonly ConversationLine[],
): unknown[] => {
  vi.useFakeTimers();
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  const file = join(folder, 'history.jsonl');
  let now = 0;
  const log = new ProxyLog({
    file,
    clock: { ...clockFrom(newOrigin()), now: () => millisToNanos(now) },
    onWrite: () => {},
    onFailure: () => {},
  });
  while (now < 12_000) {
    now += tick;
    for (const line of linesAt(now)) log.add(line);
    vi.advanceTimersToNextTimer();
  }
  log.close();
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.filter((line) => line.includes('tap-overloaded')).map((line) => JSON.parse(line));
};

it.each([
  { tick: 1_000, omitted: 8_000, overloads: [{ from: 0, rate: 8_000 }] },
  { tick: 100, omitted: 8_000, overloads: [] },
  { tick: 1_000, omitted: 100, overloads: [] },
])(
  'knows whether it is overloaded if a tick takes $tick ms, and $omitted queries are left out in each',
  ({ tick, omitted, overloads }) => {
    const query = {
      type: 'request',
      by: 'c1',
      node: 'redis-1',
      connection: 1,
      id: 1,
      topic: 'other',
      text: 'GET',
      shape: 'GET',
    } as const;
    expect(linesAtTicks(tick, () => [{ ...query, omitted }])).toMatchObject(overloads);
  },
);

it.each([
  { lag: 1_500, overloads: 1 },
  { lag: 200, overloads: 0 },
])(
  'knows whether it is overloaded if a change comes $lag ms after its reply, beside a busy cache',
  ({ lag, overloads }) => {
    const connection = { by: 'c1', node: 'redis-1', connection: 1 };
    const lines = linesAtTicks(100, (now) => [
      {
        type: 'request',
        ...connection,
        id: 1,
        topic: 'other',
        text: 'GET',
        shape: 'GET',
        omitted: 800,
      },
      ...(now === 1_000 ? [{ type: 'reply', ...connection, request: 2, text: 'OK' } as const] : []),
      ...(now === 1_000 + lag
        ? [{ type: 'change', key: 'orders', what: 'created', request: 2 } as const]
        : []),
    ]);
    expect(lines).toHaveLength(overloads);
  },
);
