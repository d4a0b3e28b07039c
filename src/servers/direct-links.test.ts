import { expect, it } from 'vitest';
import type { TopologyKind } from '../model/topology.ts';
import { withDirectLinks } from './direct-links.ts';
import { replaceServers } from './replace-servers.ts';
import { readComposeFile } from './runtime/compose/file.ts';
import { planCluster } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';

const planOf = (topology: TopologyKind) =>
  planCluster(readComposeFile(composePath()), { topologies: [topology], apart: [] });

it.each([
  ['single', 'redis-1', 16_401],
  ['postgresql-single', 'postgres-1', 16_431],
  ['postgresql-pooled', 'postgres-3', 16_443],
] as const)('needs no Toxiproxy on %s, and publishes the port of the server', (on, to, port) => {
  const { namespaces, directLinks } = withDirectLinks(planOf(on));
  expect(directLinks).toMatchObject([{ to, port }]);
  expect(namespaces.flatMap(({ toxiproxy }) => toxiproxy ?? [])).toEqual([]);
  expect(namespaces.flatMap(({ ports }) => ports)).toContain(port);
});

it.each(['etcd', 'zookeeper'] as const)(
  'lets the members of %s reach each other directly',
  (on) => {
    const linkPorts = /\b64[167]\d\b/;
    expect(JSON.stringify(planOf(on).nodes)).toMatch(linkPorts);
    expect(JSON.stringify(withDirectLinks(planOf(on)).nodes)).not.toMatch(linkPorts);
  },
);

it('keeps Toxiproxy between a primary, its replicas and Sentinel', () => {
  const { namespaces } = withDirectLinks(planOf('sentinel'));
  const sources = namespaces.flatMap(({ links }) => links).map(({ from }) => from);
  expect(new Set(sources)).toEqual(new Set(['replicas', 'sentinels']));
  expect(namespaces.every(({ toxiproxy }) => toxiproxy)).toBe(true);
});

it('keeps the link to a server that the run does not start', () => {
  const plan = planOf('single');
  const replaced = replaceServers(plan, ['db'], (link) => ({ ...link, upstream: 'db:5432' }));
  expect(withDirectLinks({ ...plan, ...replaced }).namespaces).toEqual(replaced.namespaces);
});
