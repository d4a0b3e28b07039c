import { expect, it, vi } from 'vitest';
import { millisToNanos } from '../../../model/time.ts';
import { ServiceHolds } from './service-holds.ts';

it('confirms an overlap although further rivals keep entering', () => {
  const note = vi.fn();
  const holds = new ServiceHolds({ record: vi.fn(), note });
  holds.enter('c1', 'sync', undefined, 0);
  for (const at of [100, 300]) {
    holds.exit(holds.enter('c2', 'sync', undefined, millisToNanos(at)), millisToNanos(at + 50));
  }
  holds.confirmOverlaps(millisToNanos(400));
  expect(note.mock.calls).toEqual([[{ who: 'c1/1', key: 'sync' }, 'inside', millisToNanos(400)]]);
});
