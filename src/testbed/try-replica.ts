/**
 * Finds out whether a database of the user's compose file can have a replica, by giving it one. Its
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

/** @returns why the server can have no replica, or undefined if it can */
export const tryReplica = async (
  server: StackServer,
  stack: Stack,
  { compose, signal, ...options }: TryOptions,
): Promise<string | undefined> => {
  const topologies = [PAIR_OF_PRODUCT[server.product as Product] as TopologyKind];
  const ours = planCluster(compose, { topologies, apart: [], servers: { synchronous: true } });
  const plan = useStack(ours, stackAround(server, stack));
  const run = { project: newProject(), outlivesUs: false, file: compose.path };
  await using runtime = await openRuntime('docker', { ...options, ...run });
  try {
    await using _ = await startCluster({ runtime, plan, signal });
    return undefined;
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof InfrastructureError) return error.message;
    throw error;
  }
};
