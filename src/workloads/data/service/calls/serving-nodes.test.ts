import { expect, it } from 'vitest';
import { nodesServing } from './serving-nodes.ts';

it.each(['etcd', 'zookeeper', 'consul'] as const)(
  'waits at every member of %s for a query that was learned on a lone server',
  (topology) => {
    const members = [1, 2, 3].map((number) => `${topology}-${number}`);
    expect(nodesServing({ node: `${topology}-0` }, { topology, nodes: members })).toEqual(members);
    expect(nodesServing({ node: 'data', writes: true }, { topology, nodes: members })).toEqual([
      'data',
    ]);
  },
);

it('waits at the standby too for a write, but not for a read', () => {
  const members = ['postgres-1', 'postgres-2'];
  const node = 'postgres-1';
  expect(nodesServing({ node, writes: true }, { topology: 'postgresql', nodes: members })).toEqual(
    members,
  );
  expect(nodesServing({ node }, { topology: 'postgresql', nodes: members })).toEqual([node]);
});

it.each(['independent', 'cluster'] as const)('tells the primaries of %s apart', (topology) => {
  const write = { node: 'redis-1', writes: true } as const;
  expect(nodesServing(write, { topology, nodes: ['redis-1', 'redis-2'] })).toEqual(['redis-1']);
});

it('finds the nodes that a named server has got for its failover', () => {
  const nodes = ['redis-6', 'redis-7'];
  const begin = {
    topology: 'other',
    nodes,
    failingServer: 'data',
    failingTopology: 'managed',
  } as const;
  expect(nodesServing({ node: 'data', writes: true }, begin)).toEqual(nodes);
  expect(nodesServing({ node: 'data' }, begin)).toEqual(['redis-6']);
  expect(nodesServing({ node: 'mysql', writes: true }, begin)).toEqual(['mysql']);
});
