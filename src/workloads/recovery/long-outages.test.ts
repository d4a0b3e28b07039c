import { expect, it } from 'vitest';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { workloadOf } from '../catalogue.ts';
import { chooseFailovers } from './choose-failovers.ts';
import { hasTimeForOutage, NO_TIME, whyOutOfTime } from './long-outages.ts';
import { planFailovers } from './plan-failovers.ts';
import type { RecoveryOptions } from './recovery-host.ts';

const outagesWith = (options: RecoveryOptions) => {
  return planFailovers(chooseFailovers({}, 'managed', undefined, options), {
    workload: workloadOf(findByName('lock', 'managed', LOCKS)),
    on: 'managed',
    overrides: { lockOptions: {} },
    seed: 'seed',
    options,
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
  expect([100_000, 80_000].map((timeLeft) => hasTimeForOutage({}, timeLeft))).toEqual([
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
