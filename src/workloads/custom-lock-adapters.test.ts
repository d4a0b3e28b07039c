import { describe, expect, it } from 'vitest';
import type { CustomLock, LockTraits } from '../model/custom-lock.ts';
import { holds } from '../model/expectation.ts';
import type { LockFeature, Story } from '../model/scenario.ts';
import { forSteering } from './application/stories/for-steering.ts';
import { forCustomLock as adapt } from './lock/planning/for-custom-lock.ts';
import { forOrders } from './lock/planning/for-orders.ts';

const forCustomLock = (
  original: Story,
  customLock: CustomLock,
  ttl: undefined,
  scenario: string,
): Story =>
  adapt(original, customLock, ttl, scenario, customLock.traits.service ? forSteering : forOrders);

const story = (feature: LockFeature): Story => ({
  needs: [feature],
  workload: { contenders: 2, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps: [],
  recovery: { grants: 1, within: 1_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('any'),
});
const lock = (seen: Partial<LockTraits>): CustomLock => ({
  source: { kind: 'program', command: ['worker'] },
  on: 'sentinel',
  traits: {
    key: 'orders',
    word: 'orders',
    extends: false,
    sameValue: false,
    fenced: false,
    ...seen,
  },
});

it.each([
  [3_000, ['kill', 'takeover', 'promotion']],
  [30_000, ['kill', 'promotion']],
])(
  'requests the failover of a service only if its lease is too short to wait for one: %i ms',
  (ownTtl, names) => {
    const { needs: _, ...rest } = story('queue');
    const detain = { gate: 'exit', until: 'another-exit', atMost: 900 } as const;
    const failover: Story = {
      ...rest,
      steps: [
        {
          name: 'kill',
          when: { on: 'event', type: 'enter' },
          detain,
          inject: { kind: 'kill', nodes: 'primary' },
        },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion' },
      ],
    };
    const service = {
      hasOwnWork: false,
      busiestKey: 'orders',
      locks: { pattern: 'orders', releases: ['DEL'] },
    };
    const { steps } = forCustomLock(
      failover,
      lock({ ownTtl, jobDuration: 200, service }),
      undefined,
      'mine',
    );
    expect(steps.map(({ name }) => name)).toEqual(names);
  },
);

it('lets held answers arrive after the lease, for locks that ask something before they write their key', () => {
  const { needs: _, ...rest } = story('queue');
  const held: Story = {
    ...rest,
    steps: [
      {
        name: 'hold',
        when: { on: 'previous' },
        inject: { kind: 'hold-replies', nodes: 'all', from: 'c1' },
      },
      { name: 'asked', when: { on: 'key', nodes: 'all', state: 'present' }, let: [] },
      { name: 'over', when: { on: 'key', nodes: 'all', state: 'absent' }, let: [] },
    ],
  };
  const { steps } = forCustomLock(held, lock({ ownTtl: 30_000 }), undefined, 'mine');
  expect(steps.map(({ limit, leftOut }) => [limit, leftOut !== undefined])).toEqual([
    [300_000, false],
    [109_000, true],
    [300_000, false],
  ]);
  expect(steps[0]).toMatchObject({ inject: { atMost: 33_000 } });
});

it.each([
  ['single', {}, 1_000],
  ['single', { waitsForReplicas: true }, 1_000],
  ['single', { waitsForReplicas: true, waitsForDisk: true }, undefined],
  ['sentinel', { waitsForReplicas: true }, undefined],
] as const)(
  'sets no time for a fault to land only if the lock waits until its key is safe: %s, %j',
  (on, seen, limit) => {
    const crash = {
      name: 'crash',
      when: { on: 'event', type: 'enter' },
      landsWithin: 1_000,
      inject: { kind: 'kill', nodes: 'all' },
    } as const;
    const [step] = forCustomLock(
      { ...story('queue'), steps: [crash] },
      { ...lock(seen), on },
      undefined,
      'mine',
    ).steps;
    expect(step?.landsWithin).toBe(limit);
  },
);

it.each([
  [{}, true],
  [{ waitsForDisk: true }, undefined],
  [{ staysWhenFree: true }, undefined],
] as const)(
  'requires the loss of a key only where that shows the loss of the lock: %j',
  (seen, losesKey) => {
    const back = { name: 'back', when: { on: 'previous' }, heal: [], losesKey: true } as const;
    expect(
      forCustomLock({ ...story('queue'), steps: [back] }, lock(seen), undefined, 'mine').steps[0]
        ?.losesKey,
    ).toBe(losesKey);
  },
);

describe('a lock that has no lease', () => {
  const cutOff: Story = {
    ...story('queue'),
    needs: [],
    workload: {
      ...story('queue').workload,
      roles: { c1: { extend: { every: 500, onRefusal: 'stay' } } },
    },
    steps: [
      {
        name: 'asked',
        when: { on: 'event', type: 'done', by: 'c2' },
        inject: { kind: 'cut', nodes: 'all', from: 'c1', direction: 'both' },
      },
      { name: 'over', when: { on: 'event', type: 'done', by: 'c2', count: 3 }, heal: ['asked'] },
    ],
    expectOf: { session: holds('any') },
  };
  const adaptedTo = (ownTtl: number | null): Story =>
    forCustomLock(cutOff, lock({ ownTtl }), undefined, 'mine');

  it('needs no renewal to stay inside for long', () => {
    expect(adaptedTo(null).steps).toHaveLength(2);
  });

  it('is asked for by others before a fault, and only one with a lease lets them in after it', () => {
    const renewed = forCustomLock(
      cutOff,
      lock({ ownTtl: 5_000, extends: true }),
      undefined,
      'mine',
    );
    expect(renewed.steps.map(({ when }) => when)).toEqual([
      { on: 'event', type: 'done', by: 'c2' },
      { on: 'event', type: 'exit', by: 'c2' },
    ]);
    expect(adaptedTo(null).steps.map(({ when }) => when)).toEqual(
      cutOff.steps.map(({ when }) => when),
    );
  });
});
