import { expect, it } from 'vitest';
import { nodesServing } from './serving-nodes.ts';

it.each(['etcd', 'zookeeper', 'consul'] as const)(
  'waits at every member of %s for a query that was learned on a lone server',
  (topology) => {
    const members = [1, 2, 3].map((number) => `${topology}-${number}`);
    expect(nodesServing({ node: `${topology}-0` }, topology, members)).toEqual(members);
    expect(nodesServing({ node: 'data', writes: true }, topology, members)).toEqual(['data']);
  },
);

it('waits at the standby too for a write, but not for a read', () => {
  const members = ['postgres-1', 'postgres-2'];
  const node = 'postgres-1';
  expect(nodesServing({ node, writes: true }, 'postgresql', members)).toEqual(members);
  expect(nodesServing({ node }, 'postgresql', members)).toEqual([node]);
});

it.each(['independent', 'cluster'] as const)('tells the primaries of %s apart', (topology) => {
  const write = { node: 'redis-1', writes: true } as const;
  expect(nodesServing(write, topology, ['redis-1', 'redis-2'])).toEqual(['redis-1']);
});
