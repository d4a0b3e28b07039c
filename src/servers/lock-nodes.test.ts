import { expect, it } from 'vitest';
import { slotOf } from './kinds/redis-cluster/shards.ts';
import { lockNodesOf } from './lock-nodes.ts';
import { readComposeFile } from './runtime/compose/file.ts';
import { planCluster } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';

const PLAN = planCluster(readComposeFile(composePath()), { topologies: ['cluster'], apart: [] });

it('computes slots as the specification of Redis Cluster does', () => {
  expect(slotOf('123456789')).toBe(0x31c3);
  expect(slotOf('foo{bar}{zap}')).toBe(slotOf('bar'));
  expect(slotOf('foo{{bar}}zap')).toBe(slotOf('{bar'));
  expect(slotOf('foo{}{bar}')).not.toBe(slotOf('bar'));
});

it.each([
  [undefined, '14'],
  [{ exact: ['{lock}:orders'], patterns: ['{lock}:order:*'] }, '14'],
  [{ exact: ['a'] }, '36'],
  [{ exact: ['a'], patterns: ['b'] }, '2356'],
  [{ exact: [], patterns: ['order:{*}'] }, '123456'],
  [{ exact: ['a'], mode: 'recovery' as const }, '123456'],
])('finds the shards of %j', (keys, numbers) => {
  expect(lockNodesOf(PLAN, keys)).toEqual([...numbers].map((number) => `cluster-${number}`));
});
