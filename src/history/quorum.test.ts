/**
 * A history says who decides; only the three arrangements of old histories are known by their
 * names.
 */
import { expect, it } from 'vitest';
import type { Begin } from '../model/event.ts';
import { HistoryBuilder } from './history-builder.fixture.ts';
import { grantsNeeded, isReplicatedQuorum } from './quorum.ts';
import { isHistoryEvent } from './validate.ts';

const begin = (more: Partial<Begin>): unknown => ({ ...new HistoryBuilder().events[0], ...more });

it('takes any arrangement that says so, and no other that it does not know', () => {
  expect(isHistoryEvent(begin({ topology: 'independent' }))).toBe(true);
  expect(isHistoryEvent(begin({ topology: 'somewhere' }))).toBe(false);
  expect(
    isHistoryEvent(
      begin({ topology: 'somewhere', deciding: { grants: 'one', needs: 'majority' } }),
    ),
  ).toBe(true);
  expect(isHistoryEvent(begin({ topology: 'toString' }))).toBe(false);
});

it('tells how many must say yes', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  expect(grantsNeeded({ topology: 'independent', nodes })).toBe(3);
  expect(
    grantsNeeded({
      topology: 'independent',
      nodes,
      deciding: { grants: 'one', needs: 'majority' },
    }),
  ).toBe(1);
  expect(grantsNeeded({ topology: 'sentinel', nodes })).toBe(1);
  expect([
    isReplicatedQuorum({ topology: 'etcd' }),
    isReplicatedQuorum({ topology: 'independent' }),
    isReplicatedQuorum({ topology: 'single' }),
  ]).toEqual([true, false, false]);
});
