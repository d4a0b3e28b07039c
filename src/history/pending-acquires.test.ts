import { describe, expect, it } from 'vitest';
import type { EventOf, HistoryEvent } from '../model/event.ts';
import { millisToNanos } from '../model/time.ts';
import { HistoryBuilder, KEY } from './history-builder.fixture.ts';
import { PendingAcquires } from './pending-acquires.ts';

const pendingAfter = (events: readonly HistoryEvent[]): PendingAcquires => {
  const pending = new PendingAcquires(1_000);
  for (const event of events) pending.observe(event);
  return pending;
};

describe('a pending acquire', () => {
  it('lasts from the first attempt to the grant', () => {
    const history = new HistoryBuilder().refused('c1').wait(500).refused('c1').refused('c2');
    const [first] = pendingAfter(history.events).all;
    expect(first).toMatchObject({
      contender: 'c1',
      key: KEY,
      from: history.events[1]?.at,
      answeredAt: history.events[4]?.at,
    });
    expect(pendingAfter(history.turn('c1').events).all.map(({ contender }) => contender)).toEqual([
      'c2',
    ]);
    const granted = history.events.find(
      ({ type, writer }) => type === 'ok' && writer === 'c1',
    ) as EventOf<'ok'>;
    const pending = pendingAfter(history.events.slice(0, 5));
    expect(pending.observe(granted)).toMatchObject({
      from: history.events[1]?.at,
      to: granted.at,
      granted: true,
    });
  });

  it('ends when the contender waits at a gate, stops or dies', () => {
    const history = new HistoryBuilder().refused('c1').refused('c2').refused('c3');
    expect(pendingAfter(history.events).any).toBe(true);
    history
      .line('c1', { type: 'gate', gate: 'acquire', state: 'waiting' })
      .line('c2', { type: 'stopped', pid: 2 })
      .death('c3');
    expect(pendingAfter(history.events)).toMatchObject({ any: false, all: [] });
  });

  it('leaves out the time of a stopped process, and starts anew after a long pause', () => {
    const history = new HistoryBuilder().refused('c1');
    const from = history.events[1]?.at ?? 0;
    const since = (): number => pendingAfter(history.events).all[0]?.since ?? 0;
    expect(since()).toBe(from);
    history.line('c1', {
      type: 'gap',
      from: history.now,
      to: history.now + millisToNanos(700),
      cpu: 0,
    });
    expect(since()).toBe(from + millisToNanos(700));
    history.wait(3_100).refused('c1');
    expect(since()).toBe(history.events.at(-2)?.at);
    expect(pendingAfter(history.events).all[0]?.from).toBe(from);
  });

  it('is broken off by the end of the history', () => {
    const history = new HistoryBuilder().refused('c1').turn('c2');
    expect(pendingAfter(history.events).remaining(millisToNanos(9_000))).toEqual([
      expect.objectContaining({ contender: 'c1', to: millisToNanos(9_000), granted: false }),
    ]);
  });
});
