/**
 * A *deployment* says where the servers of a run come from. By default the test starts its own, in
 * Docker or as local processes. The user may instead name start commands, a Compose file, or
 * *external* servers, which are already running. This file has the settings of a run that follow
 * from that choice.
 */

import { UsageError } from '../model/errors.ts';
import type { StoredOptions } from '../model/stored-options.ts';
import type { TopologyKind } from '../model/topology.ts';
import { useDatabase } from '../servers/data-server.ts';
import { useServerCommands } from '../servers/kinds/other/server-command.ts';
import type { ExternalServer } from '../servers/kinds/redis/external/external-server.ts';
import { useExternalServers } from '../servers/kinds/redis/external/use-external-servers.ts';
import { engineAnswers } from '../servers/runtime/docker/engine.ts';
import type { ClusterPlan } from '../servers/runtime/plan.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { useStack } from '../servers/use-stack.ts';
import { chooseMode, type InfraChoice, type ModeContext } from './choose-mode.ts';
import { externalServersOf, type UsersServers } from './users-servers.ts';

export interface Deployment {
  /**
   * Whether our servers run in Docker or as local processes. With external servers, ours are only
   * Toxiproxy and the ledger.
   */
  readonly mode: Runtime['mode'];
  /** The user's own servers, if the lock's keys are stored there and not on ours. */
  readonly usersServers?: UsersServers | undefined;
  /** The address on which containers publish their ports. Default: loopback. */
  readonly publishAddress?: string | undefined;
  /** What each run stores, so that a replay gets the same servers and variables. */
  readonly storedOptions?: StoredOptions | undefined;
}

/** Replaces our lock servers in a plan with the user's, if there are any. */
export const withUsersServers = (
  plan: ClusterPlan,
  { usersServers, mode }: Deployment,
  topology: TopologyKind,
): ClusterPlan => {
  switch (usersServers?.kind) {
    case undefined:
      return plan;
    case 'external':
      return useExternalServers(plan, usersServers.servers, mode);
    case 'compose':
      return useStack(plan, usersServers, topology);
    case 'database':
      return useDatabase(plan, usersServers.servers[0].name);
    case 'commands':
      return useServerCommands(plan, usersServers.servers, usersServers.setup);
  }
};

/** The value of `--infra` that describes this deployment. */
export const infraOf = ({ mode, usersServers }: Deployment): 'external' | Runtime['mode'] =>
  usersServers?.kind === 'external' ? 'external' : mode;

/**
 * The external servers that speak Redis's protocol. Only there can the test remove a run's keys.
 */
export const redisServersOf = ({ usersServers }: Deployment): readonly ExternalServer[] =>
  // `other` is set for a server from `--server`, which may speak any protocol.
  externalServersOf(usersServers).filter(({ other }) => !other);

/**
 * On external servers, every key of a run begins with the run's name (`project`). A colon follows
 * on Redis. Other servers may not allow one in a name, and get a hyphen.
 */
export const keyPrefixOf = (deployment: Deployment, project: string): string => {
  if (deployment.usersServers?.kind !== 'external') return '';
  return `${project}${redisServersOf(deployment).length > 0 ? ':' : '-'}`;
};

/**
 * Environment variables for the contenders. Certificate authorities are passed for external servers
 * only: loading them costs each process 0.2 s on a slow machine.
 */
export const contenderEnvironment = ({ usersServers }: Deployment): NodeJS.ProcessEnv => {
  const { NODE_EXTRA_CA_CERTS } = process.env;
  return usersServers?.kind === 'external' && NODE_EXTRA_CA_CERTS !== undefined
    ? { NODE_EXTRA_CA_CERTS }
    : {};
};

/**
 * Chooses where our servers run. With external servers it prefers local processes, since a
 * container may not reach those servers.
 */
export const modeFor = async (
  infra: InfraChoice | 'external',
  context: ModeContext,
): Promise<Runtime['mode']> => {
  if (infra !== 'external') return chooseMode(infra, context);
  try {
    return await chooseMode('local', context);
  } catch (cause) {
    // Local mode is not available, so Docker is used if its engine answers. If this system can
    // never have local mode (a UsageError), Docker is tried in any case, since its error is the
    // more useful one.
    if (cause instanceof UsageError || (await engineAnswers())) {
      return chooseMode('docker', context);
    }
    throw cause;
  }
};
