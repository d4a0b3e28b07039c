import { expect, it } from 'vitest';
import { readComposeFile } from '../../../runtime/compose/file.ts';
import { planCluster } from '../../../runtime/compose/plan-cluster.ts';
import { composePath } from '../../../runtime/package-root.ts';
import { readExternalServers } from './external-server.ts';
import { useExternalServers } from './use-external-servers.ts';

const wish = {
  topologies: ['independent'],
  apart: [],
  contenders: { apart: ['c1'], others: true },
  servers: { independent: 2 },
} as const;
const plan = planCluster(readComposeFile(composePath()), wish);
const servers = readExternalServers(['redis://me:pass@127.0.0.1:7001', 'redis://[fd00::7]:7002']);

it('redirects all links to the external servers, and starts only the ledger', () => {
  const { namespaces, nodes, externalNodes } = useExternalServers(plan, servers, 'local');
  expect(nodes.map(({ name }) => name)).toEqual(['ledger']);
  expect(externalNodes.map(({ name }) => name)).toEqual(['redis-1', 'redis-2']);
  expect(
    namespaces[0]?.links.map(({ name, upstream, access }) => [name, upstream, access]),
  ).toEqual([
    ['contenders>redis-1', '127.0.0.1:7001', { username: 'me', password: 'pass' }],
    ['contenders>redis-2', '[fd00::7]:7002', {}],
    ['c1>redis-1', '127.0.0.1:7001', { username: 'me', password: 'pass' }],
    ['c1>redis-2', '[fd00::7]:7002', {}],
  ]);
});

it('uses the host name by which containers reach this machine', () => {
  const [namespace] = useExternalServers(plan, servers, 'docker').namespaces;
  expect(namespace?.hosts).toMatchObject({ 'host.docker.internal': 'host-gateway' });
  expect(namespace?.links.map(({ upstream }) => upstream).slice(0, 2)).toEqual([
    'host.docker.internal:7001',
    '[fd00::7]:7002',
  ]);
});

it('does not change the plan without external servers', () => {
  expect(useExternalServers(plan, [], 'docker')).toBe(plan);
});
