import { expect, it, vi } from 'vitest';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { PreparationError } from '../../service/clients/preparation.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { UnprovedError } from './round.ts';
import { WarmInstances } from './warm-instances.ts';

const request = profileOf([], { first: ['usual query'] });
const profile = { ...request, others: [request] };

const callWith = (outcome: string, signatures: readonly string[] = []) => ({
  signatures: () => signatures,
  returned: () => ({ reply: { outcome } }),
});

const setUp = (faults: string[] = []) => {
  const restarted = new Set<string>();
  const bed = {
    workers: ['w1'],
    workerOf: (instance: string) => (instance === 'w1' ? 'worker' : undefined),
    lifeOf: (instance: string) => Number(restarted.has(instance)),
    nameOf: (instance: string) => instance,
    run: { faults: { all: faults } },
  } as unknown as DataBed;
  const make = vi.fn(async (_step: string, _instance: string) => callWith('ok', request.first));
  const preparer = { start: vi.fn(async () => {}), renew: vi.fn() };
  const warm = new WarmInstances(bed, { make } as unknown as Calls, preparer);
  /** Returns the instance of each call that was needed. */
  const warmBoth = async (index = 0): Promise<string[]> => {
    make.mockClear();
    for (const instance of ['c1', 'c2']) await warm.warmUp({ step: 's', instance, index }, profile);
    return make.mock.calls.map(([, instance]) => instance);
  };
  return { warm, warmBoth, make, preparer, restarted };
};

it('warms each instance once for each request', async () => {
  const { warmBoth } = setUp();
  expect(await warmBoth(0)).toEqual(['c1', 'c2']);
  expect(await warmBoth(1)).toEqual(['c1', 'c2']);
  expect(await warmBoth(0)).toEqual([]);
});

it.each([
  ['c1', ['c1']],
  ['w1', ['c1', 'c2']],
])('after %s is restarted or marked cold, warms %j again', async (instance, cold) => {
  const { warm, warmBoth, restarted } = setUp();
  warm.assumeWarm(profile);
  restarted.add(instance);
  expect(await warmBoth()).toEqual(cold);
  warm.markCold(instance);
  expect(await warmBoth()).toEqual(cold);
});

it('prepares anew if the first preparation fails', async () => {
  const { warmBoth, preparer } = setUp();
  preparer.start.mockRejectedValueOnce(new PreparationError('the login failed'));
  expect(await warmBoth()).toEqual(['c1', 'c2']);
  expect(preparer.renew).toHaveBeenCalledOnce();
});

it.each([
  ['fails before any fault', 'unknown', []],
  ['replies without its usual queries after a fault', 'ok', ['kill']],
])('retries once, and then accepts an instance that %s', async (_, outcome, faults) => {
  const { warmBoth, make } = setUp(faults);
  make.mockResolvedValue(callWith(outcome));
  expect(await warmBoth()).toEqual(['c1', 'c1', 'c2', 'c2']);
});

it('rejects an instance that keeps failing after a fault', async () => {
  const { warmBoth, make } = setUp(['kill']);
  make.mockResolvedValue(callWith('unknown'));
  await expect(warmBoth()).rejects.toThrow(UnprovedError);
});
