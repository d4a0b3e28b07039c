import { afterEach, expect, it, vi } from 'vitest';
import { HAS_PROC } from '../../servers/runtime/proc-stat.ts';
import { ownerOf } from './listeners.ts';
import { Outsider } from './outsider.fixture.ts';

afterEach(() => vi.useRealTimers());

it.skipIf(!HAS_PROC)("looks for another's server at most once a second", async () => {
  await using outsider = await Outsider.start({ host: '127.0.0.1' });
  const owner = () => ownerOf({ host: '127.0.0.1', port: outsider.port }, 'no-such-run');
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  expect(owner()).toBe('other');
  await outsider.received();
  expect(owner()).toBe('other');
  vi.advanceTimersByTime(1_000);
  expect(owner()).toBe('nobody');
});
