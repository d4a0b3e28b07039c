import { expect, it } from 'vitest';
import { FAILOVER_IDS, keepsAllWrites } from './failovers.ts';
import { ARRANGEMENTS, hasAbility, TOPOLOGY_KINDS } from './topology.ts';

it.each([
  ['managed', ['demoted', 'planned', 'closed', 'silent', 'long-outage']],
  ['sentinel', ['closed', 'silent', 'long-outage']],
  ['cluster', ['closed', 'silent', 'long-outage']],
  ['other', ['closed', 'silent', 'long-outage']],
  ['of a later release', ['closed', 'silent', 'long-outage']],
  ['postgresql', FAILOVER_IDS],
])('knows which failovers keep all writes on the topology %s', (topology, kinds) => {
  expect(FAILOVER_IDS.filter((id) => keepsAllWrites(topology, id))).toEqual(kinds);
});

it('has a description of the failover for exactly the topologies that have a succession', () => {
  expect(TOPOLOGY_KINDS.filter((kind) => ARRANGEMENTS[kind].failover)).toEqual(
    TOPOLOGY_KINDS.filter((kind) => hasAbility(kind, 'succession')),
  );
});
