/**
 * Finds out whether a server of the user's compose file can have a replica, by giving it one. Its
 * image, its entrypoint and its mounted settings all have a say, so the file alone cannot tell.
 */

import { InfrastructureError } from '../model/errors.ts';
import { PAIR_OF_PRODUCT, type Product, type TopologyKind } from '../model/topology.ts';
import type { ComposeFile } from '../servers/runtime/compose/file.ts';
import { planCluster } from '../servers/runtime/compose/plan-cluster.ts';
import { dependenciesOf } from '../servers/runtime/stack/project.ts';
import type { Stack, StackServer } from '../servers/runtime/stack/stack.ts';
import { startCluster } from '../servers/start-cluster.ts';
import { useStack } from '../servers/use-stack.ts';
import { newProject, type OpenOptions, openRuntime } from './choose-mode.ts';

/** The server with only the services that it needs, so that no migration takes time. */
const stackAround = (server: StackServer, stack: Stack): Stack => {
  const needed = dependenciesOf(stack.project, server.name);
  return {
    ...stack,
    application: [],
    servers: [server],
    setups: needed.filter((name) => stack.setups.includes(name)),
    support: needed.filter((name) => !stack.setups.includes(name)),
  };
};

interface TryOptions extends Pick<OpenOptions, 'say' | 'publishAddress'> {
  readonly compose: ComposeFile;
  readonly signal: AbortSignal;
}

const startAs = async (
  topology: TopologyKind,
  stack: Stack,
  { compose, signal, ...options }: TryOptions,
): Promise<void> => {
  const wanted = { topologies: [topology], apart: [], servers: { synchronous: true as const } };
  const plan = useStack(planCluster(compose, wanted), stack);
  const run = { project: newProject(), outlivesUs: false, file: compose.path };
  await using runtime = await openRuntime('docker', { ...options, ...run });
  await using _ = await startCluster({ runtime, plan, signal });
};

/**
 * @returns why the server can have no replica, or undefined if it can
 * @throws InfrastructureError if it does not start alone either, since the replica is then not to blame
 */
export const tryReplica = async (
  server: StackServer,
  stack: Stack,
  options: TryOptions,
): Promise<string | undefined> => {
  const services = stackAround(server, stack);
  try {
    await startAs(PAIR_OF_PRODUCT[server.product as Product] as TopologyKind, services, options);
    return undefined;
  } catch (error) {
    options.signal.throwIfAborted();
    if (!(error instanceof InfrastructureError)) throw error;
    await startAs('independent', services, options);
    return error.message;
  }
};
