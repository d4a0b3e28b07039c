import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Gates } from './gates.ts';

const stage = () => {
  const events: string[] = [];
  const gates = new Gates(({ gate, state, early }) =>
    events.push(`${gate} ${state}${early ? ' early' : ''}`),
  );
  const pass = (gate: 'acquire' | 'exit', leaves?: AbortSignal) =>
    gates.pass(gate, leaves).then(() => events.push(`beyond ${gate}`));
  return { gates, events, pass };
};

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

it('an open gate is passed without a word', async () => {
  const { events, pass } = stage();
  await pass('acquire');
  expect(events).toEqual(['beyond acquire']);
});

it('a closed gate holds every asker until it opens, and then stays open', async () => {
  const { gates, events, pass } = stage();
  gates.close('acquire');
  const passing = pass('acquire');
  await vi.advanceTimersByTimeAsync(1_000_000);
  expect(events).toEqual(['acquire waiting']);
  gates.open('acquire');
  await passing;
  await pass('acquire');
  expect(events).toEqual(['acquire waiting', 'acquire passed', 'beyond acquire', 'beyond acquire']);
});

it('one that is closed for a while lets go by itself, and is still closed to the next', async () => {
  const { gates, events, pass } = stage();
  gates.close('exit', 300);
  void pass('exit');
  await vi.advanceTimersByTimeAsync(299);
  expect(events).toEqual(['exit waiting']);
  await vi.advanceTimersByTimeAsync(1);
  expect(events).toEqual(['exit waiting', 'exit passed', 'beyond exit']);
  void pass('exit');
  await vi.advanceTimersByTimeAsync(299);
  expect(events.slice(3)).toEqual(['exit waiting']);
});

it('a program that leaves passes a closed gate early', async () => {
  const { gates, events, pass } = stage();
  const leaves = new AbortController();
  gates.close('exit');
  const passing = pass('exit', leaves.signal);
  leaves.abort();
  await passing;
  expect(events).toEqual(['exit waiting', 'exit passed early', 'beyond exit']);
});

it('closing a closed gate does not lose who waits at it, and each gate is one of its own', async () => {
  const { gates, events, pass } = stage();
  gates.close('exit');
  const passing = pass('exit');
  gates.close('exit');
  gates.close('acquire');
  gates.open('exit');
  await passing;
  void pass('acquire');
  await vi.advanceTimersByTimeAsync(1_000);
  expect(events).toEqual(['exit waiting', 'exit passed', 'beyond exit', 'acquire waiting']);
  gates.openAll();
  await vi.advanceTimersByTimeAsync(0);
  expect(events.at(-1)).toBe('beyond acquire');
});
