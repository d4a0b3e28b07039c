/** What only Docker Desktop does, and so no engine of our end-to-end tests. */
import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { readComposeFile } from '../compose/file.ts';
import { planCluster } from '../compose/plan-cluster.ts';
import { composePath } from '../package-root.ts';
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

it('waits for ports that the engine publishes late', async ({ signal }) => {
  const docker = {
    getImage: () => ({ inspect: async () => ({ Id: 'image' }) }),
    createNetwork: async () => ({}),
    createContainer: async (options: Docker.ContainerCreateOptions) => lateContainer(options),
  } as unknown as Docker;
  const plan = planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] });
  const runtime = new DockerRuntime({ docker, project: 'test', kept: false, file: '', say() {} });

  await runtime.startNamespaces(plan.namespaces, signal);

  expect(runtime.address('nodes', TOXIPROXY_PORT).port).toBe(PORT_OFFSET + TOXIPROXY_PORT);
});
