/** The settings of the sentinels are read from docker-compose.yml. */
import { expect, it } from 'vitest';
import { readComposeFile } from '../../runtime/compose/file.ts';
import { planCluster } from '../../runtime/compose/plan-cluster.ts';
import { sentinelSettings, withDownAfter } from './sentinel-settings.ts';

const { nodes } = planCluster(
  readComposeFile(new URL('../../../../docker-compose.yml', import.meta.url).pathname),
  {
    topologies: ['sentinel'],
    apart: [],
  },
);
const DOWN_AFTER = { 'sentinel-1': 1_000, 'sentinel-2': 1_000, 'sentinel-3': 1_500 };

it('finds the group and each down-after time', () => {
  expect(sentinelSettings(nodes)).toEqual({ group: 'locks', downAfter: DOWN_AFTER });
  expect(sentinelSettings(nodes.filter(({ role }) => role !== 'sentinel'))).toBeUndefined();
});

it('changes the down-after time of sentinels only', () => {
  const changed = nodes.map((node) => withDownAfter(node, 60_000));
  expect(sentinelSettings(changed)?.downAfter).toEqual({
    'sentinel-1': 60_000,
    'sentinel-2': 60_000,
    'sentinel-3': 60_000,
  });
  expect(
    changed.filter((node, index) => node === nodes[index]).map(({ role }) => role),
  ).not.toContain('sentinel');
});

it('reports a missing setting', () => {
  const bare = nodes.map((node) => ({
    ...node,
    service: { ...node.service, environment: { SENTINEL_CONF: 'port 26401' } },
  }));
  expect(() => sentinelSettings(bare)).toThrow(
    'SENTINEL_CONF of sentinel-1 needs "sentinel monitor"',
  );
});
