/** Learns before any failover is planned which servers of a compose file can have no replica. */

import type { Source } from '../../model/custom-lock.ts';
import { FAILOVER_IDS, isInterruption } from '../../model/failovers.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import { PAIR_OF_PRODUCT } from '../../model/topology.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import type { Stack, StackServer } from '../../servers/runtime/stack/stack.ts';
import { modeFor } from '../../testbed/deployment.ts';
import { tryReplica } from '../../testbed/try-replica.ts';
import type { UsersServers } from '../../testbed/users-servers.ts';
import { withImages } from '../external-servers/compose-servers.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import type { RunFlags } from '../run-flags.ts';
import type { CommandContext } from './run-context.ts';

const onlyInterrupts = (kind: string): boolean =>
  FAILOVER_IDS.filter(isInterruption).some((id) => kind.startsWith(`recovery/${id}`));

const mayFailOver = (flags: RunFlags): boolean => {
  const hasKinds =
    !whyLeftOut('recovery', flags) && !flags.recoveryKinds?.only?.every(onlyInterrupts);
  return !flags.racesOnly && (hasKinds || !whyLeftOut('failover', flags));
};

const pairedServersIn = ({ servers }: Stack): StackServer[] =>
  servers.filter(({ product }) => product && PAIR_OF_PRODUCT[product]);

export const learnReplicaObstacles = async (
  source: Source,
  { flags, say, progress, replicaObstacles }: CommandContext,
  signal: AbortSignal,
): Promise<void> => {
  const named = flags.stack && mayFailOver(flags) ? usersServersIn(flags, source) : undefined;
  if (named?.kind !== 'compose' || pairedServersIn(named).length === 0) return;
  // This only checks the engine. The first run says where the servers run.
  await modeFor('docker', { ...flags, say: () => {}, signal });
  const stack = (await withImages(named, say, signal)) as typeof named;
  const { publishAddress } = flags;
  const options = { compose: readBuiltInServers(flags), publishAddress, say, signal };
  using statusLine = progress.ofRun('replica');
  for (const server of pairedServersIn(stack)) {
    statusLine.doing(`checking that ${server.name} can have a replica`);
    const obstacle = await tryReplica(server, stack, options);
    if (obstacle === undefined) continue;
    const why = `the test cannot give ${server.name} a replica (${obstacle})`;
    replicaObstacles.set(server.name, why);
    say(`Warning: ${why}, so it only interrupts the connections to it.`);
  }
};

export const withReplicaObstacles = (
  usersServers: UsersServers | undefined,
  { replicaObstacles }: CommandContext,
): UsersServers | undefined => {
  if (usersServers?.kind !== 'compose') return usersServers;
  const servers = usersServers.servers.map((server) => {
    const whyNoReplica = replicaObstacles.get(server.name);
    return whyNoReplica === undefined ? server : { ...server, whyNoReplica };
  });
  return { ...usersServers, servers };
};
