/**
 * Servers for tests: they can be broken and are gone afterwards, also if the test's process is
 * killed.
 */
// @module-tag nightly
// @sample sentinel: another server
// @sample up leaves servers for tests
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { startServers } from '../../src/cli/api/start-servers.ts';
import { redlockChaos } from '../../src/cli/command.fixture.ts';
import type { ServersDescription } from '../../src/cli/server-host/protocol.ts';
import { hasServersFor } from '../../src/locks/built-in/has-servers.fixture.ts';
import { until } from '../../src/model/deadline.ts';
import type { TopologyKind } from '../../src/model/topology.ts';
import { makeTestProject } from '../documentation/test-suite.fixture.ts';

const accepts = (address: string): Promise<boolean> =>
  new Promise((resolve) => {
    const [host = '', port] = address.split(':');
    const socket = connect(Number(port), host);
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });

const gone = (address: string): Promise<true> =>
  until(60_000, `${address} closed`, async () => ((await accepts(address)) ? undefined : true));

it.for(['sentinel', 'cluster', 'etcd', 'zookeeper', 'consul'] as const satisfies TopologyKind[])(
  '%s: another server takes the place of a dead primary',
  async (on, { skip, signal }) => {
    skip(!hasServersFor(on), 'this machine has no such servers');
    const servers = await startServers(on, { infra: 'local', signal });
    const { address = '' } = servers.nodes[0] ?? {};
    await servers.kill('primary');
    expect(servers.nodes.map(({ name }) => name)).toContain(await servers.promoted());
    await servers.heal();
    await servers.stop();
    expect(await accepts(address)).toBe(false);
  },
);

const KILLED = `
import { startServers } from 'redlock-chaos';
const { nodes } = await startServers('single', { infra: 'local' });
process.stdout.write(nodes[0].address, () => process.kill(process.pid, 'SIGKILL'));
`;

it('a test whose process is killed leaves no server', async () => {
  using project = makeTestProject({ 'killed.mjs': KILLED });
  const address = await project.run(['killed.mjs'], { uniqueShipments: true });
  expect(address).toMatch(/^127\.[\d.]+:\d+$/);
  await gone(address);
});

it('up leaves servers for tests in any language, with faults over HTTP, until down', async () => {
  const { stdout, stderr } = await redlockChaos(
    'up',
    '--on',
    'single',
    '--infra',
    'local',
    '--json',
  );
  const { name, control, env, nodes } = JSON.parse(stdout) as ServersDescription;
  const address = nodes[0]?.address ?? '';
  expect(stderr).toContain(`redlock-chaos down ${name}`);
  expect(env['REDIS_URL']).toMatch(/^redis:/);
  const restarted = await fetch(`${control}/restart/redis-1`, { method: 'POST' });
  expect([restarted.status, await restarted.text()]).toEqual([
    200,
    'redis-1: another process, 0 keys\n',
  ]);
  const refused = await fetch(`${control}/kill/primary`, { method: 'POST' });
  expect([refused.status, await refused.text()]).toEqual([
    400,
    expect.stringContaining('The servers are redis-1.'),
  ]);
  expect(await accepts(address)).toBe(true);
  expect(await redlockChaos('down', name)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`Removed ${name}.`),
  });
  expect(await accepts(address)).toBe(false);
});
