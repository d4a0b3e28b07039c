/**
 * Starts one set of servers for a user's own tests (`startServers`, or `up --on`), in Docker or as
 * local processes. It also opens the ports that clients connect to, and applies the faults that the
 * tests ask for.
 */
import { rm } from 'node:fs/promises';
import { withoutContenders } from '../../faults/without-contenders.ts';
import { UsageError } from '../../model/errors.ts';
import { openTogether } from '../../model/open-together.ts';
import { newSeed } from '../../model/random.ts';
import { ARRANGEMENTS } from '../../model/topology.ts';
import { checkMode } from '../../servers/check-mode.ts';
import { writeClientFiles } from '../../servers/client-files.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { cleanUp } from '../../servers/runtime/leftovers.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { startCluster } from '../../servers/start-cluster.ts';
import { chooseMode, newProject, openRuntime } from '../../testbed/choose-mode.ts';
import { checkRedisVersionApplies } from '../redis-version-option.ts';
import { describeServers } from './describe-servers.ts';
import type { FaultOrder, ServersDescription, StartOrder } from './protocol.ts';
import { RequestedFaults } from './requested-faults.ts';

export interface HostedServers extends AsyncDisposable {
  readonly description: ServersDescription;
  /** Injects, heals or awaits something. Resolves once that has happened, to a line of evidence. */
  apply(order: FaultOrder): Promise<string>;
}

export interface HostContext {
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/**
 * A temporary folder for files that clients need. It is removed on disposal. `kept` marks it as
 * left on purpose, so that the clean-up after killed runs spares it.
 */
const folderFor = (project: string, kept: boolean): AsyncDisposable & { readonly path: string } => {
  const path = makeTempFolder(project, { kept });
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }) };
};

/** @throws UsageError or InfrastructureError, after removing whatever was already started */
export const startHostedServers = (
  { on, infra, stays, topologyFile, redisVersion, publishAddress }: StartOrder['start'],
  { say, signal }: HostContext,
): Promise<HostedServers> =>
  openTogether(async (open, close) => {
    const clients = clientsOf(on);
    if (!clients) throw new UsageError(`there are no clients for ${ARRANGEMENTS[on]?.words ?? on}`);
    checkRedisVersionApplies({ on, redisVersion });
    const compose = readBuiltInServers({ topologyFile, redisVersion });
    const mode = await chooseMode(infra, {
      say,
      signal,
      publishAddress,
      topologyFile,
      redisVersion,
    });
    // Remove the leftovers of killed tests in the background.
    void cleanUp(mode).catch(() => {});
    await checkMode(mode, { topology: on, counters: false, compose, say, signal });
    // `apart` is empty, because no server needs a network namespace of its own.
    const plan = planCluster(compose, { topologies: [on], apart: [] });
    const runtime = open(
      await openRuntime(mode, {
        project: newProject(),
        outlivesUs: stays,
        file: compose.path,
        redisVersion: compose.redisVersion,
        say,
        publishAddress,
      }),
    );
    const cluster = open(await startCluster({ runtime, plan, signal }));
    const addresses = await clients.addresses(cluster.serversFor('contenders'), open);
    // Some clients need a file, such as a kubeconfig, and find its path in a variable.
    const fileVariables =
      addresses.files &&
      writeClientFiles(addresses, open(folderFor(runtime.project, stays)).path, 'client');
    const description = describeServers(on, cluster, plan, {
      ...addresses,
      variables: { ...addresses.variables, ...fileVariables },
    });
    // The clients are the user's own processes, so faults can only hit servers and the network.
    const faultContext = withoutContenders(cluster, newSeed(), signal);
    // Undefined for servers that have no failover.
    const firstPrimary = await cluster.succession?.primary();
    const faults = new RequestedFaults(faultContext, firstPrimary);
    return {
      description,
      async apply(order) {
        if ('inject' in order) return faults.inject(order.inject);
        if ('restart' in order) return faults.restart(order.restart);
        return 'heal' in order ? faults.heal() : faults.promoted();
      },
      [Symbol.asyncDispose]: close,
    };
  });
