import { expect, it } from 'vitest';
import type { Exchange } from '../../../../history/traffic.ts';
import { millisToNanos } from '../../../../model/time.ts';
import { wasGivenUp } from './given-up-query.ts';

const sent = (verb: string) =>
  ({ at: 0, by: 'worker-1', connection: 1, segment: 1, traits: { verb }, reply: {} }) as Exchange;

it.for([
  ['closes its connection', 200, true, 'COMMIT', true],
  ['rolls back after a long hold', 5_200, false, 'ROLLBACK', true],
  ['rolls back after a short hold', 70, false, 'ROLLBACK', false],
  ['commits after a long hold', 5_200, false, 'COMMIT', false],
] as const)(
  'sees whether a service that %s has given up',
  ([, held, wasClosed, next, expected]) => {
    const query = sent('INSERT');
    const released = { query, releasedAt: millisToNanos(held), wasClosed };
    expect(wasGivenUp(released, [query, sent(next)])).toBe(expected);
  },
);
