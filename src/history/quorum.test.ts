import { expect, it } from 'vitest';
import { arrangementOf } from '../model/topology.ts';
import { grantsNeeded, isReplicatedQuorum } from './quorum.ts';

it('tells how many servers must grant a lock', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  expect(grantsNeeded({ deciding: { grants: 'majority', needs: 'majority' }, nodes })).toBe(3);
  expect(grantsNeeded({ deciding: { grants: 'one', needs: 'majority' }, nodes })).toBe(1);
});

it('tells a replicated quorum from independent servers', () => {
  const rules = ['etcd', 'independent', 'single'].map(arrangementOf);
  expect(rules.map(isReplicatedQuorum)).toEqual([true, false, false]);
});
