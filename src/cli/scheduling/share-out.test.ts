import { expect, it } from 'vitest';
import { randomFrom } from '../../model/random.ts';
import { type Load, shareOut } from './share-out.ts';

it('gives each a part, the same each time, and no part nothing', () => {
  const random = randomFrom('seed', 'loads');
  for (let count = 1; count <= 12; count += 1) {
    const loads = Array.from(
      { length: count },
      (): Load => ({ time: 1 + random() * 30_000, alone: random() < 0.2 }),
    );
    for (let total = 1; total <= count; total += 1) {
      const parts = shareOut(loads, total);
      expect(parts).toHaveLength(count);
      expect(new Set(parts)).toEqual(new Set(Array.from({ length: total }, (_, at) => at + 1)));
      expect(shareOut(loads, total)).toEqual(parts);
    }
  }
});
