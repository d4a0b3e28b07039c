import { expect, it } from 'vitest';
import { untilRenewalIsOverdue } from './scenario.ts';

it.each([
  [30_000, 1 / 3],
  [30_000, 2 / 3],
  [30_000, 0.8],
  [10_000, 1 / 2],
])(
  'with a lease of %i ms, an outage meets a renewal after %f of it, and leaves time',
  (ttl, share) => {
    const outage = untilRenewalIsOverdue(ttl, share);
    expect(outage).toBeGreaterThan(share * ttl);
    expect(ttl - outage).toBeGreaterThan(4_000);
  },
);
