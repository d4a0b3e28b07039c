import { expect, it } from 'vitest';
import type { ContenderSettings } from '../../model/scenario.ts';
import { behaviourOf } from './behaviour.ts';

const workload: ContenderSettings = {
  contenders: 2,
  ttl: 1_000,
  hold: [1, 2],
  think: [3, 4],
  retry: [5, 6],
  extend: { every: 100, onRefusal: 'stay' },
  roles: {
    c1: { hold: [0, 0], attempts: 1, connects: 'late', extend: { every: 7, onRefusal: 'leave' } },
  },
};

it('a behaviour changes only the settings that it names, and only for its contender', () => {
  expect(behaviourOf(workload, 'c1')).toEqual({
    hold: [0, 0],
    recoveryHold: [1, 2],
    think: [3, 4],
    retry: [5, 6],
    attempts: 1,
    extend: { every: 7, onRefusal: 'leave' },
    late: true,
    contract: {},
    shared: false,
  });
  expect(behaviourOf(workload, 'c2')).toEqual({
    hold: [1, 2],
    recoveryHold: [1, 2],
    think: [3, 4],
    retry: [5, 6],
    attempts: Number.POSITIVE_INFINITY,
    extend: { every: 100, onRefusal: 'stay' },
    late: false,
    contract: {},
    shared: false,
  });
});
