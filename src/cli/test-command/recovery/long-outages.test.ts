import { expect, it } from 'vitest';
import { LOCKS } from '../../../locks/built-in/catalogue.ts';
import type { RecoveryResult } from '../../../model/recovery.ts';
import { findByName } from '../../../run/planning/find-by-name.ts';
import { workloadOf } from '../../../workloads/catalogue.ts';
import { type RunFlags, withDefaults } from '../../run-flags.ts';
import { chooseFailovers } from './choose-failovers.ts';
import { hasTimeForOutage, NO_TIME, whyOutOfTime } from './long-outages.ts';
import { planFailovers } from './plan-failovers.ts';

const outagesWith = (options: Partial<RunFlags>) => {
  const flags = withDefaults(options);
  return planFailovers(chooseFailovers({}, 'managed', undefined, flags), {
    workload: workloadOf(findByName('lock', 'managed', LOCKS)),
    on: 'managed',
    overrides: { lockOptions: {} },
    seed: 'seed',
    flags,
  }).filter(({ isLong }) => isLong);
};

it('plays a long outage only on request, and insists on it only if it is named', () => {
  expect(outagesWith({})).toEqual([]);
  expect(outagesWith({ require: ['recovery'] })).toMatchObject([{ isOptional: true }]);
  const named = { only: ['recovery'], namedKinds: ['recovery/long-outage/all'] };
  expect(outagesWith(named)).toMatchObject([{ isOptional: false }]);
});

it.each([
  [{}, 90_000, 180_000],
  [{ outage: 20_000 }, 20_000, 90_000],
])('with %o, keeps the server away for %i ms, and then waits %i ms', (options, plus, within) => {
  const [outage] = outagesWith({ only: ['recovery'], ...options });
  expect(outage?.plan.story).toMatchObject({
    steps: [{}, { when: { plus } }],
    recovery: { within },
  });
});

it('begins no outage that would outlast --for', () => {
  const flags = withDefaults({ for: 120_000 });
  expect([20_000, 40_000].map((elapsed) => hasTimeForOutage(flags, elapsed))).toEqual([
    true,
    false,
  ]);
});

it('blames the time only for a run that the end of the test has left without a verdict', () => {
  const runWith = (outcome: RecoveryResult['outcome']) =>
    ({ recovery: { failover: 'long-outage', outcome, text: '', instances: [] } }) as const;
  expect(whyOutOfTime(undefined, false)).toBe(NO_TIME);
  expect(whyOutOfTime(runWith('open'), true)).toBe(NO_TIME);
  expect(whyOutOfTime(runWith('open'), false)).toBeUndefined();
  expect(whyOutOfTime(runWith('stuck'), true)).toBeUndefined();
});
