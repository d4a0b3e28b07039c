import { expect, it } from 'vitest';
import { type Lease, leaseKeyOf, leasePathOf, observeLease } from './lease.ts';

const at = (time: string): string => `2026-01-01T${time}Z`;
const CLOCKS = { here: Date.parse(at('12:00:20.400')), server: Date.parse(at('12:00:20')) };

const lease = (spec: Lease['spec'], written = '12:00:16', namespace = 'default'): Lease => ({
  metadata: {
    name: 'orders',
    namespace,
    resourceVersion: '7',
    managedFields: [{ time: at('11:00:00') }, { time: at(written) }],
  },
  spec: { holderIdentity: 'a', leaseDurationSeconds: 15, ...spec },
});

it.for([
  ['counts from the renewal', '12:00:16.900000', '12:00:16', 11_500],
  ['counts from the write if the query was held up', '12:00:01.000000', '12:00:19', 13_000],
  [
    'counts from the write if the holder is in a time zone ahead',
    '14:00:16.000000',
    '12:00:16',
    10_000,
  ],
  ['still names the holder after the duration', '12:00:01.000000', '12:00:01', 0],
] as const)('%s', ([, renewed, written, pttl]) => {
  expect(observeLease(lease({ renewTime: at(renewed) }, written), CLOCKS)).toEqual({
    value: 'a',
    pttl,
    lease: 15_000,
  });
});

it('counts from the write without a renewTime', () => {
  expect(observeLease(lease({}), CLOCKS)).toMatchObject({ pttl: 10_000 });
});

it("does not end a Lease when the server's clock jumps forward", () => {
  const clocks = { ...CLOCKS, server: CLOCKS.server + 60_000 };
  expect(observeLease(lease({ renewTime: at('12:00:16.000000') }), clocks)).toMatchObject({
    pttl: 10_600,
  });
});

it('takes a Lease without a holder for free, and one without a duration for endless', () => {
  expect(observeLease(lease({ holderIdentity: '' }), CLOCKS)).toBeNull();
  expect(observeLease({ ...lease({}), spec: { holderIdentity: 'a' } }, CLOCKS)).toEqual({
    value: 'a',
    pttl: -1,
  });
});

it.for([
  ['default', 'orders'],
  ['shop', 'shop/orders'],
] as const)('finds a Lease of the namespace %s by its key', ([namespace, key]) => {
  expect(leaseKeyOf(lease({}, undefined, namespace))).toBe(key);
  expect(leasePathOf(key)).toBe(
    `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/orders`,
  );
});

it('dates a Lease by the last look at it, if its holder has a wrong clock and erases the record', () => {
  const spec = { holderIdentity: 'c1', leaseDurationSeconds: 3, renewTime: at('11:50:20') };
  const clocks = { ...CLOCKS, unwrittenAt: CLOCKS.here - 500 };
  const lease = { metadata: {}, spec } as Lease;
  expect(observeLease(lease, clocks)).toMatchObject({ pttl: 2_500 });
});
