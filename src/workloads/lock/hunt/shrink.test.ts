import { describe, expect, it } from 'vitest';
import { faultsOf, type Story } from '../../../model/scenario.ts';
import { mistakesIn } from '../../../run/planning/scenario-file/check-scenario.ts';
import { reductionsOf } from './reductions.ts';
import { shrink } from './shrink.ts';

const workload = {
  contenders: 2,
  ttl: 1_000,
  hold: [20, 40],
  think: [5, 20],
  retry: [10, 30],
} as const;
const entered = { on: 'event', type: 'enter', by: 'c1' } as const;
const cut = { kind: 'cut', nodes: ['redis-1', 'redis-2'], from: 'c1', direction: 'both' } as const;

const story: Story = {
  servers: { redis: { appendonly: 'yes' } },
  workload: {
    ...workload,
    contenders: 4,
    waiting: ['c2', 'c3', 'c4'],
    roles: { c1: { attempts: 1 }, c4: { hold: [400, 400] } },
  },
  steps: [
    { name: 'slow', when: entered, inject: { kind: 'latency', nodes: 'all', latency: 50 } },
    { name: 'cut', when: { on: 'previous' }, inject: cut, for: 2_000 },
    {
      name: 'kill',
      when: { on: 'previous', plus: 400 },
      inject: { kind: 'kill', nodes: 'redis-5' },
    },
    { name: 'others', when: { on: 'previous' }, let: ['c2', 'c3', 'c4'] },
    { name: 'end', when: { ...entered, by: 'c2' }, heal: ['slow', 'kill'] },
  ],
  recovery: { grants: 3, within: 5_000 },
  coverage: { faultsMeetLiveLock: ['kill'] },
  expect: { kind: 'any' },
};
const { signal } = new AbortController();

describe('a reduction', () => {
  it.each(reductionsOf(story))(
    '$name is a valid story, in which a killed server keeps its disk',
    ({ story: smaller }) => {
      expect(mistakesIn({ name: 'smaller', stories: { independent: smaller } })).toEqual([]);
      expect(smaller.servers !== undefined).toBe(
        faultsOf(smaller).some(({ kind }) => kind === 'kill'),
      );
    },
  );
});

describe('shrinking', () => {
  const needsCut = async ({ steps }: Story): Promise<boolean> =>
    steps.some((step) => 'inject' in step && step.when === entered) &&
    steps.some(
      (step) =>
        'inject' in step &&
        Number(step.for) > 400 &&
        String(step.inject['nodes']).includes('redis-2'),
    );

  it.each([1, 4])(
    'with %i at once leaves what the failure needs, and nothing else',
    async (jobs) => {
      expect((await shrink(story, { jobs, signal, fails: needsCut })).at(-1)).toEqual({
        workload,
        steps: [{ name: 'cut', when: entered, inject: { ...cut, nodes: ['redis-2'] }, for: 500 }],
        recovery: story.recovery,
        coverage: { faultsMeetLiveLock: false },
        expect: story.expect,
      });
    },
  );

  it('accepts a story only after three runs of it', async () => {
    const runs = new Map<Story, number>();
    const fails = (candidate: Story, more: number): Promise<boolean> => {
      runs.set(candidate, (runs.get(candidate) ?? 0) + more);
      return needsCut(candidate);
    };
    const smaller = await shrink(story, { jobs: 4, signal, fails });
    expect(new Set(smaller.map((one) => runs.get(one)))).toEqual(new Set([3]));
  });
});
