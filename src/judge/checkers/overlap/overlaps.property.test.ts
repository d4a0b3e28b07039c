import { describe, expect } from 'vitest';
import { randomHistory } from '../../../history/random-history.fixture.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { OVERLAP_CLASSES } from '../../../model/failures.ts';
import { itForSeeds } from '../../../model/seeds.fixture.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { MutualExclusion } from './mutual-exclusion.ts';
import { naiveOverlaps } from './naive-overlaps.fixture.ts';

const SEEDS = { quick: 100, full: 300 };

const found = (events: readonly HistoryEvent[]): string[] => {
  const [begin] = events;
  if (begin?.type !== 'begin') throw new Error('a story begins');
  const { findings } = runChecker(MutualExclusion, events, begin);
  return findings
    .map(
      ({ class: name = 'indeterminate', lines: [first, second] }) => `${name}: ${first}, ${second}`,
    )
    .toSorted();
};

describe('overlaps in histories that nobody wrote by hand', () => {
  itForSeeds('match the overlaps of the naive checker, in every class', SEEDS, (seeds) => {
    const seen = new Map<string, number>();
    for (const seed of seeds) {
      const { events } = randomHistory(seed, { early: 0.1, deaths: true, unusual: true });
      const naive = naiveOverlaps(events);
      const expected = naive.map(({ kind, lines }) => `${kind}: ${lines.join(', ')}`);
      const overlaps = found(events);
      // The naive checker also sees a theft where a server has granted the lock to both.
      const withoutThefts = (all: readonly string[]) =>
        all.map((overlap) => overlap.replace('chained', 'split-brain')).toSorted();
      expect(withoutThefts(overlaps), `seed ${seed}`).toEqual(withoutThefts(expected));
      expect(expected, `seed ${seed}`).toEqual(
        expect.arrayContaining(overlaps.filter((overlap) => overlap.startsWith('chained'))),
      );
      for (const [kind = ''] of overlaps.map((overlap) => overlap.split(':'))) {
        seen.set(kind, (seen.get(kind) ?? 0) + 1);
      }
    }
    for (const kind of [...OVERLAP_CLASSES, 'indeterminate']) {
      expect(seen.get(kind), kind).toBeGreaterThan(seeds.length / 15);
    }
  });

  itForSeeds('are as many as were planted, and none where none was', SEEDS, (seeds) => {
    for (const seed of seeds) {
      const { events, overlaps: planted } = randomHistory(seed, { early: 0.1, deaths: false });
      expect(found(events), `seed ${seed}`).toHaveLength(planted);
      expect(
        found(randomHistory(seed, { early: 0, deaths: false }).events),
        `seed ${seed}`,
      ).toEqual([]);
    }
  });
});
