/** What the engine of our end-to-end tests cannot show. */
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { readComposeFile } from '../compose/file.ts';
import { planCluster } from '../compose/plan-cluster.ts';
import { composePath } from '../package-root.ts';
import { portAccessTo } from './port-access.ts';
import { DockerRuntime } from './runtime.ts';

const TOXIPROXY_PORT = 18_474;
const PORT_OFFSET = 30_000;

/** A container that lists its ports without their bindings when it is first inspected. */
const lateContainer = ({ HostConfig }: Docker.ContainerCreateOptions) => {
  const ports = Object.keys(HostConfig?.PortBindings ?? {});
  let inspections = 0;
  const bindingsOf = (port: string) =>
    inspections > 1 ? [{ HostPort: String(PORT_OFFSET + Number.parseInt(port, 10)) }] : [];
  return {
    start: async () => {},
    async inspect() {
      inspections += 1;
      const Ports = Object.fromEntries(ports.map((port) => [port, bindingsOf(port)]));
      return { State: { Running: true }, NetworkSettings: { Ports } };
    },
  };
};

/** Starts the namespaces of one Redis on Docker 27. */
const start = async (signal: AbortSignal, publishAddress?: string) => {
  const created: Docker.ContainerCreateOptions[] = [];
  const docker = {
    version: async () => ({ Version: '27.5.1' }),
    info: async () => ({ OperatingSystem: 'Debian' }),
    getImage: () => ({ inspect: async () => ({ Id: 'image' }) }),
    createNetwork: async () => ({}),
    async createContainer(options: Docker.ContainerCreateOptions) {
      created.push(options);
      return lateContainer(options);
    },
  } as unknown as Docker;
  const plan = planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] });
  const portAccess = portAccessTo({ kind: 'socket', name: 'test', path: '' }, publishAddress);
  const runtime = new DockerRuntime({
    docker,
    portAccess,
    project: 'test',
    kept: false,
    file: '',
    say() {},
  });
  await runtime.startNamespaces(plan.namespaces, signal);
  return { runtime, settings: created[0]?.HostConfig };
};

it('waits for ports that the engine publishes late', async ({ signal }) => {
  const { runtime } = await start(signal);
  expect(runtime.address('nodes', TOXIPROXY_PORT).port).toBe(PORT_OFFSET + TOXIPROXY_PORT);
});

it('lets no reply leave the machine, unless the ports are published for others', async ({
  signal,
}) => {
  expect((await start(signal)).settings).toMatchObject({
    Sysctls: { 'net.ipv4.ip_default_ttl': '1' },
    DnsSearch: ['.'],
  });
  expect((await start(signal, '10.0.0.5')).settings).not.toHaveProperty('Sysctls');
});
