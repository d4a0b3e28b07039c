import { expect, it } from 'vitest';
import { scopeOfRecheck } from './scope.ts';

it('pairs a rechecked route with the route on whose data it has raced with itself', () => {
  const scope = scopeOfRecheck({
    id: 'race-1111',
    occurrences: [{ id: 'race-1111', level: 'bug', pair: 'POST /add with itself', columns: [] }],
    others: [],
    working: { 'POST /add': 1, 'POST /pay': 1, 'POST /login': 1 },
    hosts: { 'POST /add': ['POST /pay'], 'POST /pay': ['POST /login'] },
  });
  expect(scope.routes).toEqual(['POST /add', 'POST /pay']);
  expect(scope.hasPair(['POST /pay', 'POST /add'])).toBe(true);
  expect(scope.hasPair(['POST /pay', 'POST /pay'])).toBe(false);
});
